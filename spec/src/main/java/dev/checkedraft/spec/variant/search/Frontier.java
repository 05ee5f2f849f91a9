package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcChoices;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.variant.VariantReplay;
import dev.checkedraft.spec.variant.VariantReplay.Event;
import dev.checkedraft.spec.variant.VariantReplay.Rejection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/**
 * The replay loop for one trace. It keeps all states of the spec that explain the events so far, and replaces them by their
 * matching successors at each event. A trace that omits fields may leave several states.
 */
final class Frontier {
    /** The calls of actions in a step that explains the last event, for the report's counts. */
    final Set<SemanticNode> calls = new HashSet<>();

    final TraceProperties properties;

    private final TracedCluster cluster;
    private final LoadedSpec spec;
    private final Stepper stepper;
    private final TlcChoices choices;
    private final int limit;
    private List<Candidate> candidates = List.of();

    // The distinct steps that explain the current event, and the states after them.
    private final List<Run> steps = new ArrayList<>();
    /** The state from which each of the {@link #steps} starts, if the messages are indexed. */
    private final IdentityHashMap<Run, Candidate> origins = new IdentityHashMap<>();

    private final Map<List<Object>, Candidate> successors = new LinkedHashMap<>();

    Frontier(TracedCluster cluster, Stepper stepper, TlcChoices choices, TraceProperties properties, int limit) {
        this.cluster = cluster;
        this.stepper = stepper;
        this.choices = choices;
        this.properties = properties;
        this.limit = limit;
        spec = cluster.spec;
    }

    @Nullable
    Rejection start() {
        findSteps(() -> {
            Enumerator init = new Enumerator(spec, null, TLCState.Empty.createEmpty());
            init.forEach(stepper.raft.init(), spec.ownVariables, () -> {
                Stepper.requireMessageSet(init.target, spec);
                add(null, init, null);
            });
        });
        if (steps.isEmpty()) {
            throw new NotEvaluated("Init allows no state for these servers and constants");
        }
        cluster.noteTypes(steps.get(0).state);
        return advance();
    }

    @Nullable
    Rejection feed(Event event, List<Route> routes) {
        List<ReportedStep> readings = readings(event, routes, true);
        if (readings.stream().allMatch(one -> one.received != null && !one.route.receives())) {
            throw new VariantReplay.Malformed("expected no \"msg\" in " + event.name()
                    + ", which handles no message: report what it sends in \"sent\"");
        }
        findSteps(() -> search(readings, null));
        if (!steps.isEmpty()) {
            return advance();
        }
        List<ReportedStep> literal = readings(event, routes, false);
        findSteps(() -> search(literal, null));
        if (!steps.isEmpty()) {
            return advance();
        }
        Mismatch mismatch = new Mismatch(cluster, event, candidates.get(0).state());
        search(literal, mismatch);
        return mismatch.rejection(routes.get(0).action());
    }

    /** Runs a search, and checks that its result does not depend on a CHOOSE. */
    private void findSteps(Runnable search) {
        choices.steps(() -> {
            calls.clear();
            steps.clear();
            origins.clear();
            successors.clear();
            search.run();
            return choices.sites().isEmpty()
                    ? Set.of()
                    : successors.values().stream().map(this::key).collect(Collectors.toSet());
        });
    }

    private static List<ReportedStep> readings(Event event, List<Route> routes, boolean guesses) {
        return routes.stream()
                .map(route -> new ReportedStep(event, route, guesses))
                .toList();
    }

    private void search(List<ReportedStep> readings, @Nullable Mismatch mismatch) {
        for (Candidate from : candidates) {

            for (ReportedStep reported : readings) {
                EventStep step = new EventStep(cluster, reported, from, mismatch);
                if (mismatch != null) {
                    mismatch.tried = from.state();
                    mismatch.chosen = step::chosenServers;
                }
                step.forEach(stepper.raft.next(), spec.ownVariables, () -> {
                    if (step.matchesEvent()) {
                        add(from, step, mismatch);
                    }
                });
            }
        }
    }

    private void add(@Nullable Candidate from, Enumerator solution, @Nullable Mismatch mismatch) {
        Run step = stepper.lastStep(from == null ? null : before(from, solution.target), cluster.setting, solution);
        Property constraint = stepper.violatedConstraint(step);
        if (constraint != null) {
            if (mismatch != null) {
                mismatch.falseConjunct(true, constraint.formula, () -> constraint.failingPart(step));
            }
            return;
        }
        stepper.recordOnlyHistory(step);
        Set<Values.Key> sent = new LinkedHashSet<>(from == null ? Set.of() : from.sent());
        TLCState state = step.state;
        if (cluster.isIndexed) {
            boolean hasNew = false;
            for (Value message : Draws.elements(Values.of(state, MessageUses.MESSAGES))) {
                Values.Key key = new Values.Key(message);
                hasNew |= !cluster.messages.contains(key) && sent.add(key);
            }
            step.changed.set(spec.variables.indexOf(MessageUses.MESSAGES), hasNew);
            state = state.copy().bind(MessageUses.MESSAGES, SetEnumValue.EmptySet);
        }
        if (steps.isEmpty()) {
            solution.calls.forEach(call -> calls.add(call.node));
        }
        if (addSuccessor(new Candidate(state, sent)) || candidates.size() > 1) {
            steps.add(step);
            if (from != null && cluster.isIndexed) {
                origins.put(step, from);
            }
        }
    }

    /**
     * The state before a step. If the messages are indexed, {@code messages} holds only those that the step sends again,
     * which is enough to tell whether the step changes that variable.
     */
    private TLCState before(Candidate from, TLCState after) {
        List<Value> repeated = cluster.isIndexed
                ? Draws.elements(Values.of(after, MessageUses.MESSAGES)).stream()
                        .filter(message -> cluster.wasSent(message, from))
                        .toList()
                : List.of();
        return repeated.isEmpty()
                ? from.state()
                : from.state().copy().bind(MessageUses.MESSAGES, Draws.setOf(repeated));
    }

    /** A step of the current event, with every message that was ever sent in both of its states. */
    private Run withAllMessages(Run step) {
        Candidate from = origins.get(step);
        if (from == null) {
            return step;
        }
        Value sent = Values.of(step.state, MessageUses.MESSAGES);
        TLCState before =
                step.before().copy().bind(MessageUses.MESSAGES, cluster.allMessages(from, SetEnumValue.EmptySet));
        TLCState after = step.state.copy().bind(MessageUses.MESSAGES, cluster.allMessages(from, sent));
        Run parent = new Run(null, step.setting, before, step.disjunct, step.step);
        return new Run(parent, step.setting, after, step.disjunct, step.step);
    }

    /** Adds a successor state, and returns whether it is new. Hashing is slow, so it starts only at the second successor. */
    private boolean addSuccessor(Candidate next) {
        if (successors.isEmpty()) {
            successors.put(List.of(), next);
            return true;
        }
        Candidate first = successors.remove(List.of());
        if (first != null) {
            successors.put(key(first), first);
        }
        boolean isNew = successors.putIfAbsent(key(next), next) == null;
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
        for (Candidate other : successors.values()) {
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

    private @Nullable Rejection advance() {
        Rejection violation = properties.check(steps, this::withAllMessages);
        candidates = List.copyOf(successors.values());
        Set<Values.Key> common = new LinkedHashSet<>(candidates.get(0).sent());
        candidates.stream().skip(1).forEach(candidate -> common.retainAll(candidate.sent()));
        common.forEach(cluster.messages::add);
        candidates.forEach(candidate -> candidate.sent().removeAll(common));
        return violation;
    }
}
