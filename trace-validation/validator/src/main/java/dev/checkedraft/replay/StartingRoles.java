package dev.checkedraft.replay;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.anyraft.InitialState;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.ReportedEvent;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.tool.TLCState;
import tlc2.value.impl.Value;

/**
 * Guesses the initial role of servers for which the header gives none. Such a server starts as a follower. If it has voted
 * for itself, and the first event that shows its role is possible only for a leader or a candidate, it gets that role.
 */
final class StartingRoles implements Assumption {
    private final SpecEvaluator spec;
    private final TraceHeader header;

    /** The servers without an event so far. */
    private Set<String> silent;

    /** The servers without an event that shows their role. */
    private Set<String> unknown;

    StartingRoles(SpecEvaluator spec, TraceHeader header) {
        this.spec = spec;
        this.header = header;
        silent = new HashSet<>(header.servers());
        unknown = new HashSet<>(silent);
    }

    /** Makes the event's server a leader or a candidate in these states, if the event shows that it started as one. */
    @Override
    public List<SpecState> correct(EventValues values, List<SpecState> states) {
        String node = values.event.node();
        if (!unknown.contains(node)) {
            return states;
        }
        ReportedState initial = ReportedState.initial(header, node);
        if (!initial.role().isEmpty() || !node.equals(initial.votedFor())) {
            return states;
        }
        TraceAction action = values.event.action();
        boolean startsAfresh = action.is(Action.START_ELECTION) || action.is(Action.RESTART);
        if (action.is(Action.HANDLE_REQUEST_VOTE_RESPONSE)
                || action == TraceAction.LEAD
                || (values.reported().state().campaigns() && !startsAfresh)) {
            return SpecState.map(states, vars -> InitialState.standing(vars, values.node, List.of(values.node)));
        } else if (!values.isOfLeader()) {
            return states;
        }
        return SpecState.map(
                states, vars -> hasLeader(vars, values.node) ? vars : InitialState.leading(spec, header, vars, node));
    }

    /** Whether some server leads the term that this server is in. */
    private boolean hasLeader(TLCState vars, Value server) {
        int term = Variables.term(vars, server);
        return spec.cluster().names().stream()
                .anyMatch(other -> Variables.leads(vars, other) && Variables.term(vars, other) == term);
    }

    /**
     * For an event in which a server may win an election that it started before the trace: returns the states in which it has
     * counted every vote that it may have received before the trace. Empty for other events, and if the header lists its votes.
     */
    @Override
    public List<SpecState> alternatives(EventValues values, List<SpecState> states) {
        TraceAction action = values.event.action();
        boolean mayWin = action == TraceAction.HANDLE_REQUEST_VOTE_RESPONSE || action == TraceAction.LEAD;
        if (!mayWin || !hasUnknownVotes(values, states.getFirst().vars())) {
            return List.of();
        }
        int itsTerm = Variables.term(states.getFirst().vars(), values.node);
        String node = values.event.node();

        List<Value> voters = new ArrayList<>(List.of(values.node));
        header.initial().forEach((server, fields) -> {
            ReportedState state = ReportedState.of(fields);
            long term = state.currentTerm();
            // How a server voted in an earlier term is unknown.
            boolean mayHaveVoted = term > itsTerm || (term == itsTerm && node.equals(state.votedFor()));
            if (mayHaveVoted && !server.equals(node)) {
                voters.add(spec.cluster().name(server));
            }
        });
        return SpecState.map(states, vars -> InitialState.standing(vars, values.node, voters));
    }

    /** Whether the event's server is still in the campaign that it began before the trace, with votes that the header omits. */
    private boolean hasUnknownVotes(EventValues values, TLCState vars) {
        String node = values.event.node();
        ReportedState initial = ReportedState.initial(header, node);
        boolean listsVotes = !initial.role().isEmpty()
                && header.initial().getOrDefault(node, Map.of()).containsKey(StateField.VOTES_GRANTED.label());
        return !listsVotes
                && Variables.role(vars, values.node).equals(Variables.CANDIDATE)
                && Variables.term(vars, values.node) == initial.currentTerm();
    }

    /** The fields of an event whose values depend on the votes that its server has counted before the trace. */
    List<String> fieldsAtStake(EventValues values, TLCState before) {
        return hasUnknownVotes(values, before) ? List.of("votesGranted", "votesRefused") : List.of();
    }

    /** Whether an event leaves its server's role to a guess: the server may have won by votes from before the trace, or never campaigned. */
    boolean mayHideRole(EventValues values, TLCState before) {
        boolean isGuessed = unknown.contains(values.event.node())
                && ReportedState.initial(header, values.event.node()).role().isEmpty();
        return values.event.action() == TraceAction.HANDLE_REQUEST_VOTE_RESPONSE
                && hasUnknownVotes(values, before)
                && !values.reported().reports(StateField.ROLE)
                && (isGuessed || !values.reported().keeps(header.observes(), StateField.ROLE.label()));
    }

    @Override
    public void record(EventValues values, List<SpecState> before, List<SpecState> after) {
        if (!unknown.isEmpty()) {
            silent.remove(values.event.node());
            if (showsRole(
                    values,
                    Variables.term(before.getFirst().vars(), values.node),
                    Variables.term(after.get(0).vars(), values.node))) {
                unknown.remove(values.event.node());
            }
        }
    }

    /** Whether an event shows its server's role. Flushing, or rejecting a vote request or a stale message, does not: every role does that. */
    private static boolean showsRole(EventValues values, int termBefore, int currentTerm) {
        ReportedEvent event = values.reported();
        boolean refusesVote = values.event.action().is(Action.HANDLE_REQUEST_VOTE)
                && event.sent().refuses();
        long term = values.handled == null ? UNKNOWN : event.msg().term();
        boolean isStale = term != UNKNOWN && term < currentTerm;
        boolean fitsAnyRole = values.event.action() == TraceAction.FLUSH
                || (values.event.action() == TraceAction.IGNORE && event.state().currentTerm() <= termBefore);
        return event.reports(StateField.ROLE) || !(refusesVote || isStale || fitsAnyRole);
    }

    @Override
    public Runnable mark() {
        Set<String> silentNow = new HashSet<>(silent);
        Set<String> unknownNow = new HashSet<>(unknown);
        return () -> {
            silent = silentNow;
            unknown = unknownNow;
        };
    }

    Set<String> silent() {
        return Set.copyOf(silent);
    }
}
