package dev.checkedraft.explain;

import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.text.Plurals;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A group of divergences with the same name. Either all of them are new, or all may be consequences of earlier ones.
 *
 * @param name the event and the fields that differ, such as {@code HandleAppendEntriesResponse: matchIndex}
 * @param count the number of divergences
 * @param first the location of the first divergence in the group
 * @param headline the explanation of the first divergence, on one line
 * @param isKnown whether the caller has listed the name as known
 * @param after the location of an earlier divergence that may have caused the first one; null if the group is new
 */
public record Finding(
        String name,
        long count,
        String first,
        String headline,
        boolean isKnown,
        @Nullable String after) {
    /**
     * Combines divergences with the same name, in the order of their first occurrence. Those that may follow from an
     * earlier divergence are kept separate.
     */
    public static List<Finding> grouped(List<Finding> findings) {
        Map<String, Finding> byName = new LinkedHashMap<>();
        for (Finding finding : findings) {
            String key = finding.name + (finding.after == null ? "" : " after another");
            byName.merge(key, finding, Finding::plus);
        }
        return new ArrayList<>(byName.values());
    }

    Acceptance.Graded graded() {
        return new Judge.ReplayFinding(name, Grade.DEVIATES);
    }

    private Finding plus(Finding later) {
        return new Finding(name, count + later.count, first, headline, isKnown, after);
    }

    @Override
    public String toString() {
        return name + ": " + Plurals.occurrences(count, first) + (isKnown ? " (known)" : "")
                + (after == null ? "" : "; may follow from " + after);
    }
}
