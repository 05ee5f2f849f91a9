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
 * Checks for the {@link Explorer} that a single step of the Java core is allowed by {@code spec/Raft.tla}, or by {@code
 * spec/RaftMembership.tla} if the voters may change.
 *
 * <p>It converts the step to trace events and the server's previous state to a TLC state, and then evaluates the spec
 * as trace validation does. The other servers keep their initial states, because a step reads and changes only one
 * server's variables, handles at most one message, and adds the messages that it sends.
 */
final class SpecStepCheck implements StepCheck {
    private final SpecEvaluator spec;
    private final TlcValues tlcValues;

    SpecStepCheck(Bounds bounds) {
        spec = SpecEvaluator.of(bounds.setup().traceHeader(Map.of(), Set.of()));
        tlcValues = spec.cluster();
        // The user may have edited the spec. Refuse edits that invalidate the assumptions of the exploration.
        spec.requireLocalActions("the exploration");
        spec.modules().require("initial-state");
        EditedProperties.of(spec).requireUnedited("the exploration has only the original properties: run `raft fuzz`");
    }

    @Override
    public @Nullable String mismatch(
            RaftNode before, @Nullable String value, @Nullable Message message, RaftNode after, Ready ready) {
        String addressError = checkAddresses(before, message, ready);
        if (addressError != null) {
            return addressError;
        }
        for (TraceEvent event : traceEvents(before, value, message, after, ready)) {
            // In the spec, sending AppendEntries is a separate action, which starts from the state after the step.
            boolean isSend = event.action().is(Action.SEND_APPEND_ENTRIES);
            String mismatch = specMismatch(specStateBefore(isSend ? after : before, event), event);
            if (mismatch != null) {
                return event.action().label() + " is not a step of the spec: " + mismatch;
            }
        }
        return null;
    }

    /**
     * Describes what is wrong with the senders and recipients of a step's messages; null if nothing is. The spec check
     * cannot see this: a trace event names the recipient only for AppendEntries, and stores one body for all other
     * messages of a step.
     */
    private static @Nullable String checkAddresses(RaftNode before, @Nullable Message message, Ready ready) {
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
        long distinctBodies = sent.stream()
                .map(m -> NamedFields.keepCommon(m.fields()))
                .distinct()
                .count();
        boolean isFromSelf = ready.messages().stream().allMatch(m -> m.from().equals(before.id()));
        return isFromSelf && distinctBodies <= 1 ? null : before.id() + " sends " + ready.messages();
    }

    /**
     * Checks that the core starts an election or accepts a proposal exactly when the spec allows it. SendAppendEntries
     * is not checked: the spec's leader may send any range of its log with any commit index up to its own, whereas the
     * core sends only entries from nextIndex on, up to the configured maximum, with its actual commit index.
     */
    @Override
    public @Nullable String missingAction(RaftNode node) {
        for (Action action : List.of(Action.START_ELECTION, Action.PROPOSE)) {
            String value = action == Action.PROPOSE ? LocalSteps.VALUE : null;
            TraceEvent event = new TraceEvent(action, node.id(), null, null, value, Map.of());
            boolean allowed = !spec.enumeratedSteps(action.label(), specStateBefore(node, event))
                    .isEmpty();
            if (allowed != coreTakesAction(node.copy(), value)) {
                return "the spec " + (allowed ? "allows " : "forbids ") + action.label() + " of a " + node.role()
                        + ", the core does not";
            }
        }
        return null;
    }

    /** Whether the core accepts a proposal or, if the value is null, starts an election. */
    private static boolean coreTakesAction(RaftNode node, @Nullable String value) {
        try {
            Ready ready = value == null ? node.startElection() : node.propose(value);
            return ready.action() != null;
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            return false; // the core rejected the input, or threw, which the explorer reports when it takes this step
        }
    }

    /** The step as trace events, with the server's whole state in each. */
    private static List<TraceEvent> traceEvents(
            RaftNode before, @Nullable String value, @Nullable Message message, RaftNode after, Ready ready) {
        List<TraceEvent> events = new ArrayList<>();
        new Tracer(before.id(), before.config().peers(), events::add).handled(after, message, value, ready);
        Map<String, Object> fullState = stateFields(after);
        events.replaceAll(e ->
                new TraceEvent(e.action(), e.node(), e.msg(), e.sent(), e.value(), e.voters(), fullState, Set.of()));
        return events;
    }

    private static Map<String, Object> stateFields(RaftNode node) {
        return StateFields.of(node, node.config().peers())
                .log(new LogChange(1, node.log()))
                .map();
    }

    // States and steps of the spec ------------------------------------------------------------------------------------

    /** Describes how an event differs from the steps that the spec allows in this state; null if it is one of them. */
    private @Nullable String specMismatch(TLCState specState, TraceEvent event) {
        boolean hasMembershipChanges = !spec.isFixed();
        if (hasMembershipChanges || spec.hasEditedActions()) {
            return matchesSpecStep(specState, event)
                    ? null
                    : "the spec does not allow this " + event.action().label() + " in this state";
        }
        if (!spec.stepsByTlc(specState).isEmpty()) {
            return null;
        }
        List<TLCState> allowed = spec.enumeratedSteps(event.action().label(), specState);
        return allowed.isEmpty()
                ? "the spec does not allow " + event.action().label() + " in this state"
                : "the spec's " + event.action().label() + " leads to a different state: " + allowed.get(0);
    }

    /** Whether a spec step from this state matches the event. The comparison is in Java, as in trace validation. */
    private boolean matchesSpecStep(TLCState before, TraceEvent event) {
        EventValues values = new EventValues(event, tlcValues);
        SetEnumValue messages = Variables.messages(before);
        RecordValue handled = messages.size() == 0 ? null : (RecordValue) messages.elems.elementAt(0);
        Agreement agreement = new Agreement(tlcValues, Set.of());
        for (TLCState after : spec.steps(
                values, before, handled, new ReplayTool.Visits(spec.branches().size()))) {
            List<PackedMessage> sent = new ArrayList<>();
            SetEnumValue messagesAfter = Variables.messages(after);
            for (int k = 0; k < messagesAfter.elems.size(); k++) {
                RecordValue message = (RecordValue) messagesAfter.elems.elementAt(k);
                if (handled == null || !message.equals(handled)) {
                    sent.add(tlcValues.packet(message));
                }
            }
            if (agreement.holds(values, before, after, sent) && hasExpectedRecipients(values, sent)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the spec sends to the servers that {@link #checkAddresses} expects. An edited spec may not. */
    private boolean hasExpectedRecipients(EventValues values, List<PackedMessage> sent) {
        List<Integer> actual = sent.stream()
                .map(message -> message.get(PackedMessage.TO))
                .sorted()
                .toList();
        PackedMessage handled = values.handled;
        return sent.stream().allMatch(message -> message.get(PackedMessage.FROM) == values.nodeIndex)
                && switch (values.event.action()) {
                    case START_ELECTION ->
                        actual.equals(IntStream.range(0, tlcValues.servers().size())
                                .filter(server -> server != values.nodeIndex)
                                .boxed()
                                .toList());
                    case HANDLE_REQUEST_VOTE, HANDLE_APPEND_ENTRIES ->
                        handled != null && actual.equals(List.of(handled.get(PackedMessage.FROM)));
                    case SEND_APPEND_ENTRIES -> actual.size() == 1;
                    default -> actual.isEmpty();
                };
    }

    /** The spec state in which to evaluate an event. Its network holds only the message that the event handles. */
    private TLCState specStateBefore(RaftNode before, TraceEvent event) {
        Value messages = SetEnumValue.EmptySet;
        Map<String, Object> msg = event.msg();
        TraceMessage kind = msg == null ? null : TraceMessage.named(String.valueOf(msg.get("type")));
        if (kind != null && !event.action().is(Action.SEND_APPEND_ENTRIES)) {
            PackedMessage packet = tlcValues.pattern(PackedMessage.Kind.of(kind), msg);
            messages = new SetEnumValue(new Value[] {tlcValues.message(packet)}, true);
        }
        return Variables.bind(
                initialStateWith(event.node(), stateFields(before)),
                tlcValues.event(event, tlcValues.observes(Set.of()), true),
                messages);
    }

    /** The spec's initial state, with one server's variables replaced by these fields. */
    private TLCState initialStateWith(String node, Map<String, Object> fields) {
        TLCState state = spec.initial().copy();
        // This Restart event is never checked. It only serves to convert the fields to TLC values.
        TraceEvent restart = new TraceEvent(Action.RESTART, node, null, null, null, fields);
        Value reported = Variables.at(tlcValues.event(restart, tlcValues.observes(Set.of()), false), "state");
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            String name = field.getKey();
            Value byServer = Variables.value(state, name);
            Value value = Variables.at(reported, name);
            if (field.getValue() instanceof LogChange) {
                value = Variables.at(value, "entries");
            } else if (field.getValue() instanceof Map<?, ?> indexes) {
                Value byPeer = Variables.at(byServer, node);
                for (Object peer : indexes.keySet()) {
                    byPeer = except(byPeer, String.valueOf(peer), Variables.at(value, String.valueOf(peer)));
                }
                value = byPeer;
            }
            state.bind(UniqueString.uniqueStringOf(name), except(byServer, node, value));
        }
        return state;
    }

    /** The TLA+ expression {@code [function EXCEPT ![argument] = value]}. */
    private static Value except(Value function, String argument, Value value) {
        return function.takeExcept(new ValueExcept(new Value[] {new StringValue(argument)}, value));
    }
}
