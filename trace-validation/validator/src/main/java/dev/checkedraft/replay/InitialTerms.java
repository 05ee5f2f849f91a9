package dev.checkedraft.replay;

import dev.checkedraft.trace.LogSize;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * What a trace has shown of the entry terms in one server's initial log, of which the header gives only the length and the last
 * term. Terms never decrease along a log, so two entries with the same term also fix all terms between them.
 */
final class InitialTerms {
    /** The length of the initial log. */
    final int length;

    /** The terms that events have certainly shown, by index. */
    private final NavigableMap<Integer, Integer> shown = new TreeMap<>();

    /** The terms that events have shown of entries that were only assumed to be from this log. */
    private final NavigableMap<Integer, Integer> inferred = new TreeMap<>();

    /** The last index up to which the server certainly still has its initial entries. */
    private int kept;

    InitialTerms(LogSize size) {
        length = (int) size.length();
        kept = length;
        shown.put(0, (int) Math.min(1, size.lastTerm()));
        shown.put(length, (int) size.lastTerm());
    }

    InitialTerms(InitialTerms other) {
        length = other.length;
        kept = other.kept;
        shown.putAll(other.shown);
        inferred.putAll(other.inferred);
    }

    int kept() {
        return kept;
    }

    /** Notes that the server may have replaced or lost the entries after this index. */
    void keepAtMost(int index) {
        kept = Math.min(kept, index);
    }

    boolean canHave(int index, int term) {
        return fits(shown, index, term);
    }

    /** Like {@link #canHave}, but the term must not contradict an earlier inference either. */
    boolean canInfer(int index, int term) {
        return fits(shown, index, term) && fits(inferred, index, term);
    }

    private static boolean fits(NavigableMap<Integer, Integer> terms, int index, int term) {
        Map.Entry<Integer, Integer> after = terms.ceilingEntry(index);
        Map.Entry<Integer, Integer> before = terms.floorEntry(index);
        return (after == null || after.getValue() >= term) && (before == null || before.getValue() <= term);
    }

    void show(int index, int term) {
        shown.put(index, term);
    }

    void infer(int index, int term) {
        inferred.put(index, term);
    }

    /** Whether the term of some entry from index {@code first} to {@code last} is only assumed. */
    boolean hasGuess(int first, int last) {
        int end = Math.min(last, length);
        Map.Entry<Integer, Integer> below = shown.floorEntry(Math.max(0, first));
        while (below != null && first <= end && below.getKey() < end) {
            Map.Entry<Integer, Integer> above = shown.higherEntry(below.getKey());
            if (above != null
                    && above.getKey() > below.getKey() + 1
                    && !above.getValue().equals(below.getValue())) {
                return true;
            }
            below = above;
        }
        return false;
    }
}
