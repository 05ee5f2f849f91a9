package dev.checkedraft.drive;

import dev.checkedraft.port.Extra;
import dev.checkedraft.safety.rules.Checked;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Statistics for one run, or their sum over several runs. */
public final class RunCounts {
    /** The number of inputs sent to nodes. */
    public long inputs = 0;

    public long crashes = 0;
    /** The crashes that killed the process. */
    public long kills = 0;
    /** How often the cluster recovered after all faults had ended. */
    public long recoveries = 0;
    /** The step ID of the last decision that was started, excluding recovery substeps. {@link #add} ignores it. */
    public int lastDecision = 0;

    /** The number of runs in which a finding ended trace validation early. */
    public long partlyValidated = 0;

    /** The entries applied on all nodes. */
    public long applied = 0;

    /** Whether the adapter has reported a state machine's contents. */
    public boolean hasContents = false;
    /** How often contents were compared of which one side had just restarted or loaded a snapshot. */
    public long comparedRestores = 0;

    /** Whether an adapter has reported an applied entry other than a no-op. */
    public boolean hasAppliedValue = false;
    /** Whether a minority could not be kept down, or its stall was excused, because of a membership change. */
    public boolean hasSkippedOutage = false;
    /** The number of timer-driven heartbeats. */
    public long heartbeats = 0;
    /** Whether the nodes are known to be an existing implementation. False until they have started. */
    public boolean isExisting = false;
    /** Whether the adapter reports no states, which disables trace validation. */
    public boolean lacksStates = false;
    /** The number of messages that the adapter has described in the spec's terms. */
    public long describedMessages = 0;
    /** The number of log writes that the adapter has described in the spec's terms. */
    public long describedLogs = 0;
    /** How many elections, commits, applied values and reads the safety checks could and could not verify. */
    public final Checked checked = new Checked();
    /** How often each optional feature was used. */
    public final Map<Extra, Integer> optionUses = new EnumMap<>(Extra.class);
    /** The election timeouts that expired through ticks, and whose exact length is known, in order. */
    public final List<ElapsedTimeout> timeouts = new ArrayList<>();

    /** An election timeout that fired, with the ticks since the timer's last reset. */
    public record ElapsedTimeout(int node, int ticks) {}

    public void used(Extra option) {
        optionUses.merge(option, 1, Integer::sum);
    }

    /** Adds another run's counts, except for its timeouts. */
    public void add(RunCounts other) {
        checked.add(other.checked);
        inputs += other.inputs;
        crashes += other.crashes;
        kills += other.kills;
        recoveries += other.recoveries;
        partlyValidated += other.partlyValidated;
        applied += other.applied;
        hasContents |= other.hasContents;
        comparedRestores += other.comparedRestores;
        hasAppliedValue |= other.hasAppliedValue;
        hasSkippedOutage |= other.hasSkippedOutage;
        heartbeats += other.heartbeats;
        lacksStates |= other.lacksStates;
        describedMessages += other.describedMessages;
        describedLogs += other.describedLogs;
        isExisting |= other.isExisting;
        other.optionUses.forEach((option, count) -> optionUses.merge(option, count, Integer::sum));
    }
}
