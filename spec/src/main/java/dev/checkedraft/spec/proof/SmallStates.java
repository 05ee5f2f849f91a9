package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.proof.Grounding.Size;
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
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Searches small states for a counterexample to induction. The solver proposes a state, and TLC decides. */
final class SmallStates {
    /** In the order in which they are tried. An election among n servers needs room for n messages. */
    private static final List<Size> SIZES = List.of(
            new Size(3, 1, 4),
            new Size(3, 2, 5),
            new Size(1, 2, 2),
            new Size(2, 2, 4),
            new Size(4, 1, 6),
            new Size(3, 3, 5),
            new Size(5, 2, 7));

    /** That there is no counterexample says little unless at least so many of the sizes are exhausted. */
    private static final int LEAST_TELLING = 2;

    /** The solver's effort for one obligation and size, and for a whole search. */
    private static final int LIMIT = Prover.LIMIT;

    private static final long TOTAL = 4L * Prover.LIMIT;

    /** What reading a query costs, as effort: the solver does not count it. */
    private static final int READING = Prover.LIMIT / 25;

    private static final Set<String> SHOWN_CONSTANTS = Set.of("Initial", "Configurations", "OnAppend");

    /**
     * What to search for.
     *
     * @param formula the operator that is to be false: after the step, of the step, or in the state if there is none
     * @param facts the invariants that hold before the step
     * @param obligations for a number of servers, the obligations that may have a model
     */
    record Question(String formula, boolean isOfStep, List<String> facts, IntFunction<List<Obligation>> obligations) {}

    /**
     * The result of a search.
     *
     * @param without the sizes in which there is no counterexample, in words; none if the search leaves that in doubt
     */
    record Result(@Nullable InductionFailure found, List<String> without) {}

    private final Trials trials;
    private final Path folder;
    private @Nullable Evaluator tlc;

    /** A second evaluator, since the first keeps its replacement of Nat for all states. */
    private @Nullable Evaluator withRealNat;

    private long spent;

    SmallStates(Trials trials, Path folder) {
        this.trials = trials;
        this.folder = folder;
    }

    Result search(Question question) throws IOException {
        Map<Integer, String> without = new LinkedHashMap<>();
        boolean isDoubted = false;
        long end = spent + TOTAL;
        for (int k = 0; k < SIZES.size() && spent < end; k++) {
            Size size = SIZES.get(k);
            boolean isExhausted = true;
            for (Obligation obligation : question.obligations.apply(size.servers())) {
                Attempt attempt = spent < end ? attempt(question, obligation, size) : Attempt.UNDECIDED;
                if (attempt.found != null) {
                    return new Result(attempt.found, List.of());
                }
                isExhausted &= attempt.isDecided;
                isDoubted |= attempt.hasModel;
            }
            if (isExhausted) {
                without.put(size.servers(), size.toString());
            } else if (k < LEAST_TELLING) {
                isDoubted = true;
            }
        }
        return new Result(
                null, isDoubted || without.size() < LEAST_TELLING ? List.of() : List.copyOf(without.values()));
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
        spent += READING;
        try {
            Grounding query = new Grounding(obligation, size);
            StateReader reader = new StateReader(query, trials.spec.tree.constants(), trials.spec.variables());
            Grounding.Answer answer = query.solve(LIMIT);
            spent += answer.effort();
            Map<String, String> model = answer.values();
            if (model == null) {
                return new Attempt(null, answer.isDecided(), false);
            }
            Map<String, TlaValue> values = reader.read(model);
            // The specs quantify over Nat, which TLC cannot. No number in these two states is greater.
            values.put("Nat", numbers(2 * size.most() + 2));
            return new Attempt(simplest(question, obligation.action(), values), true, true);
        } catch (Grounding.TooLarge e) {
            return Attempt.UNDECIDED;
        }
    }

    private static TlaValue numbers(int most) {
        Set<TlaValue> numbers = new LinkedHashSet<>();
        IntStream.rangeClosed(0, most).forEach(number -> numbers.add(new TlaValue.Int(number)));
        return new TlaValue.Set(numbers);
    }

    /** The counterexample in this state, with as much as possible of it as in the initial state; null if there is none. */
    private @Nullable InductionFailure simplest(Question question, String action, Map<String, TlaValue> values)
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
        // A simpler later variable, such as the messages, may allow a simpler earlier one.
        return values.equals(given) ? best : simplest(question, action, values);
    }

    /** The values that differ from this one by one element of a set, the end of a sequence, or one number. */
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

    /** Has TLC evaluate the assumptions and facts in a state, take the action's steps from it, and evaluate the claim. */
    private @Nullable InductionFailure confirmed(Question question, String action, Map<String, TlaValue> values)
            throws IOException {
        State before = tlc().newState();
        values.forEach(before::set);
        if (!before.isAssumed() || question.facts.stream().anyMatch(fact -> before.failure(fact) != null)) {
            return null;
        }
        Map<String, TlaValue> constants = new LinkedHashMap<>(values);
        constants.keySet().retainAll(SHOWN_CONSTANTS);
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
     * Whether the state is an initial one, and the claim is also false with the real Nat in place of its first numbers.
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
