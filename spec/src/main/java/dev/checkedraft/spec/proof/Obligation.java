package dev.checkedraft.spec.proof;

import java.util.List;

/**
 * A proof obligation: one SMT query, which the solver must find unsatisfiable.
 *
 * @param claim the name of the plan's claim, or of a built-in claim such as TYPES; see {@link Obligations}
 * @param action the step's action; "Init" for the initial state, "" if there is no step
 * @param way the conditions that select one path through the action, as written in the spec
 * @param step the path's index among all paths through the next-state relation; -1 if there is no step
 * @param part the obligation's number among those of the same claim and path
 * @param uses the assumed claims, as listed in the plan
 * @param goal the formula to prove
 * @param text the query in SMT-LIB 2. For {@link #CONSISTENT} alone, an unsatisfiable query is a failure
 */
public record Obligation(
        String claim,
        String action,
        List<String> way,
        int step,
        int part,
        List<String> uses,
        String goal,
        String text) {
    /**
     * The vacuity check: the claim that a path's assumptions are not contradictory. It passes if the solver finds no
     * contradiction.
     */
    public static final String CONSISTENT = "CONSISTENT";

    public Obligation {
        way = List.copyOf(way);
        uses = List.copyOf(uses);
    }

    public boolean isOfConsistency() {
        return claim.equals(CONSISTENT);
    }

    /**
     * Whether two obligations belong to the same claim and path, and so have most of their assumptions in common.
     * Always false for a consistency check.
     */
    boolean isLike(Obligation other) {
        return !isOfConsistency() && claim.equals(other.claim) && action.equals(other.action) && step == other.step;
    }

    /** A name that is unique in the proof, and valid as a file name. */
    public String id() {
        String at = action.isEmpty() ? "state" : action + (step < 0 ? "" : "-" + step);
        return claim + "-" + at + "-" + part;
    }

    @Override
    public String toString() {
        return claim
                + (action.isEmpty() ? "" : ", " + action)
                + (way.isEmpty() ? "" : " where " + String.join(", ", way));
    }
}
