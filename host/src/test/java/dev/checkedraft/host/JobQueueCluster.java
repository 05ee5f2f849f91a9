package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.server.Status.Role;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The processes of a {@link JobQueue}. One thread starts and kills them, and any thread may send requests. */
final class JobQueueCluster implements AutoCloseable {
    /** No node is ever closed here, so {@code STOPPED} is a failure, like {@code DIVERGED}. */
    private static final Set<String> RETRIED = Set.of("BUSY", "UNKNOWN", "NOT_LEADER");

    private final Path directory;
    private final Map<String, Machine> members = new ConcurrentSkipListMap<>();
    private final Map<String, NodeJvm> running = new TreeMap<>();
    private final AtomicInteger attempts = new AtomicInteger();
    private List<String> firstVoters;
    private int kills = 0;

    /** What a node starts with. It gets the current members at each start. */
    private static final class Machine {
        final int peerPort = Hosts.freePort();
        final int clientPort = Hosts.freePort();
        List<String> firstVoters;
        Path disk;
        int release;
    }

    JobQueueCluster(Path directory, List<String> firstVoters) {
        this.directory = directory;
        this.firstVoters = firstVoters;
        firstVoters.forEach(id -> addMember(id, 1));
    }

    void addMember(String id, int release) {
        members.put(id, new Machine());
        deploy(id, release);
        mount(id, directory.resolve(id));
    }

    void dropMember(String id) {
        members.remove(id);
    }

    List<String> members() {
        return List.copyOf(members.keySet());
    }

    void deploy(String id, int release) {
        members.get(id).release = release;
    }

    /** Gives a node another directory, and with it the first voters of the latest cluster. */
    void mount(String id, Path disk) {
        members.get(id).disk = disk;
        members.get(id).firstVoters = firstVoters;
    }

    void backUpLeader(Path file) throws IOException {
        RaftHost.backup(members.get(leader()).disk, file);
    }

    void restore(Path file, Path parent, int release) throws IOException {
        firstVoters = members();
        RaftHost.restore(file, parent, firstVoters, new JobQueue(release));
    }

    void start(List<String> ids) throws IOException {
        for (String id : ids) {
            Machine machine = members.get(id);
            List<String> arguments = new ArrayList<>(List.of(
                    JobQueueNode.class.getName(),
                    id,
                    machine.disk.toString(),
                    Integer.toString(machine.release),
                    Integer.toString(machine.clientPort),
                    String.join(",", machine.firstVoters)));
            members.forEach((name, member) -> arguments.add(name + "=127.0.0.1:" + member.peerPort));
            running.put(id, NodeJvm.of(directory, "exec 2>>nodes.log; ", arguments.toArray(String[]::new)));
        }
        for (String id : ids) {
            assertEquals("started", running.get(id).readLine());
        }
    }

    void kill(List<String> ids) {
        ids.forEach(id -> running.remove(id).close());
        kills += ids.size();
    }

    int kills() {
        return kills;
    }

    /** What all nodes have logged. */
    String log() {
        try {
            return Files.readString(directory.resolve("nodes.log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String leader() {
        return Retries.until(
                () -> members().stream().filter(id -> hasRole(id, Role.LEADER)).findFirst());
    }

    /** Waits until a node has the cluster's state and answers reads. */
    void awaitJoined(String id) {
        Hosts.await(
                () -> attempt(id, "read", "").isPresent() && (hasRole(id, Role.FOLLOWER) || hasRole(id, Role.LEADER)));
    }

    /** Transfers leadership, so that reads come from this node's rows. */
    void lead(String id) {
        Hosts.await(() -> send(leader(), "transfer", id)[0].equals(JobQueueNode.DONE) && hasRole(id, Role.LEADER));
    }

    private boolean hasRole(String id, Role role) {
        return attempt(id, "role").equals(Optional.of(role.name()));
    }

    /** Sends a request to one member after another until it succeeds. */
    String request(String... fields) {
        return Retries.until(() -> {
            List<String> ids = members();
            return attempt(ids.get(attempts.incrementAndGet() % ids.size()), fields);
        });
    }

    private Optional<String> attempt(String id, String... fields) {
        String[] answer = send(id, fields);
        if (RETRIED.contains(answer[0])) {
            return Optional.empty();
        }
        assertEquals(JobQueueNode.DONE, answer[0], () -> List.of(fields) + " at " + id + ": " + answer[1]);
        return Optional.of(answer[1]);
    }

    /** Returns the outcome and the reply. */
    private String[] send(String id, String... fields) {
        Machine machine = members.get(id);
        if (machine == null) {
            return new String[] {"BUSY", "has just been dropped"};
        }
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), machine.clientPort)) {
            socket.setSoTimeout(60_000);
            new DataOutputStream(socket.getOutputStream()).writeUTF(String.join("\t", fields));
            return new DataInputStream(socket.getInputStream()).readUTF().split("\t", 2);
        } catch (IOException e) {
            return new String[] {"UNKNOWN", e.toString()};
        }
    }

    @Override
    public void close() {
        running.values().forEach(NodeJvm::close);
    }
}
