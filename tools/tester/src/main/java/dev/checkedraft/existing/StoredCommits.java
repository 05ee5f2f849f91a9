package dev.checkedraft.existing;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.trace.ReportedState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks how many committed entries a server's disk may hold in a snapshot or a durable state machine. An adapter need
 * not describe such a write, so the bound is the server's commit index at the end of the step that wrote it.
 */
final class StoredCommits {
    /**
     * What a write changes according to its description.
     *
     * @param commitIndex the server's commit index after the write's step
     */
    private record Change(boolean ofTermOrVote, boolean ofLog, long commitIndex) {
        /** Whether the term, vote and log stay as they are, so that the write must store something else. */
        boolean isOfOtherState() {
            return !ofTermOrVote && !ofLog;
        }
    }

    private final SimulatedDisk disk;

    /** The writes since the server's last start. */
    private final Map<Written, Change> changes = new HashMap<>();

    private long inOwnRecord = 0;
    private long inAnyRecord = 0;

    StoredCommits(SimulatedDisk disk) {
        this.disk = disk;
    }

    /** Records a write before the disk performs it. {@code commitIndex} is the server's after the write's step. */
    void beforeWrite(Written written, long commitIndex) {
        changes.put(written, new Change(disk.changesTermOrVote(written), disk.changesLog(written), commitIndex));
    }

    private Change changeOf(Written written) {
        Change change = changes.get(written);
        if (change == null) {
            throw new IllegalStateException("a step has a write that the disk has not performed");
        }
        return change;
    }

    /**
     * Whether a step that a crash has interrupted may have stored its commit index, so that the trace needs the step.
     *
     * <ol>
     *   <li>A follower learns that indexes 1 and 2 are committed.
     *   <li>It writes index 1 to its state machine, and crashes before it writes index 2.
     *   <li>It restarts with commit index 1, which only this step explains.
     * </ol>
     *
     * <p>The step may lose log entries, since the spec lets those wait in memory. It must not lose its term, its vote, a
     * snapshot, or an entry for which a leader counted its own disk.
     */
    boolean mayHaveStoredCommit(Step step) {
        ReportedState after = ReportedState.of(step.after());
        List<Written> lost = step.writes().stream()
                .filter(written ->
                        !disk.isDurable(written) && !changeOf(written).isOfOtherState())
                .toList();
        boolean storedOtherState = step.writes().stream()
                .anyMatch(
                        written -> disk.isDurable(written) && changeOf(written).isOfOtherState());
        return lost.isEmpty() || (storedOtherState && lost.stream().allMatch(written -> mayLose(written, after)));
    }

    private boolean mayLose(Written written, ReportedState after) {
        LogChange log = written.log;
        return log != null
                && written.snapshotIndex == 0
                && !changeOf(written).ofTermOrVote()
                && (!after.leads() || log.from() > after.commitIndex());
    }

    /** Raises the bounds by the writes that have survived a crash, and limits them to the surviving log prefix. */
    void crashed(long survivingEntries) {
        changes.forEach((written, change) -> {
            if (disk.isDurable(written)) {
                inOwnRecord = Math.max(inOwnRecord, storedIndex(written, change));
                inAnyRecord = Math.max(inAnyRecord, Math.max(inOwnRecord, change.commitIndex()));
            }
        });
        changes.clear();
        inAnyRecord = Math.min(inAnyRecord, survivingEntries);
        inOwnRecord = Math.min(inOwnRecord, survivingEntries);
    }

    private static long storedIndex(Written written, Change change) {
        long described = Math.max(written.snapshotIndex, written.commitIndex);
        return described == 0 && change.isOfOtherState() ? change.commitIndex() : described;
    }

    /** The bound after the last crash, if a snapshot or state machine has a record of its own, or a description. */
    long inOwnRecord() {
        return inOwnRecord;
    }

    /** The bound after the last crash, if a snapshot may also share a record with a new term, vote or log entry. */
    long inAnyRecord() {
        return inAnyRecord;
    }
}
