package dev.checkedraft.drive.port;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.Count;
import dev.checkedraft.drive.DrivenNode;
import dev.checkedraft.drive.Level;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.drive.RunAborted;
import dev.checkedraft.drive.RunHistory;
import dev.checkedraft.drive.port.PortAdapter.SharedState;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.NodeNames;
import dev.checkedraft.port.PortMessage;
import dev.checkedraft.port.PortText;
import dev.checkedraft.port.StartInput;
import dev.checkedraft.port.StateReport;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.ChangeVoters;
import dev.checkedraft.schedule.Decision.Compact;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.Heartbeat;
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.Decision.Transfer;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.validate.ServerView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Drives one node of a port: sends it inputs, checks its answers and converts them to trace events. A port need not
 * report its state, so the state comes from the spec for as long as trace validation lasts.
 */
final class PortNode extends DrivenNode {
    /** The {@code sendLimit} (messages sent before the node crashes) that means no crash. */
    private static final int NO_CRASH = Integer.MAX_VALUE;

    private final PortConnection connection;
    private final SharedState shared;
    /** Whether the process was started for this run only. */
    private final boolean isFresh;

    private final NodeNames names;
    private final PortState state;
    private final AnswerChecks checks;
    private boolean isUp = false;

    // The timer and feature checks are recreated at each start.
    private TimingCheck timing;
    private OptionChecks options;

    PortNode(ClusterRun run, int number, PortConnection connection, SharedState shared, boolean isFresh) {
        super(run, number);
        this.connection = connection;
        this.shared = shared;
        this.isFresh = isFresh;
        this.names = new NodeNames(run.setup().names());
        this.state = new PortState(run.setup(), shared.applied());
        this.checks = new AnswerChecks(run, NodeIds.name(number), state, shared.sent());
        this.timing = new TimingCheck(run, number);
        this.options = new OptionChecks(run, number);
    }

    private Answer ask(String input, Map<String, ?> fields) {
        List<String> servers = NodeIds.names(run.setup().nodes());
        context.setActiveNode(name);
        context.count(Count.INPUTS);
        return connection.ask(input, fields, names, servers).withoutOwnMatchIndex(name);
    }

    // Start and end ---------------------------------------------------------------------------------------------------

    @Override
    protected void restart() {
        connection.ensureProcess(false);
        start();
    }

    void start() {
        List<String> with = run.enabledOptions();
        Map<String, Object> start = StartInput.of(run.setup().config(number));
        start.put("durable", state.durable().fields());
        if (!with.isEmpty()) {
            start.put("with", with);
        }
        if (run.hasOption(Extra.MEMBERS)) {
            start.put("voters", run.setup().firstVoters().sets());
        }
        Answer answer = ask("start", start);
        run.recordAnswer(answer);
        checks.checkStart(answer, with);
        connection.onStarted(answer);
        isUp = true;
        timing = new TimingCheck(run, number);
        options = new OptionChecks(run, number);
        traceRestart(answer);
        monitor.machines().startsWith(number, state.snapshotIndex());
    }

    private void traceRestart(Answer answer) {
        StateReport fullState = state.restart(answer);
        monitor.machines().restarted(number);
        monitor.onState(this, state.reported());
        checker.check(
                () -> shared.trace().feed(new TraceEvent(Action.RESTART, name, null, null, null, fullState.fields())));
    }

    @Override
    protected void crash() {
        isUp = false;
    }

    /** If the process was started for this run only, ends it and checks that it wrote no unsolicited output. */
    @Override
    protected void finish() throws InterruptedException {
        RunAborted unsolicited = isFresh ? connection.findUnsolicitedLine(null) : null;
        if (unsolicited != null) {
            throw unsolicited;
        }
    }

    @Override
    protected Failure findRootCause(Failure failure) throws InterruptedException {
        RunAborted unsolicited = failure.kind().isOfAnAnswer() ? connection.findUnsolicitedLine(failure.kind()) : null;
        return unsolicited == null ? failure : context.failed(unsolicited).failure();
    }

    // Inputs ----------------------------------------------------------------------------------------------------------

    @Override
    protected boolean handle(Input input, @Nullable NetworkMessage message, Decision decision) {
        Voters nextVoters = input instanceof ChangeVoters change ? nextVoters(change) : null;
        if (input instanceof Compact && state.applied() <= state.snapshotIndex()) {
            return false;
        }
        Exchange exchange = exchange(input, message == null ? PortMessage.NONE : message.message(), nextVoters);
        int sendLimit = decision instanceof CrashDuring crash ? crash.sent() : NO_CRASH;
        if (sendLimit == CrashDuring.BEFORE_PERSISTING) {
            return true;
        }
        Answer answer = exchange.answer();
        run.record().add(() -> describeEffects(answer));
        run.record()
                .markActivity(checks.startsElection(answer), !answer.messages().isEmpty());
        check(exchange, sendLimit);
        isUp = decision instanceof Input; // otherwise it crashes, and must not receive the messages below
        deliverOptionMessages();
        return true;
    }

    @Override
    protected void endFaults() {
        shared.optionMessages().endFaults();
    }

    /** Delivers the optional-feature messages due in this step, except to nodes that are down. */
    private void deliverOptionMessages() {
        PortMessage message;
        while ((message = shared.optionMessages().next(context.step() - 1)) != null) {
            PortNode to = shared.nodes().get(NodeIds.number(message.to()) - 1);
            if (to.isUp) {
                Exchange exchange = to.exchange(new Timeout(to.number), message, null);
                run.record().add(() -> List.of(describe(exchange)));
                run.runSideEffect(to, () -> to.check(exchange, NO_CRASH));
            }
        }
    }

    private Exchange exchange(Input input, PortMessage message, @Nullable Voters nextVoters) {
        Answer answer;
        if (!message.isNone()) {
            answer = ask("message", message.fields());
        } else if (nextVoters != null) {
            answer = ask("changeVoters", Map.of("voters", nextVoters.sets()));
        } else {
            answer = switch (input) {
                case Propose propose -> ask("propose", Map.of("value", TestValues.expand(propose.value())));
                case Transfer transfer -> ask("transfer", Map.of("to", NodeIds.name(transfer.to())));
                case Read _ -> ask("read", Map.of("id", run.record().id));
                case Compact _ -> ask("compact", Map.of("index", state.applied()));
                case Tick _ -> ask("tick", Map.of());
                case Timeout _ -> ask("electionTimeout", Map.of());
                case Heartbeat _ -> ask("heartbeat", Map.of());
                default -> throw new IllegalStateException("a port has no input for " + input);
            };
        }
        run.recordAnswer(answer);
        return new Exchange(input, message, nextVoters, run.record().id, answer);
    }

    /**
     * The next configuration in a membership change. If the change needs joint consensus, this first checks that the
     * node rejects a direct change.
     */
    private Voters nextVoters(ChangeVoters change) {
        Voters current = voters();
        Voters target = Voters.of(change.names());
        if (!current.overlap(target) && checker.isValidating()) {
            expectRejection(
                    "a direct membership change from " + current + " to " + target
                            + " (their quorums need not overlap)",
                    "changeVoters",
                    Map.of("voters", target.sets()));
        }
        return current.next(change.names());
    }

    @Override
    protected void sendSlice(AppendEntries slice) {
        run.record().add(() -> List.of("AppendEntries " + PortText.fields(slice.fields())));
        // A port must handle any slice, but its own leader may never send this one, so cap later findings at "unsafe".
        context.findings().capGrades(Grade.UNSAFE);
        send(new PortMessage(slice.fields()), true, PortMessage.NONE);
    }

    // Invalid inputs --------------------------------------------------------------------------------------------------

    @Override
    protected void checkInvalidInputs() {
        int nodes = run.setup().nodes();
        expectRejection(
                "a message from an unknown server", "message", new RequestVote(1, "stranger", name, 0, 0).fields());
        if (nodes > 2) {
            Message misdirected = new RequestVote(1, NodeIds.name(nodes), NodeIds.name(2), 0, 0);
            expectRejection("a message addressed to another server", "message", misdirected.fields());
        }
        if (run.level() != Level.ELECTION) {
            expectRejection("a proposal while it was not the leader", "propose", Map.of("value", "probe"));
        }
    }

    /**
     * Sends a leader inputs that it must reject. Java ports are exempt, since copies of the test kit's template lack one
     * of the rejections.
     */
    @Override
    protected void checkRecoveredLeader() {
        if (!connection.process.isOperatingSystemProcess()) {
            return;
        }
        expectRejection("a proposal of an empty value", "propose", Map.of("value", ""));
        if (run.setup().nodes() > 1) {
            Message fromSecondLeader =
                    new AppendEntries(currentTerm(), NodeIds.name(number == 1 ? 2 : 1), name, 0, 0, List.of(), 0);
            expectRejection(
                    "an AppendEntries from another leader of its own term", "message", fromSecondLeader.fields());
        }
    }

    /** Checks that the node rejects an input, and does nothing else. */
    private void expectRejection(String inputText, String input, Map<String, ?> fields) {
        String complaint = "accepted " + inputText + ", which it must reject with an error";
        Answer answer;
        try {
            answer = ask(input, fields);
        } catch (RunAborted e) {
            // The answer may be malformed because the input was invalid.
            throw e.kind() == Failure.Kind.MALFORMED ? context.failed(e, "likely: it " + complaint) : e;
        }
        if (answer.error() == null) {
            throw RunAborted.misbehaved(complaint);
        }
        checks.checkUnchanged(answer, "rejected " + inputText);
    }

    // Answers ---------------------------------------------------------------------------------------------------------

    /** Checks an answer against the protocol, the spec, the feature rules and the timers, and sends its messages. */
    private void check(Exchange exchange, int sendLimit) {
        ServerView before = specState();
        int committedBefore = shared.applied().size();
        if (exchange.isRejected()) {
            checks.checkRejection(exchange);
        } else if (exchange.answer().action() == Action.RESTART) {
            checks.checkAction(exchange);
            traceRestart(exchange.answer());
        } else {
            processAnswer(exchange, sendLimit);
        }
        if (checker.isValidating()) {
            checker.check(() -> checkState(exchange, before, committedBefore, sendLimit == NO_CRASH));
        }
        if (exchange.answer().action() == Action.RESTART) {
            options = new OptionChecks(run, number);
        }
        if (sendLimit == NO_CRASH) {
            for (PortMessage message : exchange.optionMessages()) {
                shared.optionMessages().send(message, context.step() - 1, run.record().id);
            }
        }
    }

    /** Checks reads, persistence, features and timers. {@code survives} is false if the node crashes in this step. */
    private void checkState(Exchange exchange, @Nullable ServerView before, int committedBefore, boolean survives) {
        options.reads.checkResults(exchange, committedBefore, state.applied());
        ServerView after = specState();
        if (after != null && run.level() == Level.ALL) {
            state.checkPersisted(after);
        }
        if (before == null || after == null) {
            options.stopChecking();
            return;
        }
        options.check(exchange, before, after, connection.mustAcceptProposals());
        if (survives) {
            timing.check(exchange, before, after);
        }
    }

    private void processAnswer(Exchange exchange, int sendLimit) {
        Answer answer = exchange.answer();
        if (exchange.input() instanceof Read) {
            monitor.onReadStart(this, String.valueOf(exchange.step()));
        } else if (exchange.input() instanceof Propose propose) {
            monitor.onPropose(this, TestValues.expand(propose.value()));
        }
        Action action = checker.checkAndGet(() -> checks.checkAction(exchange));
        state.persist(answer.persist());
        state.report(answer);
        checker.check(() -> trace(exchange, action));
        if (exchange.received().snapshot() != null) {
            monitor.machines().snapshots().onPersist(number, state.snapshotIndex());
        }
        // Apply before sending, since a sent snapshot may include entries that were applied in this step.
        LogChange apply = answer.apply();
        if (apply != null) {
            apply(apply);
        }
        int sentCount = 0;
        for (PortMessage message : exchange.messages()) {
            send(message, sentCount++ < sendLimit, exchange.received());
        }
        answer.reads().forEach(read -> monitor.onReadResult(this, String.valueOf(read), state.applied(), 0, null));
        if (sendLimit == NO_CRASH) {
            monitor.onState(this, state.reported());
        }
    }

    private void trace(Exchange exchange, @Nullable Action action) {
        PortMessage sentFields = checks.checkSent(exchange, action);
        if (action != null) {
            String value = exchange.input() instanceof Propose propose ? TestValues.expand(propose.value()) : null;
            TraceEvent event = new TraceEvent(
                    action,
                    name,
                    exchange.kind() == null ? null : exchange.received().traceFields(shared.applied()),
                    sentFields == null ? null : sentFields.fields(),
                    value,
                    tracedState(exchange.answer()).fields());
            Voters next = exchange.voters();
            shared.trace().feed(next == null ? event : event.withVoters(next));
        }
    }

    private void apply(LogChange apply) {
        checker.check(() -> state.checkApplied(apply, run.level() == Level.ALL));
        long index = apply.from();
        for (Entry entry : apply.entries()) {
            state.apply(index, entry);
            monitor.onApply(this, index++, entry.term(), entry.value(), null);
        }
    }

    /** The state for a trace event: the reported fields, plus the persisted log if none was reported. */
    private StateReport tracedState(Answer answer) {
        StateReport reported = new StateReport(answer.state());
        LogChange log = answer.persist().snapshot() == null ? answer.persist().log() : state.wholeLog();
        // In runs with crashes, the port must report what it persists, so no report means an unchanged log.
        if (log == null && run.level() == Level.ALL) {
            log = new LogChange(state.lastIndex() + 1L, List.of());
        }
        return log == null ? reported : reported.withDefaultLog(log);
    }

    /**
     * Sends a message, unless a crash suppresses it. An AppendEntries is also traced as a separate spec step.
     *
     * @param handled the message that the node is handling; empty if there is none
     */
    private void send(PortMessage message, boolean isTransmitted, PortMessage handled) {
        MessageKind kind = message.kind();
        if (kind == MessageKind.APPEND_ENTRIES) {
            if (run.level() == Level.ELECTION) {
                return;
            }
            state.onAppendEntriesSent(message.term());
            checker.check(() -> traceAppendEntries(message));
        } else if (isTransmitted) {
            shared.sent().add(message);
        }
        String to = message.to();
        if (isTransmitted && !to.equals(name)) {
            monitor.onSend(this, to, message.reported(), handled.reported());
            run.send(number, NodeIds.number(to), kind, message, message.fields());
        }
    }

    private void traceAppendEntries(PortMessage message) {
        Snapshot snapshot = message.snapshot();
        if (snapshot != null) {
            checks.checkSentSnapshot(snapshot);
        }
        shared.trace()
                .feed(new TraceEvent(
                        Action.SEND_APPEND_ENTRIES, name, message.traceFields(shared.applied()), null, null, Map.of()));
    }

    /** Describes the delivery of an optional-feature message. */
    private static String describe(Exchange exchange) {
        List<String> effects = describeEffects(exchange.answer());
        PortMessage message = exchange.received();
        return message.to() + " receives " + message.type() + " from " + exchange.from() + " " + message.text()
                + (effects.isEmpty() ? "" : ": " + String.join("; ", effects));
    }

    private static List<String> describeEffects(Answer answer) {
        if (answer.error() != null) {
            return List.of("rejects: " + PortText.value(answer.error()));
        }
        Answer.Persist persist = answer.persist();
        StringJoiner stored = new StringJoiner(", ", "persists ", "");
        Optional.ofNullable(persist.currentTerm()).ifPresent(term -> stored.add("currentTerm " + term));
        if (persist.saysVote()) {
            stored.add("votedFor " + PortText.value(Optional.ofNullable(persist.votedFor())));
        }
        Optional.ofNullable(persist.log()).ifPresent(log -> stored.add("log " + PortText.value(log)));
        Optional.ofNullable(persist.snapshot()).ifPresent(snapshot -> stored.add(PortText.value(snapshot)));
        List<String> effects = new ArrayList<>(persist.isNothing() ? List.of() : List.of(stored.toString()));
        Map<String, List<String>> sent = new LinkedHashMap<>();
        for (PortMessage message : PortMessage.all(answer.send())) {
            sent.computeIfAbsent(message.type() + " " + message.text(), same -> new ArrayList<>())
                    .add(message.to());
        }
        sent.forEach((what, to) -> effects.add("sends " + what + " to " + String.join(", ", to)));
        LogChange applied = answer.apply();
        if (applied != null) {
            effects.add("applies " + PortText.value(applied));
        }
        if (!answer.reads().isEmpty()) {
            effects.add("answers a read");
        }
        return Collections.unmodifiableList(effects);
    }

    // State -----------------------------------------------------------------------------------------------------------

    /** The node's spec state; null if it is down, validation has ended, or the state is ambiguous. */
    private @Nullable ServerView specState() {
        return isUp && checker.isValidating() ? shared.trace().view(name) : null;
    }

    /**
     * Reads a field of the node's spec state, or returns {@code ifUnknown} if the node is down or its state is
     * ambiguous. Once validation has ended, {@code fallback} supplies the value.
     */
    private <T> T fromSpec(Function<ServerView, T> field, T ifUnknown, Supplier<T> fallback) {
        if (!checker.isValidating()) {
            return fallback.get();
        }
        ServerView view = specState();
        return view == null ? ifUnknown : field.apply(view);
    }

    @Override
    protected boolean isUp() {
        return isUp;
    }

    @Override
    protected boolean leads() {
        return fromSpec(ServerView::leads, false, () -> isUp && state.appearsToLead());
    }

    @Override
    protected long currentTerm() {
        return fromSpec(ServerView::currentTerm, 0L, state::bestKnownTerm);
    }

    @Override
    public long reportedTerm() {
        return currentTerm();
    }

    @Override
    public boolean reportsLeadership() {
        return leads();
    }

    @Override
    public long commitIndex() {
        return fromSpec(view -> (long) view.commitIndex(), 0L, state::bestKnownCommitIndex);
    }

    @Override
    protected int lastIndex() {
        return fromSpec(ServerView::lastIndex, state.lastIndex(), state::lastIndex);
    }

    @Override
    protected List<Entry> entries(int after, int count) {
        return fromSpec(
                view -> view.entries(after, count), List.of(), () -> List.copyOf(log().subList(after, after + count)));
    }

    @Override
    public List<Entry> log() {
        return state.log();
    }

    @Override
    public Voters voters() {
        Voters first = run.setup().firstVoters();
        return fromSpec(view -> view.voters(first), first, () -> latestVoters(log(), first));
    }

    @Override
    protected RunHistory.State reportedState() {
        return new RunHistory.State(
                true,
                state.bestKnownTerm(),
                isUp && state.appearsToLead(),
                state.bestKnownCommitIndex(),
                state.bestKnownVote(),
                0,
                run.hasOption(Extra.MEMBERS) ? latestVoters(log(), run.initialVoters()) : run.initialVoters());
    }

    @Override
    protected boolean hasPendingRead() {
        return options.reads.isPending(run.record().id);
    }
}
