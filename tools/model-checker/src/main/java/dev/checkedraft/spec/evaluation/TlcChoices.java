package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.Subformulas;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
 * <p>{@link #choose} orders names by their text instead, and {@link #steps} evaluates an action with every combination of
 * picks. There is a verdict only if all results agree. There is none if there are too many combinations to try, as when
 * eight servers are sorted. Among numbers, TLC always picks the smallest candidate,
 * and this class leaves the choice to TLC.
 */
public final class TlcChoices {
    /** The most combinations of picks to try in one step: enough for all orders of seven servers. */
    private static final int MAX_COMBINATIONS = 10_000;

    private static final ThreadLocal<@Nullable Picks> PICKS = new ThreadLocal<>();

    /** The CHOOSE expressions of the formulas whose pick among several names may matter. */
    private final List<SemanticNode> sites;

    /** The current combination of picks, in a depth-first search of all combinations. */
    private static final class Picks {
        final List<SemanticNode> sites;

        /** The sites that had several candidates, in any evaluation so far. */
        final Set<SemanticNode> open = new HashSet<>();

        /** The position to pick from each list of candidates. CHOOSE is a function, so equal lists give the same pick. */
        private final Map<List<String>, Integer> positions = new HashMap<>();

        /** The keys of {@link #positions}, in the order in which the evaluation reaches them. */
        private final Deque<List<String>> order = new ArrayDeque<>();

        Picks(List<SemanticNode> sites) {
            this.sites = sites;
        }

        Value pick(SemanticNode site, List<Candidate> candidates) {
            if (candidates.size() == 1) {
                return candidates.get(0).value;
            }
            open.add(site);
            List<String> texts = candidates.stream().map(Candidate::text).toList();
            Integer position = positions.get(texts);
            if (position == null) {
                position = 0;
                positions.put(texts, position);
                order.addLast(texts);
            }
            return candidates.get(position).value;
        }

        /** Moves to the next combination; false if there is none. */
        boolean advance() {
            while (!order.isEmpty()) {
                List<String> last = order.getLast();
                int next = positions.getOrDefault(last, 0) + 1;
                if (next < last.size()) {
                    positions.put(last, next);
                    return true;
                }
                positions.remove(order.removeLast());
            }
            return false;
        }

        String places() {
            return open.stream().map(Nodes::place).distinct().sorted().collect(Collectors.joining(" or "));
        }
    }

    private record Candidate(Value value, String text) {}

    /** Finds the CHOOSE expressions in these formulas, and in the definitions that they use. */
    public TlcChoices(SemanticNode... formulas) {
        List<SemanticNode> nodes = Stream.of(formulas)
                .flatMap(formula -> Subformulas.of(formula).stream())
                .toList();
        sites = nodes.stream()
                .filter(node ->
                        mayPickName(node) && nodes.stream().noneMatch(call -> RecursiveSum.isOrderedBy(call, node)))
                .toList();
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
                        .anyMatch(side -> Nodes.isName(side, choose.getBdedQuantSymbolLists()[0][0]));
        return !isCompared && !Nodes.operator(choose.getBdedQuantBounds()[0]).equals("..");
    }

    /**
     * Evaluates the steps of an action, once for each combination of picks of its CHOOSE expressions.
     *
     * @throws NotEvaluated if the results differ, or there are too many combinations
     */
    public <T extends Collection<?>> T steps(Supplier<T> evaluation) {
        if (sites.isEmpty()) {
            return evaluation.get();
        }
        Picks outer = PICKS.get();
        Picks picks = new Picks(sites);
        PICKS.set(picks);
        try {
            T first = evaluateFully(evaluation);
            for (int tried = 1; picks.advance(); tried++) {
                if (tried == MAX_COMBINATIONS) {
                    throw new NotEvaluated(
                            "the CHOOSE at " + picks.places() + " has over " + MAX_COMBINATIONS
                                    + " combinations of candidates, too many to check that the pick does not matter: choose a number instead");
                }
                T other = evaluateFully(evaluation);
                if (!first.containsAll(other) || !other.containsAll(first)) {
                    throw new NotEvaluated("the result depends on which candidate the CHOOSE at " + picks.places()
                            + " picks, which TLA+ leaves open: write \\E instead, or a condition that only one meets");
                }
            }
            return first;
        } finally {
            PICKS.set(outer);
        }
    }

    /**
     * Runs an evaluation, including the parts that TLC postpones. TLC evaluates the condition in {@code {Q \in SUBSET S :
     * P}} only when the set is used, which would be too late for a CHOOSE in P. Comparing a result with itself uses all of it.
     */
    @SuppressWarnings({"SelfEquals", "ReturnValueIgnored"}) // only the side effect is needed
    private static <T extends Collection<?>> T evaluateFully(Supplier<T> evaluation) {
        T results = evaluation.get();
        for (Object result : results) {
            if (result != null) {
                result.equals(result);
            }
        }
        return results;
    }

    /**
     * Evaluates a property once for each combination of picks of its CHOOSE expressions.
     *
     * @throws NotEvaluated as {@link #steps} does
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
        Picks picks = PICKS.get();
        List<Candidate> candidates = new ArrayList<>();
        for (Candidate element : elements) {
            if (evaluator.apply(node.getArgs()[0], bind(node, element.value, context)) instanceof BoolValue truth
                    && truth.val) {
                if (!hasNames || picks == null || !picks.sites.contains(node)) {
                    return element.value;
                }
                candidates.add(element);
            }
        }
        return picks == null || candidates.isEmpty() ? null : picks.pick(node, candidates);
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
        return switch (value) {
            case TlaValue.Set set -> sorted(set.elements().stream().map(TlcChoices::textOf));
            case TlaValue.Tuple tuple ->
                tuple.elements().stream().map(TlcChoices::textOf).toList().toString();
            case TlaValue.Struct struct ->
                sorted(struct.fields().entrySet().stream().map(pair -> pair.getKey() + textOf(pair.getValue())));
            case TlaValue.Function function ->
                sorted(function.values().entrySet().stream()
                        .map(pair -> textOf(pair.getKey()) + ":" + textOf(pair.getValue())));
            default -> value instanceof TlaValue.Atom atom ? '"' + atom.name() + '"' : value.toString();
        };
    }

    private static String sorted(Stream<String> texts) {
        return texts.sorted().toList().toString();
    }
}
