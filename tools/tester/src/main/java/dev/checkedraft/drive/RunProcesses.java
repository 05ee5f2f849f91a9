package dev.checkedraft.drive;

import dev.checkedraft.port.Failure;
import dev.checkedraft.schedule.NodeIds;
import java.util.List;

/** Watches the processes of a {@link ClusterRun}: finds unsolicited output, and adds their stderr to a failure. */
final class RunProcesses {
    /** The process of each node; empty if the nodes are objects in this JVM. */
    private final List<DrivenProcess> processes;
    /** The run's own list, which grows as the nodes are added. */
    private final List<DrivenNode> nodes;

    private final RunContext context;
    private final RunFindings findings;
    /** The node that was active at the run's first finding; 0 if there is none. */
    private int firstSuspectNode = 0;

    RunProcesses(List<DrivenProcess> processes, List<DrivenNode> nodes, RunContext context) {
        this.processes = processes;
        this.nodes = nodes;
        this.context = context;
        this.findings = context.findings();
    }

    void beginRun() {
        processes.forEach(DrivenProcess::beginRun);
    }

    /** Called after each step, to remember the node behind the first finding. */
    void noteFirstSuspect() {
        if (firstSuspectNode == 0 && !findings.all().isEmpty()) {
            firstSuspectNode = NodeIds.number(context.activeNode());
        }
    }

    /** Calls {@link DrivenNode#finish} on each node, and fails if a process has written unsolicited output. */
    void finish() throws InterruptedException {
        String previouslyActive = context.activeNode();
        for (DrivenNode node : nodes) {
            context.setActiveNode(node.name);
            if (!processes.isEmpty()) {
                processes.get(node.number - 1).checkQuiet();
            }
            node.finish();
        }
        context.setActiveNode(previouslyActive);
    }

    /** Returns the failure or its root cause. If a process failed, attaches its stderr and kills all processes. */
    Failure diagnose(Failure original) throws InterruptedException {
        int active = NodeIds.number(context.activeNode());
        Failure failure = active > 0 ? nodes.get(active - 1).findRootCause(original) : original;
        if (active > 0 && failure.kind().isOfTheProcess() && !processes.isEmpty()) {
            failure = failure.with(processes.get(active - 1).lastWords());
            processes.forEach(DrivenProcess::kill);
        }
        return failure;
    }

    /**
     * Checks whether unsolicited output caused the run's findings, and replaces them if so. After a stray line, every
     * answer is matched with the wrong input.
     */
    void checkForUnsolicitedOutput() throws InterruptedException {
        if (findings.all().isEmpty()) {
            return;
        }
        Failure cause = findings.all().getLast();
        // A process failure has been diagnosed already. Otherwise, examine the node behind the first finding.
        if (firstSuspectNode > 0 && !cause.kind().isOfTheProcess()) {
            String active = context.activeNode();
            context.setActiveNode(NodeIds.name(firstSuspectNode));
            cause = diagnose(findings.all().get(0));
            context.setActiveNode(cause.kind() == Failure.Kind.UNASKED ? NodeIds.name(firstSuspectNode) : active);
        }
        if (cause.kind() == Failure.Kind.UNASKED) {
            findings.replaceAll(cause);
        }
    }

    /** The input and output of each process in this run. */
    List<Conversation> conversations() {
        return processes.stream()
                .flatMap(process -> process.conversations().stream())
                .toList();
    }
}
