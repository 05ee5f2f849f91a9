package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.SourceText.Place;

/**
 * A condition without which a part of a formula says nothing: the left side of an implication, or that the set of a {@code \A}
 * has an element.
 *
 * @param text the left side, or the set, as written
 */
public record Premise(Place place, String text, boolean isSet) {
    /** Says that it was never met, such as "x > 0 was never true". */
    public String neverMet() {
        return text + (isSet ? " was always empty" : " was never true");
    }
}
