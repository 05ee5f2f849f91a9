package dev.checkedraft.spec.result;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Converts a behavior on one of the models' reduced networks to a regular behavior of Raft. On a reduced network,
 * messages become available as soon as they could be sent, and messages that change no server are never handled. So
 * each step that handles a message is preceded by the steps that send it, inserted at the last state in which they are
 * possible. The inserted steps change no server.
 */
final class ImpliedSends {
    private final List<Counterexample.Step> steps;
    private final List<ModelState> states;
    /** For each step, its event and those inserted after it. */
    private final List<List<CounterexampleStep>> trace = new ArrayList<>();

    private ImpliedSends(List<Counterexample.Step> steps) {
        this.steps = steps;
        this.states = steps.stream().map(step -> new ModelState(step.state())).toList();
    }

    /** Completes a behavior. The initial state and the steps of unknown servers are omitted. */
    static List<CounterexampleStep> complete(List<Counterexample.Step> steps) {
        ImpliedSends sends = new ImpliedSends(steps);
        IntStream.range(0, steps.size()).forEach(sends::add);
        return sends.trace.stream().flatMap(List::stream).toList();
    }

    private void add(int at) {
        Counterexample.Step step = steps.get(at);
        Map<String, TlaValue> message = message(at).fields();
        boolean isSent = message.isEmpty() || wasSent(at, step.action(), message(at));
        String node = step.node();
        trace.add(new ArrayList<>());
        if (at > 0 && node != null) {
            TlaValue value = message.isEmpty() ? step.detail() : null;
            trace.get(at)
                    .add(new CounterexampleStep(
                            step.action(), node, message, value, states.get(at).node(node), false, isSent));
        }
    }

    /** The message of a step, without fields if it has none. */
    private Message message(int at) {
        return new Message(steps.get(at).message().orElse(Map.of()));
    }

    private boolean isStep(int at, String action, String node) {
        return steps.get(at).action().equals(action)
                && node.equals(steps.get(at).node());
    }

    /** Whether the message handled in step {@code at} was sent before, if necessary by a step inserted here. */
    private boolean wasSent(int at, String action, Message message) {
        return switch (action) {
            case "SendAppendEntries" -> true;
            case "HandleRequestVote" ->
                requestBefore(at, message.from(), message.term() + 1).stream()
                        .anyMatch(k -> states.get(k).term(message.from()) == message.term());
            case "HandleRequestVoteResponse" ->
                message.is("voteGranted")
                        ? handledBefore(at, "HandleRequestVote", message, request -> true)
                        : refusedBefore(at, message);
            case "HandleAppendEntries" -> sendBefore(at, message);
            case "HandleAppendEntriesResponse" ->
                (message.is("success") && handledBefore(at, "HandleAppendEntries", message, message::acknowledges))
                        || answeredBefore(at, message);
            default -> false;
        };
    }

    /** The last step before {@code at} in which {@code candidate} requested votes in a term below {@code term}. */
    private OptionalInt requestBefore(int at, String candidate, int term) {
        return last(
                at, k -> isStep(k, "StartElection", candidate) && states.get(k).term(candidate) < term);
    }

    /** Whether an earlier step of this action handled a request that satisfies the condition, and that the reply may answer. */
    private boolean handledBefore(int at, String action, Message reply, Predicate<Message> condition) {
        return IntStream.range(0, at)
                .filter(k -> isStep(k, action, reply.from()))
                .mapToObj(this::message)
                .anyMatch(request ->
                        request.from().equals(reply.to()) && request.term() == reply.term() && condition.test(request));
    }

    /**
     * Finds a state in which the voter would refuse a candidate of the same or an older term, and inserts that step.
     * The voter's state does not change.
     */
    private boolean refusedBefore(int at, Message reply) {
        String candidate = reply.to();
        String voter = reply.from();
        OptionalInt when = last(at, k -> {
            OptionalInt asked = requestBefore(k + 1, candidate, reply.term() + 1);
            if (asked.isEmpty() || states.get(k).term(voter) != reply.term()) {
                return false;
            }
            ModelState then = states.get(asked.getAsInt());
            return then.term(candidate) < reply.term()
                    || states.get(k).votedAgainst(voter, candidate)
                    || isBehind(then, candidate, states.get(k), voter);
        });
        when.ifPresent(k -> {
            ModelState then =
                    states.get(requestBefore(k + 1, candidate, reply.term() + 1).orElse(k));
            int last = then.log(candidate).size();
            Map<String, TlaValue> request = reply.request("RequestVote", then.term(candidate));
            request.put("lastLogIndex", new TlaValue.Int(last));
            request.put("lastLogTerm", new TlaValue.Int(then.termAt(candidate, last)));
            imply(k, "HandleRequestVote", voter, request);
        });
        return when.isPresent();
    }

    /** Whether the candidate's log at the time of its request was less up-to-date than the voter's (section 5.4.1). */
    private static boolean isBehind(ModelState then, String candidate, ModelState now, String voter) {
        int asked = then.log(candidate).size();
        int held = now.log(voter).size();
        int askedTerm = then.termAt(candidate, asked);
        int heldTerm = now.termAt(voter, held);
        return askedTerm == heldTerm ? asked < held : askedTerm < heldTerm;
    }

    private boolean sendBefore(int at, Message message) {
        if (IntStream.range(0, at)
                .anyMatch(k -> steps.get(k).action().equals("SendAppendEntries")
                        && message(k).equals(message))) {
            return true;
        }
        OptionalInt when = last(at, k -> maySend(states.get(k), message));
        when.ifPresent(k -> imply(k, "SendAppendEntries", message.from(), message.fields()));
        return when.isPresent();
    }

    private static boolean maySend(ModelState state, Message message) {
        List<TlaValue> log = state.log(message.from());
        int first = message.number("prevLogIndex");
        int end = message.lastNew();
        return state.leads(message.from(), message.term())
                && end <= log.size()
                && log.subList(first, end).equals(message.entries())
                && state.termAt(message.from(), first) == message.number("prevLogTerm")
                && message.number("leaderCommit") <= state.commitIndex(message.from());
    }

    /**
     * Whether the reply could answer a heartbeat that was sent in some earlier state and handled in that or a later
     * one.
     */
    private boolean answeredBefore(int at, Message reply) {
        for (int handled = at - 1; handled >= 0; handled--) {
            int now = handled;
            OptionalInt sent = last(now + 1, k -> isAnswer(reply, states.get(k), states.get(now)));
            if (sent.isPresent()) {
                Map<String, TlaValue> heartbeat = heartbeat(reply, states.get(sent.getAsInt()));
                imply(sent.getAsInt(), "SendAppendEntries", reply.to(), heartbeat);
                imply(now, "HandleAppendEntries", reply.from(), heartbeat);
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a heartbeat that the leader sends in state {@code then} gets this reply in state {@code now}. A server in a
     * newer term rejects it; a follower in the leader's term reports whether the index matches.
     */
    private static boolean isAnswer(Message reply, ModelState then, ModelState now) {
        String leader = reply.to();
        String other = reply.from();
        int term = then.term(leader);
        int index = reply.number("matchIndex");
        if (!then.leads(leader, term) || then.log(leader).size() < index || now.term(other) != reply.term()) {
            return false;
        } else if (term < reply.term()) {
            return !reply.is("success");
        }
        boolean matches = index == 0
                || (index <= now.log(other).size() && now.termAt(other, index) == then.termAt(leader, index));
        return now.follows(other, term) && reply.is("success") == matches;
    }

    /** An AppendEntries without entries that would receive this reply. */
    private static Map<String, TlaValue> heartbeat(Message reply, ModelState state) {
        int prevLogIndex = reply.number("matchIndex");
        Map<String, TlaValue> heartbeat = reply.request("AppendEntries", state.term(reply.to()));
        heartbeat.put("prevLogIndex", new TlaValue.Int(prevLogIndex));
        heartbeat.put("prevLogTerm", new TlaValue.Int(state.termAt(reply.to(), prevLogIndex)));
        heartbeat.put("entries", new TlaValue.Tuple(List.of()));
        heartbeat.put("leaderCommit", new TlaValue.Int(0));
        return heartbeat;
    }

    private void imply(int at, String action, String node, Map<String, TlaValue> message) {
        trace.get(at)
                .add(new CounterexampleStep(
                        action, node, message, null, states.get(at).node(node), true, true));
    }

    /** The last state before step {@code at} that satisfies a condition. */
    private OptionalInt last(int at, IntPredicate property) {
        for (int k = at - 1; k >= 0; k--) {
            if (property.test(k)) {
                return OptionalInt.of(k);
            }
        }
        return OptionalInt.empty();
    }

    /** A message's fields by name. */
    private record Message(Map<String, TlaValue> fields) {
        int number(String field) {
            return ModelState.integer(fields.get(field));
        }

        int term() {
            return number("term");
        }

        boolean is(String field) {
            return Objects.equals(fields.get(field), new TlaValue.Bool(true));
        }

        String from() {
            return TlaValue.plainText(fields.get("from"));
        }

        String to() {
            return TlaValue.plainText(fields.get("to"));
        }

        List<TlaValue> entries() {
            return ModelState.sequence(fields.get("entries"));
        }

        /** The index of the last entry covered by an AppendEntries. */
        int lastNew() {
            return number("prevLogIndex") + entries().size();
        }

        boolean acknowledges(Message request) {
            return number("matchIndex") == request.lastNew();
        }

        /** The fields common to all messages, for a request to which this is the reply. */
        Map<String, TlaValue> request(String type, int term) {
            Map<String, TlaValue> request = new LinkedHashMap<>();
            request.put("type", new TlaValue.Str(type));
            request.put("term", new TlaValue.Int(term));
            request.put("from", fields.getOrDefault("to", new TlaValue.Atom("")));
            request.put("to", fields.getOrDefault("from", new TlaValue.Atom("")));
            return request;
        }
    }
}
