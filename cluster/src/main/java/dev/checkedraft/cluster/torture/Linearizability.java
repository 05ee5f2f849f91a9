package dev.checkedraft.cluster.torture;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks whether the history of one key is linearizable: whether its operations could have taken effect one after
 * another, each between its call and its return. Uses the search of Wing and Gong with Lowe's memoization of visited
 * configurations.
 */
final class Linearizability {
    /** After this many search steps, the result is {@link Verdict#UNDECIDED}. */
    private static final long MAX_STEPS = 5_000_000;

    /** The result for a key's history. */
    enum Verdict {
        LINEARIZABLE,
        NOT_LINEARIZABLE,
        UNDECIDED
    }

    private Linearizability() {}

    /** The operations that have taken effect, and the key's value after them. */
    private record Configuration(BitSet taken, @Nullable String value) {}

    /** A frame of the depth-first search: a configuration, and the index of the next operation to try from it. */
    private static final class SearchStep {
        final Configuration configuration;
        int next = 0;

        SearchStep(Configuration configuration) {
            this.configuration = configuration;
        }
    }

    /** Checks the history of a key that initially has no value. */
    static Verdict check(List<Operation> history) {
        List<Operation> operations = new ArrayList<>(history);
        operations.sort(Comparator.comparingLong(Operation::call));
        Set<Configuration> seen = new HashSet<>();
        Deque<SearchStep> path = new ArrayDeque<>();
        Configuration start = new Configuration(new BitSet(), null);
        path.push(new SearchStep(start));
        seen.add(start);
        long steps = 0;
        for (SearchStep step = path.peek(); step != null; step = path.peek()) {
            if (isDone(operations, step.configuration.taken)) {
                return Verdict.LINEARIZABLE;
            }
            Configuration to = next(operations, step);
            if (to == null) {
                path.pop();
            } else if (seen.add(to)) {
                path.push(new SearchStep(to));
            }
            steps++;
            if (steps > MAX_STEPS) {
                return Verdict.UNDECIDED;
            }
        }
        return Verdict.NOT_LINEARIZABLE;
    }

    /** The earliest operation, by return time, whose result makes the history non-linearizable. */
    static Operation firstViolation(List<Operation> history) {
        List<Operation> ended = history.stream()
                .filter(operation -> !operation.isOpen())
                .sorted(Comparator.comparingLong(Operation::end))
                .toList();
        int lower = 0;
        int upper = ended.size() - 1;
        while (lower < upper) {
            int middle = (lower + upper) / 2;
            if (check(until(history, ended.get(middle).end())) == Verdict.NOT_LINEARIZABLE) {
                upper = middle;
            } else {
                lower = middle + 1;
            }
        }
        return ended.get(upper);
    }

    /** The history as it was known at this time: operations that returned later count as still pending. */
    private static List<Operation> until(List<Operation> history, long time) {
        return history.stream()
                .filter(operation ->
                        operation.end() <= time || (operation.call() < time && operation.kind() != Operation.Kind.GET))
                .map(operation -> operation.end() <= time ? operation : operation.opened())
                .toList();
    }

    /** Whether all operations that returned have taken effect. */
    private static boolean isDone(List<Operation> operations, BitSet taken) {
        for (int k = taken.nextClearBit(0); k < operations.size(); k = taken.nextClearBit(k + 1)) {
            if (!operations.get(k).isOpen()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Applies the next untried operation that may take effect in a search step's configuration; null if none is left.
     */
    private static @Nullable Configuration next(List<Operation> operations, SearchStep step) {
        BitSet taken = step.configuration.taken;
        // Real-time order: an operation cannot take effect until all that returned before its call have.
        long firstEnd = Long.MAX_VALUE;
        for (int k = taken.nextClearBit(0); k < operations.size(); k = taken.nextClearBit(k + 1)) {
            if (operations.get(k).call() > firstEnd) {
                break;
            }
            firstEnd = Math.min(firstEnd, operations.get(k).end());
        }
        for (int k = taken.nextClearBit(step.next); k < operations.size(); k = taken.nextClearBit(k + 1)) {
            Operation operation = operations.get(k);
            if (operation.call() > firstEnd) {
                break;
            }
            if (operation.mayFollow(step.configuration.value)) {
                step.next = k + 1;
                BitSet after = (BitSet) taken.clone();
                after.set(k);
                return new Configuration(after, operation.after(step.configuration.value));
            }
        }
        return null;
    }
}
