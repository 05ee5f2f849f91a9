package dev.checkedraft.conform.explore;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * A naive version of {@link Explorer}, to compare results. A state consists of the servers and the set of all messages
 * sent, without any reduction. A reply exists once the core has sent it. A leader may send any slice of its log with
 * any commit index up to its own.
 */
final class PlainExplorer {
    /** Assigns numbers to distinct values, since numbers are much faster to compare. */
    private static final class NumberedValues<T> {
        final List<T> all = new ArrayList<>();
        private final Map<T, Integer> numbers = new HashMap<>();

        int of(T one) {
            Integer known = numbers.putIfAbsent(one, all.size());
            if (known == null) {
                all.add(one);
                return all.size() - 1;
            }
            return known;
        }
    }

    /** The numbers of the servers' states, and of the messages. */
    private record State(List<Integer> servers, int restarts, BitSet messages) {
        @Override
        public int hashCode() {
            return 31 * servers.hashCode() + messages.hashCode();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof State state
                    && restarts == state.restarts
                    && servers.equals(state.servers)
                    && messages.equals(state.messages);
        }
    }

    /** A server after a step, and all messages that it can have sent by then. */
    private record Step(int after, BitSet sent) {}

    private final Bounds bounds;
    private final StepCheck check;
    private final NumberedValues<NodeState> servers = new NumberedValues<>();
    private final NumberedValues<Message> messages = new NumberedValues<>();
    /**
     * The core in each state of a server, and the steps tried from it, by input: an {@link Action} or a message's
     * number.
     */
    private final List<RaftNode> nodes = new ArrayList<>();

    private final List<Map<Object, Step>> steps = new ArrayList<>();
    private final Set<State> seen = new HashSet<>();
    private final Queue<State> queue = new ArrayDeque<>();
    private String violation = null;

    PlainExplorer(Bounds bounds, StepCheck check) {
        this.bounds = bounds;
        this.check = check;
    }

    /** Explores all states; returns false if there are more than {@code maxStates}. */
    boolean run(int maxStates) {
        List<Integer> initial = new ArrayList<>();
        for (String server : bounds.servers()) {
            initial.add(number(RaftNode.restart(Config.of(server, bounds.servers(), 0), DurableState.INITIAL)));
        }
        add(new State(initial, 0, new BitSet()));
        while (!queue.isEmpty() && violation == null) {
            State state = queue.remove();
            for (int k = 0; k < bounds.nodes() && violation == null; k++) {
                NodeState server = servers.all.get(state.servers().get(k));
                step(state, k, server.isLeader() ? Action.PROPOSE : Action.START_ELECTION);
                if (state.restarts() < bounds.maxRestarts()) {
                    step(state, k, Action.RESTART);
                }
                for (int m = state.messages().nextSetBit(0);
                        m >= 0;
                        m = state.messages().nextSetBit(m + 1)) {
                    if (messages.all.get(m).to().equals(server.id())) {
                        step(state, k, m);
                    }
                }
            }
            if (seen.size() > maxStates) {
                return false;
            }
        }
        return true;
    }

    /** The first violation; null if there was none. */
    String violation() {
        return violation;
    }

    int states() {
        return seen.size();
    }

    /** All states of the servers, whatever the messages. */
    Set<List<NodeState>> servers() {
        Set<List<Integer>> numbers = new HashSet<>();
        seen.forEach(state -> numbers.add(state.servers()));
        Set<List<NodeState>> states = new HashSet<>();
        numbers.forEach(some -> states.add(some.stream().map(servers.all::get).toList()));
        return states;
    }

    private void add(State state) {
        if (seen.add(state)) {
            queue.add(state);
        }
    }

    private int number(RaftNode node) {
        int number = servers.of(NodeState.of(node));
        if (number == nodes.size()) {
            nodes.add(node);
            steps.add(new HashMap<>());
        }
        return number;
    }

    private void step(State state, int k, Object input) {
        int before = state.servers().get(k);
        Map<Object, Step> tried = steps.get(before);
        if (!tried.containsKey(input)) {
            tried.put(input, take(nodes.get(before), input));
        }
        Step taken = tried.get(input);
        if (taken != null) {
            List<Integer> after = new ArrayList<>(state.servers());
            after.set(k, taken.after());
            BitSet sent = (BitSet) state.messages().clone();
            sent.or(taken.sent());
            boolean lost = input == Action.RESTART && taken.after() != before;
            add(new State(after, state.restarts() + (lost ? 1 : 0), sent));
        }
    }

    /** Takes a step of the core; returns null if it exceeds the bounds or is wrong. */
    private Step take(RaftNode before, Object input) {
        RaftNode after = before.copy();
        Message message = input instanceof Integer m ? messages.all.get(m) : null;
        String value = input == Action.PROPOSE ? "v" : null;
        Ready ready;
        try {
            if (message != null) {
                ready = after.step(message);
            } else if (value != null) {
                ready = after.propose(value);
            } else if (input == Action.START_ELECTION) {
                ready = after.startElection();
            } else {
                after = RaftNode.restart(before.config(), before.durableState());
                ready = new Ready(Action.RESTART, null, null, List.of(), 1, List.of());
            }
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            violation = "the core fails: " + e;
            return null;
        }
        if (after.currentTerm() > bounds.maxTerm() || after.log().size() > bounds.maxLog()) {
            return null;
        }
        violation = check.mismatch(before, value, message, after, ready);
        if (violation != null) {
            return null;
        }
        BitSet sent = new BitSet();
        ready.messages().forEach(one -> sent.set(messages.of(one)));
        if (after.isLeader()) {
            sends(after).forEach(one -> sent.set(messages.of(one)));
        }
        return new Step(number(after), sent);
    }

    private static List<Message> sends(RaftNode leader) {
        List<Message> messages = new ArrayList<>();
        List<Entry> log = List.copyOf(leader.log());
        for (String peer : leader.config().peers()) {
            for (int prev = 0; prev <= log.size(); prev++) {
                for (int end = prev; end <= log.size(); end++) {
                    for (int commit = 0; commit <= leader.commitIndex(); commit++) {
                        long prevTerm = prev == 0 ? 0 : log.get(prev - 1).term();
                        messages.add(new AppendEntries(
                                leader.currentTerm(),
                                leader.id(),
                                peer,
                                prev,
                                prevTerm,
                                log.subList(prev, end),
                                commit));
                    }
                }
            }
        }
        return messages;
    }
}
