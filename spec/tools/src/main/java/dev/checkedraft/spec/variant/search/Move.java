package dev.checkedraft.spec.variant.search;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SemanticNode;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/**
 * What is decided about a step in advance. The rest is random.
 *
 * @param message the message that the disjunct receives; null for any
 * @param replayed the choices of an earlier step
 */
record Move(Disjunct disjunct, @Nullable Value message, List<Sampler.Choice> replayed) {
    static final Move ANY = new Move(Disjunct.WHOLE, null, List.of());

    /** The value for the step's choice at this position; null if it is free. */
    @Nullable Value given(int position, SemanticNode site) {
        if (position < replayed.size() && replayed.get(position).site().equals(site)) {
            return replayed.get(position).value();
        }
        return message != null && site.equals(disjunct.receiver()) ? message : null;
    }

    /** Whether a given value is in a set, whose elements may be of a type that TLC cannot compare it with. */
    static boolean isIn(Value given, Value set) {
        try {
            return (set instanceof SetEnumValue && hasSame(Draws.elements(set), given)) || set.member(given);
        } catch (RuntimeException incomparable) {
            return false;
        }
    }

    @SuppressWarnings("ReferenceEquality") // a shortcut: comparing records is slow
    private static boolean hasSame(List<Value> values, Value wanted) {
        return values.stream().anyMatch(value -> value == wanted);
    }
}
