package dev.checkedraft.spec.walk;

import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.evaluation.Step;
import dev.checkedraft.spec.invariant.Formula;
import dev.checkedraft.spec.result.TlaValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A behavior of Cluster.tla that is built move by move. It ends as soon as one of the checked formulas is found to fail. */
final class Walk {
    /** A formula that is false, or has no value, at the end of a walk. */
    record Failure(Formula formula, FailingPart part) {}

    /** The number of steps between checks of the invariants. Checking all of them costs as much as several steps. */
    private static final int CHECK_INTERVAL = 6;

    final WalkModel.Start start;
    final List<Move> moves = new ArrayList<>();
    final List<Step> steps = new ArrayList<>();
    private final List<Formula> formulas;
    private @Nullable Failure failure;

    /** The variables that have changed since the invariants were checked. */
    private final Set<String> unchecked = new HashSet<>();

    private Walk(WalkModel.Start start, List<Formula> formulas) {
        this.start = start;
        this.formulas = formulas;
    }

    static Walk from(WalkModel.Start start, List<Formula> formulas) {
        Walk walk = new Walk(start, formulas);
        formulas.stream()
                .filter(formula -> !formula.isOfSteps())
                .forEach(formula -> walk.note(formula, start.state().failure(formula.name())));
        return walk;
    }

    @Nullable
    Failure failure() {
        return failure;
    }

    State after(int count) {
        return count == 0 ? start.state() : steps.get(count - 1).after();
    }

    State last() {
        return after(steps.size());
    }

    /** Takes a move, unless it is disabled or the walk has failed. */
    void take(Move move) {
        State before = last();
        Step step = failure == null ? move.in(before) : null;
        if (step == null) {
            return;
        }
        moves.add(move);
        steps.add(step);
        for (Formula formula : formulas) {
            if (!Collections.disjoint(formula.subscript(), step.changed())) {
                note(formula, before.failure(formula.name(), step.after()));
            }
        }
        unchecked.addAll(step.changed());
        if (formulas.size() == 1 || steps.size() % CHECK_INTERVAL == 0) {
            checkInvariants();
        }
    }

    /** Checks the formulas about states in the last state. */
    void checkInvariants() {
        Set<String> changed = Set.copyOf(unchecked);
        unchecked.clear();
        for (Formula formula : formulas) {
            if (!formula.isOfSteps() && !Collections.disjoint(formula.reads(), changed)) {
                note(formula, last().failure(formula.name()));
            }
        }
    }

    /** Records the first failure. With several formulas, an undefined one is ignored, so that a false one can still be found. */
    private void note(Formula formula, @Nullable FailingPart part) {
        if (part != null && failure == null && (part.isFalse() || formulas.size() == 1)) {
            failure = new Failure(formula, part);
        }
    }

    /** A new walk with the first steps of this one, whose further steps are checked against these formulas. */
    Walk prefix(int count, List<Formula> checked) {
        Walk prefix = new Walk(start, checked);
        prefix.moves.addAll(moves.subList(0, count));
        prefix.steps.addAll(steps.subList(0, count));
        return prefix;
    }

    /** Whether in step k, counted from 0, a leader sends an entry that RaftServer would fsync first. */
    boolean skipsFence(int k) {
        Map<String, TlaValue> witnesses = steps.get(k).witnesses();
        return steps.get(k).action().equals("SendEntries")
                && witnesses.get("i") instanceof TlaValue.Atom leader
                && witnesses.get("prev") instanceof TlaValue.Int prev
                && witnesses.get("count") instanceof TlaValue.Int count
                && after(k).value("WalkSkipsFence", leader, new TlaValue.Int(prev.value() + count.value()))
                        instanceof TlaValue.Bool skips
                && skips.value();
    }

    /** Whether in step k, a server takes or installs a snapshot that RaftServer would ignore. */
    boolean usesIgnoredSnapshot(int k) {
        Step step = steps.get(k);
        return Set.of("Compact", "Follow").contains(step.action())
                && after(k).value(
                                        "WalkIgnoresSnapshot",
                                        new TlaValue.Str(step.action()),
                                        new TlaValue.Struct(step.witnesses()))
                        instanceof TlaValue.Bool ignores
                && ignores.value();
    }

    /** The number of steps that RaftServer is known not to take. */
    long stepsOnlyOfModel() {
        return IntStream.range(0, steps.size())
                .filter(k -> skipsFence(k) || usesIgnoredSnapshot(k))
                .count();
    }

    /**
     * A score for shrinking; lower is better. It prefers walks that RaftServer could follow, then fewer steps, then default
     * arguments.
     */
    long cost() {
        return 1000 * stepsOnlyOfModel()
                + 10L * steps.size()
                + moves.stream().filter(move -> move.seed() != 0).count();
    }
}
