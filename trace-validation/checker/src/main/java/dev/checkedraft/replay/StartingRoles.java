package dev.checkedraft.replay;

import dev.checkedraft.core.Action;
import dev.checkedraft.judge.InitialState;
import dev.checkedraft.tlc.EventValues;
import dev.checkedraft.tlc.PackedMessage;
import dev.checkedraft.tlc.SpecEvaluator;
import dev.checkedraft.tlc.Variables;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import tlc2.tool.TLCState;
import tlc2.value.impl.Value;

/**
 * Finds servers that lead or stand for election at the start of a trace whose header omits their role. Such a server has
 * voted for itself, and the first event that shows its role is one that only a leader or a candidate has.
 */
final class StartingRoles {
    private final SpecEvaluator spec;
    private final TraceHeader header;

    /** The servers without an event so far. */
    private final Set<String> silent;

    /** The servers without an event that shows their role. */
    private final Set<String> unknown;

    StartingRoles(SpecEvaluator spec, TraceHeader header) {
        this.spec = spec;
        this.header = header;
        silent = new TreeSet<>(header.servers());
        unknown = new TreeSet<>(silent);
    }

    /** The states before an event, in which its server leads or stands if it did so from the start. */
    List<SpecState> correct(EventValues values, List<SpecState> states) {
        String node = values.event.node();
        boolean stands = values.event.action().is(Action.HANDLE_REQUEST_VOTE_RESPONSE)
                || ("Candidate".equals(values.event.state().get("role"))
                        && !values.event.action().is(Action.START_ELECTION)
                        && !values.event.action().is(Action.RESTART));
        if (!unknown.contains(node) || !(stands || values.isOfLeader())) {
            return states;
        }
        Map<String, Object> initial = header.initial().getOrDefault(node, Map.of());
        if (initial.containsKey("role")
                || !(initial.get("votedFor") instanceof Optional<?> vote)
                || !vote.equals(Optional.of(node))) {
            return states;
        }
        if (stands) {
            return standing(values, states, List.of(values.node));
        }
        List<SpecState> leading = new ArrayList<>(states.size());
        for (SpecState state : states) {
            TLCState vars = state.vars();
            boolean hasLeader = spec.cluster().servers().stream()
                    .map(server -> spec.cluster().name(server))
                    .anyMatch(server -> Variables.leads(vars, server)
                            && Variables.valueAt(vars, "currentTerm", server)
                                    .equals(Variables.valueAt(vars, "currentTerm", values.node)));
            leading.add(
                    hasLeader
                            ? state
                            : new SpecState(
                                    InitialState.leading(spec, header, vars, node),
                                    state.onlyHere(),
                                    state.leaderships()));
        }
        return leading;
    }

    /**
     * The states before an event in which its server, a candidate from the start, has already counted all votes that it
     * may have; none if it was no candidate then.
     */
    List<SpecState> withEarlierVotes(EventValues values, List<SpecState> states) {
        TLCState vars = states.get(0).vars();
        Map<String, Object> initial = header.initial().getOrDefault(values.event.node(), Map.of());
        if (!values.event.action().is(Action.HANDLE_REQUEST_VOTE_RESPONSE)
                || !Variables.role(vars, values.node).equals(Variables.CANDIDATE)
                || !Long.valueOf(Variables.term(vars, values.node)).equals(initial.get("currentTerm"))) {
            return List.of();
        }
        List<Value> voters = new ArrayList<>(List.of(values.node));
        header.initial().forEach((server, state) -> {
            long term = state.get("currentTerm") instanceof Long known ? known : 0;
            long itsTerm = Variables.term(vars, values.node);
            // How a server voted in an earlier term is unknown.
            boolean mayHaveVoted = term > itsTerm
                    || (term == itsTerm && Optional.of(values.event.node()).equals(state.get("votedFor")));
            if (mayHaveVoted && !server.equals(values.event.node())) {
                voters.add(spec.cluster().name(server));
            }
        });
        return standing(values, states, voters);
    }

    private static List<SpecState> standing(EventValues values, List<SpecState> states, List<Value> voters) {
        return states.stream()
                .map(state -> new SpecState(
                        InitialState.standing(state.vars(), values.node, voters),
                        state.onlyHere(),
                        state.leaderships()))
                .toList();
    }

    void afterEvent(EventValues values, TLCState after) {
        if (!unknown.isEmpty()) {
            silent.remove(values.event.node());
            if (showsRole(values, Variables.term(after, values.node))) {
                unknown.remove(values.event.node());
            }
        }
    }

    /** Whether an event shows the role of its server. A server in any role refuses late messages, and further votes. */
    private static boolean showsRole(EventValues values, int currentTerm) {
        PackedMessage message = values.handled;
        Map<String, Object> sent = values.event.sent();
        boolean isRefusal = (values.event.action().is(Action.HANDLE_REQUEST_VOTE)
                        && sent != null
                        && sent.get("voteGranted") == Boolean.FALSE)
                || (message != null
                        && message.get(PackedMessage.TERM) != PackedMessage.UNKNOWN
                        && message.get(PackedMessage.TERM) < currentTerm);
        return values.event.state().containsKey("role") || !isRefusal;
    }

    Set<String> silent() {
        return Set.copyOf(silent);
    }
}
