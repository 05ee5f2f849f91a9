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

/**
 * Offers the host ten times the load that it can serve. Each case has a new cluster, in a JVM with a capped heap.
 *
 * <p>A case's name gives its workload, its request type, and the node that receives the requests. {@code
 * -Draft.cases='slow-read-.*'} selects cases. The heap is capped at the sum of the three nodes' budgets, and a case
 * fails if the JVM runs out of heap or a node stops. The columns are:
 *
 * <ul>
 *   <li>{@code peak per second}: the highest throughput with 16, 64 or 256 clients, measured before or after the
 *       overload.
 *   <li>{@code offered / peak}: the load actually sent, as a multiple of the peak. It is below 10 if the load generator
 *       cannot keep up (it shares the CPUs with the nodes), or if a higher peak was measured after the overload.
 *   <li>{@code goodput / peak}: the rate of successful requests in the last 10 seconds of the overload, as a percentage
 *       of the peak.
 *   <li>{@code peak live heap}: the highest heap usage after a full GC. The benchmark forces one every 2 seconds, and
 *       the pauses count against goodput.
 *   <li>{@code recovery}: the time from the end of the overload to the first of 10 consecutive requests that each
 *       succeed within twice the baseline latency. The baseline is a single client's p99 before the overload.
 *   <li>{@code new terms}: how much the term increased because of elections during the case.
 * </ul>
 */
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
