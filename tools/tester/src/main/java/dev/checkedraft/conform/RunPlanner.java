package dev.checkedraft.conform;

import dev.checkedraft.conform.generate.DirectedScenario;
import dev.checkedraft.conform.generate.IsolationSteps;
import dev.checkedraft.conform.generate.RandomRun;
import dev.checkedraft.conform.generate.RestoreSteps;
import dev.checkedraft.conform.generate.Scenario;
import dev.checkedraft.drive.Count;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Chooses a test's runs, with their setups and generators, and has a {@link TestCluster} execute them. */
final class RunPlanner {
    /** One crash in this many kills the process. The rest only stop the node within it, which is much faster. */
    private static final int KILL_EVERY = 20;

    /**
     * The number of random setups to try for a directed scenario. If none fits, the implementation presumably lacks a feature.
     */
    private static final int MAX_SETUP_DRAWS = 100;

    /** The number of {@link DirectedScenario#drawFrequent} scenarios that follow a run's random scenarios. */
    private static final int FREQUENT_SCENARIOS = 2;

    /** A directed scenario and a setup that fits it. */
    record DirectedRun(Setup setup, Scheduler scenario) {}

    private final TestCluster cluster;
    /** The features that the adapter offers; null for a port. */
    private final @Nullable PortCapabilities capabilities;

    RunPlanner(TestCluster cluster) {
        this.cluster = cluster;
        this.capabilities = cluster.capabilities();
    }

    /** Executes a random run. The first one uses fresh processes and also checks invalid inputs. */
    RunResult run(RandomRun plan) throws InterruptedException {
        Setup setup = plan.hasShortScenarios(cluster.isPort()) ? scenarioSetup(new Rng(~plan.seed())) : setup(plan);
        RunResult sharedResult = plan.needsOwnProcesses()
                ? null
                : cluster.executeShared(setup, plan.steps(setup, /* isPort= */ false), cluster.spec());
        if (sharedResult != null) {
            return sharedResult;
        }
        boolean isFirst = plan.number() == 1;
        Scheduler steps = run -> {
            if (isFirst) {
                run.checkInvalidInputs();
            }
            plan.steps(setup, cluster.isPort()).decide(run);
        };
        AtomicInteger crashes = new AtomicInteger(plan.number());
        boolean checksDeterminism = plan.needsOwnProcesses() && cluster.isPort();
        RunResult result = cluster.execute(
                setup, steps, () -> checksDeterminism || crashes.getAndIncrement() % KILL_EVERY == 0, isFirst);
        return checksDeterminism && result.failure() == null ? cluster.repeat(result, isFirst) : result;
    }

    /** Executes the scenarios, {@link CrashRuns} and other runs that follow a random run, until one fails. */
    List<RunResult> followUpRuns(RandomRun plan, RunResult first) throws InterruptedException {
        List<RunResult> results = scenarios(plan);
        if (havePassed(results)) {
            results.addAll(CrashRuns.execute(first, plan, cluster));
        }
        Rng rng = new Rng(~plan.seed() - 2);
        // Only contents can show what a restore did, so other adapters do not pay for these runs.
        if (havePassed(results) && first.counts().has(Count.REPORTED_CONTENTS) && rng.chance(2.0 / 3)) {
            results.add(cluster.executeScenario(scenarioSetup(rng), run -> new RestoreSteps(run, plan.seed()).play()));
        }
        if (havePassed(results) && plan.isolatesMinority(cluster.isPort())) {
            results.add(cluster.executeValidated(scenarioSetup(rng), new IsolationSteps(plan.seed())));
        }
        return results;
    }

    private static boolean havePassed(List<RunResult> results) {
        return results.stream().allMatch(result -> result.failure() == null);
    }

    /**
     * Executes a run's extra scenarios without trace validation, until one fails. Together they get as many inputs as
     * the run has steps, and a few {@link DirectedScenario}s follow.
     */
    List<RunResult> scenarios(RandomRun plan) throws InterruptedException {
        List<RunResult> results = new ArrayList<>();
        // Skip the scenarios if every restart needs a new process, since each would cost as much as a full run.
        boolean restartsAreCheap = capabilities == null || capabilities.reuse();
        Rng rng = new Rng(plan.seed());
        long inputsLeft = plan.hasShortScenarios(cluster.isPort()) && restartsAreCheap
                ? plan.options().steps()
                : 0;
        while (inputsLeft > 0) {
            Setup setup = scenarioSetup(rng);
            long seed = rng.below(Integer.MAX_VALUE);
            RunResult result =
                    cluster.executeScenario(setup, run -> new Scenario(run, seed, /* sendsSlices= */ false).play());
            results.add(result);
            // One is enough if the adapter reports no server states, since most regular runs are then scenarios too.
            boolean continues = result.failure() == null && !result.counts().lacksStates();
            inputsLeft = continues ? inputsLeft - Math.max(1, result.counts().get(Count.INPUTS)) : 0;
        }
        if (rng.chance(0.5)) {
            addDirectedRun(results, DirectedScenario.drawRare(rng), rng);
        }
        for (int k = 0; k < FREQUENT_SCENARIOS; k++) {
            addDirectedRun(results, DirectedScenario.drawFrequent(rng), rng);
        }
        return results;
    }

    /** Executes a directed scenario, if there were other scenarios and they have passed. */
    private void addDirectedRun(List<RunResult> results, DirectedScenario directed, Rng rng)
            throws InterruptedException {
        boolean hasPassed = !results.isEmpty() && results.getLast().failure() == null;
        DirectedRun directedRun = hasPassed ? fit(directed, rng) : null;
        if (directedRun != null) {
            results.add(cluster.executeScenario(directedRun.setup, directedRun.scenario));
        }
    }

    /** Draws a directed scenario and its setup. Returns null for a port, or if no setup fits. */
    @Nullable
    DirectedRun drawDirectedRun(Rng rng) throws InterruptedException {
        return fit(DirectedScenario.drawRare(rng), rng);
    }

    private @Nullable DirectedRun fit(DirectedScenario directed, Rng rng) throws InterruptedException {
        for (int k = 0; k < MAX_SETUP_DRAWS && capabilities != null; k++) {
            Setup setup = scenarioSetup(rng);
            if (directed.fits(setup, capabilities.with())) {
                long seed = rng.below(Integer.MAX_VALUE);
                return new DirectedRun(setup, run -> new Scenario(run, seed, /* sendsSlices= */ false).play(directed));
            }
        }
        return null;
    }

    Setup scenarioSetup(Rng rng) throws InterruptedException {
        RandomRun plan = RandomRun.any(cluster.options.forGenerators(), rng, /* isForScenario= */ true);
        return plan.forScenario(setup(plan));
    }

    Setup setup(RandomRun plan) throws InterruptedException {
        return capabilities != null ? plan.adapterSetup(capabilities) : plan.portSetup();
    }
}
