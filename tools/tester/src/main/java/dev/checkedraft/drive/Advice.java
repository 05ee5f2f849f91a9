package dev.checkedraft.drive;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Hints that are added to the validator's explanation of a divergence from the spec, such as its likely cause.
 *
 * @param reason replaces the validator's explanation; null to keep it
 * @param before lines to print before the explanation
 * @param after lines to print after the explanation
 */
public record Advice(@Nullable String reason, List<String> before, List<String> after) {
    public static final Advice NONE = new Advice(null, List.of(), List.of());
}
