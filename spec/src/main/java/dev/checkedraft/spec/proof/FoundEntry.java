package dev.checkedraft.spec.proof;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * What the search has found for an entry of a plan that has only a name. Whether the entry proves the claim is decided
 * like for any other, by its obligations.
 *
 * @param isComplete whether the search has found a proof, with those of the other such entries that it uses
 * @param isInductive whether the proof is by induction; if not, the claim follows from others in each state
 * @param uses the facts that the proof uses
 * @param open if the search has found no proof even with all other claims assumed, the first action for which it has
 *     not, and those after it
 * @param unsupported why the claim cannot be translated; null if it can
 */
public record FoundEntry(
        boolean isComplete,
        boolean isInductive,
        List<String> uses,
        List<String> open,
        @Nullable String unsupported) {}
