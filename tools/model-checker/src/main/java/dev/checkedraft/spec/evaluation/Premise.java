package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.SourceText.Place;

/**
 * A condition without which part of a formula is vacuously true: the left side of an implication holds, or the set of a
 * {@code \A} is not empty.
 *
 * @param text the left side, or the set, as written
 */
public record Premise(Place place, String text, boolean isSet) {
    /** The report text for a premise that was never met, such as "x > 0 was never true". */
    public String neverMet() {
        return text + (isSet ? " was always empty" : " was never true");
    }
}
