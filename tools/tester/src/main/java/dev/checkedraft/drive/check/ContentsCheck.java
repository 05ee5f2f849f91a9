package dev.checkedraft.drive.check;

import dev.checkedraft.port.ShortText;
import dev.checkedraft.schedule.NodeIds;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks that all state machines have the same contents after applying the same index. Different indexes are never
 * compared, since a no-op or a configuration entry may change a state machine too.
 */
public final class ContentsCheck {
    /** The name of the finding. */
    public static final String DIFFERENT_CONTENTS = "DifferentContents";

    /** How many equal characters a report shows before the first difference. */
    private static final int CONTEXT = 30;

    /** @param isRestored whether this is the node's first report after a restart or a snapshot */
    private record Report(int node, String text, boolean isRestored) {}

    private final NavigableMap<Long, Report> firstReports = new TreeMap<>();
    private final Map<Integer, Long> lastApplied = new HashMap<>();
    /** The nodes that have crashed or passed over entries since their last report. */
    private final Set<Integer> restored = new HashSet<>();

    /** Whether the contents have ever changed. Equal constants prove nothing. */
    private boolean hasChanged = false;

    private long comparedRestores = 0;

    public void onCrash(int node) {
        restored.add(node);
    }

    /**
     * Compares a node's contents with the first ones at this index. Returns the difference; null if there is none.
     *
     * @param text null if the node has applied the index without reporting its contents
     */
    public @Nullable String onApply(int node, long index, @Nullable String text) {
        Map.Entry<Long, Report> before = firstReports.lowerEntry(index);
        if (before != null && before.getKey() > lastApplied.getOrDefault(node, 0L)) {
            restored.add(node);
        }
        lastApplied.put(node, index);
        if (text == null) {
            return null;
        }
        Report own = new Report(node, text, restored.remove(node));
        hasChanged |= before != null && !before.getValue().text.equals(text);
        Report first = firstReports.putIfAbsent(index, own);
        if (first == null) {
            return null;
        }
        comparedRestores += hasChanged && own.isRestored != first.isRestored ? 1 : 0;
        return text.equals(first.text) ? null : describe(index, own, first);
    }

    /** The number of comparisons in which exactly one side had just restarted or loaded a snapshot. */
    public long comparedRestores() {
        return comparedRestores;
    }

    private static String describe(long index, Report own, Report first) {
        int difference = Arrays.mismatch(own.text.toCharArray(), first.text.toCharArray());
        boolean isReordered = Arrays.equals(
                own.text.chars().sorted().toArray(), first.text.chars().sorted().toArray());
        return NodeIds.name(own.node) + "'s state machine holds " + excerpt(own.text, difference) + " after index "
                + index + ", where " + NodeIds.name(first.node) + "'s held " + excerpt(first.text, difference)
                + (first.node == own.node ? " earlier" : "")
                + (isReordered ? "; if only the order differs, sort it" : "");
    }

    private static String excerpt(String text, int difference) {
        return '"' + ShortText.of(difference <= CONTEXT ? text : "..." + text.substring(difference - CONTEXT)) + '"';
    }
}
