package dev.checkedraft.conform;

import dev.checkedraft.cause.Cause;
import dev.checkedraft.cause.Loss;
import dev.checkedraft.conform.ConformReport.Place;
import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.drive.RunHistory.NodeEvent;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.drive.StepRecord;
import dev.checkedraft.drive.check.ContentsCheck;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Schedule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Explains a finding for the report: the lost value, the root cause, and related milder findings in the same run. */
final class Diagnosis {
    private static final int MAX_DEVIATIONS = 3;

    final FailedRun failed;
    private final @Nullable Loss loss;
    private final @Nullable Cause cause;
    /** The run's other safety rule violations and relevant deviations, up to the finding's step. */
    private final List<Failure> related = new ArrayList<>();

    Diagnosis(FailedRun failed) {
        this.failed = failed;
        Failure failure = failed.failure();
        RunResult run = failed.result();
        boolean isStaleRead = failure.isStaleRead();
        boolean losesValue = failure.grade() == Grade.LOSES_DATA
                && !isStaleRead
                && !failure.name().equals(ContentsCheck.DIFFERENT_CONTENTS);
        loss = losesValue ? Loss.find(run.history(), failure.step()) : null;
        Cause root = failure.isAtLeast(Grade.UNSAFE) ? Cause.find(run, failure, loss) : null;
        cause = root;
        if (failure.grade() == Grade.DEVIATES) {
            return;
        }
        List<Failure> earlier = run.findings().all().stream()
                .filter(other -> other.step() <= failure.step() && !other.isSameFinding(failure))
                .sorted(Comparator.comparingInt(Failure::step))
                .toList();
        earlier.stream().filter(other -> other.grade() == Grade.UNSAFE).forEach(related::add);
        // Deviations after the root cause, or on other servers, are probably its consequences, and are omitted. Runs
        // with membership changes keep them: a bad change on one server can cause a violation on another.
        List<Failure> deviations = earlier.stream()
                .filter(other -> other.grade() == Grade.DEVIATES)
                .filter(other -> root == null
                        || run.setup().voters() > 0
                        || (other.step() <= lastSymptomStep(root, run) && occurredOn(run, other, root.node())))
                .filter(other -> root == null || !isStaleRead || other.step() == failure.step())
                .toList();
        related.addAll(deviations.subList(Math.max(0, deviations.size() - MAX_DEVIATIONS), deviations.size()));
    }

    boolean explainsLoss() {
        return failed.failure().grade() == Grade.LOSES_DATA && cause != null;
    }

    /** A key for deduplicating findings by bug: the rule that the root cause broke, or else the finding's name. */
    String bugKey() {
        return failed.failure().grade() + ": "
                + (cause == null ? failed.failure().name() : cause.rule());
    }

    /**
     * The schedule of the failed run; null if it has no steps. It requires the decisions up to the first wrong step,
     * since a fix may change what follows. It also names the findings, for {@link SavedFailureSearch}.
     *
     * <p>It requires none if that step is unknown: without reported states, and if the first finding is one that shows
     * long after its mistake, such as a stall or wrong contents.
     */
    @Nullable
    Schedule replayable() {
        RunResult run = failed.result();
        Schedule schedule = run.savedSchedule();
        int required = Stream.concat(Stream.ofNullable(run.failure()), run.findings().unknown().stream())
                .filter(failure -> failure.grade() != null)
                .min(Comparator.comparingInt(Failure::step).thenComparing(failure -> !failure.isAtItsMistake()))
                .map(first -> run.context().hasStates() && first.isAtItsMistake() ? first.step() : 0)
                .orElse(-1);
        return schedule.size() == 0
                ? null
                : schedule.withRequired(Math.min(required, schedule.size()))
                        .withFindings(SavedFailure.findingsToSave(failed.failure(), unknownRelated()));
    }

    /** The milder findings that led to this one, except those that the user has listed as known. */
    List<Failure> unknownRelated() {
        return related.stream()
                .filter(failed.result().findings().unknown()::contains)
                .toList();
    }

    List<String> relatedNames() {
        return related.stream().map(Failure::name).toList();
    }

    /**
     * Whether this finding plausibly follows from one with these names: the run has such a finding no later than this
     * one, and either it is among the related findings or no deviation is.
     */
    boolean followsFrom(Set<String> names) {
        boolean hasNamedFinding = failed.result().findings().all().stream()
                .anyMatch(other -> other.step() <= failed.failure().step() && names.contains(other.name()));
        return hasNamedFinding
                && (related.stream().anyMatch(other -> names.contains(other.name()))
                        || related.stream().noneMatch(other -> other.grade() == Grade.DEVIATES));
    }

    /** The last step in which the root cause can appear as a deviation. For a crash, that is the server's restart. */
    private static int lastSymptomStep(Cause cause, RunResult run) {
        List<NodeEvent> events = run.history().upTo(run.steps().size()).stream()
                .filter(event -> event.node == cause.node() && event.step() >= cause.visibleAt())
                .toList();
        return events.size() > 1 && events.get(0).crashes() ? events.get(1).step() : cause.visibleAt();
    }

    private static boolean occurredOn(RunResult run, Failure failure, int node) {
        return run.history().upTo(failure.step()).stream()
                .anyMatch(event -> event.step() == failure.step() && event.node == node);
    }

    /** Where another finding appears in a report headed by this one. */
    Place placeOf(FailedRun other) {
        if (other.equals(failed)) {
            return Place.FIRST;
        }
        boolean isShown = related.contains(other.failure())
                && other.result().steps().equals(failed.result().steps());
        // A deviation within a progress check needs its own schedule, which shows the inputs.
        boolean isSameDeviation = other.failure().grade() == Grade.DEVIATES
                && related.stream().anyMatch(same -> same.isSameFinding(other.failure()) && !isWithinCheck(same));
        return isShown || isSameDeviation ? Place.WITHIN_FIRST : Place.APART;
    }

    private boolean isWithinCheck(Failure finding) {
        return finding.step() > 0
                && failed.result().records().stream()
                        .skip(finding.step() - 1)
                        .limit(1)
                        .anyMatch(StepRecord::isCheck);
    }

    List<String> lines() {
        Failure failure = failed.failure();
        List<String> lines = new ArrayList<>(failure.details());
        lines.addAll(failure.states());
        // Each rule is quoted only once.
        Set<String> quotedRules = new HashSet<>(Set.of(failure.blame().quotedRule()));
        Cause root = cause;
        if (root != null) {
            lines.add("cause, " + stepText(root.step()) + ": " + root.text());
            if (quotedRules.add(root.rule())) {
                lines.add("  " + Rule.quote(root.rule()));
            }
        } else if (failure.isAtLeast(Grade.UNSAFE) && Cause.isTooLong(failed.result(), failure)) {
            lines.add(String.format(
                    Locale.ROOT,
                    "root-cause analysis was skipped, since the run has more than %,d inputs",
                    Cause.MAX_EVENTS));
        }
        Loss lost = loss;
        if (lost != null) {
            lines.add("lost, " + stepText(lost.step()) + ": " + NodeIds.name(lost.node()) + " applied "
                    + lost.value().text());
        }
        for (Failure other : related) {
            // Server states are omitted, since they follow from the schedule.
            lines.add((other.grade() == Grade.UNSAFE ? "unsafe, " : "deviation, ") + stepText(other.step()) + ": "
                    + other.text());
            // The cause has already stated the rule for its step, more precisely than the spec's comment does.
            boolean isAtCauseStep = root != null && root.step() == other.step() && other.grade() == Grade.DEVIATES;
            boolean quotesRule = !isAtCauseStep && quotedRules.add(other.blame().quotedRule());
            (quotesRule ? other.details() : other.detailsWithoutRule()).forEach(line -> lines.add("  " + line));
        }
        return lines;
    }

    static String stepText(int step) {
        return step == 0 ? "before the first step" : "step " + step;
    }
}
