package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/** Finds one random step of an action, or one initial state. It stops at the first solution. */
final class Sampler extends Solver {
    /** How many witnesses of one quantifier are tried, and how many alternatives in all. */
    private static final int WITNESSES = 6;

    private static final int ALTERNATIVES = 500;

    private final Random random;
    private final Move move;

    /** The size of {@link #calls} when a witness was last drawn. */
    private int lastDraw = -1;

    /**
     * @param before null for an initial state
     * @param target receives the values of the variables
     */
    Sampler(LoadedSpec spec, Random random, Move move, @Nullable TLCState before, TLCState target) {
        super(spec, before, target);
        this.random = random;
        this.move = move;
    }

    @Override
    boolean any(OpApplNode node, Context context, BooleanSupplier rest) {
        Integer fixed = move.disjunct().branches().get(node);
        return fixed != null ? solve(node.getArgs()[fixed], context, rest) : super.any(node, context, rest);
    }

    @Override
    List<Value> disjuncts(OpApplNode node) {
        List<Value> order = new ArrayList<>(super.disjuncts(node));
        Collections.shuffle(order, random);
        Value given = move.given(choices.size(), node);
        if (given != null) {
            Collections.swap(order, 0, order.indexOf(given));
        }
        return order;
    }

    /** The elements to try. Nested quantifiers get one each, or a disabled action would cost the product of their sets. */
    @Override
    List<Value> witnesses(SemanticNode site, Value set) {
        Value given = move.given(choices.size(), site);
        if (given != null) {
            // A replayed index may be beyond the end of a log that is now shorter.
            Value near = set instanceof IntervalValue range && given instanceof IntValue index
                    ? IntValue.gen(Math.min(index.val, range.high))
                    : given;
            return Values.isIn(near, set) ? List.of(near) : List.of();
        }
        int count = lastDraw == calls.size() ? 1 : WITNESSES;
        lastDraw = calls.size();
        List<Value> drawn = new ArrayList<>();
        if (set instanceof SetEnumValue listed && listed.elems.size() <= WITNESSES) {
            drawn.addAll(Draws.elements(set));
            Collections.shuffle(drawn, random);
            List<Value> preferred = move.narrow(choices.size(), drawn, random);
            return preferred.subList(0, Math.min(count, preferred.size()));
        }
        if (set instanceof IntervalValue range && range.low <= range.high && random.nextBoolean()) {
            // Most slices of a log are rejected or change nothing. A low start and a high count give one that has an
            // effect.
            boolean isFirst = choices.isEmpty() || !(choices.getLast().value() instanceof IntValue);
            drawn.add(IntValue.gen(isFirst ? range.low : range.high));
        }
        for (int n = drawn.size(); n < count; n++) {
            Value one = Draws.element(set, random);
            if (one != null) {
                drawn.add(one);
            }
        }
        return drawn;
    }

    @Override
    boolean choose(SemanticNode site, List<Value> options, Predicate<Value> works) {
        int draw = lastDraw;
        return super.choose(site, options, option -> {
            boolean isSolved = works.test(option);
            lastDraw = isSolved ? lastDraw : draw;
            return isSolved;
        });
    }

    @Override
    boolean givesUp(int alternatives, SemanticNode site) {
        return alternatives > ALTERNATIVES;
    }
}
