package dev.checkedraft.host;

import dev.checkedraft.host.service.RaftException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a {@link JobQueue} with the host's default settings until its standard input ends. A client connection carries one
 * request with tab-separated fields, and gets an outcome and a reply.
 */
final class JobQueueNode {
    /** The outcome of a request that has succeeded. Any other is the name of a {@code Reason}. */
    static final String DONE = "DONE";

    private JobQueueNode() {}

    /** Arguments: name, directory, release, client port, first voters, and {@code NAME=ADDRESS} for each member. */
    public static void main(String[] args) throws IOException {
        Map<String, String> members = Stream.of(args)
                .skip(5)
                .map(member -> member.split("=", 2))
                .collect(Collectors.toMap(member -> member[0], member -> member[1]));
        RaftHost host = RaftHost.builder(args[0], members, Path.of(args[1]))
                .firstVoters(List.of(args[4].split(",")))
                .start(new JobQueue(Integer.parseInt(args[2])));
        ServerSocket clients = new ServerSocket(Integer.parseInt(args[3]), 50, InetAddress.getLoopbackAddress());
        for (int k = 0; k < 8; k++) {
            new Thread(() -> serve(clients, host)).start();
        }
        System.out.println("started");
        System.in.readAllBytes();
        System.exit(0);
    }

    private static void serve(ServerSocket clients, RaftHost host) {
        while (true) {
            try (Socket client = clients.accept()) {
                String request = new DataInputStream(client.getInputStream()).readUTF();
                new DataOutputStream(client.getOutputStream()).writeUTF(answer(host, request));
            } catch (IOException e) {
                System.err.println("lost a client: " + e);
            }
        }
    }

    private static String answer(RaftHost host, String request) {
        try {
            return DONE + "\t" + execute(host, request.split("\t", -1));
        } catch (CompletionException e) {
            RaftException cause = (RaftException) e.getCause();
            return cause.reason() + "\t" + cause.getMessage();
        }
    }

    private static Object execute(RaftHost host, String[] fields) {
        return switch (fields[0]) {
            case "session" -> host.openSession().join();
            case "write" ->
                host.write(Long.parseLong(fields[1]), Long.parseLong(fields[2]), fields[3])
                        .join();
            case "read" -> host.read(fields[1]).join();
            case "replace" ->
                host.changeVoters(List.of(fields[2]), List.of(fields[1])).join();
            case "transfer" -> host.transferLeadership(fields[1]).join();
            case "role" -> host.status().server().role();
            default -> throw new IllegalArgumentException(fields[0]);
        };
    }
}
