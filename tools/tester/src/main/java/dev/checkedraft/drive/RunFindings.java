package dev.checkedraft.drive;

import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Grade;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Collects the findings of one run, deduplicated by name and grade, and decides when they end the run. */
public final class RunFindings {
    private final Acceptance acceptance;
    private final Set<String> known;
    private final Predicate<Failure> stopsRun;
    private final List<Failure> all = new ArrayList<>();
    /** Whether the run ends after the current step. */
    private boolean isOver = false;
    /** The worst grade that later findings can get. */
    private Grade gradeCap = Grade.LOSES_DATA;

    /**
     * Creates an empty collection.
     *
     * @param acceptance which findings the user accepts. Those that {@code --known} does not name are "unknown"
     * @param stopsRun selects the findings that end the run. Data loss always ends it, unless that finding is known
     */
    public RunFindings(Acceptance acceptance, Predicate<Failure> stopsRun) {
        this.acceptance = acceptance;
        this.known = acceptance.known();
        this.stopsRun = stopsRun;
    }

    /** Adds a finding, with its grade capped if necessary. The run goes on, unless the finding is one that stops it. */
    public void add(Failure original) {
        Failure failure = original;
        boolean exceedsCap = failure.grade() != gradeCap && failure.isAtLeast(gradeCap);
        if (failure.isAtLeast(Grade.UNSAFE) && exceedsCap) {
            isOver |= isUnknownDataLoss(failure);
            failure = failure.capped(gradeCap);
        }
        isOver |= isUnknownDataLoss(failure) || stopsRun.test(failure);
        if (all.stream().noneMatch(failure::isSameFinding)) {
            all.add(failure);
        }
    }

    private boolean isUnknownDataLoss(Failure failure) {
        return failure.isAtLeast(Grade.LOSES_DATA) && !failure.isAmong(known);
    }

    /** Adds a fatal finding, which ends the run. */
    void end(Failure failure) {
        add(failure);
        isOver = true;
    }

    /**
     * Replaces all findings with their cause, an unsolicited output line. If the user accepts that cause but not every
     * replaced finding, the run is undecided.
     */
    void replaceAll(Failure cause) {
        List<String> unreliable =
                unknown().stream().map(Failure::name).distinct().toList();
        all.clear();
        end(cause);
        if (cause.isAmong(known) && !unreliable.isEmpty()) {
            String text = "these findings may be unreliable because of an unsolicited output line: "
                    + String.join(", ", unreliable);
            end(new Failure(Failure.Kind.UNDECIDED, null, cause.step(), null, Failure.INCOMPLETE, text, List.of()));
        }
    }

    /** Caps the grades of later findings, because the tester is about to send a synthetic message. */
    public void capGrades(Grade grade) {
        gradeCap = grade;
    }

    /** Moves the findings of all later steps to this step. {@code reword} updates the step numbers in their text. */
    void mergeSteps(int step, UnaryOperator<Failure> reword) {
        all.replaceAll(failure -> failure.step() > step ? reword.apply(failure.at(step)) : failure);
    }

    /**
     * Whether the run would pass although it deviates, so that it is safe only if the safety rules can be confirmed. A
     * user who accepts a violation has not asked for that, and nor does a synthetic message count against a server.
     */
    boolean needsConfirmation() {
        return acceptance.failsAt(Grade.UNSAFE)
                && gradeCap != Grade.DEVIATES
                && all.stream().noneMatch(failure -> acceptance.fails(failure) || failure.isAtLeast(Grade.UNSAFE))
                && all.stream().anyMatch(failure -> failure.grade() == Grade.DEVIATES);
    }

    public boolean isOver() {
        return isOver;
    }

    Set<String> known() {
        return known;
    }

    /** All findings, including known ones. */
    public List<Failure> all() {
        return all;
    }

    /** The findings that the user has not listed as known. */
    public List<Failure> unknown() {
        return all.stream().filter(failure -> !failure.isAmong(known)).toList();
    }

    /** The earliest unknown finding of the worst grade; null if there is none. */
    public @Nullable Failure worst() {
        return unknown().stream().min(Failure.WORST_FIRST).orElse(null);
    }
}
