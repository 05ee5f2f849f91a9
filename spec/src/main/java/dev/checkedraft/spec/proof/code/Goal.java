package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.Obligation;
import java.util.List;

/**
 * An obligation of a call of the core, with what a report says if it is not proved.
 *
 * @param details the lines of Java that write its fields, or the invariant of its loop
 * @param notes what concerns the whole call
 * @param isOfPolicy whether it may hold under another of the plan's policies
 */
public record Goal(Obligation obligation, List<String> details, List<String> notes, boolean isOfPolicy) {
    public static List<Obligation> obligations(List<Goal> goals) {
        return goals.stream().map(Goal::obligation).toList();
    }

    /** Such as {@code Raft.java:120: no overflow of LONG}. */
    String what() {
        return obligation.way().get(1);
    }

    /** The method, and the name of the call. */
    String call() {
        return obligation.way().get(0)
                + (obligation.isOfConsistency() ? "" : ", the call " + obligation.claim() + " of RaftCode.tla");
    }
}
