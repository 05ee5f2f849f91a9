package dev.checkedraft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the commands in each file of {@code transcripts} on a {@link Lab}, and compares the indented lines with what the
 * servers do. After an intended change, {@code -Draft.rewrite=true} updates those lines. Review the difference.
 *
 * <p>To try your own scenario, add a file with these commands, and let that option fill in the output:
 *
 * <ul>
 *   <li>{@code cluster abc} and {@code add d} start servers. Server a leads term 1, and its no-op is committed at index
 *       1.
 *   <li>{@code propose}, {@code read}, {@code transfer}, {@code change-voters} and {@code compact} call the server
 *       named first.
 *   <li>{@code output a} processes one server's outputs, leaving its packets in flight.
 *   <li>{@code settle} processes outputs and delivers packets until the cluster is idle.
 *   <li>{@code tick N} ticks all servers N times and settles. {@code skip N} does the same, but hides the output.
 *   <li>{@code isolate c} and {@code heal} partition and reconnect the network.
 *   <li>{@code slow-disks bc} holds these servers' writes, and {@code fsync b} completes one. Otherwise, a write
 *       finishes before the server's next output.
 *   <li>{@code lose-disk c} restarts a server with an empty disk.
 * </ul>
 */
class ServerTranscriptsTest {
    private static final String INDENT = "    ";

    private final List<String> actual = new ArrayList<>();
    private Lab lab;

    static List<Path> transcripts() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("transcripts"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void serversDoWhatTheTranscriptShows(Path file) throws IOException {
        for (String line : Files.readAllLines(file)) {
            if (line.isEmpty() || line.startsWith("#")) {
                actual.add(line);
            } else if (!line.startsWith(INDENT)) {
                actual.add(line);
                run(line.split(" ", -1));
            }
        }
        String text = String.join("\n", actual) + "\n";
        if (Boolean.getBoolean("raft.rewrite")) {
            Files.writeString(file, text);
        }
        assertEquals(Files.readString(file), text, file + " (see ServerTranscriptsTest)");
    }

    private void run(String[] words) {
        switch (words[0]) {
            case "cluster" -> {
                lab = new Lab(Caller.OPENS_RECORDS, words[1]);
                Lab.names(words[1]).forEach(this::watch);
            }
            case "add" -> {
                lab.add(words[1]).turn();
                watch(words[1]);
            }
            case "propose" -> printRequest(lab.propose(words[1], words[2]));
            case "read" -> printRequest(lab.server(words[1]).readIndex());
            case "change-voters" -> printRequest(lab.server(words[1]).changeVoters(Lab.names(words[2])));
            case "transfer" -> printRequest(lab.server(words[1]).transferLeadership(words[2]));
            case "compact" -> lab.host(words[1]).compact();
            case "output" -> lab.host(words[1]).turn();
            case "settle" -> lab.settle();
            case "tick" -> lab.run(Integer.parseInt(words[1]));
            case "skip" -> {
                int shown = actual.size();
                lab.run(Integer.parseInt(words[1]));
                actual.subList(shown, actual.size()).clear();
            }
            case "isolate" -> lab.isolate(words[1]);
            case "heal" -> lab.heal();
            case "slow-disks" -> Lab.names(words[1]).forEach(id -> lab.host(id).isDiskHanging = true);
            case "fsync" -> lab.host(words[1]).flushOldest();
            case "lose-disk" -> {
                lab.host(words[1]).loseDisk();
                lab.restart(words[1]);
            }
            default -> throw new IllegalArgumentException("unknown command: " + String.join(" ", words));
        }
    }

    private void watch(String id) {
        lab.host(id).probe = new OutputPrinter(lab, id, line -> actual.add(INDENT + line));
    }

    private void printRequest(long request) {
        actual.add(INDENT + "request " + request);
    }
}
