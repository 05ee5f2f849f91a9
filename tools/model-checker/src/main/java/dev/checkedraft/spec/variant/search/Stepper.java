package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.variant.VariantText;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/** Starts and extends runs of the user's Spec, and notes which parts of Next they take. */
final class Stepper {
    private static final int ATTEMPTS = 100;

    final Behaviors raft;
    final History history;

    /** The actions that were part of a step, even of one that changed nothing. */
    final Set<String> takenActions = new HashSet<>();

    /** The CASE arms that were part of a step. */
    final Set<SemanticNode> takenArms = new HashSet<>();

    /** The disjuncts of Next that were taken, each with the number of choices in its last step. */
    final IdentityHashMap<Disjunct, Integer> takenDisjuncts = new IdentityHashMap<>();

    /** The variables that may hold messages: those that are initially empty. */
    final Set<UniqueString> networks = new LinkedHashSet<>();

    private final LoadedSpec spec;
    private final Random random;
    private final List<Property> constraints;

    Stepper(LoadedSpec spec, VariantText text, Random random) {
        this.spec = spec;
        this.random = random;
        raft = Behaviors.of(spec.behaviors());
        if (raft.init().isEmpty() || raft.next().isEmpty()) {
            throw new IllegalArgumentException(
                    Nodes.place(spec.behaviors()) + ": expected Spec == Init /\\ [][Next]_vars");
        }
        constraints = raft.constraints().stream()
                .map(part -> new Property(spec, "Spec", part, false, false))
                .toList();
        history = new History(spec, text);
    }

    /** The kinds of step that Spec or HistorySpec allows, but that this class never takes, each with the reason. */
    Map<String, String> unchecked() {
        Map<String, String> unchecked = new LinkedHashMap<>();
        List<String> free = raft.missingInSubscript(spec.ownVariables);
        if (!free.isEmpty()) {
            unchecked.put(
                    "a step that changes only " + String.join(", ", free),
                    Nodes.place(spec.behaviors())
                            + ": Spec allows any such step: write [][Next]_vars, and list every variable in vars");
        }
        unchecked.putAll(history.unchecked);
        return unchecked;
    }

    /** A random initial state; null if none is found. TLC must be using the setting. */
    @Nullable
    Run start(Constants.Setting setting) {
        for (int k = 0; k < ATTEMPTS; k++) {
            Run run = extend(null, setting, Move.ANY, false);
            if (run != null) {
                run.error().or(run::historyError).ifPresent(reason -> {
                    throw new IllegalArgumentException(reason);
                });
                spec.ownVariables.stream()
                        .filter(name -> isEmpty((Value) run.state.lookup(name)))
                        .forEach(networks::add);
                return run;
            }
        }
        return null;
    }

    private static boolean isEmpty(Value value) {
        return (value instanceof SetEnumValue || value instanceof FcnRcdValue || value instanceof TupleValue)
                && value.size() == 0;
    }

    /** Whether two states differ at most in their messages and history. */
    boolean hasSameServers(TLCState one, TLCState other) {
        return spec.ownVariables.stream()
                .allMatch(name -> networks.contains(name) || Values.same(Values.of(one, name), Values.of(other, name)));
    }

    /** The run with one more step; null if none is found that changes a variable. */
    @Nullable
    Run step(Run from, Move move) {
        return extend(from, from.setting, move, false);
    }

    /** Extends a run by replaying the choices of a step that is known to be possible, even if the step changes nothing. */
    Run repeat(@Nullable Run from, Constants.Setting setting, List<Solver.Choice> choices) {
        Run run = extend(from, setting, new Move(Disjunct.WHOLE, null, List.of(), choices), true);
        if (run == null) {
            throw new IllegalStateException("a step cannot be repeated");
        }
        return run;
    }

    private @Nullable Run extend(@Nullable Run from, Constants.Setting setting, Move move, boolean mayStutter) {
        TLCState state = TLCState.Empty.createEmpty();
        Sampler sampler = new Sampler(spec, random, move, from == null ? null : from.state, state);
        Run run = new Run(from, setting, state, move.disjunct(), sampler);
        try {
            if (!sampler.solve(
                    raft.ofStep(run.length),
                    () -> accepts(run) && (mayStutter || run.length == 0 || !run.changesNothing()))) {
                return null;
            }
        } catch (RuntimeException | StackOverflowError e) {
            run.fail(sampler.describe(e));
            return run;
        }
        noteChanges(run, history.recordAny(run, random));
        return run;
    }

    private boolean accepts(Run run) {
        run.step.requireAssigned(spec.ownVariables);
        if (violatedConstraint(run) != null) {
            return false;
        }
        noteTaken(run);
        noteChanges(run, run.step.assigned);
        return true;
    }

    private void noteTaken(Run run) {
        run.step.calls.forEach(call -> takenActions.add(LoadedSpec.nameOf(call.node)));
        takenArms.addAll(run.step.arms);
        takenDisjuncts.put(run.disjunct, run.step.choices.size());
    }

    /** A further conjunct of Spec that excludes the last step; null if there is none. */
    @Nullable
    Property violatedConstraint(Run run) {
        for (Property constraint : constraints) {
            run.step.evaluated = constraint.formula;
            if (!constraint.holds(run)) {
                return constraint;
            }
        }
        return null;
    }

    /** The current solution as a run of one step, or as an initial state if {@code before} is null. It has no history yet. */
    Run lastStep(@Nullable TLCState before, Constants.Setting setting, Enumerator solution) {
        Run parent = before == null ? null : new Run(null, setting, before, Disjunct.WHOLE, solution);
        return new Run(parent, setting, solution.target.copy(), Disjunct.WHOLE, solution);
    }

    @SuppressWarnings("ReferenceEquality") // most values are the same object, which saves comparing them
    private void noteChanges(Run run, List<UniqueString> variables) {
        for (UniqueString variable : variables) {
            Value old = (Value) run.before().lookup(variable);
            Value now = (Value) run.state.lookup(variable);
            if (old == now) {
                continue;
            }
            if (networks.contains(variable) ? noteSent(old, now, run.sent) : !Values.same(old, now)) {
                run.setChanged(variable, true);
                if (!networks.contains(variable)) {
                    run.markServersChanged();
                }
            }
        }
    }

    /**
     * Adds the new messages of a set or bag to {@code sent}, and returns whether the set or bag has changed. A set that
     * only grows is not sorted.
     */
    @SuppressWarnings("ReferenceEquality") // as above
    private static boolean noteSent(Value old, Value now, List<Envelope> sent) {
        List<Value> before = contents(old);
        List<Value> after = contents(now);
        int same = 0;
        while (same < Math.min(before.size(), after.size()) && before.get(same) == after.get(same)) {
            same++;
        }
        Value others = new SetEnumValue(before.subList(same, before.size()).toArray(Value[]::new), false);
        for (Value message : after.subList(same, after.size())) {
            if (message instanceof RecordValue fields && !Values.isIn(message, others)) {
                sent.add(Envelope.of(fields));
            }
        }
        return (now instanceof SetEnumValue && same == before.size()) ? after.size() > same : !Values.same(old, now);
    }

    private static List<Value> contents(Value network) {
        if (network instanceof FcnRcdValue bag) {
            return List.of(bag.getDomainAsValues());
        }
        return network instanceof SetEnumValue ? Draws.elements(network) : List.of();
    }

    /** Has TLC alone evaluate each step of a run, so that no verdict rests on {@link Sampler}. */
    void confirm(Run run) {
        for (Run at : run.prefixes()) {
            for (SemanticNode conjunct : raft.ofStep(at.length)) {
                if (at.error().isEmpty() && isFalse(conjunct, at)) {
                    throw new IllegalStateException(
                            "step " + at.length + " of a walk violates " + Nodes.place(conjunct));
                }
            }
        }
    }

    private boolean isFalse(SemanticNode conjunct, Run run) {
        try {
            return !LoadedSpec.isTrue(spec.value(conjunct, Context.Empty, run.before(), run.state));
        } catch (RuntimeException | StackOverflowError e) {
            // TLC cannot list an infinite set, or another disjunct has no value.
            return false;
        }
    }
}
