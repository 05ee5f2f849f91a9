package dev.checkedraft.drive;

import dev.checkedraft.core.Entry;
import dev.checkedraft.drive.check.ContentsCheck;
import dev.checkedraft.drive.check.ReportedStateCheck;
import dev.checkedraft.drive.check.RunRules;
import dev.checkedraft.drive.check.StateMachineCheck;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.Failure.Blame;
import dev.checkedraft.replay.safety.EditedChecks;
import dev.checkedraft.safety.rules.Checked;
import dev.checkedraft.safety.rules.CommitMonitor.Permission;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.safety.rules.RuleViolation;
import dev.checkedraft.safety.rules.UncheckedReasons;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Feeds the nodes' messages, applied values and reads to the safety checkers, and records their findings. */
public final class RunMonitor {
    /**
     * The name of the milder finding for a read that misses a value which the server knew to be committed. Such a
     * server may be holding the response until it has applied the value.
     */
    public static final String READ_BEFORE_APPLY = "ReadBeforeApply";

    /** The name of the finding for a message that contradicts its sender's reported log. */
    public static final String CONTRADICTION = "Contradiction";

    private final RunContext context;
    /** Whether harmless deviations are reported. False in runs that look only for safety violations. */
    private final boolean reportsDeviations;

    private final StateMachineCheck machines;

    private final ContentsCheck contents = new ContentsCheck();
    private final ClientMonitor clients;

    /** Whether a state machine has lost a value, or two differ. Later differences are only consequences. */
    private boolean hasLoss = false;

    @SuppressWarnings("nullness:methodref.receiver.bound") // its constructor reports nothing
    private final ReportedStateCheck reportedStates = new ReportedStateCheck(this::onViolation);

    /** The check of the message rules; null until {@link #start}. */
    private @Nullable RunRules rules = null;
    /** Whether a rule was violated that the user has not listed as known. Later violations are only consequences. */
    private boolean isUnsafe = false;

    private @Nullable Failure unconfirmed = null;

    @SuppressWarnings("nullness:methodref.receiver.bound") // the constructor of ClientMonitor calls nothing
    RunMonitor(Setup setup, boolean hasSnapshots, RunContext context, boolean reportsDeviations) {
        this.context = context;
        this.reportsDeviations = reportsDeviations;
        this.machines = new StateMachineCheck(setup.nodes(), hasSnapshots);
        this.clients = new ClientMonitor(setup, context, this::mayApply, this::onAcknowledgedWrite);
    }

    /** Starts the checks from the nodes' initial logs. {@code quorums} is null if membership can change. */
    void start(List<DrivenNode> nodes, @Nullable Quorums quorums) {
        // A safe edit of the spec may break the message rules, so rely on trace validation if the nodes report states.
        boolean skipsRules = context.hasStates() && EditedChecks.skipsRules();
        RunRules started = new RunRules(
                nodes,
                quorums,
                context.hasStates(),
                skipsRules ? violation -> {} : this::onViolation,
                this::onContradiction);
        rules = started;
        started.start();
        machines.committedLog().start(nodes);
        nodes.forEach(
                node -> machines.snapshots().onPersist(node.number, node.log().size()));
    }

    private Permission mayApply(Position position) {
        RunRules current = rules;
        return current == null || (context.hasStates() && EditedChecks.skipsRules())
                ? Permission.UNKNOWN
                : current.mayApply(position);
    }

    private void onAcknowledgedWrite(String node, Position position) {
        if (rules != null) {
            rules.onReply(node, position);
        }
    }

    public ClientMonitor clients() {
        return clients;
    }

    public StateMachineCheck machines() {
        return machines;
    }

    /** The first acknowledgement that a node without states does not back with its log; null if there is none. */
    @Nullable
    Failure unconfirmed() {
        return unconfirmed;
    }

    /** Adds to the run's counts what the checks have and have not been able to verify. Called at the end of the run. */
    void countChecks(boolean discardsAppendEntries) {
        String whyUnseen = discardsAppendEntries ? UncheckedReasons.ELECTION_LEVEL : UncheckedReasons.NO_LEADER_MESSAGE;
        Checked all = (context.hasStates() && EditedChecks.skipsRules()) || rules == null
                ? new Checked()
                : rules.checked(reportedStates.termsWithLeaders(), whyUnseen);
        all.add(machines.checked());
        context.counts().checked().add(all);
        context.counts().add(Count.COMPARED_RESTORES, contents.comparedRestores());
    }

    private void onViolation(RuleViolation violation) {
        if (!isUnsafe) {
            Rule rule = violation.rule();
            context.findings()
                    .add(finding(
                                    Failure.Kind.UNSAFE,
                                    Grade.UNSAFE,
                                    rule.label(),
                                    violation.text(),
                                    Rule.quote(rule.statement()))
                            .blaming(new Blame(violation.server(), rule, rule.statement())));
            isUnsafe = context.findings().unknown().stream()
                    .anyMatch(failure -> failure.blame().brokenRule() == rule);
        }
    }

    /** Reports a message that contradicts its sender's log, unless trace validation can give a more precise finding. */
    private void onContradiction(Rule rule, String text) {
        if (!context.hasStates() && reportsDeviations) {
            if (rule == Rule.UP_TO_DATE
                    && unconfirmed == null
                    && !context.findings().known().contains(CONTRADICTION)) {
                unconfirmed = Failure.unconfirmed(context.step(), rule, text);
            }
            addFinding(
                    Failure.Kind.MISBEHAVED,
                    Grade.DEVIATES,
                    CONTRADICTION,
                    text + ": either the implementation or its reported data is wrong");
        }
    }

    private void addFinding(Failure.Kind kind, Grade grade, String name, String text, String... details) {
        context.findings().add(finding(kind, grade, name, text, details));
    }

    private Failure finding(Failure.Kind kind, Grade grade, String name, String text, String... details) {
        return new Failure(kind, grade, context.step(), null, name, text, List.of(details));
    }

    // Messages and disks ----------------------------------------------------------------------------------------------

    void onReceive(DrivenNode node, NetworkMessage delivered) {
        clients.onReceive(node, delivered);
        ReportedMessage message = delivered.description;
        if (message == null) {
            machines.snapshots().onUndescribedMessage(node.number, delivered.maxSnapshotIndex);
        } else if (rules != null) {
            rules.onReceive(node, message);
            reportedStates.onReceive(node, message);
            if (message.hasEntries() && message.entries().isEmpty()) { // only a size is given, as for a snapshot
                machines.snapshots().onOffer(node.number, message.lastIndex());
            }
        }
    }

    /**
     * Checks a message that a node sends.
     *
     * @param message null if the spec has no such message, or it is not described
     * @param handled the message that the node is handling; null if there is none
     */
    public void onSend(
            DrivenNode node, String to, @Nullable ReportedMessage message, @Nullable ReportedMessage handled) {
        if (rules != null) {
            rules.onSend(node, to, message, handled);
        }
        reportedStates.onSend(node, message, handled);
        // A snapshot that is rejected for its stale term cannot have been installed.
        if (message != null
                && handled != null
                && message.refuses()
                && message.isResponseTo(handled)
                && message.term() > handled.term()
                && handled.isSnapshot()) {
            machines.snapshots().onReject(node.number, handled.lastIndex());
        }
    }

    /** Called when a node has handled an input. With states, the run's trace shows what the node has kept. */
    void afterInput(DrivenNode node) {
        clients.afterInput();
        if (!context.hasStates() && reportsDeviations && node.isUp() && rules != null) {
            rules.checkKept(node);
        }
    }

    public void onState(DrivenNode node, ReportedState state) {
        if (!context.findings().isOver()) {
            reportedStates.onState(node, state);
        }
    }

    /** Called for a reported write that leaves a gap in the node's log. */
    public void onLogGap(DrivenNode node) {
        if (rules != null) {
            rules.onLogGap(node);
        }
        reportedStates.forgetLog(node);
        machines.committedLog().forgetLogs();
    }

    /** Checks what a crash has lost; {@code before} is the node's log before the crash. */
    public void onCrash(DrivenNode node, List<Entry> before) {
        if (rules != null) {
            rules.onCrash(node, before);
        }
        reportedStates.onCrash(node);
        contents.onCrash(node.number);
    }

    // Client-visible behavior -----------------------------------------------------------------------------------------

    /** A client sends a value to a node. Returns the ID of the proposal. */
    public String onPropose(DrivenNode node, String value) {
        machines.committedLog().proposed(value);
        return clients.onPropose(node, value);
    }

    /**
     * Checks an applied value, and records a finding if data is lost.
     *
     * @param term the entry's term; {@link ReportedMessage#UNKNOWN} if the node does not report it
     * @param contentsAfter the state machine right after the entry; null if it is not reported
     * @return a description of any milder problem; otherwise null
     */
    public @Nullable String onApply(
            DrivenNode node, long index, long term, String value, @Nullable String contentsAfter) {
        context.count(Count.APPLIED_ENTRIES);
        if (!value.isEmpty()) {
            context.count(Count.APPLIED_VALUES);
        }
        context.history().applied(index, value, contentsAfter);
        String mildProblem = checkValue(node, index, term, value);
        checkContents(node, index, contentsAfter);
        clients.onApply(node, index, value, contentsAfter);
        return mildProblem;
    }

    /** Called for an applied entry that a crash kept a node from reporting. A durable state machine may have stored it. */
    public void onInterruptedApply(DrivenNode node, long index, String value, @Nullable String contentsAfter) {
        machines.mayHaveApplied(node.number, index);
        clients.onInterruptedApply(node, index, value, contentsAfter);
    }

    private void addLoss(String name, String text) {
        hasLoss = true;
        clients.onStateMachineLoss();
        addFinding(Failure.Kind.APPLIED, Grade.LOSES_DATA, name, text);
    }

    private @Nullable String checkValue(DrivenNode node, long index, long term, String value) {
        if (rules != null) {
            rules.onApply(node, index, term, value);
        }
        StateMachineCheck.Problem problem = machines.onApply(node.number, index, value, node.commitIndex());
        if (problem == null) {
            return null;
        }
        String loss = problem.loss();
        if (loss == null) {
            return problem.text();
        }
        addLoss(loss, node.name + " " + problem.text());
        return null;
    }

    /** Checks a state machine's contents after an entry, unless an accepted loss already explains any difference. */
    private void checkContents(DrivenNode node, long index, @Nullable String text) {
        if (text != null) {
            context.count(Count.REPORTED_CONTENTS);
        }
        String problem = contents.onApply(node.number, index, text);
        if (problem != null && !hasLoss) {
            addLoss(ContentsCheck.DIFFERENT_CONTENTS, problem);
        }
    }

    /** Checks that an index that a state machine has skipped holds no client value. */
    public void onSkip(DrivenNode node, long index) {
        context.history().skipped(index);
        StateMachineCheck.Problem problem = machines.onApply(node.number, index, null, index);
        if (problem != null) {
            addLoss(StateMachineCheck.SKIPPED_VALUE, node.name + " " + problem.text());
        }
    }

    /** Checks that an entry which log cleaning has removed was applied before, and that no other was skipped. */
    public void onCleaned(DrivenNode node, long index) {
        StateMachineCheck.Problem problem = machines.onCleaned(node.number, index);
        if (problem != null) {
            addLoss(StateMachineCheck.SKIPPED_VALUE, node.name + " " + problem.text());
        }
    }

    public void onReadStart(DrivenNode node, String read) {
        machines.onReadStart(read, node.number);
        clients.onReadStart(read, machines.lastValueIndex());
        context.history().readArrives(read);
    }

    /**
     * Checks that a completed read is not stale.
     *
     * @param readIndex the read reflects the entries up to this index, even if the node has not applied them yet
     * @param mayWaitFor the index that the node may still apply before it sends the response; 0 if it responds at once
     * @param returned the state machine's contents that the client gets; null if they are not reported
     */
    public void onReadResult(DrivenNode node, String read, long readIndex, long mayWaitFor, @Nullable String returned) {
        String missed = machines.checkRead(read, node.number, readIndex);
        boolean isStale = missed != null && !machines.covers(read, mayWaitFor);
        if (returned != null || machines.wasSubmittedTo(read, node.number)) {
            context.count(Count.ANSWERED_READS);
        }
        if (returned != null && !isStale) {
            clients.onReadResult(node, read, readIndex, returned);
        }
        if (isStale) {
            context.history().answeredStale(read);
            String text = node.name + " answered a read without " + missed;
            context.findings()
                    .add(finding(Failure.Kind.APPLIED, Grade.LOSES_DATA, Rule.READ.label(), text)
                            .blaming(new Blame(node.name, Rule.READ, "")));
        } else if (missed != null && machines.wasSubmittedTo(read, node.number)) {
            addFinding(
                    Failure.Kind.APPLIED,
                    Grade.DEVIATES,
                    READ_BEFORE_APPLY,
                    node.name + " answered a read before it had applied " + missed,
                    "This is a stale read, unless the response is held until the commit index is applied."
                            + " In that case, report that index with the read.");
        }
    }
}
