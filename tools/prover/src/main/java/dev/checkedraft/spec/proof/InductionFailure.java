package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.result.Change;
import dev.checkedraft.spec.result.EntryNotation;
import dev.checkedraft.spec.result.StateText;
import dev.checkedraft.spec.result.TlaValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A counterexample to induction, confirmed by TLC: a state that satisfies all of a proof's invariants, and a step from
 * it that violates a claim. The state may be unreachable.
 *
 * @param constants the constants that are needed to interpret the state, such as {@code Initial}
 * @param before the variables before the step
 * @param refutes whether the claim is certainly false, because {@code before} is an initial state
 * @param step the action with its arguments; null if the claim is a consequence that is already false in {@code before}
 * @param after the variables after the step
 */
public record InductionFailure(
        Map<String, TlaValue> constants,
        Map<String, TlaValue> before,
        boolean refutes,
        @Nullable String step,
        Map<String, TlaValue> after,
        FailingPart failure) {
    private static final int WIDTH = 120;

    /** The report: the state, the step with the variables that it changes, and the part of the claim that is false. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(step == null ? "the state:" : "before:");
        if (!constants.isEmpty()) {
            lines.add("  " + FailingPart.equations(constants));
        }
        lines.addAll(StateText.of(before, 2, WIDTH));
        if (step != null) {
            lines.add("the step: " + EntryNotation.abbreviate(step));
            Change.between(before, after)
                    .forEach(change ->
                            lines.addAll(change.format(2, WIDTH).lines().toList()));
        }
        List<String> why = failure.lines();
        lines.add((step == null ? "" : "then ") + why.get(0));
        lines.addAll(why.subList(1, why.size()));
        return lines;
    }
}
