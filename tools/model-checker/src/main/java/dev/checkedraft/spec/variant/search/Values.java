package dev.checkedraft.spec.variant.search;

import java.util.List;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCState;
import tlc2.value.impl.Applicable;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/** Compares, hashes and takes apart TLC's values, without TLC's errors for values of different types. */
final class Values {
    /** A hash covers only this many elements at the end of a sequence, so that it is fast for long logs. */
    private static final int HASHED_TAIL = 2;

    /** A value as a key of a hash table. */
    record Key(Value value) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key && same(value, key.value);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(hash(value));
        }
    }

    private Values() {}

    static Value of(TLCState state, UniqueString variable) {
        return (Value) state.lookup(variable);
    }

    /** Equality that skips shared parts, so that it is fast for the logs of successive states. */
    @SuppressWarnings("ReferenceEquality") // that is the shortcut
    static boolean same(Value a, Value b) {
        if (a == b) {
            return true;
        } else if (a instanceof TupleValue x && b instanceof TupleValue y) {
            return x.elems.length == y.elems.length && commonPrefix(x.elems, y.elems) == x.elems.length;
        } else if (a instanceof FcnRcdValue x
                && b instanceof FcnRcdValue y
                && x.domain == y.domain
                && x.intv == y.intv) {
            return commonPrefix(x.values, y.values) == x.values.length;
        }
        try {
            if (a instanceof SetEnumValue x && b instanceof SetEnumValue y && startsWith(y, x)) {
                // TLC extends a set by appending, so only the appended elements need a check. equals would sort both
                // sets.
                return IntStream.range(x.elems.size(), y.elems.size()).allMatch(k -> x.member(y.elems.elementAt(k)));
            }
            return a.equals(b);
        } catch (RuntimeException incomparable) {
            return false;
        }
    }

    @SuppressWarnings("ReferenceEquality") // as above
    static int commonPrefix(Value[] a, Value[] b) {
        int length = Math.min(a.length, b.length);
        int k = a == b ? length : 0;
        while (k < length && (a[k] == b[k] || same(a[k], b[k]))) {
            k++;
        }
        return k;
    }

    @SuppressWarnings("ReferenceEquality") // as above
    private static boolean startsWith(SetEnumValue set, SetEnumValue start) {
        int k = 0;
        while (k < Math.min(start.elems.size(), set.elems.size())
                && set.elems.elementAt(k) == start.elems.elementAt(k)) {
            k++;
        }
        return k == start.elems.size();
    }

    /** Whether a given value is in a set, whose elements may be of a type that TLC cannot compare it with. */
    static boolean isIn(Value given, Value set) {
        try {
            return (set instanceof SetEnumValue && hasSame(Draws.elements(set), given)) || set.member(given);
        } catch (RuntimeException incomparable) {
            return false;
        }
    }

    static boolean hasSame(List<Value> values, Value wanted) {
        return position(values, wanted) >= 0;
    }

    /** The position of this very object in a list; -1 if it is not there. */
    @SuppressWarnings("ReferenceEquality") // equals is slow for records, and fails for values of different types
    static int position(List<Value> values, @Nullable Value wanted) {
        for (int k = 0; k < values.size(); k++) {
            if (values.get(k) == wanted) {
                return k;
            }
        }
        return -1;
    }

    /** A record's field; null if the value has no such field. */
    static @Nullable Value field(@Nullable Value value, String name) {
        if (value instanceof RecordValue fields) {
            for (int k = 0; k < fields.names.length; k++) {
                if (fields.names[k].toString().equals(name)) {
                    return fields.values[k];
                }
            }
        }
        return null;
    }

    /** A variable's value for the server at a position; null if the variable has no value for each server. */
    static @Nullable Value valueAt(TLCState state, UniqueString variable, int position) {
        return state.lookup(variable) instanceof FcnRcdValue function && position < function.values.length
                ? function.values[position]
                : null;
    }

    /** The elements of a finite set, without duplicates. */
    static List<Value> elements(Value set) {
        return Draws.elements(set.toSetEnum().normalize());
    }

    /** The elements of a sequence; null for any other value. */
    static Value @Nullable [] sequence(Value value) {
        return asTuple(value) instanceof TupleValue tuple ? tuple.elems : null;
    }

    /** A sequence as a tuple; null for any other value, including a string, which TLC treats as a sequence of characters. */
    static @Nullable Value asTuple(Value value) {
        return value instanceof StringValue ? null : value.toTuple();
    }

    static Value at(Value function, Value argument) {
        return ((Applicable) function).apply(argument, EvalControl.Clear);
    }

    /** A 64-bit hash that is equal for equal values, however TLC represents them. */
    private static long hash(Value value) {
        long sum = 0;
        if (value instanceof IntValue number) {
            return mix(1, number.val);
        } else if (value instanceof BoolValue flag) {
            return mix(2, flag.val ? 1 : 0);
        } else if (value instanceof StringValue text) {
            return mix(3, text.val.getTok());
        } else if (value instanceof ModelValue name) {
            return mix(4, name.val.getTok());
        } else if (value instanceof RecordValue fields) {
            for (int k = 0; k < fields.names.length; k++) {
                sum += mix(mix(3, fields.names[k].getTok()), hash(fields.values[k]));
            }
        } else if (value instanceof Enumerable) {
            for (Value element : elements(value)) {
                sum += hash(element);
            }
            return mix(5, sum);
        } else if (value.toTuple() instanceof TupleValue tuple) {
            for (int k = Math.max(0, tuple.elems.length - HASHED_TAIL); k < tuple.elems.length; k++) {
                sum += mix(mix(1, k + 1L), hash(tuple.elems[k]));
            }
        } else if (value.toFcnRcd() instanceof FcnRcdValue function) {
            Value[] domain = function.getDomainAsValues();
            for (int k = 0; k < domain.length; k++) {
                sum += mix(hash(domain[k]), hash(function.values[k]));
            }
        } else {
            return mix(6, value.toString().hashCode());
        }
        return mix(7, sum);
    }

    /** Combines two numbers with the finalizer of SplitMix64. */
    private static long mix(long first, long second) {
        long z = first * 0x9e3779b97f4a7c15L + second;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
