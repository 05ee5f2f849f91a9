package dev.checkedraft.drive.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Decides whether an applied text that differs from the committed value is a wrong value (a <i>replacement</i>) or only
 * an encoding. An adapter may report {@code k=v1} or a hash for the value {@code v1}, so a mismatch alone proves
 * nothing. It counts as a replacement once the run shows, in one of these ways, that no encoding explains it:
 *
 * <ul>
 *   <li>another value is applied verbatim. If the text is a padded or shortened form of its value, that other value must
 *       differ only in its digits, because such encodings leave some values unchanged;
 *   <li>two values are applied with the same prefix and suffix, but this text does not contain its value;
 *   <li>the same text is applied for two different values.
 * </ul>
 */
final class ValueEncoding {
    /** An applied text that no client proposed, at an index where the log has a client value or a no-op. */
    record Mismatch(int node, long index, String applied, String committed) {}

    /** The text that an encoding puts around a value, such as the prefix {@code k=}. */
    private record Wrapper(String prefix, String suffix) {}

    private static final Pattern DIGIT = Pattern.compile("\\d");

    /** The first mismatch at each index, until it is reported. */
    private final Map<Long, Mismatch> mismatches = new TreeMap<>();

    // The first committed value that each text, and each wrapper, was used for.
    private final Map<String, String> valueByText = new HashMap<>();
    private final Map<Wrapper, String> valueByWrapper = new HashMap<>();

    /** The texts applied at indexes without a known client value. */
    private final Set<String> unmatched = new HashSet<>();

    /** The values that were applied verbatim, with every digit replaced by 0. */
    private final Set<String> verbatimPatterns = new HashSet<>();
    /** The first wrapper that was seen around two different values; null if there is none yet. */
    private @Nullable Wrapper confirmedWrapper = null;

    void appliedVerbatim(String value) {
        verbatimPatterns.add(maskDigits(value));
    }

    private static String maskDigits(String value) {
        return DIGIT.matcher(value).replaceAll("0");
    }

    boolean isVerbatim() {
        return !verbatimPatterns.isEmpty();
    }

    void add(Mismatch mismatch) {
        if (mismatch.committed.isEmpty()) {
            unmatched.add(mismatch.applied);
        } else {
            learn(mismatch.applied, mismatch.committed);
        }
        mismatches.putIfAbsent(mismatch.index, mismatch);
    }

    private void learn(String text, String value) {
        valueByText.putIfAbsent(text, value);
        int start = text.indexOf(value);
        if (start >= 0 && confirmedWrapper == null) {
            Wrapper used = new Wrapper(text.substring(0, start), text.substring(start + value.length()));
            confirmedWrapper =
                    valueByWrapper.computeIfAbsent(used, first -> value).equals(value) ? null : used;
        }
    }

    /** Records a text applied at an index whose entry is unknown or internal. */
    void addUnmatched(long index, String text) {
        if (!mismatches.containsKey(index)) {
            unmatched.add(text);
        }
    }

    /** Whether applied indexes are known to be log indexes. An adapter may number its values itself instead. */
    boolean isAligned() {
        Wrapper used = confirmedWrapper;
        return isVerbatim()
                || unmatched.isEmpty()
                || (used != null && unmatched.equals(Set.of(used.prefix + used.suffix)));
    }

    /** Removes and returns the first mismatch that is now known to be a replacement; null if there is none. */
    @Nullable
    Mismatch takeReplacement() {
        if (isAligned()) {
            for (Mismatch mismatch : mismatches.values()) {
                if (isReplacement(mismatch)) {
                    return mismatches.remove(mismatch.index);
                }
            }
        }
        return null;
    }

    private boolean isReplacement(Mismatch mismatch) {
        String text = mismatch.applied;
        String value = mismatch.committed;
        if (value.isEmpty()) {
            return isVerbatim() && !text.isBlank();
        }
        // The three cases of the class comment, starting with the same text for two different values.
        if (!value.equals(valueByText.get(text))) {
            return true;
        }
        if (text.contains(value) || value.contains(text)) {
            return verbatimPatterns.contains(maskDigits(value));
        }
        return isVerbatim() || confirmedWrapper != null;
    }
}
