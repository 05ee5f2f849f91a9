package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.ReadingOrder;
import dev.checkedraft.spec.result.TlaValue;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueVec;
import util.UniqueString;

/** Converts between {@link TlaValue} and TLC's values. */
public final class TlcConversion {
    /** The prefix of every model value's name. Without it, TLC would take "a_1" for a typed model value of type "a". */
    private static final String UNTYPED = "''";

    private TlcConversion() {}

    /** Converts a value to a normalized TLC value. */
    public static Value of(TlaValue value) {
        return switch (value) {
            case TlaValue.Int number -> IntValue.gen(number.value());
            case TlaValue.Bool flag -> flag.value() ? BoolValue.ValTrue : BoolValue.ValFalse;
            case TlaValue.Str string -> new StringValue(string.value());
            case TlaValue.Atom atom -> ModelValue.make(UNTYPED + atom.name());
            case TlaValue.Set set -> new SetEnumValue(of(set.elements()), false).normalize();
            case TlaValue.Tuple tuple -> new TupleValue(of(tuple.elements()));
            case TlaValue.Struct struct -> {
                UniqueString[] names = new UniqueString[struct.fields().size()];
                int k = 0;
                for (String name : struct.fields().keySet()) {
                    names[k++] = UniqueString.uniqueStringOf(name);
                }
                yield new RecordValue(names, of(struct.fields().values()), false).normalize();
            }
            case TlaValue.Function function ->
                new FcnRcdValue(
                                of(function.values().keySet()),
                                of(function.values().values()),
                                false)
                        .normalize();
            case TlaValue.Opaque _ -> throw new IllegalArgumentException("not a value: " + value);
        };
    }

    static Value[] of(Collection<? extends TlaValue> values) {
        Value[] converted = new Value[values.size()];
        int k = 0;
        for (TlaValue value : values) {
            converted[k++] = of(value);
        }
        return converted;
    }

    /** A normalized set with one more element; the same set if it has it already. */
    static SetEnumValue with(SetEnumValue set, Value element) {
        Value[] elements = set.elems.toArray();
        int found = Arrays.binarySearch(elements, element, Value::compareTo);
        if (found >= 0) {
            return set;
        }
        int at = -found - 1;
        Value[] more = new Value[elements.length + 1];
        System.arraycopy(elements, 0, more, 0, at);
        more[at] = element;
        System.arraycopy(elements, at, more, at + 1, elements.length - at);
        return new SetEnumValue(new ValueVec(more), true);
    }

    /** Converts a TLC value. A value that TLC keeps unevaluated, such as {@code Nat}, is parsed from its text. */
    public static TlaValue from(Value value) {
        if (value instanceof IntValue number) {
            return new TlaValue.Int(number.val);
        } else if (value instanceof BoolValue flag) {
            return new TlaValue.Bool(flag.val);
        } else if (value instanceof StringValue string) {
            return new TlaValue.Str(string.val.toString());
        } else if (value instanceof ModelValue model) {
            return new TlaValue.Atom(plain(model.val.toString()));
        } else if (value instanceof SetEnumValue set) {
            set.normalize();
            return new TlaValue.Set(new LinkedHashSet<>(from(set.elems.toArray())));
        } else if (value instanceof RecordValue record) {
            Map<String, TlaValue> fields = new LinkedHashMap<>();
            for (int k = 0; k < record.names.length; k++) {
                fields.put(record.names[k].toString(), from(record.values[k]));
            }
            return new TlaValue.Struct(ReadingOrder.ofFields(fields));
        } else if (value.toTuple() instanceof TupleValue tuple) {
            return new TlaValue.Tuple(from(tuple.elems));
        } else if (value.toFcnRcd() instanceof FcnRcdValue function) {
            function.normalize();
            Value[] arguments = function.getDomainAsValues();
            Map<TlaValue, TlaValue> values = new LinkedHashMap<>();
            for (int k = 0; k < arguments.length; k++) {
                values.put(from(arguments[k]), from(function.values[k]));
            }
            return new TlaValue.Function(values);
        }
        return TlaValue.parse(plain(value.toString()));
    }

    private static List<TlaValue> from(Value[] values) {
        return Arrays.stream(values).map(TlcConversion::from).toList();
    }

    /** Removes the internal prefix of model value names from a text that TLC has printed. */
    public static String plain(String text) {
        return text.replace(UNTYPED, "");
    }
}
