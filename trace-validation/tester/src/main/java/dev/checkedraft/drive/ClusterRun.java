package dev.checkedraft.drive;

import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.Voters;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.PortMessage;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.schedule.Cluster;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Append;
import dev.checkedraft.schedule.Decision.ChangeVoters;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Duplicate;
import dev.checkedraft.schedule.Decision.ForPorts;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Recover;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Send;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.Decision.Transfer;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import dev.checkedraft.schedule.MessageRef;
import dev.checkedraft.schedule.Network;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.trace.Quorums;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A run of a cluster: carries out decisions, simulates the network, and records all steps. */
public final class ClusterRun implements Cluster {
    /** The name of a finding in which a cluster of one server elects no leader. Some Rafts are not meant for that. */
    public static final String STUCK_ALONE = "StuckAlone";

    public final Level level;
    public final SpecChecker checker;
    public final RunFindings findings;
    public final RunMonitor monitor;
    public final RunCounts counts = new RunCounts();
    public final RunHistory history;
    public final Voters firstVoters;
    /** The answers that a repeated run must give again. */
    public final List<Answer> answers = new ArrayList<>();

    private final Setup setup;
    private final Adapter adapter;
    private final List<String> options;
    private final BooleanSupplier killsProcess;
    private final RunNetwork network;
    private final List<DrivenNode> nodes = new ArrayList<>();
    private final List<StepRecord> records = new ArrayList<>();
    /** The record of the current step. */
    private StepRecord record = new StepRecord(0, new HealAll(), null);
    /** The highest id of a step so far. */
    private int lastStepId = 0;

    private boolean isRecovering = false;
    /** The node that has caused the first finding after which the run could go on; 0 if there is none. */
    private int suspect = 0;

    /** @param killsProcess decides for each crash whether it kills the process, or only stops the node within it */
    public ClusterRun(Setup setup, Level level, Adapter adapter, SpecChecker checker, BooleanSupplier killsProcess) {
        this.setup = setup;
        this.level = level;
        this.adapter = adapter;
        this.checker = checker;
        this.history = checker.history();
        this.firstVoters = setup.firstVoters();
        this.killsProcess = killsProcess;
        this.options = adapter.options(setup);
        this.network = new RunNetwork(setup.nodes());
        this.findings = checker.findings();
        this.monitor = new RunMonitor(setup.nodes(), options.contains(Extra.SNAPSHOTS.label()), checker);
    }

    /**
     * Starts all nodes, and carries out the plan up to its end, or a finding that ends the run.
     *
     * @param fresh whether to start every node in a new process
     */
    public RunResult execute(Scheduler plan, boolean fresh) throws InterruptedException {
        List<DrivenProcess> processes =
                adapter.processes().stream().limit(setup.nodes()).toList();
        try {
            processes.forEach(DrivenProcess::beginRun);
            adapter.start(this, fresh);
            endIfOver();
            plan.decide(this);
            finish(processes);
        } catch (RunEnded e) {
            // The findings say why.
        } catch (NonConformance e) {
            findings.end(withLastWords(e.failure(), processes));
        } catch (RunAborted e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            findings.end(withLastWords(checker.failed(e).failure(), processes));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            // Without the replay, nodes may report impossible states, from which no next step can be derived.
            if (checker.isReplaying() && findings.all().isEmpty()) {
                throw e;
            }
            String text =
                    "internal tester error, perhaps caused by an invalid state of " + checker.activeNode() + ": " + e;
            findings.end(checker.failed(Failure.Kind.UNDECIDED, text).failure().named(Failure.INCOMPLETE));
        } finally {
            nodes.forEach(DrivenNode::stop);
        }
        confirmFindings(processes);
        counts.checked.add(monitor.checked());
        counts.partlyReplayed += checker.isTracing() && !checker.isReplaying() ? 1 : 0;
        List<Conversation> conversations = processes.stream()
                .flatMap(process -> process.conversations().stream())
                .toList();
        LinkedSchedule schedule =
                new LinkedSchedule(setup, records.stream().map(StepRecord::item).toList());
        return new RunResult(schedule, records, findings.worst(), checker, conversations, answers, counts, history);
    }

    /** Fails if a node has written a line that does not answer an input. */
    private void finish(List<DrivenProcess> processes) throws InterruptedException {
        String last = checker.activeNode();
        for (DrivenNode node : nodes) {
            checker.setActiveNode(node.name);
            if (!processes.isEmpty()) {
                processes.get(node.number - 1).checkQuiet();
            }
            node.finish();
        }
        checker.setActiveNode(last);
    }

    /** Finds the real cause of a failure that ends the run. If that is a process, adds its stderr, and kills all processes. */
    private Failure withLastWords(Failure found, List<DrivenProcess> processes) throws InterruptedException {
        int active = NodeIds.number(checker.activeNode());
        Failure failure = active > 0 ? node(active).confirm(found) : found;
        if (active > 0 && failure.kind().isOfTheProcess() && !processes.isEmpty()) {
            failure = failure.with(processes.get(active - 1).lastWords());
            processes.forEach(DrivenProcess::kill);
        }
        return failure;
    }

    /** Ends a run after the step in which it has found enough. */
    private static final class RunEnded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        RunEnded() {
            super(null, null, false, false);
        }
    }

    private void endIfOver() {
        if (suspect == 0 && !findings.all().isEmpty()) {
            suspect = NodeIds.number(checker.activeNode());
        }
        if (findings.isOver()) {
            throw new RunEnded();
        }
    }

    /** If a node has written an unsolicited line, its answers belong to other inputs, and no other finding counts. */
    private void confirmFindings(List<DrivenProcess> processes) throws InterruptedException {
        if (findings.all().isEmpty()) {
            return;
        }
        Failure last = findings.all().get(findings.all().size() - 1);
        if (suspect > 0 && !last.kind().isOfTheProcess()) {
            String active = checker.activeNode();
            checker.setActiveNode(NodeIds.name(suspect));
            last = withLastWords(findings.all().get(0), processes);
            checker.setActiveNode(last.kind() == Failure.Kind.UNASKED ? NodeIds.name(suspect) : active);
        }
        if (last.kind() == Failure.Kind.UNASKED) {
            findings.replaceAll(last);
        }
    }

    // For nodes -------------------------------------------------------------------------------------------------------

    /** Adds the next node. */
    public void add(DrivenNode node) {
        nodes.add(node);
    }

    /** Starts the rules, once all nodes have their first logs. */
    public void startRules(Quorums quorums) {
        monitor.start(nodes, hasOption(Extra.MEMBERS) ? null : quorums);
    }

    /** Carries out what a node does without a decision: at its first start, or within the step of another node. */
    public void aside(DrivenNode node, Runnable action) {
        inHistory(node, null, null, () -> {
            action.run();
            return true;
        });
    }

    /** Carries out something that a node does, also if it ends the run, as a moment of the history. */
    private boolean inHistory(
            DrivenNode node, @Nullable Decision decision, @Nullable NetworkMessage message, BooleanSupplier action) {
        history.begin(checker.step(), node, decision, message);
        int sentBefore = network.sent.size();
        try {
            return action.getAsBoolean();
        } finally {
            history.end();
            for (NetworkMessage sent : network.sent.subList(sentBefore, network.sent.size())) {
                sent.reach = monitor.machines.reach(sent.from());
            }
        }
    }

    /** The record of the current step. */
    public StepRecord record() {
        return record;
    }

    /** Sends a message; see {@link NetworkMessage}. */
    public void send(int from, int to, MessageKind kind, PortMessage described, Object payload) {
        NetworkMessage message = new NetworkMessage(record.id, from, to, kind, described, payload);
        network.send(message);
        history.sent(message);
    }

    // Steps -----------------------------------------------------------------------------------------------------------

    @Override
    public boolean step(Decision decision) {
        // A slice keeps an existing Raft from showing more than a deviation, which only the replay finds.
        boolean weakensEvidence = input(decision) instanceof Send
                && !adapter.isExact()
                && !(checker.isTracing() && findings.all().isEmpty());
        // A schedule may give a timeout to a server that is only guessed to lead, but a search need not.
        boolean isIgnored = input(decision) instanceof Timeout && !adapter.isExact() && leads(decision.node());
        return level.includes(decision) && !weakensEvidence && !isIgnored && carryOut(linked(decision));
    }

    /** Stops all faults, and allows enough ticks to recover with any flow control and length of log. */
    public void recover() {
        int longestLog = nodes.stream().mapToInt(DrivenNode::lastIndex).max().orElse(0);
        step(new Recover(30 * setup.maxElectionTimeout() + 2 * setup.heartbeatInterval() * longestLog));
    }

    /** Gives the first node inputs that every node must refuse. Call this before the first step. */
    public void checkInvalidInputs() {
        node(1).checkInvalidInputs();
    }

    /** The input that a decision gives to a node, which may crash while it handles it; null if there is none. */
    public static @Nullable Input input(Decision decision) {
        if (decision instanceof CrashWithin crash) {
            return crash.input();
        }
        return decision instanceof CrashDuring crash ? crash.input() : decision instanceof Input input ? input : null;
    }

    /** The option that nodes need for this input. */
    public static Extra neededFor(ForPorts input) {
        return input instanceof Transfer ? Extra.TRANSFER : input instanceof Read ? Extra.READS : Extra.SNAPSHOTS;
    }

    /**
     * Makes a decision the next step. Links it to the first message with the same content, so that the minimizer can
     * remove the steps that resent it.
     */
    private Item linked(Decision decision) {
        int id = ++lastStepId;
        MessageRef about = input(decision) instanceof Deliver deliver ? deliver.message() : null;
        if (about != null && adapter.hasOrderedLinks()) {
            about = MessageRef.oldest(about.from(), about.to());
        }
        NetworkMessage message = about == null ? null : links().find(about);
        if (message == null) {
            return new Item(id, decision);
        }
        NetworkMessage first = adapter.hasOrderedLinks() ? message : network.first(message);
        if (!first.isInFlight()) {
            // Otherwise the first message is delivered, and this one stays in flight.
            links().land(message);
        }
        return new Item(id, decision.about(first.ref()), first.sentBy, first.earlierInStep, decision);
    }

    /** Carries out a step, and returns whether it applied. */
    public boolean carryOut(Item step) {
        lastStepId = Math.max(lastStepId, step.id());
        counts.lastDecision = isRecovering ? counts.lastDecision : step.id();
        Input input = input(step.decision());
        if (adapter.isExact() ? step.decision() instanceof CrashWithin : step.decision() instanceof CrashDuring) {
            return false;
        }
        List<Decision> parts = adapter.isExact() ? parts(step.decision()) : List.of();
        if (!parts.isEmpty()) {
            return parts.stream().allMatch(part -> carryOut(new Item(step.id(), part)));
        }
        NetworkMessage message = network.find(step);
        if (message == null ? step.decision().message() != null : !mayHappen(step.decision(), message, input != null)) {
            return false;
        }
        Decision decision = message == null ? step.decision() : step.decision().about(message.ref());
        int before = records.size();
        checker.beginStep(before + 1);
        StepRecord own = new StepRecord(step.id(), decision, message);
        record = own;
        boolean applies = true;
        try {
            applies = perform(decision, message);
        } finally {
            // If a recovery fails in one of its own steps, these replace it, so that the minimizer can shorten them.
            if ((applies || own.hasInput()) && records.size() == before) {
                records.add(own);
            }
        }
        endIfOver();
        return applies;
    }

    /** Whether the links allow a decision about a message. */
    private boolean mayHappen(Decision decision, NetworkMessage message, boolean arrives) {
        return !(arrives && links().isCut(message.from(), message.to()))
                && !(adapter.hasOrderedLinks() && (!message.isInFlight() || decision instanceof Duplicate));
    }

    /** Splits a decision that a port cannot carry out in one step; empty for all others. */
    private static List<Decision> parts(Decision decision) {
        CrashDuring crash = decision instanceof CrashDuring during ? during : null;
        if (input(decision) instanceof Append append) {
            Propose propose = new Propose(append.node(), append.value());
            List<Decision> parts = new ArrayList<>(Collections.nCopies(append.count() - 1, propose));
            parts.add(crash == null ? propose : new CrashDuring(propose, crash.sent()));
            return parts;
        } else if (crash != null && crash.input() instanceof Send send) {
            // The test sends this message itself, so the port cannot crash while it does.
            return crash.sent() > 0 ? List.of(send, new Crash(send.node())) : List.of(new Crash(send.node()));
        }
        return List.of();
    }

    private boolean perform(Decision decision, @Nullable NetworkMessage message) {
        Input input = input(decision);
        boolean restarts = decision instanceof Restart;
        if (decision instanceof Recover recover) {
            performRecovery(recover.ticks());
            return true;
        } else if (input == null && !restarts && !(decision instanceof Crash)) {
            boolean applies = links().carryOut(decision) > 0;
            if (applies && message != null && !message.isInFlight() && !message.isDelivered()) {
                node(message.from()).notifySender(message);
            }
            return applies;
        } else if (decision.node() > setup.nodes() || isUp(decision.node()) == restarts) {
            return false;
        }
        DrivenNode node = node(decision.node());
        return inHistory(node, decision, message, () -> performAt(node, decision, message));
    }

    private boolean performAt(DrivenNode node, Decision decision, @Nullable NetworkMessage message) {
        Input input = input(decision);
        if (decision instanceof Restart) {
            network.lose(inFlight -> adapter.hasOrderedLinks() && inFlight.to() == node.number);
            checker.setActiveNode(node.name);
            node.restart();
            return true;
        }
        boolean applies = input == null || handle(node, input, message, decision);
        if (applies && !(decision instanceof Input)) {
            crash(node);
        }
        return applies;
    }

    private boolean handle(DrivenNode node, Input input, @Nullable NetworkMessage message, Decision decision) {
        if (input instanceof Send send) {
            boolean applies = canSend(send) && node.canSendSlice(send.after());
            if (applies) {
                node.sendSlice(slice(node, send));
            }
            return applies;
        } else if ((input instanceof ForPorts optional && !hasOption(neededFor(optional)))
                || (input instanceof Transfer transfer && transfer.to() > setup.nodes())
                || (input instanceof ChangeVoters && !(hasOption(Extra.MEMBERS) && node.leads()))) {
            return false;
        } else if (message == null) {
            return node.handle(input, null, decision);
        }
        if (adapter.hasOrderedLinks()) {
            network.lose(older ->
                    older.from() == message.from() && older.to() == message.to() && older.age() < message.age());
        }
        links().arrives(message);
        monitor.receives(node, message);
        node.handle(input, message, decision);
        node(message.from()).notifySender(message);
        return true;
    }

    private void crash(DrivenNode node) {
        counts.crashes++;
        if (node.isUp()) {
            node.crash();
        }
        if (!adapter.processes().isEmpty() && killsProcess.getAsBoolean()) {
            counts.kills++;
            adapter.processes().get(node.number - 1).kill();
        }
    }

    /**
     * Creates an AppendEntries that a correct leader could send, though this one may never do so: any slice of its
     * log, with any commit index up to its own. This exposes bugs in followers that their own leader never triggers.
     */
    private static AppendEntries slice(DrivenNode leader, Send send) {
        int after = (int) send.after();
        return new AppendEntries(
                leader.currentTerm(),
                leader.name,
                NodeIds.name(send.to()),
                after,
                leader.termAt(after),
                leader.entries(after, send.count()),
                send.commit());
    }

    /** Stops all faults, and checks that the cluster recovers. Its steps count as one unless one of them fails. */
    private void performRecovery(int ticks) {
        int before = records.size();
        StepRecord own = record;
        int idsBefore = lastStepId;
        int sentBefore = network.sent.size();
        // Schedules omit the messages of a port's options, so single steps could not repeat such a recovery.
        boolean isOneStep = adapter.isExact() && hasOptions();
        RecoveryCheck check = new RecoveryCheck(
                this, adapter.isExact(), isOneStep ? this::performWithinStep : part -> carryOut(linked(part)));
        nodes.forEach(DrivenNode::endFaults);
        isRecovering = true;
        String stuck = check.run(ticks);
        isRecovering = false;
        records.subList(before, records.size()).clear();
        record = own;
        checker.mergeSteps(before + 1);
        // A replay may need another number of steps for the same recovery, so later steps must not refer to them.
        network.mergeSteps(sentBefore, own.id);
        lastStepId = idsBefore;
        if (adapter.isExact() && !checker.isReplaying()) {
            return; // a port need not report its state, so only the replay shows whether it has recovered
        } else if (stuck != null) {
            Failure failure =
                    checker.failed(Failure.Kind.STUCK, stuck, check.why()).failure();
            boolean neverLeadsAlone = setup.nodes() == 1 && (check.leader() == 0 || !checker.hasStates());
            throw new NonConformance(
                    neverLeadsAlone
                            ? failure.named(STUCK_ALONE)
                                    .with(List.of("If your implementation does not support single-node clusters,"
                                            + " add --known " + STUCK_ALONE + "."))
                            : failure);
        }
        // The leader may have stepped down while the last messages arrived.
        if (check.leader() > 0) {
            node(check.leader()).checkRecoveredLeader();
        }
        counts.recoveries++;
    }

    /** Carries out a decision as part of the current step, whose record keeps only the effects that end the run. */
    private void performWithinStep(Decision decision) {
        record.clear();
        perform(decision, network.find(new Item(0, decision)));
        endIfOver();
        record.clear();
    }

    /** Whether the nodes are played from a transcript, which has no further answers. */
    boolean isExhausted() {
        return !adapter.processes().isEmpty() && adapter.processes().stream().allMatch(DrivenProcess::isExhausted);
    }

    // State for schedulers --------------------------------------------------------------------------------------------

    DrivenNode node(int number) {
        return nodes.get(number - 1);
    }

    // These two go by the descriptions of the logs, so they only show where to look.

    /** The voters of a candidate whose logs are no more up to date than its own. */
    public List<Integer> likelyVoters(int candidate) {
        DrivenNode own = node(candidate);
        Position last = Position.in(own.log(), own.log().size());
        Voters voters = own.voters();
        return nodes.stream()
                .filter(node -> voters.include(node.name)
                        && last.isAtLeast(Position.in(node.log(), node.log().size())))
                .map(node -> node.number)
                .toList();
    }

    public boolean hasUnsyncedWrites(int node) {
        return !node(node).isSynced();
    }

    /** The names of the nodes that store no values. */
    public Set<String> witnesses() {
        return nodes.stream()
                .filter(DrivenNode::isWitness)
                .map(node -> node.name)
                .collect(Collectors.toSet());
    }

    /** A node whose log lacks the last applied value, although a quorum is likely to vote for it; 0 if there is none. */
    public int candidateWithoutLastValue() {
        for (DrivenNode node : counts.describedLogs == 0 && !checker.hasStates() ? List.<DrivenNode>of() : nodes) {
            if (!node.isWitness()
                    && !monitor.machines.hasLastValue(node.log())
                    && node.voters()
                            .isQuorum(likelyVoters(node.number).stream()
                                    .map(NodeIds::name)
                                    .toList())) {
                return node.number;
            }
        }
        return 0;
    }

    /** All messages so far, in the order in which they were sent. */
    public List<NetworkMessage> messages() {
        return network.sent;
    }

    /** The first message that is equal to this one; null if there is none. */
    public @Nullable NetworkMessage firstMessage(Message message) {
        PortMessage wanted = new PortMessage(message.fields());
        return network.sent.stream()
                .filter(sent -> sent.message().equals(wanted))
                .findFirst()
                .orElse(null);
    }

    /** The names of the options that nodes must enable at their start. */
    public List<String> enabledOptions() {
        Stream<String> members = hasOption(Extra.MEMBERS) ? Stream.of(Extra.MEMBERS.label()) : Stream.empty();
        return Stream.concat(members, options.stream()).toList();
    }

    public boolean hasOption(Extra option) {
        return option == Extra.MEMBERS ? setup.voters() > 0 : options.contains(option.label());
    }

    @Override
    public boolean hasOptions() {
        return !options.isEmpty();
    }

    @Override
    public Setup setup() {
        return setup;
    }

    @Override
    public Network<NetworkMessage> links() {
        return network.links;
    }

    @Override
    public boolean isUp(int node) {
        return node <= nodes.size() && node(node).isUp();
    }

    @Override
    public boolean leads(int node) {
        return isUp(node) && node(node).leads();
    }

    @Override
    public long currentTerm(int node) {
        return isUp(node) ? node(node).currentTerm() : 0;
    }

    @Override
    public long commitIndex(int node) {
        return isUp(node) ? node(node).commitIndex() : 0;
    }

    @Override
    public int lastIndex(int node) {
        return isUp(node) ? node(node).lastIndex() : 0;
    }

    @Override
    public List<List<String>> voters(int node) {
        return node(node).voters().sets();
    }

    /** Compares the last entries, which is enough by the Log Matching Property. */
    @Override
    public boolean haveSameLog(int node, int other) {
        int last = lastIndex(node);
        return last == lastIndex(other)
                && node(node).termAt(last) == node(other).termAt(last);
    }
}
