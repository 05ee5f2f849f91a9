package ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.explain.Finding;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.threads.Faults;
import dev.checkedraft.threads.ThreadedReport;
import dev.checkedraft.threads.ThreadedRun;
import dev.checkedraft.trace.TraceWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks unmodified Apache Ratis 3.3.0, with its own threads and clock, against AnyRaft.tla.
 *
 * <p>The findings depend on thread timing, and most runs show neither. {@code -Draft.ratis-runs=25} performs 25 runs of
 * each kind.
 */
@Tag("real-time") // threads with election timeouts
class RatisTest {
    /** The number of runs for each kind of faults. */
    private static final int RUNS = Integer.getInteger("raft.ratis-runs", 1);

    /** The shortest election timeout, in milliseconds. */
    private static final int TIMEOUT = 150;

    private static final int ROUNDS = 40;

    /** The number of concurrent runs. They can exceed the number of processors, since they mostly wait. */
    private static final int CONCURRENT_RUNS = 10;

    private static ThreadedReport run(Faults faults, long seed, Path disks) throws IOException {
        String name = faults + "-" + seed;
        List<RaftPeer> peers = Stream.of("n1", "n2", "n3")
                .map(peer -> RaftPeer.newBuilder().setId(peer).setAddress(peer).build())
                .toList();
        // Ratis keeps its metrics by group, for all of the process.
        UUID id = UUID.nameUUIDFromBytes(disks.resolve(name).toString().getBytes(StandardCharsets.UTF_8));
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.valueOf(id), peers);
        ThreadedReport report = new ThreadedRun(
                        faults, peers.size(), seed, TIMEOUT, () -> new RatisServer(group, disks.resolve(name)))
                .live(ROUNDS);
        String save = System.getProperty("raft.ratis-traces");
        if (save != null) {
            try (TraceWriter writer =
                    new TraceWriter(Files.newOutputStream(Path.of(save, name + ".ndjson")), report.header())) {
                report.events().forEach(writer::accept);
            }
        }
        return report;
    }

    /** Rarely, a trace has too many explanations, and the validator is undecided. Such runs are counted, not repeated. */
    @Test
    void runsFindOnlyKnownBugs(@TempDir Path disks) throws InterruptedException, ExecutionException {
        List<String> unknown = new ArrayList<>();
        int undecided = 0;
        for (Faults faults : Faults.values()) {
            List<ThreadedReport> reports = runs(faults, disks);
            print(faults, reports);
            for (ThreadedReport report : reports) {
                assertTrue(report.events().size() > 10, () -> String.join("\n", report.lines()));
                unknown.addAll(RatisBugs.unknownFailures(report));
                if (report.findings().isEmpty() && report.verdict() instanceof Verdict.Undecided) {
                    unknown.removeIf(failure -> failure.contains(": undecided: "));
                    undecided++;
                }
            }
        }
        assertEquals(List.of(), unknown);
        assertTrue(undecided <= RUNS * Faults.values().length / 4, undecided + " runs are undecided");
    }

    private static List<ThreadedReport> runs(Faults faults, Path disks)
            throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_RUNS);
        List<Future<ThreadedReport>> runs = new ArrayList<>();
        for (int seed = 1; seed <= RUNS; seed++) {
            long runSeed = seed;
            runs.add(threads.submit(() -> run(faults, runSeed, disks)));
        }
        threads.shutdown();
        List<ThreadedReport> reports = new ArrayList<>();
        for (Future<ThreadedReport> run : runs) {
            reports.add(run.get());
        }
        return reports;
    }

    private static void print(Faults faults, List<ThreadedReport> reports) {
        Map<String, Integer> found = new TreeMap<>();
        long events = 0;
        int wrong = 0;
        int accepted = 0;
        int reads = 0;
        int behind = 0;
        for (ThreadedReport report : reports) {
            events += report.events().size();
            wrong += report.wrong().isEmpty() ? 0 : 1;
            accepted += report.findings().isEmpty() ? 1 : 0;
            reads += report.reads();
            behind += report.behind().isEmpty() ? 0 : 1;
            report.findings().stream()
                    .filter(finding -> finding.after() == null)
                    .map(Finding::name)
                    .distinct()
                    .forEach(name -> found.merge(name, 1, Integer::sum));
        }
        System.out.println(faults + ": " + RUNS + " runs, " + events + " events, " + reads + " reads, " + accepted
                + " without a divergence, " + wrong + " wrong for clients or state machines, " + behind
                + " with a server behind; found "
                + found);
    }
}
