package dev.checkedraft.drive;

import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The findings of one run, in order: the first of each name and grade. A run goes on after most of them. */
public final class RunFindings {
    private final Set<String> known;
    private final Predicate<Failure> isWanted;
    private final List<Failure> all = new ArrayList<>();
    /** Whether the run ends after the current step. */
    private boolean isOver = false;
    /** The worst grade that the rest of the run can show. */
    private Grade worstPossible = Grade.LOSES_DATA;

    /**
     * @param known the names of findings that do not count
     * @param isWanted the run ends at such a finding. It always ends at a loss of data that is not known
     */
    public RunFindings(Set<String> known, Predicate<Failure> isWanted) {
        this.known = known;
        this.isWanted = isWanted;
    }

    /** Adds a finding after which the run can go on. */
    public void add(Failure found) {
        Failure failure = found;
        if (failure.isAtLeast(Grade.UNSAFE) && failure.grade() != worstPossible && failure.isAtLeast(worstPossible)) {
            isOver |= isUnknownLoss(failure);
            failure = failure.graded(worstPossible)
                    .named(failure.name() + Failure.AFTER_SEND)
                    .with(List.of("The grade is capped because this run includes a synthesized message."));
        }
        isOver |= isUnknownLoss(failure) || isWanted.test(failure);
        if (all.stream().noneMatch(failure::isSameFinding)) {
            all.add(failure);
        }
    }

    private boolean isUnknownLoss(Failure failure) {
        return failure.isAtLeast(Grade.LOSES_DATA) && !failure.isAmong(known);
    }

    /** Adds a finding after which the run cannot go on. */
    void end(Failure failure) {
        add(failure);
        isOver = true;
    }

    /** Replaces all findings by their real cause. If that is known, it does not accept them, and the run decides nothing. */
    void replaceAll(Failure cause) {
        List<String> doubtful = unknown().stream().map(Failure::name).distinct().toList();
        all.clear();
        end(cause);
        if (cause.isAmong(known) && !doubtful.isEmpty()) {
            String text = "these findings may be unreliable because of an unsolicited output line: "
                    + String.join(", ", doubtful);
            end(new Failure(Failure.Kind.UNDECIDED, null, cause.step(), null, Failure.INCOMPLETE, text, List.of()));
        }
    }

    /** Limits the grades of later findings, because the test sends a message in a leader's name. */
    public void limitTo(Grade grade) {
        worstPossible = grade;
    }

    /** Makes a step and all later ones a single step, and has their findings put into words again. */
    void mergeSteps(int number, UnaryOperator<Failure> reword) {
        all.replaceAll(failure -> failure.step() > number ? reword.apply(failure.at(number)) : failure);
    }

    /** Whether the run ends early. */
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

    /** The findings that count. */
    public List<Failure> unknown() {
        return all.stream().filter(failure -> !failure.isAmong(known)).toList();
    }

    /** The first of the worst findings that count; null if there is none. */
    @Nullable
    Failure worst() {
        return unknown().stream().min(Failure.WORST_FIRST).orElse(null);
    }
}
