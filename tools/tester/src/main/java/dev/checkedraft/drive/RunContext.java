package dev.checkedraft.drive;

import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import java.util.List;

/** The state of a run that its nodes and checkers share: the current step and node, findings, history and counts. */
public final class RunContext {
    private final RunFindings findings;
    private final RunHistory history = new RunHistory();
    private final RunCounts counts = new RunCounts();

    private int step = 0;
    private int lastDecision = 0;
    private String activeNode = "";
    private boolean hasStates = true;
    private boolean isInProgressCheck = false;

    public RunContext(RunFindings findings) {
        this.findings = findings;
    }

    public RunFindings findings() {
        return findings;
    }

    public RunHistory history() {
        return history;
    }

    public RunCounts counts() {
        return counts;
    }

    public void count(Count count) {
        counts.add(count, 1);
    }

    /** Counts a use of an optional feature. */
    public void used(Extra feature) {
        counts.add(feature, 1);
    }

    /** Records an election timeout that expired after exactly this many ticks. */
    public void timedOut(int node, int ticks) {
        counts.timeouts().add(new RunCounts.ElapsedTimeout(node, ticks));
    }

    void beginDecision(int stepId) {
        lastDecision = isInProgressCheck ? lastDecision : stepId;
    }

    void setInProgressCheck(boolean isInCheck) {
        isInProgressCheck = isInCheck;
    }

    /** Whether a progress check makes the decisions, instead of a generator or a schedule. */
    boolean isInProgressCheck() {
        return isInProgressCheck;
    }

    /** The step ID of the last decision that was started, excluding the substeps of a progress check. */
    public int lastDecision() {
        return lastDecision;
    }

    void beginStep(int number) {
        step = number;
    }

    /** Whether the nodes report their states. If not, roles and terms are estimates, and there is no trace. */
    public boolean hasStates() {
        return hasStates;
    }

    public void disableStates() {
        hasStates = false;
        count(Count.STATELESS_RUNS);
    }

    /** The number of the current step; 0 before the first. */
    public int step() {
        return step;
    }

    /** Sets the node that receives the next input. Later failures are attributed to this node. */
    public void setActiveNode(String node) {
        activeNode = node;
    }

    public String activeNode() {
        return activeNode;
    }

    /** Creates the exception for a failure at the current step. The caller throws it, or records its failure. */
    public NonConformance failed(Failure.Kind kind, String text) {
        return failed(kind, text, List.of());
    }

    /** Creates the exception for a failure of the active node, whose name is put before the text. */
    public NonConformance failed(RunAborted aborted, String... details) {
        Failure failure = new Failure(aborted.kind(), step, activeNode + " " + aborted.getMessage(), List.of(details));
        return new NonConformance(failure.causedBy(aborted.getCause()));
    }

    /** Creates the exception for a failure at the current step, with more lines of explanation. */
    public NonConformance failed(Failure.Kind kind, String text, List<String> details) {
        return new NonConformance(new Failure(kind, step, text, details));
    }
}
