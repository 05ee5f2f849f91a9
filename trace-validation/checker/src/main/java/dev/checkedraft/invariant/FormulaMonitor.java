package dev.checkedraft.invariant;

import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.evaluation.Failure;
import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceSink;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Evaluates formulas in the first state of one trace, and after each of its events, each until it fails. */
public final class FormulaMonitor implements TraceSink {
    /** What is known of one formula so far. */
    public static final class Watch {
        private final String name;
        private final Set<String> reads;
        private @Nullable Failure failure;
        private @Nullable String omitted;
        private long unchecked;

        /** Whether the formula was evaluated since the last change of what it reads. */
        private boolean isCurrent;

        private Watch(String name, Set<String> reads) {
            this.name = name;
            this.reads = reads;
        }

        public String name() {
            return name;
        }

        /** Why the formula did not hold; null if it has held wherever it was evaluated. */
        public @Nullable Failure failure() {
            return failure;
        }

        /** The number of states in which it could not be evaluated, because the trace omits what it reads. */
        public long unchecked() {
            return unchecked;
        }

        /** What the trace omits in the first of these states; null if there is none. */
        public @Nullable String omitted() {
            return omitted;
        }
    }

    private final State state;
    private final ReportedState reported;
    private final List<Watch> watches;

    /** @param names those of the formulas to evaluate */
    public FormulaMonitor(Formulas formulas, Evaluator evaluator, List<String> names, TraceHeader header) {
        watches = names.stream()
                .map(name -> new Watch(name, formulas.reads(name)))
                .toList();
        Set<String> wanted = new HashSet<>();
        watches.forEach(watch -> wanted.addAll(watch.reads));
        state = evaluator.newState();
        reported = new ReportedState(header, state, wanted, formulas.isOfMembers());
        for (Watch watch : watches) {
            evaluate(watch, state, reported);
        }
    }

    @Override
    public void accept(TraceEvent event) {
        Set<String> changed = reported.apply(event);
        for (Watch watch : watches) {
            watch.isCurrent &= Collections.disjoint(watch.reads, changed);
            evaluate(watch, state, reported);
        }
    }

    private static void evaluate(Watch watch, State state, ReportedState reported) {
        if (watch.failure != null) {
            return;
        }
        String omitted = reported.whyUnknown(watch.reads);
        if (omitted != null) {
            watch.omitted = watch.omitted == null ? omitted : watch.omitted;
            watch.unchecked++;
        } else if (!watch.isCurrent) {
            watch.failure = state.failure(watch.name);
            watch.isCurrent = true;
        }
    }

    /** The formulas, in the order in which they were given. */
    public List<Watch> watches() {
        return watches;
    }
}
