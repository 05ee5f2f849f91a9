package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcValueSet;
import dev.checkedraft.spec.substitute.NotEvaluated;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.UserObj;
import tlc2.value.impl.UserValue;
import tlc2.value.impl.Value;

/**
 * The constant Value in an action, if neither the spec nor the header lists its elements. A value joins the set when an
 * event {@linkplain #draw draws} it, as in {@code \E value \in Value}, provided that the assumptions allow it.
 */
final class ClientValues extends UserObj {
    private static final long serialVersionUID = 1L;

    /** The values that have joined, and the condition for further ones. */
    private sealed interface Elements {
        boolean contains(Value value);

        boolean allows(Value value);

        void add(Value value);
    }

    /** The values that occur in the header's constants. They join Value before its assumptions can be evaluated. */
    private static final class Early implements Elements {
        private final List<Value> values = new ArrayList<>();

        /** Tests the set S of {@code ASSUME Value \subseteq S}, if any. This is the only check until {@link #open} is called. */
        private Predicate<Value> isInRange = value -> true;

        @Override
        public boolean contains(Value value) {
            return values.stream().anyMatch(one -> Values.same(one, value));
        }

        @Override
        public boolean allows(Value value) {
            return isInRange.test(value);
        }

        @Override
        public void add(Value value) {
            values.add(value);
        }
    }

    /** The values from {@link #open} on, which satisfy all assumptions. */
    private record Checked(TlcValueSet values) implements Elements {
        @Override
        public boolean contains(Value value) {
            return values.contains(value);
        }

        @Override
        public boolean allows(Value value) {
            return values.allows(value);
        }

        @Override
        public void add(Value value) {
            values.add(value);
        }
    }

    /** Answers TLC's question whether a value that has not joined is in the set. An answer never makes the value join. */
    private interface Newcomers {
        boolean admit(ClientValues set, Value value);
    }

    /** Recognizes Nil and NoOp, which no client can propose unless the spec defines them as numbers. */
    private final transient Predicate<Value> isNilOrNoOp;

    private final transient Early early = new Early();
    private transient Elements elements = early;

    /** TLC finds this object inside sets such as {@code Seq(Value)}, so {@link #draw} cannot pass its answers as an argument. */
    private transient Newcomers newcomers = ClientValues::refuse;

    ClientValues(Predicate<Value> isNilOrNoOp) {
        this.isNilOrNoOp = isNilOrNoOp;
    }

    Value asSet() {
        return new UserValue(this);
    }

    void restrictTo(Value set) {
        early.isInRange = value -> Values.isIn(value, set);
    }

    /** Starts to check the assumptions, once all other constants have their values. */
    void open(TlcValueSet values) {
        elements = new Checked(values);
        early.values.stream().filter(values::allows).forEach(values::add);
    }

    /** The constant Value in a property: the values so far, and if possible one more, so that no quantifier is vacuous. */
    Value soFar() {
        return elements instanceof Checked checked ? checked.values.witness() : asSet();
    }

    /**
     * Whether a reported value is in a set, such as {@code Value} or {@code Seq(Value)}, once its parts have joined Value.
     *
     * @throws NotEvaluated if Value then violates an assumption
     */
    boolean draw(Value element, Value set) {
        List<Value> joining = new ArrayList<>();
        boolean isIn;
        newcomers = (self, value) -> mayJoin(value) && joining.add(value);
        try {
            isIn = Values.isIn(element, set);
        } finally {
            newcomers = ClientValues::refuse;
        }
        if (isIn) {
            joining.forEach(elements::add);
        }
        return isIn;
    }

    @Override
    public boolean member(Value element) {
        return elements.contains(element) || newcomers.admit(this, element);
    }

    private boolean mayJoin(Value element) {
        return (element instanceof IntValue || !isNilOrNoOp.test(element)) && elements.allows(element);
    }

    /** The answer outside a {@link #draw}: false, or {@link NotEvaluated} if the trace does not determine it. */
    private boolean refuse(Value element) {
        if (mayBeUnseen(element)) {
            throw new NotEvaluated("the trace does not determine whether " + element
                    + " is in Value: list Value in the header's \"constants\"");
        }
        return false;
    }

    /** Whether an element may be in Value although no event has shown it: it is an allowed number, and Value has only numbers. */
    private boolean mayBeUnseen(Value element) {
        return element instanceof IntValue
                && !isNilOrNoOp.test(element)
                && elements.allows(element)
                && !elements.allows(Constants.atom("another value"));
    }

    @Override
    public int compareTo(Value other) {
        throw new IllegalStateException("a trace does not determine the set Value");
    }

    @Override
    public boolean isFinite() {
        return false;
    }

    @Override
    @SuppressWarnings("JdkObsolete") // TLC's signature
    public StringBuffer toString(StringBuffer buffer, int offset, boolean swallow) {
        return buffer.append("Value (to list it, add it to \"constants\" in the header)");
    }
}
