package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcChoices;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.variant.VariantReplay;
import dev.checkedraft.spec.variant.VariantReplay.Event;
import dev.checkedraft.spec.variant.VariantReplay.Rejection;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.Value;

/**
 * The replay loop for one trace. It keeps all states of the spec that explain the events so far, and replaces them by their
 * matching successors at each event. A trace that omits fields may leave several states.
 */
final class Frontier {
    /**
     * The result of an event.
     *
     * @param rejection null if the event is a step after which the properties hold
     * @param calls the calls of actions in a step that explains the event
     */
    record Outcome(@Nullable Rejection rejection, Set<SemanticNode> calls) {}

    final TraceProperties properties;

    private final TracedCluster cluster;
    private final LoadedSpec spec;
    private final Stepper stepper;
    private final TlcChoices choices;
    private final int limit;
    private List<Candidate> candidates = List.of();

    Frontier(TracedCluster cluster, Stepper stepper, TlcChoices choices, TraceProperties properties, int limit) {
        this.cluster = cluster;
        this.stepper = stepper;
        this.choices = choices;
        this.properties = properties;
        this.limit = limit;
        spec = cluster.spec;
    }

    /** Finds the initial states, and checks their properties. */
    @Nullable
    Rejection start() {
        Successors initial = find(found -> {
            Enumerator init = new Enumerator(spec, null, TLCState.Empty.createEmpty());
            init.forEach(stepper.raft.init(), spec.ownVariables, () -> {
                spec.requireMessageSet(init.target);
                Run state = stepper.lastStep(null, cluster.setting, init);
                if (stepper.violatedConstraint(state) == null) {
                    stepper.history.recordOnly(state);
                    found.add(null, state);
                }
            });
        });
        if (initial.steps.isEmpty()) {
            throw new NotEvaluated("Init allows no state for these servers and constants");
        }
        cluster.noteTypes(initial.steps.get(0).state);
        return advance(initial).rejection;
    }

    Outcome feed(Event event, List<Route> routes) {
        List<ReportedStep> guessed = readings(event, routes, true);
        if (guessed.stream().allMatch(one -> one.received != null && !one.route.receives())) {
            throw new VariantReplay.Malformed("expected no \"msg\" in " + event.name()
                    + ", which handles no message: report what it sends in \"sent\"");
        }
        Successors next = find(found -> search(guessed, found, null));
        if (!next.steps.isEmpty()) {
            return advance(next);
        }
        List<ReportedStep> literal = readings(event, routes, false);
        next = find(found -> search(literal, found, null));
        if (!next.steps.isEmpty()) {
            return advance(next);
        }
        Mismatch mismatch = new Mismatch(cluster, event, candidates.get(0).state());
        search(literal, next, mismatch);
        return new Outcome(mismatch.rejection(routes.get(0).action()), Set.of());
    }

    /** Runs a search, and checks that its result does not depend on a CHOOSE, which may take several runs. */
    private Successors find(Consumer<Successors> search) {
        Deque<Successors> last = new ArrayDeque<>(1);
        choices.steps(() -> {
            Successors found = new Successors(cluster, limit, candidates.size() > 1);
            search.accept(found);
            last.clear();
            last.add(found);
            return choices.sites().isEmpty() ? Set.of() : found.keys();
        });
        return last.remove();
    }

    private static List<ReportedStep> readings(Event event, List<Route> routes, boolean guesses) {
        return routes.stream()
                .map(route -> new ReportedStep(event, route, guesses))
                .toList();
    }

    private void search(List<ReportedStep> readings, Successors found, @Nullable Mismatch mismatch) {
        for (Candidate from : candidates) {
            for (ReportedStep reported : readings) {
                EventStep step = new EventStep(cluster, reported, from, mismatch);
                step.forEach(stepper.raft.next(), spec.ownVariables, () -> {
                    if (step.matchesEvent()) {
                        add(from, step, found, mismatch);
                    }
                });
            }
        }
    }

    /** Adds a step of Next, unless a further conjunct of Spec excludes it. */
    private void add(Candidate from, EventStep solution, Successors found, @Nullable Mismatch mismatch) {
        Run step = stepper.lastStep(before(from, solution.target), cluster.setting, solution);
        Property constraint = stepper.violatedConstraint(step);
        if (constraint == null) {
            stepper.history.recordOnly(step);
            found.add(from, step);
        } else if (mismatch != null) {
            mismatch.falseConjunct(solution.alternative(), constraint.formula, () -> constraint.failingPart(step));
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

    private Outcome advance(Successors next) {
        Rejection violation = properties.check(next.steps, next::withAllMessages);
        candidates = next.states();
        Set<Values.Key> common = new LinkedHashSet<>(candidates.get(0).sent());
        candidates.stream().skip(1).forEach(candidate -> common.retainAll(candidate.sent()));
        common.forEach(cluster.messages::add);
        candidates.forEach(candidate -> candidate.sent().removeAll(common));
        return new Outcome(violation, next.calls);
    }
}
