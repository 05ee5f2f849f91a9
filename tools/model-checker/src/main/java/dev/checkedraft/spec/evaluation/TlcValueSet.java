package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.UsedVariables;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueEnumeration;
import tlc2.value.impl.ValueVec;

/**
 * Checks the values of one trace against the spec's assumptions about the constant {@code Value}. Replays against
 * Raft.tla and against an edited Next both use it.
 *
 * <p>A trace shows only some elements of Value. The spec covers the trace if some set, the <em>witness</em>, has all of
 * them and satisfies every assumption. For {@code ASSUME Cardinality(Value) = 2} and a trace that proposes "a", the
 * witness is "a" and one spare value. After "a", "b" and "c", there is no witness.
 */
public final class TlcValueSet {
    private static final int MAX_SPARES = 200;
    private static final int MAX_LISTED = 100_000;

    private final Tool tool;
    private final SymbolNode constant;

    /** The assumptions that hold for a set if they hold for each of its elements, such as {@code Value \subseteq Nat}. */
    private final List<SemanticNode> elementAssumptions = new ArrayList<>();

    private final List<SemanticNode> wholeSetAssumptions = new ArrayList<>();

    /** The known elements of Value, which the trace shows or an assumption requires, keyed by their text. */
    private final SequencedMap<String, Value> known = new LinkedHashMap<>();

    /** Candidates for the whole set Value, taken from assumptions such as {@code Value = S}. */
    private final List<Value> candidateSets = new ArrayList<>();

    /** A set that contains all known values and satisfies every assumption; null if a new search is needed. */
    private @Nullable Value witness;

    /**
     * Starts with no values from the trace.
     *
     * @param assumptions the conjuncts of the spec's assumptions
     * @throws NotEvaluated if no set satisfies the assumptions
     */
    @SuppressWarnings("nullness:method.invocation") // all fields are set first
    public TlcValueSet(Tool tool, SymbolNode constant, List<SemanticNode> assumptions) {
        this.tool = tool;
        this.constant = constant;
        for (SemanticNode assumption : assumptions) {
            if (mentionsValue(assumption)) {
                (isAboutElements(assumption) ? elementAssumptions : wholeSetAssumptions).add(assumption);
                noteElements(assumption);
            }
        }
        witness = search();
    }

    public static boolean mentionsValue(SemanticNode formula) {
        return UsedVariables.of(formula).contains("Value");
    }

    private boolean isValue(SemanticNode node) {
        return node instanceof OpApplNode name && name.getOperator().equals(constant);
    }

    private boolean isAboutElements(SemanticNode assumption) {
        List<SemanticNode> parts = Nodes.children(assumption);
        if (parts.size() != 2 || parts.stream().allMatch(TlcValueSet::mentionsValue)) {
            return false;
        }
        SemanticNode left = parts.get(0);
        SemanticNode right = parts.get(1);
        return switch (Nodes.operator(assumption)) {
            case "\\subseteq" -> isValue(left);
            case "\\in" -> isValue(left) && Nodes.operator(right).equals("SUBSET");
            case "\\notin" -> isValue(right);
            case "$BoundedForall" ->
                isValue(left) && ((OpApplNode) assumption).getBdedQuantSymbolLists()[0].length == 1;
            case "=" ->
                Nodes.operator(left).equals("\\intersect")
                        && Nodes.children(left).stream()
                                        .filter(TlcValueSet::mentionsValue)
                                        .count()
                                == 1
                        && Nodes.children(left).stream().anyMatch(this::isValue)
                        && Nodes.operator(right).equals("$SetEnumerate")
                        && Nodes.children(right).isEmpty();
            default -> false;
        };
    }

    /** Records the elements that an assumption requires in Value, or the candidate sets that it gives for Value. */
    private void noteElements(SemanticNode assumption) {
        List<SemanticNode> parts = Nodes.children(assumption);
        if (parts.size() != 2 || parts.stream().noneMatch(this::isValue) || elementAssumptions.contains(assumption)) {
            return;
        }
        boolean isLeft = isValue(parts.get(0));
        Value other = evaluate(parts.get(isLeft ? 1 : 0), SetEnumValue.EmptySet);
        String operator = Nodes.operator(assumption);
        if (other == null) {
            return;
        } else if (operator.equals("=")) {
            candidateSets.add(other);
        } else if (operator.equals("\\in") && !isLeft) {
            known.put(textOf(other), other);
        } else if (operator.equals("\\in")) {
            elements(other, MAX_LISTED).forEach(candidateSets::add);
        } else if (operator.equals("\\subseteq") && !isLeft) {
            elements(other, MAX_LISTED).forEach(element -> known.put(textOf(element), element));
        }
    }

    /** Whether the trace has shown this value, or an assumption requires it. */
    public boolean contains(Value value) {
        return known.containsKey(textOf(value));
    }

    /** Whether the assumptions about single elements allow this value. */
    public boolean allows(Value value) {
        return unsatisfied(elementAssumptions, setOf(List.of(value))).isEmpty();
    }

    /**
     * Adds a value of the trace.
     *
     * @throws NotEvaluated if no set is found that has all values so far and satisfies the assumptions
     */
    public void add(Value value) {
        if (known.putIfAbsent(textOf(value), value) != null) {
            return;
        }
        if (!allows(value) || (!wholeSetAssumptions.isEmpty() && !extendsWitness(value))) {
            witness = search();
        } else if (wholeSetAssumptions.isEmpty()) {
            witness = null;
        }
    }

    /**
     * Adds a value to the current witness set, and returns whether the assumptions still hold. Avoiding a new search
     * keeps the time linear in the number of values.
     */
    private boolean extendsWitness(Value value) {
        Value set = witness();
        if (isIn(value, set)) {
            return true;
        }
        if (!candidateSets.isEmpty() || !(set instanceof SetEnumValue sorted)) {
            return false;
        }
        int position = sorted.elems.size();
        try {
            // TLC orders strings and model values by when it first saw them, so a new one usually comes last.
            while (position > 0 && sorted.elems.elementAt(position - 1).compareTo(value) > 0) {
                position--;
            }
        } catch (RuntimeException incomparable) {
            return false;
        }
        sorted.elems.insertElementAt(value, position);
        return unsatisfied(wholeSetAssumptions, sorted).isEmpty();
    }

    /**
     * A set that satisfies the assumptions about Value and has the trace's values, plus a spare one if they allow it.
     */
    public Value witness() {
        Value set = witness != null ? witness : search();
        witness = set;
        return set;
    }

    private Value search() {
        List<SemanticNode> all = Stream.concat(elementAssumptions.stream(), wholeSetAssumptions.stream())
                .toList();
        for (Value set : candidateSets) {
            if (known.values().stream().allMatch(value -> isIn(value, set))
                    && unsatisfied(all, set).isEmpty()) {
                return set;
            }
        }
        List<Value> values = new ArrayList<>(known.values());
        List<SemanticNode> failing = unsatisfied(all, setOf(values));
        for (Value spare : (Iterable<Value>) spares()::iterator) {
            values.add(spare);
            Value set = setOf(values);
            List<SemanticNode> still = unsatisfied(all, set);
            if (set.isNormalized() && still.isEmpty()) {
                return set;
            } else if (set.isNormalized() && failing.containsAll(still)) {
                failing = still;
            } else {
                values.removeLast();
            }
        }
        if (!failing.isEmpty()) {
            String last = known.isEmpty() ? "" : known.sequencedKeySet().getLast();
            throw new NotEvaluated("found no set Value that satisfies the ASSUME at " + Nodes.place(failing.get(0))
                    + (last.isEmpty() ? "" : " and has the trace's values up to " + TlcConversion.plain(last))
                    + ": change the ASSUME, or list Value in the header's \"constants\"");
        }
        return setOf(values);
    }

    /** Values that the trace has not shown, of the types that the assumptions allow. */
    private Stream<Value> spares() {
        Stream<Value> listed = elementAssumptions.stream()
                .filter(assumption -> Nodes.operator(assumption).equals("\\subseteq"))
                .flatMap(assumption ->
                        elements(evaluate(Nodes.arguments(assumption)[1], SetEnumValue.EmptySet), MAX_SPARES));
        Stream<Value> invented = IntStream.range(0, MAX_SPARES).boxed().flatMap(TlcValueSet::spareOfEachType);
        return Stream.concat(listed, invented).filter(value -> !contains(value) && allows(value));
    }

    /** The k-th invented model value, number and string. */
    private static Stream<Value> spareOfEachType(int k) {
        String name = k == 0 ? "another value" : "another value " + k;
        return Stream.of(TlcConversion.of(new TlaValue.Atom(name)), IntValue.gen(k), new StringValue(name));
    }

    /** Sets of two model values, two numbers and two strings. */
    static Stream<Value> sampleSets() {
        List<Value> first = spareOfEachType(0).toList();
        List<Value> second = spareOfEachType(1).toList();
        return IntStream.range(0, first.size()).mapToObj(type -> setOf(List.of(first.get(type), second.get(type))));
    }

    /** The first elements of a finite set; none for any other value. */
    private static Stream<Value> elements(@Nullable Value set, int most) {
        if (!(set instanceof Enumerable listed)) {
            return Stream.of();
        }
        try {
            ValueEnumeration each = listed.elements();
            return Stream.iterate(each.nextElement(), Objects::nonNull, last -> each.nextElement())
                    .limit(most)
                    .toList()
                    .stream();
        } catch (RuntimeException infinite) {
            return Stream.of();
        }
    }

    private List<SemanticNode> unsatisfied(List<SemanticNode> assumptions, Value set) {
        return assumptions.stream()
                .filter(assumption -> !(evaluate(assumption, set) instanceof BoolValue truth && truth.val))
                .toList();
    }

    /** The value of a formula if Value is this set; null if it has none, as when it compares a string with a number. */
    private @Nullable Value evaluate(SemanticNode formula, Value set) {
        try {
            return tool.eval(
                    formula,
                    Context.Empty.cons(constant, set),
                    TLCState.Empty,
                    TLCState.Empty,
                    EvalControl.Clear,
                    CostModel.DO_NOT_RECORD);
        } catch (RuntimeException undefined) {
            return null;
        }
    }

    private static boolean isIn(Value value, Value set) {
        try {
            return set.member(value);
        } catch (RuntimeException incomparable) {
            return false;
        }
    }

    /** A sorted set, or an unsorted one if TLC cannot compare the values. */
    private static Value setOf(Collection<Value> values) {
        try {
            return new SetEnumValue(new ValueVec(values), false).normalize();
        } catch (RuntimeException incomparable) {
            return new SetEnumValue(new ValueVec(values), false);
        }
    }

    private static String textOf(Value value) {
        value.deepNormalize();
        return value.toString();
    }
}
