package dev.checkedraft.spec.proof;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * What {@link PlanSearch} found for a plan entry that gives only a claim's name. This is not a verdict: the completed
 * entry's obligations are then proved like any others.
 *
 * @param isComplete whether the search found a proof of the claim, and of the other searched claims that the proof uses
 * @param isInductive whether the proof is by induction; if not, the claim follows from others in each state
 * @param uses the facts that the proof uses
 * @param open if no proof was found even with all other claims assumed: the first action that failed, and the untried
 *     actions after it; otherwise empty
 * @param unsupported why the claim cannot be translated; null if it can
 */
public record FoundEntry(
        boolean isComplete,
        boolean isInductive,
        List<String> uses,
        List<String> open,
        @Nullable String unsupported) {}
