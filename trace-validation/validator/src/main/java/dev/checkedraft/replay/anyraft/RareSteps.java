package dev.checkedraft.replay.anyraft;

import static dev.checkedraft.replay.anyraft.Arguments.FALSE;
import static dev.checkedraft.replay.anyraft.Arguments.NO_FLUSH;
import static dev.checkedraft.replay.anyraft.Arguments.NO_MATCH;
import static dev.checkedraft.replay.anyraft.Arguments.REJECT;
import static dev.checkedraft.replay.anyraft.Arguments.TRUE;
import static dev.checkedraft.replay.anyraft.Arguments.number;

import dev.checkedraft.replay.tlc.Agreement;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/**
 * Finds steps of {@code AnyRaft.tla} that only a few Raft implementations take, for an event that {@link AnySteps}
 * cannot explain. Most of these steps have no event of their own. The state in the server's next event shows that it
 * took such a step just before.
 */
public final class RareSteps {
    /**
     * The events in which a server may learn a commit index without an AppendEntries: vote messages, and the events
     * that a message outside the spec, such as a PreVote, may cause.
     */
    private static final Set<TraceAction> LEARNS_COMMIT_INDEX = Set.of(
            TraceAction.HANDLE_REQUEST_VOTE,
            TraceAction.HANDLE_REQUEST_VOTE_RESPONSE,
            TraceAction.IGNORE,
            TraceAction.STEP_DOWN);

    // Further arguments of the spec's actions, named after their parameters.
    private static final Value LEADS = TRUE;
    private static final Value WITH_NO_OP = TRUE;
    private static final Value FLUSH = TRUE;
    private static final Value STAYS = TRUE;
    private static final Value ADOPT = TRUE;
    private static final Value NO_APPEND = FALSE;

    private final StepQuery query;
    private final ParameterCandidates candidates;
    private final SpecEvaluator spec;
    private final EventValues values;
    private final TLCState before;
    private final @Nullable RecordValue message;
    private final EarlierStates earlier;
    private final Acknowledgements acknowledgements;
    private final Value node;
    private final List<RareStep> found = new ArrayList<>();

    /**
     * A step that agrees with everything the event reports.
     *
     * @param choice how it differs from {@code Raft.tla}
     */
    public record RareStep(AnyStep step, String choice) {}

    /** Finds acknowledgements in the trace so far. */
    public interface Acknowledgements {
        /** The highest acknowledgement that each server has sent to this leader in this term, as spec messages. */
        List<RecordValue> to(String leader, int term);
    }

    /**
     * Prepares to find an event's steps from one state.
     *
     * @param earlier the servers' earlier states
     */
    public RareSteps(StepQuery query, EarlierStates earlier, Acknowledgements acknowledgements) {
        this.query = query;
        this.earlier = earlier;
        this.acknowledgements = acknowledgements;
        candidates = new ParameterCandidates(query);
        spec = query.spec();
        values = query.values();
        before = query.before();
        message = query.message();
        node = values.node;
    }

    public List<RareStep> find() {
        changeVote();
        learnCommitIndex();
        respondLate();
        switch (values.event.action()) {
            case START_ELECTION -> {
                campaignWithoutVote();
                leadWithoutVote();
            }
            case HANDLE_APPEND_ENTRIES -> {
                storeFirstEntries();
                removeExtraEntries();
                commitAcknowledged();
            }
            case HANDLE_APPEND_ENTRIES_RESPONSE -> {
                countNamedEntry();
                commitLate();
                commitByFormerVoters();
            }
            case ADVANCE_COMMIT_INDEX -> {
                commitLate();
                commitByFormerVoters();
            }
            case SEND_APPEND_ENTRIES, SEND_HEARTBEAT -> sendLate();
            default -> {}
        }
        commitOldEntry();
        return found;
    }

    // ---------------------------------------------------------------------------------------------------------- votes

    private void changeVote() {
        Value vote = query.known("votedFor");
        if (vote == null || vote.equals(Variables.valueAt(before, "votedFor", node))) {
            return;
        }
        TLCState forgotten = query.step("ForgetVote", before, node);
        if (forgotten != null) {
            tryAfter(forgotten, "a candidate steps down and forgets its vote for itself");
        } else if (vote.equals(node)) {
            tryAfter(query.step("WithdrawVote", before, node), "a follower replaces its vote by one for itself");
        }
    }

    /**
     * Tries an election in which a non-voter campaigns without voting for itself. The spec also allows that for a
     * voter, but it is not tried: a voter that stores no self-vote almost always counts one anyway, and this event is
     * the best place to report that bug.
     */
    private void campaignWithoutVote() {
        if (isRemoved()) {
            accept(
                    query.step("StartElectionWithoutVote", before, node),
                    "a server that is not a voter becomes a candidate without a vote for itself");
        }
    }

    /** Tries an election that a sole voter wins at once, and in which it stores a no-op instead of its vote. */
    private void leadWithoutVote() {
        for (int commit : candidates.commitIndexes(0)) {
            TLCState elected = query.step("StartElection", before, node, LEADS, WITH_NO_OP, FLUSH, number(commit));
            if (elected == null) {
                continue;
            }
            Value requests = Variables.messages(elected);
            TLCState forgotten = query.step("ForgetVoteAsLeader", Variables.unbind(elected), node);
            accept(
                    forgotten == null ? null : Variables.bind(forgotten, Variables.NO_EVENT, requests),
                    "a sole voter stores a no-op instead of its vote");
        }
    }

    // --------------------------------------------------------------------------------------------------- commit index

    /**
     * Tries a step in which the server learns the commit index from the sender of a vote message or, if the event
     * handles no message, from any server. A leader can do this only after stepping down.
     */
    private void learnCommitIndex() {
        TraceAction action = values.event.action();
        if (!LEARNS_COMMIT_INDEX.contains(action)
                || !(query.known("commitIndex") instanceof IntValue commit)
                || commit.val <= query.commitIndex()) {
            return;
        }
        Value term = message != null ? Variables.field(message, "term") : query.known("currentTerm");
        TLCState reached = before;
        if (action == TraceAction.STEP_DOWN) {
            reached = query.step("StepDown", before, node);
        } else if (term instanceof IntValue next && next.val > query.term()) {
            reached = query.step("RaiseTerm", before, node, term);
        }
        List<Value> senders = message != null
                ? List.of(Variables.field(message, "from"))
                : spec.cluster().names();
        for (Value sender : senders) {
            learnCommitIndex(reached, sender, commit.val, "a server learns the commit index from a vote");
        }
    }

    private void learnCommitIndex(@Nullable TLCState from, Value sender, int commit, String choice) {
        for (TLCState then : statesOf(sender)) {
            RecordValue sent = sentBy("SendCommitIndex", then, sender, node, number(commit));
            if (from != null && sent != null && found.isEmpty()) {
                tryAfter(spec.anyRaftStep("HandleCommitIndex", from, sent, node, sent), choice);
            }
        }
    }

    /**
     * Tries a step in which a follower commits entries beyond those that the message covers, because it has already
     * acknowledged them to the same leader. The spec only requires that the leader has these entries, but a follower
     * that has not acknowledged them cannot know that.
     */
    private void commitAcknowledged() {
        Integer commit = raisedCommitIndex();
        if (message == null
                || commit == null
                || commit > query.field("leaderCommit")
                || query.field("term") != query.term()) {
            return;
        }
        Value leader = Variables.field(message, "from");
        boolean isAcknowledged = acknowledgements.to(Variables.text(leader), query.term()).stream()
                .anyMatch(each -> Variables.field(each, "from").equals(node)
                        && ((IntValue) Variables.field(each, "matchIndex")).val >= commit);
        if (isAcknowledged) {
            learnCommitIndex(before, leader, commit, "a follower commits entries that it has acknowledged before");
        }
    }

    /** Tries a step in which a former leader commits entries that a quorum acknowledged in the term that it led. */
    private void commitLate() {
        Integer commit = raisedCommitIndex();
        if (commit == null) {
            return;
        }
        for (TLCState then : earlier.of(node)) {
            int term = Variables.term(then, node);
            if (!Variables.leads(then, node) || (message != null && query.field("term") != term)) {
                continue;
            }
            int most = Math.min(query.logLength(), commit + AnySteps.MAX_LOOKAHEAD);
            for (int index = commit; index <= most && found.isEmpty(); index++) {
                commitLate(then, term, index, commit);
            }
        }
    }

    private void commitLate(TLCState then, int term, int index, int commit) {
        List<Value> counted = new ArrayList<>(acknowledgements.to(values.event.node(), term));
        // The server counts its own copy if it flushed the entry while it was leader. A trace need not report that
        // flush.
        TLCState flushedThen = query.flushed(then, index);
        TLCState flushedNow = query.flushed(before, index);
        RecordValue own = sentBy("Acknowledge", flushedThen, node, node, number(index));
        if (own != null && flushedNow != null) {
            counted.add(own);
        }
        TLCState committed = spec.anyRaftStepGiven(
                "CommitLate",
                own == null || flushedNow == null ? before : flushedNow,
                new SetEnumValue(counted.toArray(Value[]::new), false),
                node,
                number(term),
                number(index),
                number(commit));
        if (committed != null) {
            accept(Variables.unbind(committed), "a former leader counts late acknowledgements");
        }
    }

    /**
     * Tries a step in which a leader that has removed itself commits with a quorum of the previous configuration. If
     * the event handles an acknowledgement, that is counted first.
     */
    private void commitByFormerVoters() {
        if (!(query.known("commitIndex") instanceof IntValue commit) || !isRemoved()) {
            return;
        }
        boolean stepsDown = query.isKnownAs("role", Variables.FOLLOWER);
        for (TLCState counted : withAcknowledgement(stepsDown)) {
            TLCState flushed = query.flushed(counted, commit.val);
            TLCState committed = query.step("CommitByFormerVoters", flushed, node, commit, commit);
            accept(
                    stepsDown ? query.step("StepDown", committed, node) : committed,
                    "a leader that has removed itself commits by the former voters");
        }
    }

    /** The states in which a leader has counted the acknowledgement that the event handles, and committed nothing. */
    private List<TLCState> withAcknowledgement(boolean stepsDown) {
        if (message == null) {
            return List.of(before);
        }
        Value commit = Variables.valueAt(before, "commitIndex", node);
        List<TLCState> states = new ArrayList<>();
        for (int matches : candidates.matchIndexes(stepsDown ? FALSE : TRUE)) {
            TLCState after =
                    query.step("HandleAppendEntriesResponse", before, node, message, number(matches), commit, STAYS);
            if (after != null) {
                states.add(after);
            }
        }
        return Collections.unmodifiableList(states);
    }

    /**
     * Tries a step in which a leader commits an entry of an earlier term because every voter holds it. The commit comes
     * after the event's step or, if the event sends the new commit index, before that step.
     */
    private void commitOldEntry() {
        String choice = "a leader commits an entry of an earlier term that every voter holds";
        PackedMessage sent = values.event.action().isSend() ? values.sent : null;
        int announced = sent == null ? 0 : sent.get(PackedMessage.LEADER_COMMIT);
        int commit = query.known("commitIndex") instanceof IntValue known ? known.val : announced;
        if (commit <= query.commitIndex() || !found.isEmpty()) {
            return;
        } else if (sent != null) {
            tryAfter(withOldEntryCommitted(before, commit), choice);
            return;
        }
        Map<String, Object> fields = new HashMap<>(values.event.state());
        fields.put("commitIndex", (long) query.commitIndex());
        StepQuery withoutCommit = new StepQuery(
                spec, query.agreement(), values.reporting(fields, spec.cluster()), before, message, query.sent());
        for (AnyStep step : new AnySteps(withoutCommit, false).find()) {
            accept(withSent(withOldEntryCommitted(step.after(), commit), step), choice);
        }
    }

    /**
     * The state after the leader commits an earlier term's entry that every voter holds; null if it cannot. If some
     * servers are not voters, the spec also requires that a quorum held the entry in the entry's own term.
     *
     * <p>Other commits of old entries are not tried, because they are almost always the bug in Figure 8 of the Raft
     * paper.
     */
    private @Nullable TLCState withOldEntryCommitted(TLCState state, int commit) {
        TLCState flushed = Variables.leads(state, node) ? query.flushed(state, commit) : null;
        if (flushed == null || !isHeldByEveryVoter(flushed, commit)) {
            return null;
        }
        TLCState committed = query.step("CommitHeldByAll", flushed, node, number(commit));
        if (committed == null) {
            int term = (int) Entries.get(Variables.log(flushed, node), commit).term();
            SetEnumValue held = new SetEnumValue(possibleAcknowledgements(term, commit), false);
            committed = spec.anyRaftStepGiven(
                    "CommitLate", flushed, held, node, number(term), number(commit), number(commit));
        }
        return committed;
    }

    private boolean isHeldByEveryVoter(TLCState state, int index) {
        return spec.votersInUse(state, node).stream()
                .anyMatch(voters -> voters.sets().stream()
                        .flatMap(Collection::stream)
                        .map(spec.cluster()::name)
                        .allMatch(voter -> voter.equals(node) || Variables.matchIndex(state, node, voter) >= index));
    }

    /** The acknowledgements of an index that servers could have sent at the end of a term, whether or not they did. */
    private Value[] possibleAcknowledgements(int term, int index) {
        List<Value> possible = new ArrayList<>();
        for (Value server : spec.cluster().names()) {
            for (TLCState then : earlier.of(server)) {
                TLCState flushed =
                        Variables.term(then, server) == term ? DiskVariables.flushed(spec, then, server, index) : null;
                spec.cluster().names().stream()
                        .flatMap(to -> Stream.ofNullable(sentBy("Acknowledge", flushed, server, to, number(index))))
                        .limit(1)
                        .forEach(possible::add);
            }
        }
        return possible.toArray(Value[]::new);
    }

    /** The commit index that the event reports, if it has increased at a server that is not leader; otherwise null. */
    private @Nullable Integer raisedCommitIndex() {
        return query.known("commitIndex") instanceof IntValue commit
                        && commit.val > query.commitIndex()
                        && !Variables.leads(before, node)
                ? commit.val
                : null;
    }

    // ----------------------------------------------------------------------------------------------------------- logs

    private void storeFirstEntries() {
        Integer length = values.logLength();
        if (message == null || length == null) {
            return;
        }
        Value count = number(length - query.field("prevLogIndex"));
        for (ParameterCandidates.Response response : candidates.responses()) {
            for (int commit : candidates.commitIndexes(0)) {
                Value[] stored = {node, message, count, NO_FLUSH, number(commit), REJECT, NO_MATCH};
                Value[] answered = {
                    node, message, count, NO_FLUSH, number(commit), response.success(), number(response.matches())
                };
                TLCState flushed = query.flushed(query.step("HandleFirstEntries", before, stored), response.matches());
                accept(
                        query.step("HandleFirstEntries", flushed, answered),
                        "a follower stores only the first entries of a message");
            }
        }
    }

    private void removeExtraEntries() {
        Integer length = values.logLength();
        if (message == null || length == null || length >= query.logLength()) {
            return;
        }
        Value commit = Variables.valueAt(before, "commitIndex", node);
        Value[] follow = {node, message, ADOPT, NO_APPEND, NO_FLUSH, commit, REJECT, NO_MATCH};
        TLCState follows = query.step("HandleAppendEntries", before, follow);
        Value leader = Variables.field(message, "from");
        tryAfter(
                query.step("RemoveExtra", follows, node, leader, number(length), NO_FLUSH),
                "a follower removes entries that its leader lacks");
    }

    /**
     * Tries a step in which a rejection names the follower's entry at some index, and the leader counts that as an
     * acknowledgement because it has the same entry.
     */
    private void countNamedEntry() {
        if (message == null
                || !Variables.leads(before, node)
                || Variables.field(message, "success").equals(TRUE)) {
            return;
        }
        Value from = Variables.field(message, "from");
        int named = query.field("matchIndex");
        for (TLCState then : statesOf(from)) {
            // The acknowledged entries must have been on the follower's disk then, and must still be there.
            TLCState flushedThen = DiskVariables.flushed(spec, then, from, named);
            TLCState flushedNow = DiskVariables.flushed(spec, before, from, named);
            RecordValue acknowledged = sentBy("AcknowledgeByTerm", flushedThen, from, node, number(named));
            if (acknowledged != null && found.isEmpty()) {
                tryHandling(
                        acknowledged,
                        flushedNow == null ? before : flushedNow,
                        "a leader counts an entry that a refusal names");
            }
        }
    }

    // ------------------------------------------------------------------------------------------------------- messages

    /** Tries a step in which the server sends a message from a term that it led earlier. */
    private void sendLate() {
        PackedMessage reported = values.sent;
        if (reported == null || reported.get(PackedMessage.TERM) == PackedMessage.UNKNOWN) {
            return;
        }
        for (TLCState then : earlier.of(node)) {
            if (Variables.leads(then, node) && found.isEmpty()) {
                for (Value[] arguments : new ParameterCandidates(query.with(then, null)).sendArguments()) {
                    TLCState late = query.step(values.event.action().label(), then, arguments);
                    if (late != null) {
                        accept(
                                Variables.bind(before, Variables.NO_EVENT, Variables.messages(late)),
                                "a message of an ended leadership is sent late");
                    }
                }
            }
        }
    }

    /**
     * Tries a step in which the server sends a delayed response, with a term that it has since left. The server must
     * have been able to send that response at the end of that term, without changing its state.
     */
    private void respondLate() {
        PackedMessage reported = values.sent;
        if (message == null || reported == null || values.event.action().isSend()) {
            return;
        }
        int term = reported.get(PackedMessage.TERM);
        if (term == PackedMessage.UNKNOWN || term >= query.term()) {
            return;
        }
        TraceEvent event = values.event;
        EventValues response = new EventValues(
                new TraceEvent(event.action(), event.node(), event.msg(), event.sent(), null, Map.of()),
                spec.cluster());
        Agreement unchanged = new Agreement(spec.cluster(), Set.copyOf(StateField.NAMES));
        for (TLCState then : earlier.of(node)) {
            if (Variables.term(then, node) != term) {
                continue;
            }
            StepQuery earlierQuery = new StepQuery(spec, unchanged, response, then, message, query.sent());
            for (AnyStep step : new AnySteps(earlierQuery, false).find()) {
                // The entries that the response acknowledges must be on disk, as far as the log still has them.
                int stored = LogValue.commonPrefix(Variables.stored(step.after(), node), Variables.log(before, node));
                accept(withSent(query.flushed(before, stored), step), "a response of an earlier term is sent late");
            }
        }
    }

    // --------------------------------------------------------------------------------------------------------- trying

    /** The current state, and the earlier states of a server. */
    private List<TLCState> statesOf(Value server) {
        return Stream.concat(Stream.of(before), earlier.of(server).stream()).toList();
    }

    /** The state, with the messages of {@code step} as its sent messages; null if {@code state} is null. */
    private @Nullable TLCState withSent(@Nullable TLCState state, AnyStep step) {
        Value[] sent = step.sent().stream().map(spec.cluster()::message).toArray(Value[]::new);
        return state == null ? null : Variables.bind(state, Variables.NO_EVENT, new SetEnumValue(sent, false));
    }

    /** Whether the server is missing from a configuration that it may be using. */
    private boolean isRemoved() {
        return !spec.isFixed()
                && spec.votersInUse(before, node).stream().anyMatch(voters -> !voters.include(values.event.node()));
    }

    /**
     * The message sent by an action that handles no message; null if the action is not enabled, or {@code from} is
     * null.
     */
    private @Nullable RecordValue sentBy(String action, @Nullable TLCState from, Value... arguments) {
        TLCState after = from == null ? null : spec.anyRaftStep(action, from, null, arguments);
        return after == null
                ? null
                : (RecordValue) Variables.messages(after).elems.elementAt(0);
    }

    /**
     * Tries to explain the event by an ordinary step from {@code first}, the state after an unreported rare step. Does
     * nothing if {@code first} is null.
     */
    private void tryAfter(@Nullable TLCState first, String choice) {
        if (first == null || !found.isEmpty()) {
            return;
        }
        TLCState then = Variables.unbind(first);
        if (values.event.action() == TraceAction.STEP_DOWN) {
            accept(then, choice);
        } else {
            tryHandling(message, then, choice);
        }
    }

    private void tryHandling(@Nullable RecordValue handled, TLCState from, String choice) {
        for (AnyStep step : new AnySteps(query.with(before, handled), from, false).find()) {
            found.add(new RareStep(step, choice));
        }
    }

    private void accept(@Nullable TLCState after, String choice) {
        AnyStep step = after == null || !found.isEmpty() ? null : query.agreeing(after);
        if (step != null) {
            found.add(new RareStep(step, choice));
        }
    }
}
