package dev.checkedraft.spec.proof;

import java.util.List;

/**
 * A proof obligation: a set of formulas for the solver to refute.
 *
 * @param claim the claim, or one of those in {@link Obligations} that every plan has
 * @param action the action of the step; "Init" for the initial state, "" if there is no step
 * @param way the conditions that select one path through the action, as written in the spec
 * @param step the number of the path among all; -1 if there is no step
 * @param part the number of the obligation among those of its claim and path
 * @param uses the claims assumed, as listed in the plan
 * @param goal the formula to prove
 * @param text the obligation in SMT-LIB 2; it is proved if this is unsatisfiable, but see {@link #CONSISTENT}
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
    /** The claim that the assumptions about a path have no contradiction. It is proved if no solver finds one. */
    public static final String CONSISTENT = "CONSISTENT";

    public Obligation {
        way = List.copyOf(way);
        uses = List.copyOf(uses);
    }

    public boolean isOfConsistency() {
        return claim.equals(CONSISTENT);
    }

    /** Whether another is to be refuted, too, for the same claim and path: then most of their assumptions are the same. */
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
