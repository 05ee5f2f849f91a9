package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.Subformulas;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.variant.VariantVerdict;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Breadth-first search of all runs within small bounds, on a network that holds one message and loses the others.
 * Bounding the number of messages sent would either not finish, or not reach a commit.
 */
final class BoundedSearch {
    private record Bounds(int servers, int terms, int entries) {}

    private static final List<Bounds> BOUNDS = List.of(new Bounds(2, 2, 2), new Bounds(3, 1, 1));

    /** How many values of the variant's own constants are tried for each number of servers. */
    private static final int SETTINGS = 3;

    /** An optional predicate in the spec, for variables that would grow without bound. */
    private static final String CONSTRAINT = "StateConstraint";

    /** The choices of each step on the way to a state, the last one first. */
    private record Trail(@Nullable Trail before, List<Sampler.Choice> choices) {}

    private record Pending(TLCState state, Trail trail) {}

    private final Walks walks;
    private final LoadedSpec spec;
    private final Stepper stepper;
    private final Findings findings;
    private final Duration limit;
    private final long started = Walks.cpuTime();
    private final IntConsumer progress;
    private final List<String> searched = new ArrayList<>(
            List.of("Searched all runs of Raft.tla in which the network holds one message at a time, with"));

    // Of the current bounds and constants.
    private final Deque<Pending> queue = new ArrayDeque<>();
    private final Set<Long> fingerprints = new HashSet<>();
    private final List<UnaryOperator<Value>> symmetries = new ArrayList<>();

    /** @param walks supplies the theorems and constants, and receives the findings */
    BoundedSearch(Walks walks, Duration limit, IntConsumer progress) {
        this.walks = walks;
        this.limit = limit;
        this.progress = progress;
        spec = walks.spec;
        stepper = walks.stepper;
        findings = walks.findings;
    }

    /** @throws NotEvaluated if this network does not fit the spec, or a step has too many alternatives */
    VariantVerdict run() {
        MessageUses.other(stepper, walks.theorems.properties).ifPresent(use -> {
            throw new NotEvaluated(
                    Nodes.place(use)
                            + " uses `messages` other than to send, or to receive one, but this model loses messages: check the model hunt");
        });
        for (Bounds bounds : BOUNDS) {
            List<Constants.Setting> settings = walks.constants.settings.getOrDefault(bounds.servers, List.of());
            settings.stream().limit(SETTINGS).forEach(setting -> search(bounds, setting));
            if (settings.isEmpty() || settings.size() > SETTINGS) {
                searched.add("  but not " + bounds.servers + " servers"
                        + (settings.isEmpty() ? ", which the assumptions exclude" : " with other constants"));
            }
        }
        return new Report(
                        walks,
                        "No violation within these bounds, which are too small for many: also check the model hunt.",
                        searched)
                .verdict();
    }

    private void search(Bounds bounds, Constants.Setting setting) {
        if (isOver()) {
            return;
        }
        walks.constants.use(setting);
        stepper.start(setting);
        queue.clear();
        fingerprints.clear();
        findSymmetries(setting);
        expand(null, bounds, setting);
        while (!queue.isEmpty() && !isOver() && Walks.cpuTime() - started < limit.toNanos()) {
            expand(queue.remove(), bounds, setting);
            progress.accept(++walks.steps);
        }
        String scope = "terms up to " + bounds.terms + ", logs up to " + bounds.entries + ", "
                + (spec.find(CONSTRAINT).isPresent() ? CONSTRAINT + ", " : "") + Report.setting(setting);
        searched.add(String.format(
                Locale.ROOT, "  %s: %,d states%s", scope, fingerprints.size(), queue.isEmpty() ? "" : ", unfinished"));
        if (!queue.isEmpty()) {
            findings.unchecked.put(
                    "the rest of the state space",
                    "the search stopped after " + limit.toSeconds()
                            + " CPU seconds. If a new variable can grow forever, bound it in a definition named "
                            + CONSTRAINT);
        }
    }

    private boolean isOver() {
        return findings.isFinal() || findings.invalid != null;
    }

    /** Visits all successors of a state, or all initial states. */
    private void expand(@Nullable Pending from, Bounds bounds, Constants.Setting setting) {
        TLCState before = from == null ? null : from.state;
        Enumerator steps = new Enumerator(spec, before, TLCState.Empty.createEmpty());
        Supplier<Trail> trail = () -> new Trail(from == null ? null : from.trail, List.copyOf(steps.choices));
        try {
            steps.forEach(from == null ? stepper.raft.init() : stepper.raft.next(), spec.ownVariables, () -> {
                Stepper.requireMessageSet(steps.target, spec);
                Run step = stepper.lastStep(before, setting, steps);
                if (stepper.violatedConstraint(step) == null) {
                    visit(step, trail.get(), bounds);
                }
            });
        } catch (NotEvaluated e) {
            Run run = e.getCause() == null ? null : replay(trail.get(), setting);
            if (run == null || run.error == null) {
                throw e;
            }
            findings.check(run, true);
        }
    }

    private void visit(Run step, Trail trail, Bounds bounds) {
        stepper.noteTaken(step);
        stepper.recordOnlyHistory(step);
        String historyError = step.historyError;
        if (historyError != null) {
            findings.unchecked.putIfAbsent("HistoryNext", historyError);
        }
        if (step.length > 0 && step.changed.isEmpty()) {
            return;
        }
        for (Property property : walks.theorems.properties) {
            if (!isOver()
                    && !findings.violated.containsKey(property)
                    && property.isDue(step, true)
                    && findings.violates(step, property)) {
                findings.check(replay(trail, step.setting), true);
            }
        }
        if (historyError == null && isWithin(step, bounds)) {
            walks.mostCommitted = Math.max(walks.mostCommitted, step.outline().commits);
            enqueue(step.state, trail);
        }
    }

    private boolean isWithin(Run step, Bounds bounds) {
        return step.outline().longestLog() <= bounds.entries
                && step.setting.servers.stream()
                        .allMatch(server -> step.outline().server(server).term() <= bounds.terms)
                && spec.find(CONSTRAINT).stream()
                        .allMatch(
                                body -> LoadedSpec.isTrue(spec.value(body, Context.Empty, step.state, TLCState.Empty)));
    }

    /** Adds a state for each message that the network may keep, unless it or a symmetric one is known. */
    private void enqueue(TLCState state, Trail trail) {
        long[] hashes = new long[symmetries.size()];
        for (UniqueString variable : spec.variables) {
            for (int k = 0; k < hashes.length && !variable.equals(MessageUses.MESSAGES); k++) {
                hashes[k] = Values.mix(hashes[k], hash(Values.of(state, variable), symmetries.get(k)));
            }
        }
        List<Value> networks = Draws.elements(Values.of(state, MessageUses.MESSAGES)).stream()
                .map(message -> Draws.setOf(List.of(message)))
                .toList();
        for (Value network : networks.isEmpty() ? List.<Value>of(SetEnumValue.EmptySet) : networks) {
            long least = Long.MAX_VALUE;
            for (int k = 0; k < hashes.length; k++) {
                least = Math.min(least, Values.mix(hashes[k], hash(network, symmetries.get(k))));
            }
            if (fingerprints.add(least)) {
                queue.add(new Pending(state.copy().bind(MessageUses.MESSAGES, network), trail));
            }
        }
    }

    private static long hash(Value value, UnaryOperator<Value> renaming) {
        return Values.hash(value, renaming, Integer.MAX_VALUE);
    }

    /** Finds the permutations of the servers that keep all constants. A CHOOSE of the variant may tell servers apart. */
    private void findSymmetries(Constants.Setting setting) {
        symmetries.clear();
        List<Value> servers = setting.servers;
        boolean isSymmetric = servers.stream().allMatch(ModelValue.class::isInstance) && !choosesServers();
        for (List<Value> order : isSymmetric ? permutations(servers) : List.of(servers)) {
            IdentityHashMap<Value, Value> names = new IdentityHashMap<>();
            IntStream.range(0, order.size()).forEach(k -> names.put(servers.get(k), order.get(k)));
            UnaryOperator<Value> renaming = value -> names.getOrDefault(value, value);
            if (setting.constants().allMatch(value -> hash(value, renaming) == hash(value, UnaryOperator.identity()))) {
                symmetries.add(renaming);
            }
        }
    }

    /** The shipped spec chooses only a greatest index, and a server with the highest commit index. */
    private boolean choosesServers() {
        return Stream.of(
                        List.<SemanticNode>of(spec.behaviors()),
                        stepper.history.next(),
                        spec.find(CONSTRAINT).stream().toList(),
                        walks.theorems.properties.stream()
                                .map(one -> one.formula)
                                .toList())
                .<SemanticNode>flatMap(List::stream)
                .flatMap(formula -> Subformulas.of(formula).stream())
                .filter(node -> Nodes.operator(node).equals("$BoundedChoose"))
                .map(node -> spec.sources.line(Nodes.range(node)))
                .anyMatch(text ->
                        !text.endsWith(": index >= other") && !text.endsWith(": commitIndex'[i] >= commitIndex'[j]"));
    }

    private static List<List<Value>> permutations(List<Value> values) {
        if (values.size() <= 1) {
            return List.of(values);
        }
        List<List<Value>> all = new ArrayList<>();
        for (List<Value> rest : permutations(values.subList(1, values.size()))) {
            for (int k = 0; k <= rest.size(); k++) {
                all.add(new ArrayList<>(rest));
                all.get(all.size() - 1).add(k, values.get(0));
            }
        }
        return all;
    }

    /** The same steps on the spec's own network, so that no verdict rests on this one. */
    private Run replay(Trail trail, Constants.Setting setting) {
        Trail before = trail.before;
        return stepper.repeat(before == null ? null : replay(before, setting), setting, trail.choices);
    }
}
