package dev.checkedraft.sim;

import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.safety.StepChecker;
import dev.checkedraft.safety.TimerChecker;
import dev.checkedraft.schedule.Envelope;
import dev.checkedraft.schedule.Network;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.trace.TraceSink;
import java.util.HashMap;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** What the nodes of a simulation share: the network, the observers, and a record of the current decision's effects. */
final class SimulationContext {
    final Setup setup;
    final Network<Envelope<?>> network;
    final TraceSink sink;
    final StepChecker checker;

    /** Checks the election and heartbeat timers of bare core nodes; null to skip this check. */
    final @Nullable TimerChecker timers;

    final Milestones reached;

    /** The number of the current decision. */
    long step = 0;

    StepEffects effects = new StepEffects();

    /** The highest commit index that any server has had. */
    private long committed = 0;

    /** For each pending read, by the number of its decision, the highest commit index when it arrived. */
    private final Map<Long, Long> reads = new HashMap<>();

    SimulationContext(Setup setup, TraceSink sink, StepChecker checker, @Nullable TimerChecker timers) {
        this.setup = setup;
        this.network = new Network<>(setup.nodes(), Simulation.REMEMBERED);
        this.sink = sink;
        this.checker = checker;
        this.timers = timers;
        this.reached = new Milestones(setup);
    }

    /** Begins the next decision. */
    void begin() {
        step++;
        effects = new StepEffects();
    }

    void send(Envelope<?> message) {
        network.send(message);
        effects.sent.add(message);
    }

    void updateCommitted(long index) {
        committed = Math.max(committed, index);
    }

    /** Whether the read that arrived in the decision with this number is still unanswered. */
    boolean isReadPending(long asked) {
        return reads.containsKey(asked);
    }

    /** Records the arrival of a read. */
    void readArrived() {
        reads.put(step, committed);
    }

    /** Checks the answer to a read: it must reflect all entries that were committed when the read arrived. */
    void readAnswered(int node, long asked, long index) {
        Long least = reads.remove(asked);
        if (least == null || index < least) {
            String what = NodeIds.name(node) + " serves the read from step " + asked + " at index " + index
                    + (least == null
                            ? ", but no such read is pending"
                            : ", but index " + least + " was already committed");
            throw new SafetyViolation(Property.STATE_MACHINE_SAFETY, step, what, null);
        }
    }
}
