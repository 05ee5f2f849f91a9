package dev.checkedraft.conform.explore;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.NamedFields;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.replay.safety.EditedProperties;
import dev.checkedraft.replay.tlc.Agreement;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceMessage;
import dev.checkedraft.trace.Tracer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.tool.impl.ReplayTool;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueExcept;
import util.UniqueString;

/**
 * Checks single steps of the Java core against {@code spec/Raft.tla}, or against {@code spec/RaftMembership.tla} if the
 * voters may change, with the evaluator used for traces. The rest of the cluster is not needed, because a step reads
 * and changes only the server's own variables, handles one message, and adds the messages it sends.
 */
final class SpecStepCheck implements StepCheck {
    private final SpecEvaluator spec;
    private final TlcValues cluster;

    SpecStepCheck(Bounds bounds) {
        spec = SpecEvaluator.of(bounds.setup().traceHeader(Map.of(), Set.of()));
        cluster = spec.cluster();
        spec.requireLocalActions("the exploration");
        spec.modules().require("initial-state");
        EditedProperties.of(spec).requireUnedited("the exploration has only the original properties: run `raft fuzz`");
    }

    @Override
    public @Nullable String mismatch(
            RaftNode before, @Nullable String value, @Nullable Message message, RaftNode after, Ready ready) {
        String misaddressed = misaddressed(before, message, ready);
        if (misaddressed != null) {
            return misaddressed;
        }
        for (TraceEvent event : events(before, value, message, after, ready)) {
            // AppendEntries are sent after the rest of the step.
            boolean sends = event.action().is(Action.SEND_APPEND_ENTRIES);
            String mismatch = specMismatch(bind(sends ? after : before, event), event);
            if (mismatch != null) {
                return event.action().label() + " is not a step of the spec: " + mismatch;
            }
        }
        return null;
    }

    /**
     * Describes a message with a wrong recipient; null if there is none. Events contain the recipients of AppendEntries
     * only, so those of other messages are checked here.
     */
    private static @Nullable String misaddressed(RaftNode before, @Nullable Message message, Ready ready) {
        List<String> expected = List.of();
        if (ready.action() == Action.START_ELECTION) {
            expected = before.config().peers().stream().sorted().toList();
        } else if (message instanceof RequestVote || message instanceof AppendEntries) {
            expected = List.of(message.from());
        }
        List<Message> sent = ready.messages().stream()
                .filter(m -> !(m instanceof AppendEntries))
                .toList();
        List<String> actual = sent.stream().map(Message::to).sorted().toList();
        if (!actual.equals(expected)) {
            return before.id() + " sends to " + actual + ", but the spec sends to " + expected;
        }
        long contents = sent.stream()
                .map(m -> NamedFields.keepCommon(m.fields()))
                .distinct()
                .count();
        boolean own = ready.messages().stream().allMatch(m -> m.from().equals(before.id()));
        return own && contents <= 1 ? null : before.id() + " sends " + ready.messages();
    }

    /**
     * Checks the spec's actions that need no message. Sends of AppendEntries that the core deliberately never makes are
     * excluded: it sends only entries from a follower's nextIndex on, up to the configured maximum, with its own commit
     * index, whereas the spec's leader may send any slice with any lower commit index.
     */
    @Override
    public @Nullable String missingAction(RaftNode node) {
        for (Action action : List.of(Action.START_ELECTION, Action.PROPOSE)) {
            String value = action == Action.PROPOSE ? LocalSteps.VALUE : null;
            TraceEvent event = new TraceEvent(action, node.id(), null, null, value, Map.of());
            boolean allowed =
                    !spec.enumeratedSteps(action.label(), bind(node, event)).isEmpty();
            if (allowed != isTaken(node.copy(), value)) {
                return "the spec " + (allowed ? "allows " : "forbids ") + action.label() + " of a " + node.role()
                        + ", the core does not";
            }
        }
        return null;
    }

    private static boolean isTaken(RaftNode node, @Nullable String value) {
        try {
            Ready ready = value == null ? node.startElection() : node.propose(value);
            return ready.action() != null;
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            return false; // rejected, or the core failed, which its own step will report
        }
    }

    /** The step as trace events, with the server's whole state in each. */
    private static List<TraceEvent> events(
            RaftNode before, @Nullable String value, @Nullable Message message, RaftNode after, Ready ready) {
        List<TraceEvent> events = new ArrayList<>();
        new Tracer(before.id(), before.config().peers(), events::add).handled(after, message, value, ready);
        Map<String, Object> whole = state(after);
        events.replaceAll(
                e -> new TraceEvent(e.action(), e.node(), e.msg(), e.sent(), e.value(), e.voters(), whole, Set.of()));
        return events;
    }

    private static Map<String, Object> state(RaftNode node) {
        return StateFields.of(node, node.config().peers())
                .log(new LogChange(1, node.log()))
                .map();
    }

    // States and steps of the spec ------------------------------------------------------------------------------------

    /** Describes how an event differs from the steps that the spec allows in this state; null if it is one of them. */
    private @Nullable String specMismatch(TLCState bound, TraceEvent event) {
        if (!spec.isFixed() || spec.hasEditedActions()) {
            return isStep(bound, event)
                    ? null
                    : "the spec does not allow this " + event.action().label() + " in this state";
        }
        if (!spec.stepsByTlc(bound).isEmpty()) {
            return null;
        }
        List<TLCState> allowed = spec.enumeratedSteps(event.action().label(), bound);
        return allowed.isEmpty()
                ? "the spec does not allow " + event.action().label() + " in this state"
                : "the spec's " + event.action().label() + " leads to a different state: " + allowed.get(0);
    }

    /**
     * Compares a step like an event of a trace, for membership changes and edited actions.
     */
    private boolean isStep(TLCState before, TraceEvent event) {
        EventValues values = new EventValues(event, cluster);
        SetEnumValue messages = Variables.messages(before);
        RecordValue handled = messages.size() == 0 ? null : (RecordValue) messages.elems.elementAt(0);
        Agreement agreement = new Agreement(cluster, Set.of());
        for (TLCState after : spec.steps(
                values, before, handled, new ReplayTool.Visits(spec.branches().size()))) {
            List<PackedMessage> sent = new ArrayList<>();
            SetEnumValue all = Variables.messages(after);
            for (int k = 0; k < all.elems.size(); k++) {
                RecordValue message = (RecordValue) all.elems.elementAt(k);
                if (handled == null || !message.equals(handled)) {
                    sent.add(cluster.packet(message));
                }
            }
            if (agreement.holds(values, before, after, sent) && hasUsualRecipients(values, sent)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the spec sends to the servers that {@link #misaddressed} expects. An edited one may not. */
    private boolean hasUsualRecipients(EventValues values, List<PackedMessage> sent) {
        List<Integer> actual = sent.stream()
                .map(message -> message.get(PackedMessage.TO))
                .sorted()
                .toList();
        PackedMessage handled = values.handled;
        return sent.stream().allMatch(message -> message.get(PackedMessage.FROM) == values.nodeIndex)
                && switch (values.event.action()) {
                    case START_ELECTION ->
                        actual.equals(IntStream.range(0, cluster.servers().size())
                                .filter(server -> server != values.nodeIndex)
                                .boxed()
                                .toList());
                    case HANDLE_REQUEST_VOTE, HANDLE_APPEND_ENTRIES ->
                        handled != null && actual.equals(List.of(handled.get(PackedMessage.FROM)));
                    case SEND_APPEND_ENTRIES -> actual.size() == 1;
                    default -> actual.isEmpty();
                };
    }

    /** A state of the spec with this server, the event, and the message that the event handles. */
    private TLCState bind(RaftNode before, TraceEvent event) {
        Value messages = SetEnumValue.EmptySet;
        Map<String, Object> msg = event.msg();
        TraceMessage kind = msg == null ? null : TraceMessage.named(String.valueOf(msg.get("type")));
        if (kind != null && !event.action().is(Action.SEND_APPEND_ENTRIES)) {
            PackedMessage packet = cluster.pattern(PackedMessage.Kind.of(kind), msg);
            messages = new SetEnumValue(new Value[] {cluster.message(packet)}, true);
        }
        return Variables.bind(
                stateOf(event.node(), state(before)), cluster.event(event, cluster.observes(Set.of()), true), messages);
    }

    private TLCState stateOf(String node, Map<String, Object> fields) {
        TLCState state = spec.initial().copy();
        TraceEvent restart = new TraceEvent(Action.RESTART, node, null, null, null, fields);
        Value reported = Variables.at(cluster.event(restart, cluster.observes(Set.of()), false), "state");
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            String name = field.getKey();
            Value all = Variables.value(state, name);
            Value value = Variables.at(reported, name);
            if (field.getValue() instanceof LogChange) {
                value = Variables.at(value, "entries");
            } else if (field.getValue() instanceof Map<?, ?> indexes) {
                Value row = Variables.at(all, node);
                for (Object peer : indexes.keySet()) {
                    row = with(row, String.valueOf(peer), Variables.at(value, String.valueOf(peer)));
                }
                value = row;
            }
            state.bind(UniqueString.uniqueStringOf(name), with(all, node, value));
        }
        return state;
    }

    private static Value with(Value function, String argument, Value value) {
        return function.takeExcept(new ValueExcept(new Value[] {new StringValue(argument)}, value));
    }
}
