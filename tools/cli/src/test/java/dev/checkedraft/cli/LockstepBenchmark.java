package dev.checkedraft.cli;

import dev.checkedraft.cli.RatioBenchmark.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Measures the CPU time of a default {@code ./raft lockstep} run, including its port. The yardstick for the machine's
 * speed is Python's {@code json} reading a trace of a million events, as in {@link RatioBenchmark}.
 *
 * <p>The arguments are the number of rounds and the port's command, such as {@code 3 ./raft port --server}.
 */
public final class LockstepBenchmark {
    /** The highest ratio at which a default run is still quick enough for a port's own CI. */
    private static final int GOAL = 6;

    private LockstepBenchmark() {}

    /** Measures. */
    public static void main(String[] args) throws IOException, InterruptedException {
        List<Time> lockstep = new ArrayList<>();
        List<Time> json = new ArrayList<>();
        Path trace = Files.createTempFile("raft-benchmark", ".ndjson");
        try {
            BenchmarkTraces.write(trace, 1, 1_000_000, 3_001_000, Set.of());
            for (int round = 0; round < Integer.parseInt(args[0]); round++) {
                lockstep.add(RatioBenchmark.run(
                        List.of("./raft", "lockstep", "--"), Arrays.copyOfRange(args, 1, args.length)));
                json.add(RatioBenchmark.run(List.of("python3", "-c", RatioBenchmark.JSON), trace.toString()));
            }
        } finally {
            Files.delete(trace);
        }
        double seconds = RatioBenchmark.median(lockstep).processors();
        double ratio = seconds / RatioBenchmark.median(json).processors();
        System.out.printf(
                Locale.ROOT, "%.1f CPU seconds, %.1f times json; the goal is at most %d%n", seconds, ratio, GOAL);
    }
}
