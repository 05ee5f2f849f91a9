package dev.checkedraft.explain;

import dev.checkedraft.replay.Verdict;
import dev.checkedraft.safety.recorded.RuleVerdict;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Acceptance.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * What the {@link Judge} says about a recorded run, before it is put into words.
 *
 * @param verdict is {@link Verdict.Accepted} only if the run passes, or is a log of messages
 * @param divergences by name: the first one, or all if the validation went on
 * @param stopped where and why a validation that went on has ended early; null if it has not, or the verdict says so
 * @param rules null if the replay alone has decided
 * @param uncheckedStart what the replay alone cannot confirm of the initial states; null if there is nothing
 * @param isMerged whether the run is in several files
 * @param editNote what the first line of an accepted trace must say about an edit of the spec; empty if nothing
 */
public record Judgement(
        Verdict verdict,
        List<Finding> divergences,
        @Nullable String stopped,
        @Nullable RuleVerdict rules,
        @Nullable String uncheckedStart,
        Acceptance acceptance,
        Outcome outcome,
        boolean isMerged,
        String editNote) {
    /** The judgement on a run about which nothing can be said, for the reason that the verdict gives. */
    public static Judgement undecided(Verdict verdict, Acceptance acceptance) {
        return new Judgement(verdict, List.of(), null, null, null, acceptance, Outcome.UNDECIDED, false, "");
    }

    /** The violations of rules, also those that are accepted. */
    public List<RuleVerdict.Violation> violations() {
        return rules == null ? List.of() : rules.violations();
    }

    /** Why the run does not pass, one reason a line; empty if it does. */
    public List<String> reasons() {
        List<String> reasons = new ArrayList<>();
        divergences.stream()
                .filter(finding -> finding.after() == null && acceptance.fails(finding.graded()))
                .forEach(finding -> reasons.add(finding.headline()));
        if (verdict instanceof Verdict.Unsafe unsafe) {
            reasons.add(unsafe.headline());
        } else if (verdict instanceof Verdict.Rejected rejected) {
            reasons.add(rejected.text());
        } else if (verdict instanceof Verdict.Undecided open) {
            reasons.add(open.where() + ": undecided: " + open.limit());
        }
        if (stopped != null) {
            reasons.add("validation stopped early: " + stopped);
        }
        violations().stream()
                .filter(acceptance::fails)
                .forEach(violation -> reasons.add("unsafe: " + violation.at()
                        + (violation.needsWholeRecord() ? ", " + RuleVerdict.UNLESS_GAP : "")));
        if (outcome == Outcome.UNDECIDED && rules != null) {
            rules.unchecked().forEach(what -> reasons.add("not checked: " + what));
        }
        return reasons;
    }
}
