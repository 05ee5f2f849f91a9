package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceAction;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * The order in which the witness search tries the next events of merged traces: by term, and then by {@link Turn}. An event
 * that is replayed later has more messages to choose from, so it waits unless it has no choice to make, or another server needs
 * its reply.
 */
final class MergeOrder implements Comparator<EventValues> {
    private enum Turn {
        NO_MESSAGE,
        VOTE,
        IDLE_RESPONSE,
        NEEDED_APPEND,
        LEADERS_RESPONSE,
        SPARE_APPEND,
        /** A future leader's last chance to receive the entries that it needs. */
        LAST_APPEND,
        LOSERS_RESPONSE
    }

    private final WitnessReplay witness;
    private final Outlook outlook;
    private final StateRanking ranking;
    private final TLCState vars;
    private final List<EventValues> events;
    private final Map<EventValues, Turn> turns = new HashMap<>();

    /**
     * @param best the best state after the events so far
     * @param events the next event of each trace
     */
    MergeOrder(WitnessReplay witness, SpecState best, List<EventValues> events) {
        this.events = events;
        this.witness = witness;
        outlook = witness.outlook;
        ranking = new StateRanking(witness, best);
        vars = best.vars();
    }

    @Override
    public int compare(EventValues one, EventValues other) {
        return Comparator.<EventValues>comparingInt(witness::termAfter)
                .thenComparing(values -> turns.computeIfAbsent(values, this::turn))
                .thenComparingInt(values -> outlook.hint(values).commit)
                .compare(one, other);
    }

    private Turn turn(EventValues values) {
        PackedMessage handled = values.handled;
        if (handled == null || values.event.action() == TraceAction.HANDLE_REQUEST_VOTE) {
            return handled == null ? Turn.NO_MESSAGE : Turn.VOTE;
        }
        Outlook.Hint hint = outlook.hint(values);
        Outlook.Term term = outlook.term(hint.term);
        boolean isLogKnown = witness.knowsLog(values);
        if (!handled.isResponse()) {
            if (!isLogKnown && hint.isLastAppend && logLength(term) < outlook.inherited(hint.nextLed)) {
                return Turn.LAST_APPEND;
            }
            if (term.leader == values.nodeIndex) {
                return Turn.VOTE; // A stale request holds up the election or the proposals.
            }
            boolean isElected = term.leader == PackedMessage.UNKNOWN || !isCandidate(term.leader);
            boolean isNeeded = isElected
                    ? isLogKnown || helpsCommit(values.nodeIndex, hint.term)
                    : hint.precedesVote && lacksVotes(hint.term);
            return isNeeded ? Turn.NEEDED_APPEND : Turn.SPARE_APPEND;
        } else if (term.leader == values.nodeIndex) {
            boolean isIdle = !isLogKnown && hint.reach <= Variables.commitIndex(vars, values.node);
            return isIdle ? Turn.IDLE_RESPONSE : Turn.LEADERS_RESPONSE;
        }
        boolean loses = term.rejected.contains(values.nodeIndex) && isCandidate(values.nodeIndex);
        return loses ? Turn.LOSERS_RESPONSE : Turn.IDLE_RESPONSE;
    }

    /** The length of the log of a term's leader; 0 if the term has no leader. */
    private int logLength(Outlook.Term term) {
        return term.leader == PackedMessage.UNKNOWN
                ? 0
                : LogValue.length(
                        Variables.log(vars, witness.inputs.spec().cluster().name(term.leader)));
    }

    /** Whether no majority has voted for the winner of a term yet. */
    private boolean lacksVotes(int number) {
        List<Value> servers = witness.inputs.spec().cluster().names();
        Value winner = servers.get(outlook.term(number).leader);
        long votes = servers.stream()
                .filter(server -> Variables.term(vars, server) == number
                        && Variables.valueAt(vars, "votedFor", server).equals(winner))
                .count();
        return votes <= servers.size() / 2;
    }

    private boolean isCandidate(int server) {
        return Variables.role(vars, witness.inputs.spec().cluster().name(server))
                .equals(Variables.CANDIDATE);
    }

    /** Whether the next event of a term's leader can use an acknowledgement that only a follower's new event provides. */
    private boolean helpsCommit(int follower, int number) {
        Outlook.Term term = outlook.term(number);
        for (EventValues next : events) {
            if (next.nodeIndex == term.leader) {
                int commit = Variables.commitIndex(vars, next.node);
                int reach = Math.min(outlook.hint(next).reach, logLength(term));
                return term.targets.subSet(commit, false, Math.max(commit, reach), true).stream()
                        .limit(witness.effort().depth())
                        .anyMatch(index -> {
                            StateRanking.Support support = ranking.support(term.leader, index);
                            return support.missing() > 0 ? !ranking.holds(follower, index, number) : !support.isExact();
                        });
            }
        }
        return false;
    }
}
