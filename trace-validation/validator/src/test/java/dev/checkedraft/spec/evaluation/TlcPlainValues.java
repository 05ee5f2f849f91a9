package dev.checkedraft.spec.evaluation;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.UserObj;
import tlc2.value.impl.UserValue;
import tlc2.value.impl.Value;

/** Converts between TLC's values and the plain Java values of a {@link Stepper}. */
final class TlcPlainValues {
    private TlcPlainValues() {}

    static Value toTlc(Object value) {
        if (value instanceof Number number) {
            return IntValue.gen(Math.toIntExact(number.longValue()));
        } else if (value instanceof Boolean flag) {
            return flag ? BoolValue.ValTrue : BoolValue.ValFalse;
        } else if (value instanceof String text) {
            return new StringValue(text);
        } else if (value instanceof Stepper.Atom atom) {
            return ModelValue.make(atom.name());
        } else if (value instanceof Stepper.All all) {
            return new UserValue(new AllOf(all == Stepper.All.ATOMS ? ModelValue.class : SetEnumValue.class));
        }
        Value[] elements =
                ((Collection<?>) value).stream().map(TlcPlainValues::toTlc).toArray(Value[]::new);
        return value instanceof Set ? new SetEnumValue(elements, false).normalize() : new TupleValue(elements);
    }

    static Object toJava(Value value) {
        return switch (value) {
            case IntValue number -> (long) number.val;
            case BoolValue flag -> flag.val;
            case StringValue text -> text.val.toString();
            case ModelValue atom -> new Stepper.Atom(atom.val.toString());
            case RecordValue record -> {
                Map<String, Object> fields = new HashMap<>();
                for (int k = 0; k < record.names.length; k++) {
                    fields.put(record.names[k].toString(), toJava(record.values[k]));
                }
                yield fields;
            }
            default ->
                value instanceof SetEnumValue set
                        ? Set.copyOf(allToJava(set.elems.toArray()))
                        : allToJava(((TupleValue) value).elems);
        };
    }

    private static List<Object> allToJava(Value[] values) {
        return Stream.of(values).map(TlcPlainValues::toJava).toList();
    }

    /** The set of all values of one type. */
    private static final class AllOf extends UserObj {
        private final Class<?> type;

        AllOf(Class<?> type) {
            this.type = type;
        }

        @Override
        public boolean member(Value value) {
            return type.isInstance(value);
        }

        @Override
        public boolean isFinite() {
            return false;
        }

        @Override
        public int compareTo(Value other) {
            throw new UnsupportedOperationException("an infinite set is compared with " + other);
        }

        @Override
        public StringBuffer toString(StringBuffer text, int offset, boolean swallow) {
            return text.append(type.getSimpleName());
        }
    }
}
