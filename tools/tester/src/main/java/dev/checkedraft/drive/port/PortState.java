package dev.checkedraft.drive.port;

import static dev.checkedraft.drive.RunAborted.misbehaved;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.drive.DrivenNode;
import dev.checkedraft.drive.RunAborted;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.PortText;
import dev.checkedraft.port.StateReport;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.validate.ServerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Tracks and checks the state that a port's node has persisted, reported and applied. */
final class PortState {
    private final Voters initialVoters;
    /** The entries applied so far by any node. */
    private final List<Entry> committed;

    private long currentTerm;
    private Optional<String> votedFor = Optional.empty();
    /** All entries that the node has persisted, including those that a snapshot has replaced since. */
    private final List<Entry> log;
    /** The snapshot that replaces the first entries of the log; null if there is none. */
    private @Nullable Snapshot snapshot = null;

    /** The last reported value of every state field since the node started. */
    private StateReport report = new StateReport(Map.of());

    private ReportedState reported = ReportedState.of(report.fields());
    /** Whether the node has reported a commit index after its answer to {@code start}, whose index may be stale. */
    private boolean hasReportedCommitIndex = false;
    /** The term of the last AppendEntries that the node has sent since it started; 0 if none. */
    private long lastLeaderTerm = 0;
    /** The last index applied since the node started, or that of its snapshot. */
    private long applied = 0;

    PortState(Setup setup, List<Entry> committed) {
        this.initialVoters = setup.firstVoters();
        this.committed = committed;
        this.currentTerm = setup.baseTerm();
        this.log = new ArrayList<>(setup.durableState().log());
    }

    long currentTerm() {
        return currentTerm;
    }

    List<Entry> log() {
        return log;
    }

    int lastIndex() {
        return log.size();
    }

    /** The last index of the node's snapshot; 0 if it has none. */
    long snapshotIndex() {
        return snapshot == null ? 0 : snapshot.index();
    }

    long applied() {
        return applied;
    }

    // Persisted state -------------------------------------------------------------------------------------------------

    /** The persisted state to restart the node with: the field {@code durable} of the {@code start} input. */
    StateReport durable() {
        return StateReport.persisted(currentTerm, votedFor, log.subList((int) snapshotIndex(), log.size()), snapshot);
    }

    LogChange wholeLog() {
        return new LogChange(1, log);
    }

    /**
     * Resets the volatile state: after a start, or when a leader without a quorum steps down.
     *
     * @return the state for the trace, in which fields that the port does not report have the persisted values
     */
    StateReport restart(Answer answer) {
        hasReportedCommitIndex = false;
        lastLeaderTerm = 0;
        applied = snapshotIndex();
        report = new StateReport(answer.state());
        reported = ReportedState.of(report.fields());
        return StateReport.persisted(currentTerm, votedFor, wholeLog(), null).updatedBy(answer);
    }

    /** Whether {@code persist} changes the durable state. A port may persist unchanged state again. */
    boolean isChangedBy(Answer.Persist persist) {
        LogChange change = persist.log();
        Long term = persist.currentTerm();
        Snapshot newSnapshot = persist.snapshot();
        boolean sameLog = change == null
                || (change.from() <= log.size() + 1
                        && log.subList((int) change.from() - 1, log.size()).equals(change.entries()));
        return !sameLog
                || (newSnapshot != null && !Objects.equals(newSnapshot, snapshot))
                || (term != null && term != currentTerm)
                || (persist.saysVote() && !votedFor.equals(Optional.ofNullable(persist.votedFor())));
    }

    void persist(Answer.Persist persist) {
        Long term = persist.currentTerm();
        currentTerm = term == null ? currentTerm : term;
        votedFor = persist.saysVote() ? Optional.ofNullable(persist.votedFor()) : votedFor;
        Snapshot newSnapshot = persist.snapshot();
        if (newSnapshot != null) {
            checkSnapshot("persisted", newSnapshot);
            if (newSnapshot.index() < snapshotIndex()) {
                throw misbehaved("persisted a snapshot up to index " + newSnapshot.index()
                        + ", but already had one up to index " + snapshotIndex());
            }
            log.subList(0, Math.min(log.size(), (int) newSnapshot.index())).clear();
            log.addAll(0, committed.subList(0, (int) newSnapshot.index()));
            snapshot = newSnapshot;
            applied = Math.max(applied, newSnapshot.index());
        }
        LogChange change = persist.log();
        if (change == null) {
            return;
        } else if (change.from() <= snapshotIndex() || change.from() > log.size() + 1) {
            throw misbehaved("persisted log entries from index " + change.from() + " on, but "
                    + (change.from() <= snapshotIndex()
                            ? "has a snapshot up to index " + snapshotIndex()
                            : "its log has only " + log.size() + " entries"));
        }
        log.subList((int) change.from() - 1, log.size()).clear();
        log.addAll(change.entries());
    }

    /** Compares a snapshot with the committed entries. {@code verb} says what the node did with it. */
    void checkSnapshot(String verb, Snapshot actual) {
        String prefix = verb + " " + PortText.value(actual) + ", but ";
        if (actual.index() > committed.size()) {
            throw misbehaved(prefix + "only " + committed.size() + " entries are committed");
        }
        Voters voters = DrivenNode.latestVoters(committed.subList(0, (int) actual.index()), initialVoters);
        Snapshot expected = new Snapshot(
                actual.index(), committed.get((int) actual.index() - 1).term(), voters);
        if (!actual.equals(expected)) {
            throw misbehaved(prefix + "it must be " + PortText.value(expected));
        }
    }

    /** Checks that the node has persisted the term and the vote that it has in the spec. */
    void checkPersisted(ServerView specState) {
        String vote = votedFor.orElse("");
        if (specState.currentTerm() != currentTerm) {
            throw misbehaved("is in term " + specState.currentTerm()
                    + " and did not persist it: after a crash, it would be back in term " + currentTerm);
        } else if (!specState.hasVoted() && !vote.isEmpty()) {
            throw misbehaved("has no vote in term " + currentTerm
                    + " and did not persist this: after a crash, it would again have voted for " + vote);
        } else if (!specState.votedFor().equals(vote)) {
            throw misbehaved("voted for " + specState.votedFor() + " in term " + currentTerm
                    + " and did not persist it: after a crash, it could vote again");
        }
    }

    // Reported state --------------------------------------------------------------------------------------------------

    void report(Answer answer) {
        hasReportedCommitIndex |= answer.state().containsKey("commitIndex");
        report = report.updatedBy(answer);
        reported = ReportedState.of(report.fields());
    }

    ReportedState reported() {
        return reported;
    }

    void onAppendEntriesSent(long term) {
        lastLeaderTerm = term;
    }

    /** The term that the node has reported; its persisted term if it reports none. */
    long bestKnownTerm() {
        return reported.currentTerm() == ReportedMessage.UNKNOWN ? currentTerm : reported.currentTerm();
    }

    /** The vote that the node has reported, or its persisted vote if it reports none; empty for no vote. */
    String bestKnownVote() {
        String vote = reported.votedFor();
        return vote == null ? votedFor.orElse("") : vote;
    }

    /** Whether the node reports that it leads or, if it reports no role, has sent an AppendEntries in its current term. */
    boolean appearsToLead() {
        return reported.role().isEmpty() ? lastLeaderTerm > 0 && lastLeaderTerm >= currentTerm : reported.leads();
    }

    /** The commit index that the node has reported, or its applied index if that is higher. */
    long bestKnownCommitIndex() {
        return Math.max(reported.commitIndex(), applied);
    }

    /** Whether the node has reported a role other than leader. */
    boolean isKnownNotToLead() {
        return !reported.role().isEmpty() && !reported.leads();
    }

    /** Checks that no reported field has changed. {@code event}, such as "took no action", is for the error message. */
    void checkUnchanged(Answer answer, String event) {
        String change = report.describeChange(answer, log.size());
        if (change != null) {
            throw misbehaved(event + ", but changed " + change);
        }
    }

    // Applied entries -------------------------------------------------------------------------------------------------

    /**
     * Checks that applied entries directly follow those applied before, are committed, and are the same on all nodes.
     *
     * @param isLogKnown whether the node must report its log, which the applied entries must then match
     */
    void checkApplied(LogChange apply, boolean isLogKnown) {
        long last = apply.from() + apply.entries().size() - 1;
        if (apply.from() != applied + 1) {
            throw applyFailure(
                    "entries from index " + apply.from() + " on, but the next index to apply is " + (applied + 1));
        } else if (hasReportedCommitIndex && last > reported.commitIndex()) {
            throw applyFailure("up to index " + last + ", but its commitIndex is " + reported.commitIndex());
        } else if (isLogKnown && last > log.size()) {
            throw applyFailure("up to index " + last + ", but its persisted log ends at index " + log.size());
        }
        int position = (int) applied;
        for (Entry entry : apply.entries()) {
            if (isLogKnown && !log.get(position).equals(entry)) {
                throw applyFailure(PortText.value(entry) + " at index " + (position + 1)
                        + ", but its persisted log has " + PortText.value(log.get(position)) + " there");
            } else if (position < committed.size() && !committed.get(position).equals(entry)) {
                throw applyFailure(PortText.value(entry) + " at index " + (position + 1)
                        + ", where another node applied " + PortText.value(committed.get(position)));
            }
            position++;
        }
    }

    /** Records an applied entry, and adds it to the shared list if no node has applied this index before. */
    void apply(long index, Entry entry) {
        applied = index;
        if (index == committed.size() + 1) {
            committed.add(entry);
        }
    }

    private static RunAborted applyFailure(String what) {
        return new RunAborted(Failure.Kind.APPLIED, "applied " + what);
    }
}
