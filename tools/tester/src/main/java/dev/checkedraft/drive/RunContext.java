package dev.checkedraft.drive;

import dev.checkedraft.port.Failure;
import java.util.List;

/** The state of a run that its nodes and checkers share: the current step and node, the findings and the history. */
public final class RunContext {
    public final RunFindings findings;
    public final RunHistory history = new RunHistory();

    private int step = 0;
    private String activeNode = "";
    private boolean hasStates = true;

    public RunContext(RunFindings findings) {
        this.findings = findings;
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
