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
 * A counterexample to induction, as confirmed by TLC: a state in which all invariants of a proof hold, and a step from it
 * that breaks a claim. Perhaps no run reaches that state.
 *
 * @param constants those that the state depends on and does not show, such as {@code Initial}
 * @param refutes whether the claim is certainly false, because the state before is an initial one
 * @param step the action with its arguments; null if the claim is to follow in each state, and is false in this one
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

    /** The state, the step with its changes, and what is false. */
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
