package dev.checkedraft.spec.proof;

import java.util.List;

/**
 * A proof obligation: one SMT query, which the solver must find unsatisfiable.
 *
 * @param claim the name of the plan's claim, or of a built-in claim such as TYPES; see {@link Obligations}
 * @param situation the state or step that it is about
 * @param qualifiers the conditions that select a step's path, as written in the spec, and then the variable or
 *     definition that a built-in claim checks
 * @param part the obligation's number among those of the same claim and situation
 * @param uses the assumed claims, as listed in the plan
 * @param text the query in SMT-LIB 2. For {@link #CONSISTENT} alone, an unsatisfiable query is a failure
 */
public record Obligation(
        String claim, Situation situation, List<String> qualifiers, int part, List<String> uses, String text) {
    /**
     * The vacuity check: the claim that a path's assumptions are not contradictory. It passes if the solver finds no
     * contradiction.
     */
    public static final String CONSISTENT = "CONSISTENT";

    public Obligation {
        qualifiers = List.copyOf(qualifiers);
        uses = List.copyOf(uses);
    }

    /** The situation's {@linkplain Situation#name name}. */
    public String action() {
        return situation.name();
    }

    public boolean isOfConsistency() {
        return claim.equals(CONSISTENT);
    }

    /**
     * Whether two obligations belong to the same claim and situation, and so have most of their assumptions in common.
     * Always false for a consistency check.
     */
    boolean isLike(Obligation other) {
        return !isOfConsistency() && claim.equals(other.claim) && situation.equals(other.situation);
    }

    /** A name that is unique in the proof, and valid as a file name. */
    public String id() {
        String path = situation instanceof Situation.Step step ? "-" + step.path() : "";
        return claim + "-" + (action().isEmpty() ? "state" : action() + path) + "-" + part;
    }

    @Override
    public String toString() {
        return claim
                + (action().isEmpty() ? "" : ", " + action())
                + (qualifiers.isEmpty() ? "" : " where " + String.join(", ", qualifiers));
    }
}
