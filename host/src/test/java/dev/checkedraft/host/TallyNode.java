package dev.checkedraft.host;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** Runs a cluster of one node, and writes long commands until that fails. It prints each reply, and then each failure. */
final class TallyNode {
    private TallyNode() {}

    public static void main(String[] args) {
        Map<String, String> members = Map.of(args[0], "127.0.0.1:" + Hosts.freePort());
        try (RaftHost host = RaftHost.builder(args[0], members, Path.of(args[0]))
                .log(line -> {})
                .start(new Tally())) {
            try {
                while (true) {
                    System.out.println(host.write("x".repeat(60_000)).join());
                }
            } catch (CompletionException e) {
                System.out.println(e);
            }
            host.stopped().join();
        } catch (IOException | CompletionException e) {
            System.out.println(e);
        }
    }
}
