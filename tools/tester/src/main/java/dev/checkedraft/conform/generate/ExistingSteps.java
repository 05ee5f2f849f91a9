package dev.checkedraft.conform.generate;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Compact;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Heartbeat;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Send;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Transfer;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.sim.search.Rng;

/**
 * Generates random steps for an existing implementation. It extends the simulator's {@linkplain Plan plans} with
 * crashes between any two effects (writes, fsyncs and sends), proposals to followers, and inputs for optional features.
 */
final class ExistingSteps implements Scheduler {
    /** The exclusive bound on the number of effects before a random crash. Few inputs have more effects. */
    private static final int MAX_EFFECTS = 7;

    private final Plan plan;
    private final Rng rng;
    private final boolean mayCrash;

    ExistingSteps(long seed, Setup setup, int length, boolean mayCrash) {
        this.mayCrash = mayCrash;
        this.plan = Plan.ofPort(setup, seed, length);
        this.rng = new Rng(~seed);
    }

    @Override
    public void decide(ClusterRun run) {
        plan.run(run, decision -> adapt(decision, run));
        run.recover();
    }

    private Decision adapt(Decision decision, ClusterRun run) {
        if (!mayCrash && (decision instanceof CrashDuring || decision instanceof Crash)) {
            return decision instanceof CrashDuring crash ? adapt(crash.input(), run) : new Tick(decision.node());
        }
        if (run.hasOption(Extra.READS) && rng.chance(0.2)) {
            readFromStaleNodes(run);
        }
        if (decision instanceof CrashDuring crash) {
            Decision input = adapt(crash.input(), run);
            return input instanceof Decision.Input interrupted && !(interrupted instanceof Send)
                    ? randomCrashWithin(interrupted)
                    : new Crash(crash.node());
        } else if (mayCrash && decision instanceof Deliver deliver && isSnapshot(deliver, run) && rng.chance(0.3)) {
            // Installing a snapshot takes several writes, and snapshots are too rare for random crashes to hit them.
            return randomCrashWithin(deliver);
        } else if (run.hasOption(Extra.SNAPSHOTS) && mayStartCatchUp(decision)) {
            // Compact now, so that servers that were partitioned or down need entries that the leaders no longer have.
            run.leaders().forEach(leader -> run.step(new Compact(leader)));
        } else if (decision instanceof Propose propose && rng.chance(0.1)) {
            return new Propose(randomNode(run), propose.value());
        } else if (decision instanceof Tick
                || (decision instanceof Send && !run.setup().options().contains(PortCapabilities.SLICES))) {
            if (run.hasOption(Extra.SNAPSHOTS) && rng.chance(0.05)) {
                return new Compact(randomNode(run));
            } else if (run.hasOption(Extra.TRANSFER) && rng.chance(0.02)) {
                return new Transfer(decision.node(), randomNode(run));
            } else if (run.hasOption(Extra.READS) && mayRead(decision.node(), run) && rng.chance(0.3)) {
                return new Read(decision.node());
            }
            return new Tick(decision.node());
        }
        return decision;
    }

    /** Creates a crash after a random number of the input's effects. Up to two unsynced writes survive it. */
    private CrashWithin randomCrashWithin(Decision.Input input) {
        return new CrashWithin(input, rng.below(MAX_EFFECTS), rng.oneOf(0, 0, 1, 2));
    }

    private static boolean isSnapshot(Deliver deliver, ClusterRun run) {
        NetworkMessage message = run.links().find(deliver.message());
        return message != null && message.isSnapshot();
    }

    private static boolean mayRead(int node, ClusterRun run) {
        return run.leads(node) || (run.isUp(node) && run.setup().options().contains(PortCapabilities.FOLLOWER_READS));
    }

    /** Sends reads to deposed leaders and lagging followers, which must not serve them from stale state. */
    private void readFromStaleNodes(ClusterRun run) {
        long committed = 0;
        for (int node = 1; node <= run.setup().nodes(); node++) {
            committed = Math.max(committed, run.commitIndex(node));
        }
        for (int node = 1; node <= run.setup().nodes(); node++) {
            if (mayRead(node, run) && run.commitIndex(node) < committed) {
                run.step(new Read(node));
            }
        }
    }

    /**
     * Whether a lagging server may start to catch up with this decision. After lost messages, any heartbeat can trigger catch-up.
     */
    private boolean mayStartCatchUp(Decision decision) {
        return decision instanceof HealAll
                || decision instanceof Restart
                || (decision instanceof Heartbeat && rng.chance(0.3));
    }

    private int randomNode(ClusterRun run) {
        return 1 + rng.below(run.setup().nodes());
    }
}
