package dev.checkedraft.benchmark;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Offers the host ten times the load that it can serve. Each case has a new cluster, in a JVM with a capped heap. */
final class OverloadBenchmark {
    /** What the three nodes may use, with nothing extra for the clients. */
    private static final long HEAP_MIB = 3 * OverloadRun.MEMORY_MIB;

    @TempDir
    Path directory;

    @Test
    void overload() {
        String selection = System.getProperty("raft.cases", ".*");
        List<String> all = Stream.of("slow-read", "slow-write", "long-read", "long-write")
                .flatMap(request -> Stream.of(request + "-leader", request + "-follower"))
                .toList();
        List<String> cases =
                all.stream().filter(name -> name.matches(selection)).toList();
        assertFalse(cases.isEmpty(), "raft.cases must be a regular expression that matches some of " + all);
        System.out.printf(
                "%nThree nodes with a memory of %d MiB each, in a heap of %d MiB%n", OverloadRun.MEMORY_MIB, HEAP_MIB);
        System.out.println(OverloadRun.HEADER);
        assertAll(cases.stream().map(name -> () -> run(name)));
    }

    private void run(String name) throws IOException {
        List<String> options = List.of("-Xms" + HEAP_MIB + "m", "-Xmx" + HEAP_MIB + "m", "-XX:+UseSerialGC");
        try (Fork fork = new Fork(directory, Map.of(), options, OverloadRun.class, Fork.FIRST_PORT)) {
            System.out.println(fork.ask(name));
        }
    }
}
