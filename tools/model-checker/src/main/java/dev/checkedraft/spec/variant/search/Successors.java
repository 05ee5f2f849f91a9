package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.substitute.NotEvaluated;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/** The distinct steps that explain one event, or the initial states, and the states after them. */
final class Successors {
    final List<Run> steps = new ArrayList<>();

    /** The calls of actions in the first step, for the report's counts. */
    final Set<SemanticNode> calls = new HashSet<>();

    private final TracedCluster cluster;
    private final LoadedSpec spec;
    private final int limit;
    private final boolean hasSeveralOrigins;
    private final List<Candidate> successors = new ArrayList<>(1);

    /** The keys of the {@link #successors}. Hashing is slow, so this set is empty until a second state is offered. */
    private final Set<List<Object>> known = new HashSet<>();

    /** The state from which each of the {@link #steps} starts, if the messages are indexed. */
    private final IdentityHashMap<Run, Candidate> origins = new IdentityHashMap<>();

    /**
     * @param limit the maximum number of states
     * @param hasSeveralOrigins whether the steps start from several states, so that two steps to one state may differ
     */
    Successors(TracedCluster cluster, int limit, boolean hasSeveralOrigins) {
        this.cluster = cluster;
        this.limit = limit;
        this.hasSeveralOrigins = hasSeveralOrigins;
        spec = cluster.spec;
    }

    List<Candidate> states() {
        return List.copyOf(successors);
    }

    /** The states as a set, for a comparison with the result of another search. */
    Set<List<Object>> keys() {
        return successors.stream().map(this::key).collect(Collectors.toSet());
    }

    /**
     * Adds a step, whose history has been recorded.
     *
     * @param from null for an initial state
     * @throws NotEvaluated if there are too many states
     */
    void add(@Nullable Candidate from, Run step) {
        Set<Values.Key> sent = new LinkedHashSet<>(from == null ? Set.of() : from.sent());
        TLCState state = step.state;
        if (cluster.isIndexed) {
            boolean hasNew = false;
            for (Value message : Draws.elements(Values.of(state, MessageUses.MESSAGES))) {
                Values.Key key = new Values.Key(message);
                hasNew |= !cluster.messages.contains(key) && sent.add(key);
            }
            step.setChanged(MessageUses.MESSAGES, hasNew);
            state = state.copy().bind(MessageUses.MESSAGES, SetEnumValue.EmptySet);
        }
        if (steps.isEmpty()) {
            step.step.calls.forEach(call -> calls.add(call.node));
        }
        if (addSuccessor(new Candidate(state, sent)) || hasSeveralOrigins) {
            steps.add(step);
            if (from != null && cluster.isIndexed) {
                origins.put(step, from);
            }
        }
    }

    /** One of the steps, with every message that was ever sent in both of its states. */
    Run withAllMessages(Run step) {
        Candidate from = origins.get(step);
        if (from == null) {
            return step;
        }
        TLCState before = cluster.withAllMessages(step.before(), from);
        Run parent = new Run(null, step.setting, before, step.disjunct, step.step);
        return new Run(parent, step.setting, cluster.withAllMessages(step.state, from), step.disjunct, step.step);
    }

    /** Adds a successor state, and returns whether it is new. */
    private boolean addSuccessor(Candidate next) {
        if (successors.isEmpty()) {
            successors.add(next);
            return true;
        } else if (known.isEmpty()) {
            known.add(key(successors.get(0)));
        }
        boolean isNew = known.add(key(next));
        if (isNew) {
            successors.add(next);
        }
        if (successors.size() > limit) {
            throw new NotEvaluated("more than " + limit + " spec states explain the trace. They differ in "
                    + differences(next) + ": report that, or raise --frontier");
        }
        return isNew;
    }

    private List<Object> key(Candidate candidate) {
        List<Object> key = new ArrayList<>(List.of(candidate.sent()));
        spec.variables.forEach(variable -> key.add(new Values.Key(Values.of(candidate.state(), variable))));
        return key;
    }

    private String differences(Candidate one) {
        String messages = "the messages (\"msg\" and \"sent\", with \"to\")";
        Set<String> names = new TreeSet<>();
        for (Candidate other : successors) {
            spec.variables.stream()
                    .filter(variable ->
                            !Values.same(Values.of(one.state(), variable), Values.of(other.state(), variable)))
                    .forEach(variable ->
                            names.add(variable.equals(MessageUses.MESSAGES) ? messages : variable.toString()));
            if (!one.sent().equals(other.sent())) {
                names.add(messages);
            }
        }
        return String.join(", ", names);
    }
}
