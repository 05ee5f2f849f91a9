package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.proof.Grounding.Size;
import dev.checkedraft.spec.proof.translation.SpecConstants;
import dev.checkedraft.spec.result.TlaValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Searches small states for a counterexample to induction. The solver proposes a state, and TLC decides. */
final class SmallStates {
    /** The state sizes to search, in order. An election among n servers needs room for n messages. */
    private static final List<Size> SIZES = List.of(
            new Size(3, 1, 4),
            new Size(3, 2, 5),
            new Size(1, 2, 2),
            new Size(2, 2, 4),
            new Size(4, 1, 6),
            new Size(3, 3, 5),
            new Size(5, 2, 7));

    /**
     * A search without a counterexample is reported only if this many sizes, the first in {@link #SIZES}, were searched
     * exhaustively.
     */
    private static final int MIN_EXHAUSTED_SIZES = 2;

    /** The solver's effort limit for one obligation and size. */
    private static final int LIMIT = Prover.LIMIT;

    /** The solver's effort limit for a whole search. */
    private static final long TOTAL_LIMIT = 4L * Prover.LIMIT;

    /** The effort that is charged for building and parsing each query, which the solver does not count. */
    private static final int PARSING_EFFORT = Prover.LIMIT / 25;

    private static final Set<String> SHOWN_CONSTANTS = Set.of("Initial", "Configurations", "OnAppend");

    /**
     * The counterexample to search for.
     *
     * @param formula the name of the operator that must be false
     * @param isOfStep whether {@code formula} is about a step; otherwise it is evaluated after the step or, if there is
     *     no step, in the state itself
     * @param facts the invariants that must hold before the step
     * @param obligations for a given number of servers, the obligations that may have a model
     */
    record Question(String formula, boolean isOfStep, List<String> facts, IntFunction<List<Obligation>> obligations) {}

    /**
     * The result of a search.
     *
     * @param found the counterexample; null if there is none
     * @param without descriptions of the sizes that have no counterexample; empty if the search was inconclusive
     */
    record Result(@Nullable InductionFailure found, List<String> without) {}

    private final Trials trials;
    private final Path folder;
    private @Nullable Evaluator tlc;

    /** A second TLC evaluator with the real Nat. The first evaluator permanently replaces Nat by a finite set. */
    private @Nullable Evaluator withRealNat;

    private long spent;

    SmallStates(Trials trials, Path folder) {
        this.trials = trials;
        this.folder = folder;
    }

    Result search(Question question) throws IOException {
        Map<Integer, String> without = new LinkedHashMap<>();
        boolean isInconclusive = false;
        long end = spent + TOTAL_LIMIT;
        for (int k = 0; k < SIZES.size() && spent < end; k++) {
            Size size = SIZES.get(k);
            boolean isExhausted = true;
            for (Obligation obligation : question.obligations.apply(size.servers())) {
                Attempt attempt = spent < end ? attempt(question, obligation, size) : Attempt.UNDECIDED;
                if (attempt.found != null) {
                    return new Result(attempt.found, List.of());
                }
                isExhausted &= attempt.isDecided;
                isInconclusive |= attempt.hasModel;
            }
            if (isExhausted) {
                without.put(size.servers(), size.toString());
            } else if (k < MIN_EXHAUSTED_SIZES) {
                isInconclusive = true;
            }
        }
        return new Result(
                null,
                isInconclusive || without.size() < MIN_EXHAUSTED_SIZES ? List.of() : List.copyOf(without.values()));
    }

    /**
     * The result for one obligation and size.
     *
     * @param found null if the solver has no model, or TLC does not confirm it
     */
    private record Attempt(@Nullable InductionFailure found, boolean isDecided, boolean hasModel) {
        static final Attempt UNDECIDED = new Attempt(null, false, false);
    }

    private Attempt attempt(Question question, Obligation obligation, Size size) throws IOException {
        spent += PARSING_EFFORT;
        try {
            Grounding query = new Grounding(obligation, size);
            StateReader reader = new StateReader(query, trials.spec);
            Grounding.Answer answer = query.solve(LIMIT);
            spent += answer.effort();
            Map<String, String> model = answer.values();
            if (model == null) {
                return new Attempt(null, answer.isDecided(), false);
            }
            Map<String, TlaValue> values = reader.read(model);
            // The specs quantify over Nat, which TLC cannot enumerate. This range covers every number in both states.
            values.put("Nat", TlaValue.parse("0.." + (2 * size.most() + 2)));
            return new Attempt(shrunk(question, obligation.action(), values), true, true);
        } catch (Grounding.TooLarge e) {
            return Attempt.UNDECIDED;
        }
    }

    /** Confirms a counterexample with TLC, and greedily shrinks its state. Returns null if TLC does not confirm it. */
    private @Nullable InductionFailure shrunk(Question question, String action, Map<String, TlaValue> values)
            throws IOException {
        InductionFailure best = confirmed(question, action, values);
        if (best == null) {
            return null;
        }
        Map<String, TlaValue> given = Map.copyOf(values);
        for (String variable : trials.spec.variables().keySet()) {
            int tried = 0;
            List<TlaValue> simpler = simpler(values.get(variable));
            while (tried < simpler.size()) {
                Map<String, TlaValue> candidate = new LinkedHashMap<>(values);
                candidate.put(variable, simpler.get(tried));
                InductionFailure still = confirmed(question, action, candidate);
                if (still == null) {
                    tried++;
                } else {
                    best = still;
                    values.putAll(candidate);
                    simpler = simpler(values.get(variable));
                }
            }
        }
        // Repeat until nothing changes: shrinking a later variable, such as the messages, may let an earlier one shrink
        // further.
        return values.equals(given) ? best : shrunk(question, action, values);
    }

    /**
     * The shrink candidates for a value: a set without one element, a sequence without its last element, 0 for a
     * positive number, or a function with one value shrunk.
     */
    private static List<TlaValue> simpler(@Nullable TlaValue value) {
        List<TlaValue> simpler = new ArrayList<>();
        if (value instanceof TlaValue.Set set) {
            for (TlaValue element : set.elements()) {
                Set<TlaValue> rest = new LinkedHashSet<>(set.elements());
                rest.remove(element);
                simpler.add(new TlaValue.Set(rest));
            }
        } else if (value instanceof TlaValue.Tuple sequence
                && !sequence.elements().isEmpty()) {
            simpler.add(new TlaValue.Tuple(
                    sequence.elements().subList(0, sequence.elements().size() - 1)));
        } else if (value instanceof TlaValue.Int number && number.value() > 0) {
            simpler.add(new TlaValue.Int(0));
        } else if (value instanceof TlaValue.Function function) {
            function.values().forEach((argument, its) -> {
                for (TlaValue other : simpler(its)) {
                    Map<TlaValue, TlaValue> values = new LinkedHashMap<>(function.values());
                    values.put(argument, other);
                    simpler.add(new TlaValue.Function(values));
                }
            });
        }
        return simpler;
    }

    /**
     * Checks a candidate state with TLC: the assumptions and facts must hold, and the claim must be false for a step of
     * {@code action} or, if that is "", in the state itself. Returns the counterexample or null.
     */
    private @Nullable InductionFailure confirmed(Question question, String action, Map<String, TlaValue> values)
            throws IOException {
        State before = tlc().newState();
        values.forEach(before::set);
        if (!before.isAssumed() || question.facts.stream().anyMatch(fact -> before.failure(fact) != null)) {
            return null;
        }
        Map<String, TlaValue> constants = new LinkedHashMap<>(values);
        constants.keySet().removeIf(name -> !isShown(name));
        if (action.isEmpty()) {
            FailingPart failure = before.failure(question.formula);
            return failure == null || !failure.isFalse()
                    ? null
                    : new InductionFailure(
                            constants, before.variables(), refutes(question, values, null), null, Map.of(), failure);
        }
        String next = trials.known.plan().next();
        for (State after : before.successors(next)) {
            FailingPart failure =
                    question.isOfStep ? before.failure(question.formula, after) : after.failure(question.formula);
            Map<String, TlaValue> arguments =
                    failure == null || !failure.isFalse() ? null : before.arguments(next, action, after);
            if (failure != null && arguments != null) {
                String step = action + (arguments.isEmpty() ? "" : ", for " + FailingPart.equations(arguments));
                return new InductionFailure(
                        constants,
                        before.variables(),
                        refutes(question, values, after),
                        step,
                        after.variables(),
                        failure);
            }
        }
        return null;
    }

    /**
     * Whether a counterexample disproves the claim: its state is an initial state, and the claim is also false with the
     * real Nat instead of a finite range.
     *
     * @param successor null if the claim is false in the state itself
     */
    private boolean refutes(Question question, Map<String, TlaValue> values, @Nullable State successor)
            throws IOException {
        State bounded = tlc().newState();
        values.forEach(bounded::set);
        if (bounded.failure(trials.known.plan().init()) != null) {
            return false;
        }
        Evaluator evaluator = withRealNat == null ? load() : withRealNat;
        withRealNat = evaluator;
        State before = evaluator.newState();
        Map<String, TlaValue> real = new LinkedHashMap<>(values);
        real.remove("Nat");
        real.forEach(before::set);
        State after = before.copy();
        if (successor != null) {
            successor.variables().forEach(after::set);
        }
        FailingPart failure =
                question.isOfStep ? before.failure(question.formula, after) : after.failure(question.formula);
        return failure != null && failure.isFalse();
    }

    private boolean isShown(String constant) {
        SpecConstants constants = trials.spec.constants;
        return constants.types().containsKey(constant)
                || (SHOWN_CONSTANTS.contains(constant) && constants.isBuiltIn(constant));
    }

    private Evaluator tlc() throws IOException {
        Evaluator loaded = tlc == null ? load() : tlc;
        tlc = loaded;
        return loaded;
    }

    private Evaluator load() throws IOException {
        Plan plan = trials.known.plan();
        return Evaluator.of(folder, plan.root(), plan.init(), plan.next(), trials.spec.tree.constants());
    }
}
