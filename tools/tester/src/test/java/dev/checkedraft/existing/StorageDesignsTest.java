package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.run;
import static dev.checkedraft.existing.StorageServer.Design.APPLIES_FIRST;
import static dev.checkedraft.existing.StorageServer.Design.CHUNKS;
import static dev.checkedraft.existing.StorageServer.Design.DURABLE_MACHINE;
import static dev.checkedraft.existing.StorageServer.Design.RESTARTS_AT_APPLIED;
import static dev.checkedraft.existing.StorageServer.Design.SHARED_RECORD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.existing.StorageServer.Design;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceAction;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests correct designs for snapshots and state machines, each next to a bug that looks similar. */
class StorageDesignsTest {
    /** n1 leads, and has committed its no-op and x. n2 has both entries, but knows only the first to be committed. */
    private static final String COMMITTED = """
        nodes 3
        with snapshots reads follower-reads
        require all
        """ + electN1() + replicate("n2") + "propose n1 x\n" + replicate("n2");

    /** n1 restarts with commit index 0, and leads again. */
    private static final String REELECTED = "crash n1\nrestart n1\n" + electN1();

    /** n3 rejects entries, so n1 sends it a snapshot. */
    private static final String SENDS_SNAPSHOT = replicate("n3") + "heartbeat n1\n";

    private static final String LAST_MESSAGE = "deliver n1 n3 AppendEntries -1\n";

    /** A schedule calls an undescribed message that a tick sends a RequestVote. */
    private static final String FIRST_CHUNK = "deliver n1 n3 RequestVote -1\n";

    private static String electN1() {
        return "timeout n1\ndeliver n1 n2 RequestVote -1\ndeliver n2 n1 RequestVoteResponse -1\n";
    }

    private static String replicate(String follower) {
        return "deliver n1 %1$s AppendEntries -1\ndeliver %1$s n1 AppendEntriesResponse -1\n".formatted(follower);
    }

    /** A follower asks n1 for a read index, and gets it once n2 has confirmed the leader. */
    private static String readAt(String follower) {
        return """
            read %1$s
            deliver %1$s n1 RequestVote -1
            deliver n1 n2 RequestVoteResponse -1
            deliver n2 n1 RequestVoteResponse -1
            deliver n1 %1$s RequestVoteResponse -1
            """.formatted(follower);
    }

    private static ConformReport assertConforms(String schedule, Design... designs) {
        return run(schedule, () -> new ReadingServer(Set.of(designs))).mustConform();
    }

    private static ConformReport assertFinding(String name, String schedule, Supplier<RaftServer> servers) {
        ConformReport report = run(schedule, servers);
        List<String> names =
                report.findings().stream().map(ConformReport.Finding::name).toList();
        assertTrue(names.contains(name), () -> names + "\n" + report);
        return report;
    }

    private static long count(ConformReport report, TraceAction action) {
        return report.events().stream()
                .filter(event -> event.action() == action)
                .count();
    }

    // Commit index 0 with a snapshot ----------------------------------------------------------------------------------

    private static void assertSendsSnapshot(String schedule, Design... designs) {
        ConformReport report = assertConforms(schedule + replicate("n3"), designs);
        assertTrue(
                report.events().stream().anyMatch(event -> event.state().get("log") instanceof LogSize),
                report::toString);
    }

    @Test
    void restartedLeaderMaySendItsSnapshotBeforeItCommits() {
        assertSendsSnapshot(COMMITTED + "compact n1\n" + REELECTED + SENDS_SNAPSHOT);
    }

    @Test
    void snapshotMayShareARecordWithALogEntry() {
        assertSendsSnapshot(COMMITTED + "propose n1 y\n" + REELECTED + replicate("n3") + SENDS_SNAPSHOT, SHARED_RECORD);
    }

    /** The core takes its commit index from the leader, which has restarted, and not from the snapshot. */
    @Test
    void followerMayServeAReadFromASnapshotThatHasNotRaisedItsCommitIndex() {
        String schedule = COMMITTED + readAt("n3") + "compact n1\n" + REELECTED + SENDS_SNAPSHOT + LAST_MESSAGE;
        assertEquals(2, count(assertConforms(schedule), TraceAction.ANSWER_READ));
    }

    @Test
    void restartedLeaderMustNotSendASnapshotOfUncommittedEntries() {
        String schedule = COMMITTED + "propose n1 y\ncompact n1\n" + REELECTED + replicate("n3") + SENDS_SNAPSHOT;
        assertSendsSnapshot(schedule);
        ConformReport report =
                assertFinding("SendAppendEntries: not allowed", schedule, () -> new ReadingServer(Set.of()) {
                    @Override
                    void send(Transfer transfer) {
                        InstallSnapshot m = transfer.message();
                        Snapshot longer = new Snapshot(3, 1, m.snapshot().voters());
                        super.send(new Transfer(
                                new InstallSnapshot(m.term(), m.from(), m.to(), longer, 0), transfer.machine()));
                    }
                });
        // The report shows n1 with commit index 2, so it must say that n1 has reported less.
        assertTrue(
                report.findings().stream()
                        .flatMap(finding -> finding.details().stream())
                        .anyMatch(line -> line.startsWith("note: n1 ")),
                report::toString);
    }

    /** n2 restarts with commit index 0, and gets read index 2 for a read. */
    private static final String FOLLOWER_READ = "crash n2\nrestart n2\n" + readAt("n2");

    private static final String N2_APPLIES = "heartbeat n1\ndeliver n1 n2 AppendEntries -1\n";

    @Test
    void restartedFollowerMayServeAReadFromItsSnapshotOrStateMachine() {
        assertEquals(
                2,
                count(
                        assertConforms(COMMITTED + N2_APPLIES + "compact n2\n" + FOLLOWER_READ),
                        TraceAction.ANSWER_READ));
        assertEquals(
                2,
                count(
                        assertConforms(COMMITTED + N2_APPLIES + FOLLOWER_READ, DURABLE_MACHINE),
                        TraceAction.ANSWER_READ));
    }

    @Test
    void restartedFollowerMustNotServeAReadBeyondItsSnapshot() {
        String schedule = COMMITTED + "compact n2\n" + N2_APPLIES + FOLLOWER_READ;
        assertEquals(1, count(assertConforms(schedule), TraceAction.ANSWER_READ));
        assertFinding("ReadsAreCurrent", schedule, () -> new ReadingServer(Set.of()) {
            @Override
            boolean hasApplied(long readIndex) {
                return true;
            }
        });
    }

    /** The write of y could hide a snapshot, but that does not excuse a leader. */
    @Test
    void restartedLeaderMustNotServeAReadFromAnEmptyStateMachine() {
        String schedule = COMMITTED + "propose n1 y\n" + REELECTED + """
            read n1
            deliver n1 n2 RequestVote -1
            deliver n2 n1 RequestVoteResponse -1
            """;
        assertFinding("ReadsAreCurrent", schedule, () -> new ReadingServer(Set.of()) {
            @Override
            boolean hasCommittedInItsTerm() {
                return true;
            }
        });
    }

    // Durable state machines ------------------------------------------------------------------------------------------

    /** n1 commits two entries at once, and crashes when it has written the first to its state machine. */
    private static final String CRASH_BETWEEN_ENTRIES = COMMITTED + """
        propose n1 y
        deliver n1 n2 AppendEntries -1
        propose n1 z
        deliver n1 n2 AppendEntries -1
        deliver n2 n1 AppendEntriesResponse -1 crash-after-deeds 2
        restart n1
        """;

    @Test
    void stateMachineMaySurviveACrashWithinItsStep() {
        assertConforms(CRASH_BETWEEN_ENTRIES, DURABLE_MACHINE, RESTARTS_AT_APPLIED);
    }

    @Test
    void stateMachineMaySurviveACrashThatLosesTheEntriesOfItsStep() {
        String schedule = COMMITTED + "propose n1 y\ndeliver n1 n2 AppendEntries -1 crash-after-deeds 2\nrestart n2\n";
        assertConforms(schedule, DURABLE_MACHINE, APPLIES_FIRST, RESTARTS_AT_APPLIED);
        assertConforms(schedule, DURABLE_MACHINE, APPLIES_FIRST);
    }

    @Test
    void serverMustNotRestartWithItsWholeLogCommitted() {
        String schedule = COMMITTED + "propose n1 y\ndeliver n1 n2 AppendEntries -1 crash-after-deeds 4\nrestart n2\n";
        assertConforms(schedule, DURABLE_MACHINE, RESTARTS_AT_APPLIED);
        assertFinding("Restart: commitIndex", schedule, () -> new ReadingServer(Set.of(DURABLE_MACHINE)) {
            @Override
            long commitIndex() {
                return node.commitIndex() == 0 && machine.index() > 0 ? node.lastIndex() : node.commitIndex();
            }
        });
    }

    // Chunks ----------------------------------------------------------------------------------------------------------

    private static final String SENDS_CHUNKS = COMMITTED + "compact n1\nheartbeat n1\n" + LAST_MESSAGE;

    @Test
    void anyChunkMayCompleteASnapshot() {
        String acknowledged = FIRST_CHUNK + "deliver n3 n1 AppendEntriesResponse -1\n";
        assertConforms(SENDS_CHUNKS + acknowledged, CHUNKS);
        assertConforms(SENDS_CHUNKS + "crash n3\nrestart n3\n" + acknowledged, CHUNKS);
    }

    @Test
    void adapterMayNameTheLastChunk() {
        run(SENDS_CHUNKS + FIRST_CHUNK, () -> new ReadingServer(Set.of(CHUNKS)) {
                    @Override
                    void install(Transfer transfer) {
                        did.handles(new Chunk(transfer, true));
                        super.install(transfer);
                    }
                })
                .mustConform();
    }

    @Test
    void serverMustNotInstallASnapshotWithoutItsLastChunk() {
        String schedule = COMMITTED + "compact n1\nheartbeat n1\n" + FIRST_CHUNK;
        assertConforms(schedule, CHUNKS);
        ConformReport report = run(schedule, () -> new ReadingServer(Set.of(CHUNKS)) {
            @Override
            void receiveChunk(Chunk chunk) {
                install(chunk.transfer());
            }
        });
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report::toString);
    }

    // Random runs -----------------------------------------------------------------------------------------------------

    @Tag("long") // 900 runs
    @Test
    void designsConformInRandomRuns() {
        for (Set<Design> designs :
                List.of(EnumSet.of(SHARED_RECORD), EnumSet.of(DURABLE_MACHINE, CHUNKS), EnumSet.allOf(Design.class))) {
            Conformance.drive(
                            () -> new ReadingServer(designs),
                            ConformOptions.DEFAULT.withSeed(3).withRuns(300, 200))
                    .mustConform();
        }
    }
}
