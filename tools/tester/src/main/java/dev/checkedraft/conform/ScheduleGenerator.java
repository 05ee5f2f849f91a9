package dev.checkedraft.conform;

import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.conform.generate.RandomRun;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.port.AdapterNotes;
import dev.checkedraft.port.Port;
import dev.checkedraft.port.PortLines;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.search.Rng;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Generates schedules for the test kit's property tests, each from one {@link Conformance} run. Internal. */
public final class ScheduleGenerator {
    private final Supplier<TestCluster> clusters;
    private final Function<Schedule, ConformReport> replay;
    private final ConformOptions options;

    /**
     * The run that produced a generated schedule.
     *
     * @param features the optional features that the run enabled
     */
    public record Sample(RunResult run, List<String> features) {
        /** The run's schedule. It names the features, so that a replay enables them regardless of its options. */
        public LinkedSchedule schedule() {
            return run.schedule().with(run.setup().doing(features));
        }
    }

    private ScheduleGenerator(
            Supplier<TestCluster> clusters, Function<Schedule, ConformReport> replay, ConformOptions options) {
        this.clusters = clusters;
        this.replay = replay;
        this.options = options;
    }

    public static ScheduleGenerator forPort(Supplier<? extends Port> nodes, ConformOptions options) {
        return new ScheduleGenerator(
                () -> TestCluster.ofPort(PortLines.pipes(nodes), options),
                schedule -> Conformance.replay(nodes, options, schedule),
                options);
    }

    public static ScheduleGenerator forExisting(Supplier<? extends RaftServer> servers, ConformOptions options) {
        return new ScheduleGenerator(
                () -> TestCluster.ofExisting(servers, options),
                schedule -> Conformance.redrive(servers, options, schedule),
                options);
    }

    /**
     * Executes a random run and its follow-up runs, and returns the first run.
     *
     * @throws AssertionError with a shrunk schedule, if a run fails. The property must not be left to reproduce the
     *     failure, since its nodes may behave differently
     */
    public Sample generate(long seed) {
        try (TestCluster cluster = clusters.get()) {
            RunPlanner planner = new RunPlanner(cluster);
            RandomRun plan =
                    RandomRun.any(options.withSeed(seed).forGenerators(), new Rng(seed), /* isForScenario= */ false);
            RunResult run = planner.run(plan);
            FailureLog log = new FailureLog(options);
            log.add(FailedRun.UNNUMBERED, run);
            if (!log.hasEnded()) {
                planner.followUpRuns(plan, run).forEach(followUp -> log.add(FailedRun.UNNUMBERED, followUp));
            }
            for (FailedRun failed : log.findings()) {
                if (options.acceptance().fails(failed.failure())) {
                    Reports reports = new Reports(options, new RunTotals(options), AdapterNotes.NONE);
                    new FirstFinding(log, /* printsSchedule= */ true)
                            .announce(Integer.MAX_VALUE, reports, FirstFinding::print);
                    throw report(new Investigation(cluster, line -> {}).shrink(failed), cluster);
                }
            }
            return new Sample(run, cluster.features(run.setup()));
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private AssertionError report(FailedRun failed, TestCluster cluster) {
        RunResult run = failed.result();
        Schedule schedule = new Schedule(
                run.setup().doing(cluster.features(run.setup())),
                run.savedSchedule().decisions());
        ConformReport report = replay.apply(schedule);
        if (report.verdict() == ConformReport.Verdict.CONFORMS) {
            return new AssertionError(
                    "a run failed, but its replay passes: " + failed.failure().text()
                            + "\nLook for randomness that does not come from the seed, and for state shared between servers."
                            + " The schedule:\n" + schedule.text(),
                    failed.failure().thrown());
        }
        String note =
                "The schedule was generated outside @BeforeTry and @AfterTry. If the node uses something from them,"
                        + " set that up in its supplier instead.";
        return report.withDetails(report.thrown() == null ? List.of() : List.of(note))
                .error();
    }

    /** Replays a shrinking candidate, and returns the decisions that still apply, with their messages renumbered. */
    public LinkedSchedule relink(LinkedSchedule candidate) {
        try (TestCluster cluster = clusters.get()) {
            return cluster.replayUntil(failure -> false, candidate, /* fresh= */ false, /* checksSpec= */ false)
                    .schedule();
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static IllegalStateException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("interrupted while generating a schedule", cause);
    }
}
