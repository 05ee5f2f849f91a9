package dev.checkedraft.lockstep;

import java.util.BitSet;

/** Selects the active mutant in a server that {@link MutantSource} has instrumented. For one thread only. */
public final class MutantSwitch {
    static final int NONE = -1;

    /** A mutant that is asked about more often within one test case is in an endless loop. */
    private static final int MAX_CALLS = 2_000_000;

    private static final BitSet REACHED = new BitSet();
    private static int active = NONE;
    private static int calls = 0;

    private MutantSwitch() {}

    static void select(int mutant) {
        active = mutant;
        calls = 0;
        REACHED.clear();
    }

    /** The mutants that would have changed a value or skipped a statement since the last selection. */
    static BitSet reached() {
        return BitSet.valueOf(REACHED.toLongArray());
    }

    public static boolean on(int mutant) {
        if (active == NONE) {
            REACHED.set(mutant);
        } else if (++calls > MAX_CALLS) {
            throw new AssertionError("endless loop");
        }
        return mutant == active;
    }

    /** Marks a {@code throw} statement as reached. */
    public static <T extends Throwable> T thrown(int site, T exception) {
        REACHED.set(site);
        return exception;
    }

    /** Compares two numbers. The mutant returns {@code to} in place of {@code from}. */
    public static int compare(int mutant, int from, int to, long one, long other) {
        int sign = Long.compare(one, other);
        return sign == from && on(mutant) ? to : sign;
    }

    /** Compares two numbers. This mutant and the next take a lower and a higher one for equal. */
    public static int distinguish(int mutant, long one, long other) {
        return compare(one < other ? mutant : mutant + 1, one < other ? -1 : 1, 0, one, other);
    }

    /** The maximum for the sign 1, and the minimum for -1. This mutant and the next each ignore an argument. */
    public static long extreme(int mutant, int sign, long one, long other) {
        if (Long.compare(one, other) == sign) {
            return on(mutant) ? other : one;
        }
        return one != other && on(mutant + 1) ? one : other;
    }

    public static int extreme(int mutant, int sign, int one, int other) {
        return (int) extreme(mutant, sign, (long) one, (long) other);
    }
}
