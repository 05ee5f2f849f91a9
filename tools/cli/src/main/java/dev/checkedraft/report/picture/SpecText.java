package dev.checkedraft.report.picture;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The text of an action's definition.
 *
 * @param module the module that contains it: Raft or RaftMembership
 * @param first the number of its first line in the file, starting at 1
 * @param lines its lines
 */
public record SpecText(String module, int first, List<String> lines) {
    /**
     * Finds the definition of an action, which ends at an empty line. Returns null if there is none.
     *
     * @param withComment whether to include the comment above it
     * @param members whether the cluster has membership changes, so that definitions in RaftMembership.tla take
     *     precedence over those in Raft.tla
     */
    public static @Nullable SpecText of(String action, boolean withComment, boolean members) {
        SpecText own = members ? of("RaftMembership", action, withComment) : null;
        return own == null ? of("Raft", action, withComment) : own;
    }

    private static @Nullable SpecText of(String module, String action, boolean withComment) {
        List<String> text = Html.resource("spec/tla/" + module + ".tla").lines().toList();
        for (int at = 0; at < text.size(); at++) {
            if (text.get(at).startsWith(action + "(")) {
                int first = at;
                while (withComment && text.get(first - 1).startsWith("\\*")) {
                    first--;
                }
                int end = at;
                while (!text.get(end).isBlank()) {
                    end++;
                }
                return new SpecText(module, first + 1, text.subList(first, end));
            }
        }
        return null;
    }
}
