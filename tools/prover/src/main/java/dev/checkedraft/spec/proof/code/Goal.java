package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.Obligation;
import java.util.List;

/**
 * An obligation from the proof of the core, with the text to report if it is not proved.
 *
 * @param details report lines about this goal: the Java lines that write its fields, or its loop's invariant
 * @param notes report lines about the whole call
 * @param isOfPolicy whether the goal mentions a policy variable, and so may hold under another of the plan's policies
 */
public record Goal(Obligation obligation, List<String> details, List<String> notes, boolean isOfPolicy) {
    public static List<Obligation> obligations(List<Goal> goals) {
        return goals.stream().map(Goal::obligation).toList();
    }

    /** The goal's source position and description, such as {@code Raft.java:120: no overflow of LONG}. */
    String what() {
        return obligation.qualifiers().get(1);
    }

    /** The heading for this goal's call in a report: the Java method, and the call's name in RaftCode.tla. */
    String call() {
        return obligation.qualifiers().get(0)
                + (obligation.isOfConsistency() ? "" : ", the call " + obligation.claim() + " of RaftCode.tla");
    }
}
