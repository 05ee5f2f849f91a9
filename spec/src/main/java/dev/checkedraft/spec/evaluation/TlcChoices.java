package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.Subformulas;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.substitute.NotEvaluated;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * Keeps the verdict on a trace independent of which candidate a CHOOSE picks. TLA+ leaves that open. TLC picks the name
 * (a string or model value) that it saw first, which may have been in an earlier trace.
 *
 * <p>{@link #choose} orders names by their text instead, and {@link #steps} evaluates an action again with other
 * candidates. So a CHOOSE is harmless if the order does not matter, as in a recursive sum over the servers. Among
 * numbers, TLC always picks the smallest candidate, and this class leaves the choice to TLC.
 */
public final class TlcChoices {
    /** The maximum number of candidates to try in turn for a CHOOSE: enough for all subsets of seven servers. */
    private static final int MAX_POSITIONS = 128;

    /** The number of random combinations of picks to try too, if an action is disabled or several CHOOSEs are open. */
    private static final int RANDOM_COMBINATIONS = 100;

    private static final ThreadLocal<@Nullable Trial> TRIAL = new ThreadLocal<>();

    /** The CHOOSE expressions of the formula that may have several names as candidates. */
    private final List<SemanticNode> sites;

    /** The state of the repeated evaluation of one action. Its {@code number} selects each CHOOSE's candidate. */
    private static final class Trial {
        final List<SemanticNode> sites;
        /** The CHOOSE expressions that had several candidates in any evaluation so far. */
        final Set<SemanticNode> open = new HashSet<>();

        int number;
        int mostCandidates;
        /**
         * Whether picks are now random, with {@code number} as the seed, rather than the candidate at that position.
         */
        boolean isRandom;

        Trial(List<SemanticNode> sites) {
            this.sites = sites;
        }

        int positions() {
            return Math.min(mostCandidates, MAX_POSITIONS);
        }

        Value pick(SemanticNode site, List<Candidate> candidates) {
            if (candidates.size() > 1) {
                open.add(site);
                mostCandidates = Math.max(mostCandidates, candidates.size());
            }
            // CHOOSE is a function, so equal sets of candidates must give the same pick.
            int position = !isRandom
                    ? number % candidates.size()
                    : new SplittableRandom(candidates.stream()
                                    .mapToLong(one -> one.text.hashCode())
                                    .reduce(number, (seed, hash) -> seed * 1_000_003 + hash))
                            .nextInt(candidates.size());
            return candidates.get(position).value;
        }
    }

    private record Candidate(Value value, String text) {}

    /** Finds the CHOOSE expressions in a formula, and in the definitions that it uses. */
    public TlcChoices(SemanticNode formula) {
        sites = Subformulas.of(formula).stream().filter(TlcChoices::mayPickName).toList();
    }

    public List<SemanticNode> sites() {
        return sites;
    }

    /** Whether a node is a CHOOSE that may pick a string or model value: its syntax does not show a numeric choice. */
    public static boolean mayPickName(SemanticNode node) {
        if (!(node instanceof OpApplNode choose) || !Nodes.operator(node).equals("$BoundedChoose")) {
            return false;
        }
        SemanticNode condition = choose.getArgs()[0];
        SemanticNode inner =
                Nodes.operator(condition).equals("$BoundedForall") ? Nodes.arguments(condition)[0] : condition;
        boolean isCompared = Set.of("<", ">", "\\leq", "\\geq").contains(Nodes.operator(inner))
                && Nodes.children(inner).stream()
                        .anyMatch(side -> side instanceof OpApplNode name
                                && name.getOperator().equals(choose.getBdedQuantSymbolLists()[0][0]));
        return !isCompared && !Nodes.operator(choose.getBdedQuantBounds()[0]).equals("..");
    }

    /**
     * Evaluates the steps of an action, repeatedly, with its CHOOSE expressions picking different candidates each time.
     *
     * @throws NotEvaluated if the results differ
     */
    public <T extends Collection<?>> T steps(Supplier<T> evaluation) {
        if (sites.isEmpty()) {
            return evaluation.get();
        }
        Trial trial = new Trial(sites);
        TRIAL.set(trial);
        try {
            T first = evaluation.get();
            int combinations = first.isEmpty() || trial.open.size() > 1 ? RANDOM_COMBINATIONS : 0;
            while (!trial.open.isEmpty() && ++trial.number < trial.positions() + combinations) {
                trial.isRandom = trial.number >= trial.positions();
                T other = evaluation.get();
                if (!first.containsAll(other) || !other.containsAll(first)) {
                    throw new NotEvaluated("the result depends on which candidate the CHOOSE at "
                            + trial.open.stream()
                                    .map(Nodes::place)
                                    .distinct()
                                    .sorted()
                                    .collect(Collectors.joining(" or "))
                            + " picks, which TLA+ leaves open: write \\E instead, or a condition that only one meets");
                }
            }
            return first;
        } finally {
            TRIAL.remove();
        }
    }

    /**
     * Evaluates a property with different candidates of its CHOOSE expressions.
     *
     * @throws NotEvaluated if the results differ
     */
    public boolean holds(BooleanSupplier evaluation) {
        return !steps(() -> evaluation.getAsBoolean() ? List.of(true) : List.of())
                .isEmpty();
    }

    /** The value of a CHOOSE; null if TLC should evaluate it, or report that it has no value. */
    public static @Nullable Value choose(
            OpApplNode node, Context context, BiFunction<SemanticNode, Context, Value> evaluator) {
        if (!mayPickName(node) || !(evaluator.apply(node.getBdedQuantBounds()[0], context) instanceof Enumerable set)) {
            return null;
        }
        List<Candidate> elements = Stream.of(
                        ((SetEnumValue) ((Value) set).toSetEnum().normalize()).elems.toArray())
                .map(element -> new Candidate(element, textOf(TlcConversion.from(element))))
                .toList();
        boolean hasNames = elements.stream().anyMatch(element -> element.text.contains("\""));
        if (hasNames) {
            elements = elements.stream()
                    .sorted(Comparator.comparing(Candidate::text))
                    .toList();
        }
        Trial trial = TRIAL.get();
        List<Candidate> candidates = new ArrayList<>();
        for (Candidate element : elements) {
            if (evaluator.apply(node.getArgs()[0], bind(node, element.value, context)) instanceof BoolValue truth
                    && truth.val) {
                if (!hasNames || trial == null || !trial.sites.contains(node)) {
                    return element.value;
                }
                candidates.add(element);
            }
        }
        return trial == null || candidates.isEmpty() ? null : trial.pick(node, candidates);
    }

    private static Context bind(OpApplNode choose, Value element, Context context) {
        FormalParamNode[] names = choose.getBdedQuantSymbolLists()[0];
        Value[] values = choose.isBdedQuantATuple()[0] ? ((TupleValue) element.toTuple()).elems : new Value[] {element};
        Context inner = context;
        for (int k = 0; k < names.length; k++) {
            inner = inner.cons(names[k], values[k]);
        }
        return inner;
    }

    /** A canonical text for a value: independent of TLC's order of strings and model values, which are all quoted. */
    private static String textOf(TlaValue value) {
        if (value instanceof TlaValue.Set set) {
            return sorted(set.elements().stream().map(TlcChoices::textOf));
        } else if (value instanceof TlaValue.Tuple tuple) {
            return tuple.elements().stream().map(TlcChoices::textOf).toList().toString();
        } else if (value instanceof TlaValue.Struct struct) {
            return sorted(struct.fields().entrySet().stream().map(pair -> pair.getKey() + textOf(pair.getValue())));
        } else if (value instanceof TlaValue.Function function) {
            return sorted(function.values().entrySet().stream()
                    .map(pair -> textOf(pair.getKey()) + ":" + textOf(pair.getValue())));
        }
        return value instanceof TlaValue.Atom atom ? '"' + atom.name() + '"' : value.toString();
    }

    private static String sorted(Stream<String> texts) {
        return texts.sorted().toList().toString();
    }
}
