package dev.checkedraft.spec.proof.repair;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A lemma that the repair may add to the proof.
 *
 * @param subject the type of the messages that it is about, or {@link Subject#SERVER}; empty if unknown
 * @param model the claim whose plan entry is the starting point for its own; empty if there is none
 * @param isConsequence whether it is to follow from other claims in one state, and not by induction
 * @param stronger the formulas of other proposals that imply this one. The search ignores this lemma as long as it has one of them
 */
record Lemma(
        Origin origin, String subject, String formula, String model, boolean isConsequence, List<String> stronger) {
    enum Origin {
        /** The lemma makes sense for the shipped spec too, whose proof does not need it. */
        FACTS,
        PROPOSED,
        USER
    }

    static Lemma proposed(String subject, String formula, String model, boolean isConsequence) {
        return new Lemma(Origin.PROPOSED, subject, formula, model, isConsequence, List.of());
    }

    Lemma impliedBy(List<Lemma> others) {
        return new Lemma(
                origin,
                subject,
                formula,
                model,
                isConsequence,
                others.stream().map(Lemma::formula).toList());
    }

    /** Whether a proof about a message of this type, or about none if that is empty, should try this lemma first. */
    boolean isLikelyFor(String type) {
        return origin == Origin.USER || (!type.isEmpty() && subject.equals(type));
    }

    static boolean isOfUser(@Nullable Lemma lemma) {
        return lemma != null && lemma.origin == Origin.USER;
    }
}
