package dev.checkedraft.conform;

import dev.checkedraft.conform.generate.DirectedScenario;
import dev.checkedraft.conform.generate.RandomRun;
import dev.checkedraft.conform.generate.Scenario;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.port.Answer;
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

    /** If this many setups do not fit a directed scenario, the implementation presumably lacks a feature. */
    private static final int MAX_DRAWS = 100;

    /** A directed scenario and a setup that fits it. */
    record DirectedRun(Setup setup, Scheduler scenario) {}

    private final TestCluster cluster;
    /** Null for a port. */
    private final @Nullable PortCapabilities capabilities;

    RunPlanner(TestCluster cluster) {
        this.cluster = cluster;
        this.capabilities = cluster.capabilities();
    }

    /** Executes a random run. The first one uses fresh processes and also checks invalid inputs. */
    RunResult run(RandomRun plan) throws InterruptedException {
        Setup setup = plan.hasShortScenarios(cluster.isPort()) ? scenarioSetup(new Rng(~plan.seed())) : setup(plan);
        RunResult inShared = plan.needsOwnProcesses()
                ? null
                : cluster.executeShared(setup, plan.steps(setup, false), cluster.spec());
        if (inShared != null) {
            return inShared;
        }
        boolean isFirst = plan.number() == 1;
        Scheduler steps = run -> {
            if (isFirst) {
                run.checkInvalidInputs();
            }
            plan.steps(setup, cluster.isPort()).decide(run);
        };
        AtomicInteger crashes = new AtomicInteger(plan.number());
        boolean repeats = plan.needsOwnProcesses() && cluster.isPort();
        RunResult result =
                cluster.execute(setup, steps, () -> repeats || crashes.getAndIncrement() % KILL_EVERY == 0, isFirst);
        return repeats && result.failure() == null ? cluster.repeat(result, isFirst) : result;
    }

    /** Executes the scenarios that follow a random run and, if those pass, its {@link CrashRuns}. */
    List<RunResult> followUpRuns(RandomRun plan, RunResult first) throws InterruptedException {
        List<RunResult> results = scenarios(plan);
        if (results.stream().allMatch(scenario -> scenario.failure() == null)) {
            results.addAll(CrashRuns.after(first, plan, cluster));
        }
        return results;
    }

    /**
     * Executes a run's extra scenarios without trace validation, up to the first unknown finding. Their input budget is
     * the run's step count, and half of the time a {@link DirectedScenario} follows.
     */
    List<RunResult> scenarios(RandomRun plan) throws InterruptedException {
        List<RunResult> results = new ArrayList<>();
        // A scenario would cost as much as a full run if every restart needed a new process.
        boolean isCheap = capabilities == null || capabilities.reuse();
        Rng rng = new Rng(plan.seed());
        long left = plan.hasShortScenarios(cluster.isPort()) && isCheap
                ? plan.options().steps()
                : 0;
        while (left > 0) {
            Setup setup = scenarioSetup(rng);
            long seed = rng.below(Integer.MAX_VALUE);
            RunResult result = cluster.executeScenario(setup, run -> new Scenario(run, seed, false).play());
            results.add(result);
            // Without states, most regular runs are already scenarios.
            boolean continues = result.failure() == null && !result.counts().lacksStates;
            left = continues ? left - Math.max(1, result.counts().inputs) : 0;
        }
        boolean mayAdd = !results.isEmpty() && results.get(results.size() - 1).failure() == null;
        DirectedRun last = mayAdd && rng.chance(0.5) ? drawDirectedRun(rng) : null;
        if (last != null) {
            results.add(cluster.executeScenario(last.setup, last.scenario));
        }
        return results;
    }

    /** Draws a directed scenario and its setup. Returns null for a port, or if no setup fits. */
    @Nullable
    DirectedRun drawDirectedRun(Rng rng) throws InterruptedException {
        DirectedScenario directed = rng.oneOf(DirectedScenario.values());
        for (int k = 0; k < MAX_DRAWS && capabilities != null; k++) {
            Setup setup = scenarioSetup(rng);
            if (directed.fits(setup, capabilities.with())) {
                long seed = rng.below(Integer.MAX_VALUE);
                return new DirectedRun(setup, run -> new Scenario(run, seed, false).play(directed));
            }
        }
        return null;
    }

    /** Draws the setup for a scenario. */
    Setup scenarioSetup(Rng rng) throws InterruptedException {
        RandomRun plan = RandomRun.any(cluster.options.forGenerators(), rng, true);
        return plan.forScenario(setup(plan));
    }

    /** The setup of a random run. */
    Setup setup(RandomRun plan) throws InterruptedException {
        return capabilities != null
                ? plan.setup(capabilities)
                : plan.setup(plan.startsInHighTerm() ? cluster.protocol() : Answer.PROTOCOL);
    }
}
