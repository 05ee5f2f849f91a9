package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.SetOfFcnsValue;
import tlc2.value.impl.SetOfRcdsValue;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.Value;

/** Draws random elements of TLC's sets, including sets that are infinite or too large to list. */
final class Draws {
    private static final int SMALL_NUMBERS = 7;

    private Draws() {}

    static <T> T any(List<T> list, Random random) {
        return list.get(random.nextInt(list.size()));
    }

    /** Tournament selection: draws a few random elements, and returns the one with the lowest cost. */
    static <T> T cheapest(List<T> list, int contenders, ToDoubleFunction<T> cost, Random random) {
        T best = any(list, random);
        for (int k = 1; k < contenders; k++) {
            T other = any(list, random);
            best = cost.applyAsDouble(other) < cost.applyAsDouble(best) ? other : best;
        }
        return best;
    }

    static double oneOf(Random random, double... values) {
        return values[random.nextInt(values.length)];
    }

    /** A random element; null if there is none. */
    static @Nullable Value element(Value set, Random random) {
        if (set instanceof IntervalValue range && range.low <= range.high) {
            return IntValue.gen(range.low + random.nextInt(range.size()));
        } else if (set instanceof SubsetValue outer
                && outer.set instanceof SubsetValue inner
                && inner.set instanceof SubsetValue) {
            return setOf(List.of(oneOfEach(Collections.nCopies(random.nextInt(4), inner), random)));
        } else if (set instanceof SubsetValue subsets) {
            double density = random.nextDouble();
            return setOf(elements(subsets.set).stream()
                    .filter(one -> random.nextDouble() < density)
                    .toList());
        } else if (set instanceof SetOfFcnsValue functions) {
            Value[] domain = ((SetEnumValue) functions.domain.toSetEnum().normalize()).elems.toArray();
            Value[] values = oneOfEach(Collections.nCopies(domain.length, functions.range), random);
            return values.length < domain.length ? null : new FcnRcdValue(domain, values, true);
        } else if (set instanceof SetOfRcdsValue records) {
            Value[] values = oneOfEach(List.of(records.values), random);
            return values.length < records.names.length ? null : new RecordValue(records.names.clone(), values, false);
        }
        List<Value> all = elements(set);
        return all.isEmpty() ? null : any(all, random);
    }

    private static Value[] oneOfEach(List<Value> sets, Random random) {
        List<Value> values = new ArrayList<>();
        for (Value set : sets) {
            Value one = element(set, random);
            if (one != null) {
                values.add(one);
            }
        }
        return values.toArray(Value[]::new);
    }

    /** The elements of a set. An infinite set of numbers is cut off after the few that are closest to 0. */
    static List<Value> elements(Value set) {
        if (set instanceof SetEnumValue || isFinite(set)) {
            return Arrays.asList(((SetEnumValue) set.toSetEnum()).elems.toArray());
        }
        return Stream.concat(
                        members(set, IntStream.rangeClosed(0, 1000)).limit(SMALL_NUMBERS),
                        members(set, IntStream.rangeClosed(1, 1000).map(n -> -n))
                                .limit(SMALL_NUMBERS / 2))
                .toList();
    }

    private static Stream<Value> members(Value set, IntStream numbers) {
        return numbers.<Value>mapToObj(IntValue::gen).filter(set::member);
    }

    private static boolean isFinite(Value set) {
        try {
            return set.isFinite();
        } catch (RuntimeException e) {
            // TLC cannot decide this for a set such as {n \in Nat : P}.
            return false;
        }
    }

    static Value setOf(List<Value> elements) {
        return new SetEnumValue(elements.toArray(Value[]::new), false).normalize();
    }
}
