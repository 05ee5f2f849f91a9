package dev.checkedraft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Section 7: log compaction. */
class Section7SnapshotTest {
    private static final List<String> SERVERS = List.of("a", "b", "c");
    private static final Voters ALL = Voters.of(SERVERS);
    private static final Config CONFIG = Config.of("a", SERVERS, 1);

    private static DurableState state(
            long term, @org.checkerframework.checker.nullness.qual.Nullable Snapshot snapshot, Entry... log) {
        return new DurableState(new HardState(term, null), snapshot, List.of(log));
    }

    /** A leader of term 2 with entries 1 to 5, all of them committed and the first three compacted. */
    private static RaftNode leader() {
        RaftNode node = RaftNode.restart(
                CONFIG, state(1, null, new Entry(1, "1"), new Entry(1, "2"), new Entry(1, "3"), new Entry(1, "4")));
        node.startElection();
        node.step(new RequestVoteResponse(2, "b", "a", true));
        node.step(new AppendEntriesResponse(2, "b", "a", true, 5));
        assertEquals(5, node.commitIndex());
        assertEquals(new Snapshot(3, 1, ALL), Compaction.compact(node, 3));
        return node;
    }

    /**
     * "Once a server completes writing a snapshot, it may delete all log entries up through the last included index."
     */
    @Test
    void logContinuesAfterSnapshot() {
        RaftNode node = leader();
        assertEquals(List.of(new Entry(1, "4"), Entry.noOp(2)), node.log());
        assertEquals(5, node.lastIndex());
        assertEquals(List.of(0L, 1L, 1L, 2L), List.of(node.termAt(2), node.termAt(3), node.termAt(4), node.termAt(5)));
        LogChange change = node.propose("6").log();
        assertEquals(new LogChange(6, List.of(new Entry(2, "6"))), change);
        assertEquals(new DurableState(new HardState(2, "a"), new Snapshot(3, 1, ALL), node.log()), node.durableState());
        assertEquals(new Snapshot(5, 2, ALL), Compaction.compact(node, 5));
        assertEquals(new Entry(2, "6"), node.log().get(0));
    }

    @Test
    void compactsOnlyEntriesHandedOut() {
        RaftNode node = leader();
        node.propose("6");
        assertThrows(InvalidInputException.class, () -> Compaction.compact(node, 3));
        InvalidInputException e = assertThrows(InvalidInputException.class, () -> Compaction.compact(node, 6));
        assertEquals("a cannot give up the entries up to 6: expected an index after 3, up to 5", e.getMessage());
    }

    /** Otherwise the snapshot would not match the state machine's data. */
    @Test
    void snapshotMustBeOfAppliedEntries() {
        RaftNode node = leader();
        node.propose("6, which is not committed");
        for (long applied : new long[] {0, 2, 6, 7}) {
            InvalidInputException e =
                    assertThrows(InvalidInputException.class, () -> Compaction.snapshotFor(node, "c", applied));
            assertEquals(
                    "a cannot have applied the entries up to " + applied + ": expected an index from 3 to 5"
                            + ". After a restart, send the saved snapshot, of index 3",
                    e.getMessage());
        }
        assertNull(Compaction.snapshotFor(node, "c", 3));
    }

    /** After a restart, entries are applied from the snapshot on, once the leader says that they are committed. */
    @Test
    void restartedServerContinuesAfterSnapshot() {
        Snapshot snapshot = new Snapshot(3, 1, ALL);
        RaftNode node = RaftNode.restart(CONFIG, state(1, snapshot, new Entry(1, "4"), new Entry(1, "5")));
        assertEquals(0, node.commitIndex());
        assertEquals(5, node.lastIndex());
        assertTrue(node.step(new AppendEntries(1, "b", "a", 5, 1, List.of(), 2))
                .committed()
                .isEmpty());
        Ready ready = node.step(new AppendEntries(1, "b", "a", 5, 1, List.of(), 4));
        assertEquals(4, ready.committedFrom());
        assertEquals(List.of(new Entry(1, "4")), ready.committed());
        assertFalse(ready.mustPersist());
    }

    /** "The leader must occasionally send snapshots to followers that lag behind." Until then it sends heartbeats. */
    @Test
    void followerThatLacksCompactedEntriesGetsSnapshot() {
        RaftNode node = leader();
        assertNull(Compaction.snapshotFor(node, "c", 5));
        // c lacks entries 3 and 4, so the leader's nextIndex moves back beyond its snapshot.
        node.step(new AppendEntriesResponse(2, "c", "a", false, 4));
        Ready ready = node.step(new AppendEntriesResponse(2, "c", "a", false, 3));
        assertEquals(
                new InstallSnapshot(2, "a", "c", new Snapshot(5, 2, ALL), 5), Compaction.snapshotFor(node, "c", 5));
        assertNull(Compaction.snapshotFor(node, "b", 5));
        assertEquals(List.of(new AppendEntries(2, "a", "c", 3, 1, List.of(), 5)), ready.messages());
        // The leader does not react to the refusal. Otherwise they would exchange messages until the snapshot arrives.
        ready = node.step(new AppendEntriesResponse(2, "c", "a", false, 3));
        assertEquals(List.of(), ready.messages());
        // It accepts a heartbeat once it has the snapshot.
        ready = node.step(new AppendEntriesResponse(2, "c", "a", true, 3));
        assertNull(Compaction.snapshotFor(node, "c", 5));
        assertEquals(List.of(new AppendEntries(2, "a", "c", 3, 1, node.log(), 5)), ready.messages());
    }

    @Test
    void followerThatLacksLastCompactedEntryGetsSnapshot() {
        RaftNode node = leader();
        Ready ready = node.step(new AppendEntriesResponse(2, "c", "a", false, 4));
        assertEquals(List.of(new AppendEntries(2, "a", "c", 3, 1, node.log(), 5)), ready.messages());
        assertEquals(new Snapshot(4, 1, ALL), Compaction.compact(node, 4));
        assertEquals(
                new InstallSnapshot(2, "a", "c", new Snapshot(5, 2, ALL), 5), Compaction.snapshotFor(node, "c", 5));
        assertTrue(node.sendHeartbeats().messages().contains(new AppendEntries(2, "a", "c", 4, 1, List.of(), 5)));
    }

    /**
     * "If the snapshot contains new information not already in the recipient's log, the follower discards its entire
     * log."
     */
    @Test
    void snapshotReplacesLogThatLacksIt() {
        RaftNode node = RaftNode.restart(CONFIG, state(1, null, new Entry(1, "1"), new Entry(1, "x")));
        Snapshot snapshot = new Snapshot(4, 2, Voters.of(List.of("a", "b")));
        Ready ready = Compaction.install(node, new InstallSnapshot(3, "b", "a", snapshot, 9));
        assertEquals(snapshot, ready.snapshot());
        assertEquals(new HardState(3, null), ready.hardState());
        assertTrue(ready.mustPersist());
        assertEquals(List.of(new AppendEntriesResponse(3, "a", "b", true, 4)), ready.messages());
        assertEquals(List.of(), ready.committed());
        assertEquals(List.of(), node.log());
        assertEquals(4, node.commitIndex());
        assertEquals(Voters.of(List.of("a", "b")), node.voters());
        assertEquals(4, Reconfiguration.votersIndex(node));
        assertEquals("b", node.leader());
        ready = node.step(new AppendEntries(3, "b", "a", 4, 2, List.of(new Entry(3, "5")), 5));
        assertEquals(new LogChange(5, List.of(new Entry(3, "5"))), ready.log());
        assertEquals(5, ready.committedFrom());
    }

    /**
     * "If instead the recipient receives a snapshot that describes a prefix of its log, entries following it are
     * retained."
     */
    @Test
    void snapshotOfExistingEntriesKeepsLog() {
        RaftNode node = RaftNode.restart(CONFIG, state(1, null, new Entry(1, "1"), new Entry(1, "2")));
        Ready ready = Compaction.install(node, new InstallSnapshot(1, "b", "a", new Snapshot(1, 1, ALL), 1));
        assertNull(ready.snapshot());
        assertEquals(2, node.log().size());
        assertEquals(List.of(new Entry(1, "1")), ready.committed());
        assertEquals(List.of(new AppendEntriesResponse(1, "a", "b", true, 1)), ready.messages());
    }

    @Test
    void snapshotOfDeposedLeaderIsRefused() {
        RaftNode node = RaftNode.restart(CONFIG, state(5, null, new Entry(1, "1")));
        Ready ready = Compaction.install(node, new InstallSnapshot(4, "b", "a", new Snapshot(3, 2, ALL), 3));
        assertNull(ready.snapshot());
        assertEquals(List.of(new AppendEntriesResponse(5, "a", "b", false, 0)), ready.messages());
        assertEquals(1, node.log().size());
        assertNull(node.leader());
    }

    @Test
    void rejectsSnapshotThatConflictsWithCommittedEntry() {
        RaftNode node = leader();
        assertThrows(
                InvalidInputException.class,
                () -> Compaction.install(node, new InstallSnapshot(2, "b", "a", new Snapshot(7, 2, ALL), 7)));
        assertThrows(
                InvalidInputException.class,
                () -> Compaction.install(node, new InstallSnapshot(3, "b", "a", new Snapshot(5, 3, ALL), 7)));
        assertThrows(
                InvalidInputException.class,
                () -> Compaction.install(node, new InstallSnapshot(3, "b", "c", new Snapshot(7, 3, ALL), 7)));
        assertThrows(
                InvalidInputException.class,
                () -> Compaction.install(node, new InstallSnapshot(3, "d", "a", new Snapshot(7, 3, ALL), 7)));
        assertEquals(2, node.currentTerm());
    }

    /** The entries in a snapshot are committed, although a restarted server does not know its commit index yet. */
    @Test
    void restartedServerRejectsConflictWithItsSnapshot() {
        RaftNode node = RaftNode.restart(CONFIG, state(2, new Snapshot(3, 2, ALL)));
        assertThrows(
                InvalidInputException.class,
                () -> node.step(new AppendEntries(3, "b", "a", 2, 1, List.of(new Entry(1, "3")), 0)));
        // All entries before the end of the snapshot match, whatever their term.
        Ready ready = node.step(new AppendEntries(
                3, "b", "a", 1, 1, List.of(new Entry(1, "2"), new Entry(2, "3"), new Entry(3, "4")), 0));
        assertEquals(new LogChange(4, List.of(new Entry(3, "4"))), ready.log());
    }

    /** The snapshot keeps the configuration that was in force at its end, not a later one. */
    @Test
    void snapshotKeepsItsConfiguration() {
        Voters two = Voters.of(List.of("a", "b"));
        RaftNode node = RaftNode.restart(
                CONFIG, state(2, null, new Entry(1, "1"), Entry.of(1, two), new Entry(2, "3"), Entry.of(2, ALL)));
        node.step(new AppendEntries(2, "b", "a", 4, 2, List.of(), 3));
        assertEquals(new Snapshot(1, 1, ALL), Compaction.compact(node, 1));
        assertEquals(new Snapshot(3, 2, two), Compaction.compact(node, 3));
        assertEquals(4, Reconfiguration.votersIndex(node));
        assertEquals(ALL, node.voters());
        // Another leader removes the later configuration, so the one in the snapshot is in force again.
        node.step(new AppendEntries(3, "b", "a", 3, 2, List.of(new Entry(3, "4")), 3));
        assertEquals(two, node.voters());
        assertEquals(3, Reconfiguration.votersIndex(node));
    }

    @Test
    void voteComparesLastEntryOfSnapshot() {
        RaftNode node = RaftNode.restart(CONFIG, state(2, new Snapshot(3, 2, ALL)));
        assertEquals(
                List.of(new RequestVoteResponse(3, "a", "b", false)),
                node.step(new RequestVote(3, "b", "a", 2, 2)).messages());
        assertEquals(
                List.of(new RequestVoteResponse(3, "a", "c", true)),
                node.step(new RequestVote(3, "c", "a", 3, 2)).messages());
    }

    @Test
    void rejectsInvalidSnapshots() {
        assertThrows(IllegalArgumentException.class, () -> new Snapshot(0, 1, ALL));
        assertThrows(IllegalArgumentException.class, () -> new Snapshot(1, 0, ALL));
        assertThrows(IllegalArgumentException.class, () -> new Snapshot(-1, 1, ALL));
        assertThrows(IllegalArgumentException.class, () -> state(1, new Snapshot(1, 2, ALL)));
    }
}
