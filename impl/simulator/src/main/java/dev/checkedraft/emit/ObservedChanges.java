package dev.checkedraft.emit;

import dev.checkedraft.emit.Emitter.Step;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Splits an observed state of a multi-threaded server into the steps that lead there from the last traced state, for
 * {@link Emitter#observed}. The steps of the server's old term come first, then the handling of a message, then the rest.
 */
final class ObservedChanges {
    private static final String FOLLOWER = "Follower";
    private static final String CANDIDATE = "Candidate";
    private static final String LEADER = "Leader";

    private final String node;

    /** The state after the last event; each step brings it closer to the observed one. */
    private final EmittedState traced;

    private final ReportedLog log;

    private final Map<String, Object> observed;

    /** The leader's {@code matchIndex}, possibly that of its last term as leader. */
    private final Map<String, Long> matches;

    private final long term;

    /** Whether the server started the election of its term since the last event. */
    private final boolean startedElection;

    ObservedChanges(String node, EmittedState traced, ReportedLog log, Map<String, Object> observed) {
        this.node = node;
        this.traced = traced;
        this.log = log;
        this.observed = new LinkedHashMap<>(observed);
        matches = EmittedState.matches(observed);
        if (!EmittedState.role(observed).equals(LEADER)) {
            this.observed.computeIfPresent(EmittedState.MATCH, (field, indexes) -> Map.of());
        }
        term = EmittedState.term(observed);
        startedElection = term > traced.term() && Optional.of(node).equals(observed.get(EmittedState.VOTE));
    }

    /**
     * The next step; null if the trace contains the observed state.
     *
     * @param message the message that was handled; null if there is none, or once its step is taken
     * @param response the response to it; null if there is none
     * @param lastAppend the last AppendEntries handled, which another thread may have completed later
     */
    @Nullable
    Step next(@Nullable MessageFields message, @Nullable MessageFields response, @Nullable MessageFields lastAppend) {
        long tracedTerm = traced.term();
        // First, the steps that a candidate or leader took before it left its traced term or handled the message.
        Step earlierStep = traced.role().equals(FOLLOWER) ? null : nextInTracedTerm(tracedTerm, message);
        if (earlierStep != null) {
            return earlierStep;
        }
        boolean grants = response != null && response.grantsVote();
        // Second, the steps up to the term in which the message was handled or, without a message, the observed term.
        long targetTerm = message == null ? term : Math.min(response == null ? message.term() : response.term(), term);
        // Handling the message raises the term by itself, unless the server entered that term by campaigning.
        boolean messageRaisesTerm =
                message != null && message.term() >= targetTerm && !(startedElection && targetTerm == term);
        if (tracedTerm < targetTerm && !messageRaisesTerm && startedElection) {
            return step(TraceAction.START_ELECTION, stateWith(tracedTerm + 1, Optional.of(node), CANDIDATE));
        }
        if (tracedTerm < targetTerm && !messageRaisesTerm) {
            // An untraced message, such as a PreVote, brought the newer term. A RequestVote of that term explains the
            // change too, including a vote. If the response grants the vote, the message's own step reports that vote.
            Object vote = targetTerm == term && !grants ? observed.get(EmittedState.VOTE) : Optional.empty();
            return step(TraceAction.HANDLE_REQUEST_VOTE, stateWith(targetTerm, vote, FOLLOWER));
        }
        // Third, the message itself.
        if (message != null) {
            return stepFor(tracedTerm, Math.max(tracedTerm, targetTerm), message, grants);
        }
        // Last, the remaining differences: a lost role, a late effect of the last AppendEntries, or anything else.
        String role = EmittedState.role(observed);
        if (role.equals(FOLLOWER) && !traced.role().equals(FOLLOWER)) {
            return step(TraceAction.STEP_DOWN, stateWith(term, traced.vote(), FOLLOWER));
        }
        Map<String, Object> rest = new LinkedHashMap<>(observed);
        if (role.equals(CANDIDATE) && traced.role().equals(FOLLOWER)) {
            rest.put(EmittedState.ROLE, FOLLOWER); // a PreVote candidate, which is a follower in the spec
        }
        if (traced.isTraced(rest) && log.isTraced()) {
            return null;
        }
        if (traced.role().equals(FOLLOWER) && lastAppend != null && lastAppend.term() == term) {
            return step(TraceAction.HANDLE_APPEND_ENTRIES, lastAppend, rest, log.length());
        }
        return step(TraceAction.IGNORE, null, rest, log.length());
    }

    /** Whether the message is a RequestVoteResponse of this term or a later one, and so may have decided the term's election. */
    private static boolean isVoteIn(long term, @Nullable MessageFields message) {
        return message != null && message.kind() == TraceMessage.REQUEST_VOTE_RESPONSE && message.term() >= term;
    }

    /**
     * The next step that a candidate or leader took in its traced term before it handled this message; null if none is
     * left.
     */
    private @Nullable Step nextInTracedTerm(long tracedTerm, @Nullable MessageFields message) {
        TraceMessage kind = message == null ? null : message.kind();
        boolean leadsNow = term == tracedTerm && EmittedState.role(observed).equals(LEADER);
        int proposed = log.endOfTerm(tracedTerm);
        Map<String, Object> after = stateWith(tracedTerm, traced.vote(), LEADER);
        if (traced.role().equals(CANDIDATE)) {
            // The candidate won in a separate step if it leads or has proposed, and the message cannot be the cause.
            boolean mayDecideElection = kind == TraceMessage.APPEND_ENTRIES || isVoteIn(tracedTerm, message);
            boolean leads = !mayDecideElection && (leadsNow || proposed > log.tracedLength());
            return leads ? step(TraceAction.LEAD, null, after, log.endOfNoOp(tracedTerm)) : null;
        }
        if (proposed > log.tracedLength()) {
            return step(TraceAction.PROPOSE, null, after, proposed);
        }
        // A changed matchIndex implies an untraced response. The message's own step covers the message's sender.
        String responder = kind == TraceMessage.APPEND_ENTRIES_RESPONSE && message != null ? message.from() : "";
        Map<String, Long> before = EmittedState.matches(traced.fields());
        Set<String> peers = new TreeSet<>(matches.keySet());
        peers.addAll(before.keySet());
        for (String peer : peers) {
            if ((leadsNow || !matches.isEmpty())
                    && !peer.equals(responder)
                    && !matches.getOrDefault(peer, 0L).equals(before.getOrDefault(peer, 0L))) {
                updateMatchIndex(after, peer);
                MessageFields response = MessageFields.anyAppendResponse(tracedTerm, peer, node);
                return step(TraceAction.HANDLE_APPEND_ENTRIES_RESPONSE, response, after, ReportedLog.NO_LOG_CHANGE);
            }
        }
        // The message's own step reports the new commit index if the message may have caused it: a leader commits on an
        // AppendEntriesResponse, and a deposed leader may learn of later commits from its successor.
        boolean hearsNewLeader = message != null && message.isFromLeader();
        boolean messageMayCommit = leadsNow ? !responder.isEmpty() : hearsNewLeader;
        if (observedCommit() != traced.commit() && !messageMayCommit) {
            after.put(EmittedState.COMMIT, observedCommit());
            return step(TraceAction.ADVANCE_COMMIT_INDEX, after);
        }
        return null;
    }

    /** The step that handles this message, after which the server is in term {@code termAfter}. */
    private Step stepFor(long tracedTerm, long termAfter, MessageFields message, boolean grants) {
        TraceAction action = Emitter.handlerOf(message.kind());
        Object keptVote = termAfter == tracedTerm ? traced.vote() : Optional.empty();
        Object vote;
        if (grants) {
            vote = Optional.of(message.from());
        } else if (termAfter == term && !startedElection) {
            vote = observed.get(EmittedState.VOTE);
        } else {
            vote = keptVote; // The observed vote belongs to a later term, or to the server's own election.
        }
        boolean follows = termAfter > tracedTerm
                || (message.isFromLeader()
                        && termAfter == message.term()
                        && traced.role().equals(CANDIDATE));
        String role = traced.role();
        if (follows) {
            role = FOLLOWER;
        } else if (isVoteIn(term, message) && termAfter == term) {
            role = role.equals(CANDIDATE) ? EmittedState.role(observed) : role;
        }
        Map<String, Object> after = stateWith(termAfter, vote, role);
        if (role.equals(LEADER) && !traced.role().equals(LEADER)) {
            // The message won the election.
            return step(action, message, after, log.endOfNoOp(termAfter));
        }
        if (message.isFromLeader() && !role.equals(LEADER)) {
            // A leader's message accounts for the observed log and commit index.
            after.put(EmittedState.COMMIT, observedCommit());
            return step(action, message, after, log.length());
        }
        if (role.equals(LEADER) && message.kind() == TraceMessage.APPEND_ENTRIES_RESPONSE && termAfter == term) {
            // An acknowledgement accounts for its sender's matchIndex and the commit index.
            updateMatchIndex(after, message.from());
            after.put(EmittedState.COMMIT, observedCommit());
        }
        return step(action, message, after, ReportedLog.NO_LOG_CHANGE);
    }

    private Step step(TraceAction action, @Nullable MessageFields message, Map<String, Object> after, int logEnd) {
        // If this step reaches the observed values of its fields, report the whole observed state with it.
        return new Step(action, message, observed.entrySet().containsAll(after.entrySet()) ? observed : after, logEnd);
    }

    private Step step(TraceAction action, Map<String, Object> after) {
        return step(action, null, after, ReportedLog.NO_LOG_CHANGE);
    }

    /** The traced state with this term, vote and role, limited to observed fields. */
    private Map<String, Object> stateWith(long inTerm, @Nullable Object vote, String role) {
        Map<String, Object> after = new LinkedHashMap<>();
        after.put(EmittedState.TERM, inTerm);
        if (vote != null && observed.containsKey(EmittedState.VOTE)) {
            after.put(EmittedState.VOTE, vote);
        }
        after.put(EmittedState.ROLE, role);
        if (observed.containsKey(EmittedState.COMMIT)) {
            after.put(EmittedState.COMMIT, traced.commit());
        }
        if (observed.containsKey(EmittedState.MATCH)) {
            boolean leadsOn = role.equals(LEADER) && traced.role().equals(LEADER);
            after.put(EmittedState.MATCH, leadsOn ? EmittedState.matches(traced.fields()) : Map.of());
        }
        return after;
    }

    /** Sets a peer's {@code matchIndex} in the state {@code after} to its observed value. */
    private void updateMatchIndex(Map<String, Object> after, String peer) {
        Map<String, Long> indexes = EmittedState.matches(after);
        indexes.remove(peer);
        Long index = matches.get(peer);
        if (index != null) {
            indexes.put(peer, index);
        }
        after.computeIfPresent(EmittedState.MATCH, (field, old) -> indexes);
    }

    private long observedCommit() {
        return observed.containsKey(EmittedState.COMMIT) ? EmittedState.commit(observed) : traced.commit();
    }
}
