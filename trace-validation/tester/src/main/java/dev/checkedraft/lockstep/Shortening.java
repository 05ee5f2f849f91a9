package dev.checkedraft.lockstep;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Removes inputs from a list for as long as it shows something (delta debugging, Zeller and Hildebrandt, 2002). */
final class Shortening {
    /** Runs candidates. */
    interface Trial {
        /** Returns the inputs up to the one that shows it; null if none does. */
        @Nullable
        List<String> showing(List<String> inputs);
    }

    /** Inputs such as a takeOutput and its saved can only go together, so all short lengths are tried. */
    private static final int SHORT = 4;

    private Shortening() {}

    /** Returns the shortest list that it has found. Its last input is never removed. */
    static List<String> shorten(List<String> inputs, BooleanSupplier isOver, Trial trial) {
        List<String> best = inputs;
        int before;
        do {
            before = best.size();
            for (int length = before / 2; length > 0; length = length > SHORT ? length / 2 : length - 1) {
                best = withoutRuns(best, length, isOver, trial);
            }
        } while (best.size() < before);
        return best;
    }

    /** Goes backwards, because later inputs depend on earlier ones. */
    private static List<String> withoutRuns(List<String> inputs, int length, BooleanSupplier isOver, Trial trial) {
        List<String> best = inputs;
        int end = best.size() - 1;
        while (end > 0 && !isOver.getAsBoolean()) {
            List<String> fewer = new ArrayList<>(best);
            fewer.subList(Math.max(0, end - length), end).clear();
            List<String> showing = trial.showing(fewer);
            best = showing == null ? best : showing;
            end = Math.min(end - (showing == null && length <= SHORT ? 1 : length), best.size() - 1);
        }
        return best;
    }
}
