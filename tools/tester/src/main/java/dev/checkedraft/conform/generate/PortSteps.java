package dev.checkedraft.conform.generate;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.drive.port.TestValues;
import dev.checkedraft.port.Extra;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Compact;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Transfer;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.sim.search.Rng;

/**
 * Generates random steps for a port. It extends the simulator's {@linkplain Plan plans} with inputs for optional
 * features, and with edge-case values that ports often mishandle.
 */
public final class PortSteps implements Scheduler {
    /** Among runs with up to three nodes, one in this many proposes a value of 100 kB. */
    private static final int LONG_VALUE_EVERY = 20;

    private final Plan plan;
    private final Rng rng;
    private final boolean hasUnusualValues;

    /** Whether the value of 100 kB is still to be proposed. */
    private boolean needsLongValue;

    public PortSteps(long seed, Setup setup, int length) {
        this.plan = Plan.ofPort(setup, seed, length);
        this.rng = new Rng(~seed);
        this.hasUnusualValues = rng.chance(0.5);
        this.needsLongValue = setup.nodes() <= 3 && rng.below(LONG_VALUE_EVERY) == 0;
    }

    @Override
    public void decide(ClusterRun run) {
        plan.run(run, decision -> withUnusualValue(withOptionalFeature(decision, run)));
        run.recover();
    }

    /** Replaces some ticks with inputs for optional features, including invalid transfers to the leader itself. */
    private Decision withOptionalFeature(Decision decision, ClusterRun run) {
        int node = decision.node();
        if (!(decision instanceof Tick)) {
            return decision;
        } else if (run.hasOption(Extra.TRANSFER) && run.leads(node) && rng.chance(0.05)) {
            return new Transfer(node, 1 + rng.below(run.setup().nodes()));
        } else if (run.hasOption(Extra.READS) && rng.chance(run.leads(node) ? 0.2 : 0.01)) {
            return new Read(node);
        }
        return run.hasOption(Extra.SNAPSHOTS) && rng.chance(0.4) ? new Compact(node) : decision;
    }

    private Decision withUnusualValue(Decision decision) {
        if (decision instanceof CrashDuring crash && crash.input() instanceof Propose propose) {
            return new CrashDuring(withUnusualValue(propose), crash.sent());
        }
        return decision instanceof Propose propose ? withUnusualValue(propose) : decision;
    }

    /** Sometimes appends a suffix to a proposal's value, which {@link TestValues} expands to an edge-case value. */
    private Propose withUnusualValue(Propose propose) {
        if (needsLongValue) {
            needsLongValue = false;
            return new Propose(propose.node(), propose.value() + "+long");
        }
        String suffix = hasUnusualValues && rng.chance(0.5) ? "+" + rng.pick(TestValues.FREQUENT_KINDS) : "";
        return new Propose(propose.node(), propose.value() + suffix);
    }
}
