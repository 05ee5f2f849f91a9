package dev.checkedraft.drive;

/** Something that a run counts. The code that sees it calls {@link RunContext#count}, and a report reads the sum. */
public enum Count {
    /** Inputs sent to nodes. */
    INPUTS,
    CRASHES,
    /** Crashes that killed the process. */
    KILLS,
    /** Recoveries of the cluster after all faults had ended. */
    RECOVERIES,
    /** Runs in which a finding ended trace validation early. */
    PARTLY_VALIDATED_RUNS,
    /** Runs whose nodes have started as an existing implementation. */
    ADAPTER_RUNS,
    /** Runs whose adapter reports no states, which disables trace validation. */
    STATELESS_RUNS,
    /** Entries applied on all nodes. */
    APPLIED_ENTRIES,
    /** Applied entries other than no-ops. */
    APPLIED_VALUES,
    /** Applied entries that came with the state machine's contents. */
    REPORTED_CONTENTS,
    /** Comparisons of contents of which one side had just restarted or loaded a snapshot. */
    COMPARED_RESTORES,
    /** Times that a minority could not be kept down, or its stall was excused, because of a membership change. */
    SKIPPED_OUTAGES,
    /** Timer-driven heartbeats. */
    HEARTBEATS,
    /** Messages that the adapter has described in the spec's terms. */
    DESCRIBED_MESSAGES,
    /** Log writes that the adapter has described in the spec's terms. */
    DESCRIBED_LOG_WRITES
}
