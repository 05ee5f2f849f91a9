package dev.checkedraft.replay.anyraft;

import static dev.checkedraft.replay.anyraft.Arguments.FALSE;
import static dev.checkedraft.replay.anyraft.Arguments.NO_FLUSH;
import static dev.checkedraft.replay.anyraft.Arguments.NO_MATCH;
import static dev.checkedraft.replay.anyraft.Arguments.REJECT;
import static dev.checkedraft.replay.anyraft.Arguments.TRUE;
import static dev.checkedraft.replay.anyraft.Arguments.number;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.anyraft.ParameterCandidates.Response;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceAction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.IntPredicate;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Finds steps of {@code AnyRaft.tla} that explain an event. In that spec, an implementation's choices are parameters of
 * the actions. This class proposes values for them, starting with those that the event makes likely. The spec decides
 * whether they give a step, and which.
 *
 * <p>A trace need not report when a server's log reaches its disk. Steps therefore flush as little as possible, and
 * whatever an acknowledgement or a commit requires is flushed immediately before it. This loses no behavior: a crash
 * may lose unflushed entries but need not, so a server that has flushed less can do everything that a server that has
 * flushed more can do.
 */
public final class AnySteps {
    /**
     * How many entries beyond a new commit index to search for an entry of the leader's own term. The leader must have
     * flushed such an entry to count its own copy.
     */
    static final int MAX_LOOKAHEAD = 1000;

    /** The position of the argument that requests a flush, in HandleAppendEntries and RemoveConflict. */
    private static final int FOLLOWER_FLUSHES = 4;

    private final StepQuery query;
    private final ParameterCandidates candidates;
    private final EventValues values;
    private final Value node;

    /** The state from which the event's step is taken, after any steps that the trace does not report. */
    private final TLCState before;

    /** Whether to find all steps, not just one. */
    private final boolean all;

    private final List<AnyStep> found = new ArrayList<>();

    /** The states after steps that the spec allows, but that contradict the event. */
    private final List<TLCState> contradicting = new ArrayList<>();

    private @Nullable AnyAction firstAttempt;

    /** An action of {@code AnyRaft.tla} with the arguments tried. */
    public record AnyAction(String name, List<Value> arguments) {}

    public AnySteps(StepQuery query, boolean all) {
        this(query, query.before(), all);
    }

    /**
     * Prepares a search that starts from {@code from}: the query's state, after steps that the trace does not report.
     */
    @SuppressWarnings("ReferenceEquality") // only avoids a copy
    AnySteps(StepQuery query, TLCState from, boolean all) {
        this.query = query;
        this.all = all;
        values = query.values();
        node = values.node;
        before = ForgottenMatches.apply(values, query.spec(), from, query.message());
        candidates = new ParameterCandidates(before == query.before() ? query : query.with(before, query.message()));
    }

    public List<AnyStep> find() {
        if (values.handled != null && query.message() == null) {
            tryUnsolicited();
            return found;
        }
        switch (values.event.action()) {
            case START_ELECTION -> startElection();
            case HANDLE_REQUEST_VOTE -> handleRequestVote();
            case HANDLE_REQUEST_VOTE_RESPONSE -> handleRequestVoteResponse();
            case PROPOSE -> tryAppending("Propose", candidates.commitIndexes(0), node, candidates.proposedValue());
            case CHANGE_VOTERS -> changeVoters();
            case SEND_APPEND_ENTRIES, SEND_HEARTBEAT -> send();
            case HANDLE_APPEND_ENTRIES -> handleAppendEntries();
            case HANDLE_APPEND_ENTRIES_RESPONSE -> handleAppendEntriesResponse();
            case RESTART -> restart();
            case STEP_DOWN -> tryStep(before, "StepDown", node);
            case LEAD -> tryElection("Lead", true, node);
            case ADVANCE_COMMIT_INDEX -> advanceCommitIndex();
            case FLUSH -> flush();
            case HANDLE_HEARTBEAT -> handleHeartbeat();
            // Reads change no variable. ReadSafety checks them.
            case IGNORE, START_READ, CONFIRM_READ, ANSWER_READ, LEASE_READ -> {}
            // AnyRaft.tla has no lost disks.
            case LOSE_DISK, HANDLE_REJOIN -> {}
        }
        // An ignored message changes nothing in the spec. An Ignore event without a message only reports state.
        if (query.message() != null || values.event.action() == TraceAction.IGNORE) {
            ignore();
        }
        if (values.event.action() == TraceAction.IGNORE) {
            raiseTerm();
        }
        return found;
    }

    /**
     * The states that the event's action leads to but that contradict the event. Only meaningful if {@link #find} found
     * no step.
     */
    public List<TLCState> others() {
        return contradicting;
    }

    /** The first action tried in a search for all steps; null if the event contains too little to try any. */
    public @Nullable AnyAction first() {
        return firstAttempt;
    }

    private boolean isDone() {
        return !all && !found.isEmpty();
    }

    // ------------------------------------------------------------------------------------------------------- elections

    private void startElection() {
        for (Value leads : candidates.becomesLeader()) {
            tryElection("StartElection", leads.equals(TRUE), node, leads);
        }
    }

    /** Tries the steps in which the server acts without having received a message. */
    private void tryUnsolicited() {
        if (!values.mayHandleNoMessage()) {
            return;
        }
        if (values.event.action().is(Action.HANDLE_REQUEST_VOTE) && values.event.sent() == null) {
            raiseTerm();
        } else if (values.event.action().is(Action.HANDLE_APPEND_ENTRIES) && values.sent != null) {
            int matches = candidates.reportedIndex();
            for (Value leader : candidates.receivers()) {
                Value[] arguments = {node, leader, number(matches)};
                if (!tryStep(before, "Acknowledge", arguments)) {
                    tryAfterFlush(matches, "Acknowledge", arguments);
                }
            }
        }
    }

    private void raiseTerm() {
        for (Value term : candidates.raisedTerms()) {
            tryStep(before, "RaiseTerm", node, term);
        }
    }

    private void handleRequestVote() {
        for (Value adopt : candidates.adoptsTerm()) {
            for (Value granted : candidates.responseFlags()) {
                tryStep(before, "HandleRequestVote", node, query.handled(), adopt, granted);
            }
        }
    }

    private void handleRequestVoteResponse() {
        for (Value next : candidates.nextRoles()) {
            tryElection("HandleRequestVoteResponse", next.equals(Variables.LEADER), node, query.handled(), next);
        }
    }

    /**
     * Tries a step in which a server may become leader, with and without appending a no-op.
     *
     * @param first the action's arguments before {@code noop}
     */
    private void tryElection(String action, boolean leads, Value... first) {
        for (Value noop : leads ? List.of(TRUE, FALSE) : List.of(TRUE)) {
            tryAppending(action, leads ? candidates.commitIndexes(0) : List.of(0), concat(first, noop));
        }
    }

    // ------------------------------------------------------------------------------------------------------ the leader

    private void changeVoters() {
        Voters voters = values.event.voters();
        if (voters != null) {
            tryAppending("ChangeVoters", candidates.commitIndexes(0), node, Entries.configuration(voters));
        }
    }

    private void send() {
        for (Value[] arguments : candidates.sendArguments()) {
            tryStep(before, values.event.action().label(), arguments);
        }
    }

    private void handleAppendEntriesResponse() {
        for (Value stays : candidates.staysLeader()) {
            for (int matches : candidates.matchIndexes(stays)) {
                tryHighestCommit(matches, commit -> {
                    Value[] arguments = {node, query.handled(), number(matches), number(commit), stays};
                    return tryCommitting(commit, "HandleAppendEntriesResponse", arguments);
                });
            }
        }
    }

    private void advanceCommitIndex() {
        tryHighestCommit(0, commit -> tryCommitting(commit, "AdvanceCommitIndex", node, number(commit)));
    }

    // ---------------------------------------------------------------------------------------------------- the follower

    private void handleAppendEntries() {
        for (Value adopt : candidates.becomesFollower()) {
            for (Value append : candidates.appendsEntries()) {
                for (Response response : candidates.responses()) {
                    tryHighestCommit(0, commit -> tryAppendEntries(adopt, append, commit, response));
                }
            }
        }

        for (Value[] arguments : candidates.removeConflictArguments()) {
            if (!tryStep(before, "RemoveConflict", arguments)) {
                tryFlushingStep(FOLLOWER_FLUSHES, "RemoveConflict", arguments);
            }
        }
    }

    /** Tries HandleAppendEntries, with whatever flush it needs. Returns whether there is such a step. */
    private boolean tryAppendEntries(Value adopt, Value append, int commit, Response response) {
        Value success = response.success();
        int matches = response.matches();
        Value[] arguments = {node, query.handled(), adopt, append, NO_FLUSH, number(commit), success, number(matches)};
        if (tryStep(before, "HandleAppendEntries", arguments) || isDone()) {
            return true;
        }
        if (success.equals(FALSE)) {
            return tryFlushingStep(FOLLOWER_FLUSHES, "HandleAppendEntries", arguments);
        }
        // The server acknowledges only what is on its disk: it first appends the entries, then flushes up to that
        // index, then responds.
        Value[] appendOnly = {node, query.handled(), adopt, append, NO_FLUSH, number(commit), REJECT, NO_MATCH};
        TLCState flushed = query.flushed(query.step("HandleAppendEntries", before, appendOnly), matches);
        return (flushed != null && tryStep(flushed, "HandleAppendEntries", arguments))
                || tryFlushingStep(FOLLOWER_FLUSHES, "HandleAppendEntries", arguments);
    }

    private void handleHeartbeat() {
        for (Value adopt : candidates.becomesFollower()) {
            for (Response response : candidates.responses()) {
                tryHighestCommit(0, commit -> tryHeartbeat(adopt, commit, response));
            }
        }
    }

    private boolean tryHeartbeat(Value adopt, int commit, Response response) {
        Value[] arguments = {
            node, query.handled(), adopt, number(commit), response.success(), number(response.matches())
        };
        return tryStep(before, "HandleHeartbeat", arguments)
                || (response.success().equals(TRUE) && tryAfterFlush(response.matches(), "HandleHeartbeat", arguments));
    }

    // -------------------------------------------------------------------------------------------------------- the disk

    private void flush() {
        for (int commit : candidates.commitIndexes(0)) {
            tryStep(before, "Flush", node, number(candidates.flushedIndex()), number(commit));
        }
    }

    private void restart() {
        for (Value term : candidates.termsAtRestart()) {
            for (Value entries : candidates.logsAtRestart()) {
                for (int commit : candidates.commitIndexesAtRestart(entries)) {
                    tryStep(before, "Restart", node, term, entries, number(commit));
                }
            }
        }
        if (Variables.role(before, node).equals(Variables.CANDIDATE)) {
            for (int commit : candidates.commitIndexesAtRestart(Variables.log(before, node))) {
                tryStep(before, "Resume", node, number(commit));
            }
        }
    }

    // ---------------------------------------------------------------------------------------------------------- trying

    private void ignore() {
        TLCState after = query.withReportedFlush(before);
        if (!isDone() && query.agrees(after, List.of())) {
            found.add(new AnyStep(after, List.of()));
        }
    }

    /**
     * Tries the possible commit indexes, highest first, until one gives a step. A lower one would allow no further behavior.
     *
     * @param matches the {@code matchIndex} that the event gives to a follower; 0 if there is none
     */
    private void tryHighestCommit(int matches, IntPredicate hasStep) {
        for (int commit : candidates.commitIndexes(matches)) {
            if (hasStep.test(commit)) {
                return;
            }
        }
    }

    /**
     * Tries a step that may add entries to the log. The step flushes them only if a commit requires that.
     *
     * @param commits the commit indexes to try
     * @param first the action's arguments before its last two, the flush flag and the commit index
     */
    private void tryAppending(String action, Collection<Integer> commits, Value... first) {
        for (int commit : commits) {
            Value[] arguments = concat(first, NO_FLUSH, number(commit));
            if (tryCommitting(commit, action, arguments)) {
                return;
            }
            tryFlushingStep(first.length, action, arguments);
        }
    }

    /**
     * Tries a step that flushes the whole log.
     *
     * @param flushArgument the position of the argument that requests the flush
     */
    private boolean tryFlushingStep(int flushArgument, String action, Value... arguments) {
        Value[] flushing = arguments.clone();
        flushing[flushArgument] = TRUE;
        return tryStep(before, action, flushing);
    }

    /**
     * Tries a step in which a leader may commit. If the leader must count its own copy, it first flushes an entry of
     * its own term at or after the new commit index.
     *
     * @return whether there is a step without a flush
     */
    private boolean tryCommitting(int commit, String action, Value... arguments) {
        if (tryStep(before, action, arguments)) {
            return true;
        }
        if (commit > Variables.commitIndex(before, node)) {
            int most = Math.min(LogValue.length(Variables.log(before, node)), commit + MAX_LOOKAHEAD);
            for (int index = commit; index <= most && !isDone(); index++) {
                tryAfterFlush(index, action, arguments);
            }
        }
        return false;
    }

    /**
     * Tries a step after flushing the log up to an index. Returns false if that flush is impossible or changes nothing.
     */
    @SuppressWarnings("ReferenceEquality") // a step that changes nothing returns its state
    private boolean tryAfterFlush(int index, String action, Value... arguments) {
        TLCState flushed = query.flushed(before, index);
        return flushed != null && flushed != before && tryStep(flushed, action, arguments);
    }

    /**
     * Adds a step if the spec allows it and it agrees with everything the event reports. Returns whether there is such
     * a step.
     */
    private boolean tryStep(TLCState from, String action, Value... arguments) {
        if (isDone()) {
            return true;
        }
        if (all && firstAttempt == null) {
            firstAttempt = new AnyAction(action, List.of(arguments));
        }
        TLCState after = query.step(action, from, arguments);
        if (after == null) {
            return false;
        }
        AnyStep step = query.agreeing(after);
        if (step == null) {
            contradicting.add(query.withReportedFlush(after));
            return false;
        }
        found.add(step);
        return true;
    }

    private static Value[] concat(Value[] first, Value... last) {
        Value[] all = new Value[first.length + last.length];
        System.arraycopy(first, 0, all, 0, first.length);
        System.arraycopy(last, 0, all, first.length, last.length);
        return all;
    }
}
