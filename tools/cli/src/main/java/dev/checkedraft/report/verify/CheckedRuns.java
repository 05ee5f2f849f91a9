package dev.checkedraft.report.verify;

import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.report.Workers;
import dev.checkedraft.sim.Milestones;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.sim.search.RunPart;
import dev.checkedraft.text.Plurals;
import dev.checkedraft.trace.TraceWriter;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The random runs of one workload of {@code raft verify}. Each trace is replayed against the spec during the run. Run k
 * has the seed {@code seed + k}, which determines its cluster and faults.
 *
 * @param seed the seed of the first run
 * @param runs the number of runs
 * @param unvalidated how many of them were {@linkplain CheckedRun#isTooLongToValidate too long to validate}
 * @param failed the failed runs by seed
 * @param evidence the evidence from all traces
 * @param reached the milestones reached; null if there were no runs
 * @param missing the milestones not reached often enough. Not checked after a failure, because failed runs end early,
 *     or for a variant
 * @param slowest the traced run that took the longest; null if there were none
 * @param seconds the total duration
 */
public record CheckedRuns(
        RunPart part,
        long seed,
        int runs,
        int unvalidated,
        SortedMap<Long, CheckedRun> failed,
        Evidence evidence,
        @Nullable Milestones reached,
        List<String> missing,
        @Nullable Slow slowest,
        double seconds) {
    /** The run that took the longest. */
    public record Slow(long seed, Plan plan, long events, double seconds) {}

    /**
     * Executes the runs, using all CPUs.
     *
     * @param steps the number of decisions in each run of {@link RunPart#FAULTS}; 0 for the default. If it is set, the
     *     runs need not reach the milestones
     */
    public static CheckedRuns run(RunPart part, long seed, int runs, int steps, IntConsumer progress)
            throws InterruptedException {
        boolean hasSteps = part == RunPart.FAULTS && steps > 0;
        long start = System.nanoTime();
        Totals all = new Totals();
        AtomicInteger unvalidated = new AtomicInteger();
        Workers.forEach(Runtime.getRuntime().availableProcessors(), runs, k -> {
            long began = System.nanoTime();
            Plan plan = hasSteps ? Plan.of(seed + k, steps) : part.plan(seed + k);
            boolean isTooLong = CheckedRun.isTooLongToValidate(plan.beginning(), TraceSpec.BUILT_IN);
            unvalidated.addAndGet(isTooLong ? 1 : 0);
            CheckedRun run = isTooLong ? CheckedRun.withoutValidation(plan) : CheckedRun.of(plan);
            all.add(seed + k, plan, run, (System.nanoTime() - began) / 1e9);
            progress.accept(k);
        });
        double seconds = (System.nanoTime() - start) / 1e9;
        Milestones reached = all.reached;
        List<String> missing = reached == null
                        || !all.failed.isEmpty()
                        || hasSteps
                        || !all.evidence.ofNext().isEmpty()
                ? List.of()
                : part.missing(reached, runs);
        return new CheckedRuns(
                part, seed, runs, unvalidated.get(), all.failed, all.evidence, reached, missing, all.slowest, seconds);
    }

    /** The results of the runs so far. */
    private static final class Totals {
        private final SortedMap<Long, CheckedRun> failed = new TreeMap<>();
        private Evidence evidence = Evidence.NONE;

        private @Nullable Milestones reached;
        private @Nullable Slow slowest;

        synchronized void add(long seed, Plan plan, CheckedRun run, double seconds) {
            boolean hasTrace = run.events() > 0;
            if (hasTrace && (slowest == null || seconds > slowest.seconds())) {
                slowest = new Slow(seed, plan, run.events(), seconds);
            }
            evidence = evidence.plus(run.verdict().evidence());
            if (reached == null) {
                reached = run.outcome().reached();
            } else {
                reached.addAll(run.outcome().reached());
            }
            if (run.failure() != null) {
                failed.put(seed, run);
            }
        }
    }

    /** Whether no run failed, and the runs reached all required milestones. */
    public boolean allHold() {
        return failed.isEmpty() && missing.isEmpty();
    }

    /** Describes the validation that was left out; empty if there is none. */
    Optional<String> skippedValidation() {
        return unvalidated == 0
                ? Optional.empty()
                : Optional.of("Trace validation of " + Plurals.of(unvalidated, "runs")
                        + " with a very long log, which is too slow with an edited spec");
    }

    /** For a spec variant: a warning if no run committed an entry, or if some action of its Next was never taken. */
    public static Optional<String> neverTaken(Evidence evidence, boolean hasCommitted) {
        if (!evidence.ofNext().isEmpty() && !hasCommitted) {
            return Optional.of("no run committed an entry: run longer, or check that the variant makes progress");
        }
        return evidence.ofNext().isEmpty() || evidence.actionsNeverTaken().isEmpty()
                ? Optional.empty()
                : Optional.of("no run took " + String.join(", ", evidence.actionsNeverTaken())
                        + ": run longer, or trigger each action from an input of RaftNode");
    }

    /** Repeats a run, and writes its trace. */
    static void writeTrace(Plan plan, OutputStream out) {
        try (TraceWriter writer = new TraceWriter(out, plan.setup().traceHeader(Map.of()))) {
            plan.run(writer);
        }
    }

    /** The number of runs and events, on one line. */
    public String summary() {
        return String.format(
                Locale.ROOT,
                "%-8s %,6d runs from seed %d: %,9d events replayed, %,d runs diverged or unsafe (%.1f s)",
                part.label(),
                runs,
                seed,
                evidence.events(),
                failed.size(),
                seconds);
    }
}
