package dev.checkedraft.lockstep;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Shrinks a failing input sequence by delta debugging (Zeller and Hildebrandt, 2002). */
final class InputShrinker {
    /** Tests whether a shorter input sequence still fails. */
    interface Trial {
        /** Returns the inputs up to the failing one; null if none fails. */
        @Nullable
        List<String> failingPrefix(List<String> inputs);
    }

    /**
     * At or below this size, the chunk size decreases by one instead of halving, since short groups of inputs, such as takeOutput
     * and saved, must be removed together.
     */
    private static final int SMALL_CHUNK = 4;

    private InputShrinker() {}

    /** Returns the shortest failing sequence found. The last input is never removed. */
    static List<String> shrink(List<String> inputs, BooleanSupplier shouldStop, Trial trial) {
        List<String> best = inputs;
        int sizeBefore;
        do {
            sizeBefore = best.size();
            for (int length = sizeBefore / 2; length > 0; length = length > SMALL_CHUNK ? length / 2 : length - 1) {
                best = removeChunks(best, length, shouldStop, trial);
            }
        } while (best.size() < sizeBefore);
        return best;
    }

    /** Tries to remove each chunk of this length, starting at the end, because later inputs depend on earlier ones. */
    private static List<String> removeChunks(List<String> inputs, int length, BooleanSupplier shouldStop, Trial trial) {
        List<String> best = inputs;
        int end = best.size() - 1;
        while (end > 0 && !shouldStop.getAsBoolean()) {
            List<String> candidate = new ArrayList<>(best);
            candidate.subList(Math.max(0, end - length), end).clear();
            List<String> failingPrefix = trial.failingPrefix(candidate);
            best = failingPrefix == null ? best : failingPrefix;
            int stride = failingPrefix == null && length <= SMALL_CHUNK ? 1 : length;
            end = Math.min(end - stride, best.size() - 1);
        }
        return best;
    }
}
