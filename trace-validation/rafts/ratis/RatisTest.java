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
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks unmodified Apache Ratis 3.2.2, with its own threads and clock, against AnyRaft.tla. */
@Tag("real-time") // threads with election timeouts
class RatisTest {
    /** The number of runs for each kind of faults. The results in examples/README.md are of 25. */
    private static final int RUNS = Integer.getInteger("raft.ratis-runs", 1);

    /** The shortest election timeout, in milliseconds. */
    private static final int TIMEOUT = 150;

    /** The number of concurrent runs. They can exceed the number of processors, since they mostly wait. */
    private static final int CONCURRENT_RUNS = 10;

    /** Known defect: a leader takes the length of a follower's log, from a reply to a heartbeat, as the matchIndex. */
    private static final String MATCH_INDEX_DEFECT = "HandleAppendEntriesResponse: matchIndex";

    /** Known defect: an AppendEntries without entries or a previous one makes a follower commit its first entry. */
    private static final String FIRST_ENTRY_DEFECT = "HandleAppendEntries: commitIndex";

    /** Known defect: a follower keeps entries that conflict with a snapshot, so its log ends in an older term. */
    private static final Pattern KEPT_CONFLICT_DEFECT = Pattern.compile(
            "HandleAppendEntries: log: spec (\\d+) entries, the last of term (\\d+), trace (\\d+) entries, the last of term (\\d+)");

    /** Known defect: a leader answers a read without heartbeats if it has confirmed the same commit index before. */
    private static final String STALE_READ_DEFECT = " answered a read with the values up to index ";

    /** The most attempts at a run. Rarely, a trace has too many explanations, and the validator is undecided. */
    private static final int ATTEMPTS = 3;

    /**
     * Whether a divergence is a known defect of Ratis 3.2.2, as described in README.md. Another defect is that an
     * election raises the term without the server's lock, and before it is stored. Depending on the timing, different
     * fields differ.
     */
    private static boolean isKnown(String name) {
        return name.equals(MATCH_INDEX_DEFECT)
                || name.equals(FIRST_ENTRY_DEFECT)
                || name.startsWith("HandleRequestVote: ")
                || name.equals("HandleAppendEntries: sent.term");
    }

    private static boolean keepsConflict(Finding finding) {
        Matcher log = KEPT_CONFLICT_DEFECT.matcher(finding.headline());
        return log.find()
                && Long.parseLong(log.group(3)) > Long.parseLong(log.group(1))
                && Long.parseLong(log.group(4)) < Long.parseLong(log.group(2));
    }

    private static List<String> unknownFailures(ThreadedReport report) {
        Predicate<String> keptConflict =
                name -> report.findings().stream().anyMatch(each -> each.name().equals(name) && keepsConflict(each));
        return report.failures(keptConflict.or(RatisTest::isKnown)).stream()
                .filter(failure -> !failure.contains(STALE_READ_DEFECT))
                .toList();
    }

    private static ThreadedReport decidedRun(Faults faults, long seed, Path disks) throws IOException {
        ThreadedReport report;
        int attempt = 0;
        do {
            report = run(faults, seed, 40, disks.resolve("attempt-" + ++attempt));
        } while (attempt < ATTEMPTS && report.findings().isEmpty() && report.verdict() instanceof Verdict.Undecided);
        return report;
    }

    private static ThreadedReport run(Faults faults, long seed, int rounds, Path disks) throws IOException {
        String name = faults + "-" + seed;
        List<RaftPeer> peers = Stream.of("n1", "n2", "n3")
                .map(peer -> RaftPeer.newBuilder().setId(peer).setAddress(peer).build())
                .toList();
        // Ratis keeps its metrics by group, for all of the process.
        UUID id = UUID.nameUUIDFromBytes(disks.resolve(name).toString().getBytes(StandardCharsets.UTF_8));
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.valueOf(id), peers);
        ThreadedReport report = new ThreadedRun(
                        faults, peers.size(), seed, TIMEOUT, () -> new RatisServer(group, disks.resolve(name)))
                .live(rounds);
        String save = System.getProperty("raft.ratis-traces");
        if (save != null) {
            try (TraceWriter writer =
                    new TraceWriter(Files.newOutputStream(Path.of(save, name + ".ndjson")), report.header())) {
                report.events().forEach(writer::accept);
            }
        }
        return report;
    }

    @Test
    void shortRunIsAccepted(@TempDir Path disks) throws IOException {
        ThreadedReport report = run(Faults.CALM, 0, 12, disks);
        assertEquals(List.of(), report.failures(RatisTest::isKnown));
        assertTrue(report.events().size() > 10, () -> String.join("\n", report.lines()));
    }

    @ParameterizedTest
    @EnumSource
    void runsFindOnlyKnownDefects(Faults faults, @TempDir Path disks) throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_RUNS);
        List<Future<ThreadedReport>> runs = new ArrayList<>();
        for (int seed = 1; seed <= RUNS; seed++) {
            long runSeed = seed;
            runs.add(threads.submit(() -> decidedRun(faults, runSeed, disks)));
        }
        Map<String, Integer> found = new TreeMap<>();
        long events = 0;
        int wrong = 0;
        int accepted = 0;
        int reads = 0;
        int behind = 0;
        List<String> others = new ArrayList<>();
        for (Future<ThreadedReport> each : runs) {
            ThreadedReport report = each.get();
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
            others.addAll(unknownFailures(report));
        }
        threads.shutdown();
        System.out.println(faults + ": " + RUNS + " runs, " + events + " events, " + reads + " reads, " + accepted
                + " without a divergence, " + wrong + " wrong for clients or state machines, " + behind
                + " with a server behind; found "
                + found);
        assertTrue(others.isEmpty(), () -> String.join("\n", others));
    }
}
