package dev.checkedraft.spec.proof.smt;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiFunction;
import org.checkerframework.checker.nullness.qual.NonNull;

/** Operations on lists that the JDK lacks. */
public final class Lists {
    private Lists() {}

    public static <T> List<T> join(List<? extends T> a, List<? extends T> b) {
        List<T> all = new ArrayList<>(a);
        all.addAll(b);
        return all;
    }

    public static <T extends @NonNull Object> List<T> without(Collection<T> all, T one) {
        return all.stream().filter(other -> !one.equals(other)).toList();
    }

    /** Combines the elements at the same index of two lists of the same length. */
    public static <A, B, R> List<R> zip(List<A> a, List<B> b, BiFunction<A, B, R> both) {
        List<R> results = new ArrayList<>();
        for (int k = 0; k < a.size(); k++) {
            results.add(both.apply(a.get(k), b.get(k)));
        }
        return results;
    }
}
