package dev.checkedraft.drive;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Protocol-specific hints that extend the validator's explanation of a divergence.
 *
 * @param reason replaces the validator's explanation; null to keep it
 * @param before lines to print before the explanation
 * @param after lines to print after it
 */
public record Advice(@Nullable String reason, List<String> before, List<String> after) {
    public static final Advice NONE = new Advice(null, List.of(), List.of());

    public static Advice instead(String reason, List<String> lines) {
        return new Advice(reason, List.of(), lines);
    }
}
