package dev.checkedraft.explain;

import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.safety.recorded.RuleVerdict;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Acceptance.Outcome;
import dev.checkedraft.safety.rules.Checked;
import dev.checkedraft.safety.rules.Checked.Subject;
import dev.checkedraft.safety.rules.UncheckedReasons;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The {@link Judge}'s verdict on a run, from which the text and JSON reports are made.
 *
 * @param verdict the replay's verdict. It is {@link Verdict.Accepted} only if the run passes, or is a message log
 * @param divergences the divergences, grouped by name: only the first, unless the validation continued after it
 * @param stopped where and why a validation that continued after a divergence ended early; null if it reached the end,
 *     or the verdict says why not
 * @param rules the result of the rule check; null if the replay alone has decided
 * @param uncheckedStart describes a commit in the initial states that could not be confirmed; null if there is none
 * @param isMerged whether the run is in several files
 * @param isOfNext whether the trace was replayed against the Next of an edited spec
 * @param unusedEdits lists the edits of the spec that had no part in the verdict; empty if there are none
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
        boolean isOfNext,
        String unusedEdits) {
    /** The judgement on a run about which nothing can be said, for the reason that the verdict gives. */
    public static Judgement undecided(Verdict verdict, Acceptance acceptance) {
        return new Judgement(verdict, List.of(), null, null, null, acceptance, Outcome.UNDECIDED, false, false, "");
    }

    /** The judgement on a replay against the Next of an edited spec. */
    static Judgement ofNext(Verdict verdict, Acceptance acceptance, Outcome outcome, String unusedEdits) {
        return new Judgement(verdict, List.of(), null, null, null, acceptance, outcome, false, true, unusedEdits);
    }

    /** The judgement on a message log, which has no steps to replay. */
    static Judgement ofMessages(RuleVerdict rules, Acceptance acceptance, Outcome outcome, String unusedEdits) {
        Verdict none = new Verdict.Accepted(Evidence.NONE);
        return new Judgement(none, List.of(), null, rules, null, acceptance, outcome, false, false, unusedEdits);
    }

    /** The violations of rules, also those that are accepted. */
    public List<RuleVerdict.Violation> violations() {
        return rules == null ? List.of() : rules.violations();
    }

    /** The reasons why the run does not pass, one per element; empty if it passes. */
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

    /** What the replay of a trace has checked. */
    public Checked checkedByReplay() {
        Evidence evidence = verdict.evidence();
        Checked all = new Checked();
        for (Subject subject : Subject.values()) {
            Evidence.Share share = evidence.shares().getOrDefault(subject.key(), new Evidence.Share(0, 0));
            all.count(subject, share.checked(), Checked.FULLY);
            all.count(
                    subject,
                    share.of() - share.checked(),
                    subject == Subject.READS ? whyNotReads(evidence, share) : UncheckedReasons.NOT_FOUND_SAFE);
        }
        return all;
    }

    private String whyNotReads(Evidence evidence, Evidence.Share reads) {
        if (isMerged) {
            return UncheckedReasons.MERGED;
        }
        boolean areOnlyUnchecked = evidence.safe() + reads.of() - reads.checked() == evidence.events();
        return areOnlyUnchecked ? UncheckedReasons.READS_NOT_SHOWN : UncheckedReasons.NOT_FOUND_SAFE_OR_SHOWN;
    }
}
