package dev.checkedraft.explain;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.SpecState;
import dev.checkedraft.replay.anyraft.AnyStep;
import dev.checkedraft.replay.anyraft.AnySteps;
import dev.checkedraft.replay.anyraft.AnySteps.AnyAction;
import dev.checkedraft.replay.anyraft.StepQuery;
import dev.checkedraft.replay.tlc.Agreement;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/**
 * Finds candidates for the cause of a divergence: the steps of the spec that come closest to the event, the messages
 * that it may have handled, and the events that may be missing before it. Searching for missing events is slow, so it
 * is done only on request.
 */
final class DivergenceCandidates {
    /** The maximum number of attempts to explain the event. */
    private static final int MAX_ATTEMPTS = 20;

    /**
     * The maximum number of steps examined per attempt. There may be many if the event does not report what it sent.
     */
    private static final int MAX_STEPS = 500;

    /** How many of the most recent messages to a server are tried as the input of a missing event. */
    private static final int MAX_MESSAGES = 300;

    /** The maximum number of missing steps to suggest. */
    private static final int MAX_MISSING_STEPS = 3;

    private final Divergence divergence;
    private final TraceEvent event;
    private final SpecEvaluator spec;
    private final TlcValues cluster;
    private final Agreement agreement;
    private final Value observes;
    final EventValues values;

    /** A cache: for each field name, whether AnyRaft.tla explains the event if that field is ignored. */
    private final Map<String, Boolean> explainedWithout = new HashMap<>();

    /**
     * An attempt to explain the event: one spec state before the event, and the steps of the event's action from there.
     *
     * @param before the state before, with {@code event} bound to the event and {@code messages} to the message assumed
     *     to have been handled
     * @param handled that message; null if the event handles none, or no matching message was sent
     * @param after the states after the action, none of which agrees with the event; empty if the action is not enabled
     * @param any the AnyRaft.tla action that was tried instead, if Raft.tla lacks the event's action or its step would
     *     mislead; otherwise null
     */
    record TriedStep(
            TLCState before,
            @Nullable SentMessage handled,
            List<TLCState> after,
            @Nullable AnyAction any) {}

    /**
     * A step that a server may have taken without reporting it.
     *
     * @param handled the message that the step would have handled; null if none
     */
    record MissingStep(Action action, String node, @Nullable SentMessage handled, TLCState after) {}

    DivergenceCandidates(Divergence divergence) {
        this.divergence = divergence;
        event = divergence.event();
        spec = divergence.spec();
        cluster = spec.cluster();
        agreement = new Agreement(cluster, divergence.observes());
        observes = cluster.observes(divergence.observes().stream()
                .filter(StateField.NAMES::contains)
                .collect(Collectors.toSet()));
        values = new EventValues(event, cluster);
    }

    /**
     * The attempts to explain the event from the states before it: at least one, and at most {@value #MAX_ATTEMPTS}.
     */
    List<TriedStep> attempts() {
        List<TriedStep> attempts = new ArrayList<>();
        for (SpecState state : divergence.states()) {
            List<@Nullable PackedMessage> inputs = inputs(state, MAX_ATTEMPTS);
            if (inputs.isEmpty()) {
                attempts.add(attempt(state, null));
            }
            inputs.forEach(input -> attempts.add(attempt(state, input)));
            if (attempts.size() >= MAX_ATTEMPTS) {
                break;
            }
        }
        return first(attempts, MAX_ATTEMPTS);
    }

    /**
     * Selects the differences from Raft.tla that cause the divergence, and drops those that are only design choices. A
     * difference is decisive if AnyRaft.tla explains the event once that field is ignored. If none is, all are
     * returned.
     */
    List<Difference> decisive(List<Difference> differences) {
        if (!divergence.any() || differences.size() < 2) {
            return differences;
        }
        List<Difference> decisive = differences.stream()
                .filter(difference ->
                        explainedWithout.computeIfAbsent(difference.baseField(), this::isExplainedWithout))
                .toList();
        return decisive.isEmpty() ? differences : decisive;
    }

    private boolean isExplainedWithout(String field) {
        for (SpecState before : first(divergence.states(), MAX_ATTEMPTS)) {
            for (PackedMessage packet : inputs(before, MAX_ATTEMPTS)) {
                if (!stepsWithout(field, before, packet).isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The states after steps of AnyRaft.tla that explain the event if a field is ignored. */
    private List<TLCState> stepsWithout(String field, SpecState before, @Nullable PackedMessage packet) {
        EventValues remaining = values.without(field, cluster);
        StepQuery query = query(remaining, before, packet, (after, message) -> cluster.replies(after, packet));
        return new AnySteps(query, false).find().stream().map(AnyStep::after).toList();
    }

    private StepQuery query(
            EventValues of, SpecState state, @Nullable PackedMessage packet, StepQuery.SentMessages sent) {
        return new StepQuery(spec, agreement, of, state.vars(), packet == null ? null : cluster.message(packet), sent);
    }

    /**
     * If the event handles a message that was never sent, the most similar message that was; otherwise null. That
     * message has the same kind, sender and recipient, and the most fields in common. Ties go to the most recent.
     */
    @Nullable
    SentMessage nearest() {
        PackedMessage pattern = neverSent();
        if (pattern == null) {
            return null;
        }
        PackedMessage nearest = null;
        int most = 0;
        PackedMessage all = anyOf(pattern.kind, pattern.get(PackedMessage.TO));
        for (PackedMessage packet : sent(all).toList()) {
            int common = packet.fieldsInCommon(pattern);
            int sender = pattern.get(PackedMessage.FROM);
            if (common > most && (sender == PackedMessage.UNKNOWN || sender == packet.get(PackedMessage.FROM))) {
                most = common;
                nearest = packet;
            }
        }
        return sentMessage(nearest);
    }

    /**
     * Single steps that would make the event valid if the trace had them before it; at most
     * {@value #MAX_MISSING_STEPS}.
     */
    List<MissingStep> missing() {
        PackedMessage pattern = neverSent();
        SpecState state = divergence.states().get(0);
        Stream<MissingStep> steps = pattern == null ? missingAtNode(state) : missingAtSender(state, pattern);
        return steps.limit(MAX_MISSING_STEPS).toList();
    }

    /** The known fields of the message that the event handled, if no such message was sent; otherwise null. */
    private @Nullable PackedMessage neverSent() {
        boolean isMissing = divergence.states().stream()
                .limit(MAX_ATTEMPTS)
                .allMatch(state -> inputs(state, 1).isEmpty());
        return isMissing ? values.handled : null;
    }

    /** The messages that the event may have handled in a state; a single null if it handles none. */
    private List<@Nullable PackedMessage> inputs(SpecState state, int limit) {
        PackedMessage handled = values.handled;
        return handled == null ? Collections.singletonList(null) : new ArrayList<>(candidates(state, handled, limit));
    }

    /** A pattern for all messages of a kind to a server. */
    private PackedMessage anyOf(PackedMessage.Kind kind, int receiver) {
        return cluster.pattern(kind, null).to(receiver);
    }

    /** The messages sent that agree with the known fields of a message, most recent first. */
    private Stream<PackedMessage> sent(PackedMessage pattern) {
        return divergence.sent().stream().filter(packet -> packet.agreesWith(pattern));
    }

    private List<PackedMessage> candidates(SpecState state, PackedMessage pattern, int limit) {
        // A completely known message occurs only once, so the search can stop at the first match.
        Stream<PackedMessage> everywhere = sent(pattern).limit(pattern.isComplete() ? 1 : limit);
        Stream<PackedMessage> onlyHere = state.onlyHere().stream().filter(packet -> packet.agreesWith(pattern));
        return Stream.concat(onlyHere, everywhere).limit(limit).toList();
    }

    private static <T> List<T> first(List<T> list, int count) {
        return list.subList(0, Math.min(count, list.size()));
    }

    private TriedStep attempt(SpecState state, @Nullable PackedMessage packet) {
        TLCState before = bind(event, state.vars(), packet);
        SentMessage handled = sentMessage(packet);
        if (event.action().raft() == null) {
            AnySteps steps = anySteps(state, packet);
            // An Ignore event changes nothing, so it is compared with the state before it.
            List<TLCState> after =
                    event.action() == TraceAction.IGNORE && divergence.any() ? List.of(before) : steps.others();
            return new TriedStep(before, handled, first(after, MAX_STEPS), steps.first());
        }
        List<TLCState> raised =
                restartsInNextTerm(state) ? anySteps(state, null).others() : List.of();
        List<TLCState> after =
                raised.isEmpty() ? spec.enumeratedSteps(event.action().label(), before) : raised;
        List<TLCState> closer = closerSteps(state, packet);
        if (!closer.isEmpty() || (hasOtherQuorums() && after.stream().anyMatch(step -> agrees(before, step)))) {
            AnyAction any = anySteps(state, packet).first();
            return new TriedStep(before, handled, first(closer, MAX_STEPS), any);
        }
        return new TriedStep(before, handled, first(after, MAX_STEPS), null);
    }

    /**
     * AnyRaft.tla steps that match the event except for one field on which Raft.tla's step would mislead: the commit
     * index if the quorums differ from Raft.tla's, or the voters after a restart.
     */
    private List<TLCState> closerSteps(SpecState state, @Nullable PackedMessage packet) {
        List<TLCState> steps = hasOtherQuorums() ? stepsWithout("commitIndex", state, packet) : List.of();
        // The voters after a restart depend on which entries the crash has lost, and Raft.tla loses none.
        boolean restarts = divergence.any() && !spec.isFixed() && event.action().is(Action.RESTART);
        return steps.isEmpty() && restarts ? stepsWithout(TraceEvent.VOTERS, state, packet) : steps;
    }

    /** Whether the trace uses other quorums or membership rules than Raft.tla, whose steps would then mislead. */
    private boolean hasOtherQuorums() {
        boolean isAsInRaft = spec.isFixed()
                ? spec.hasMajorities()
                : spec.membership().onAppend() && spec.membership().quorums().isEmpty();
        return divergence.any() && !isAsInRaft;
    }

    private boolean agrees(TLCState before, TLCState after) {
        return Differences.of(divergence, before, after, false).isEmpty();
    }

    /** Tries all steps of AnyRaft.tla for the event. */
    private AnySteps anySteps(SpecState state, @Nullable PackedMessage packet) {
        AnySteps steps = new AnySteps(query(values, state, packet, (after, message) -> List.of()), true);
        steps.find();
        return steps;
    }

    /**
     * Whether the event is a Restart that raises the term by 1, as after a crash during an election. Only AnyRaft.tla
     * allows that.
     */
    private boolean restartsInNextTerm(SpecState state) {
        return divergence.any()
                && event.action().is(Action.RESTART)
                && values.reported().state().currentTerm() == Variables.term(state.vars(), values.node) + 1;
    }

    private TLCState bind(TraceEvent step, TLCState state, @Nullable PackedMessage packet) {
        Value set =
                packet == null ? SetEnumValue.EmptySet : new SetEnumValue(new Value[] {cluster.message(packet)}, true);
        return Variables.bind(state, cluster.event(step, observes, packet == null), set);
    }

    private @Nullable SentMessage sentMessage(@Nullable PackedMessage packet) {
        if (packet == null) {
            return null;
        }
        TraceLocation sentAt = packet.sentAt;
        if (sentAt == null) {
            throw new IllegalStateException("a message that was never sent");
        }
        return new SentMessage(cluster.fields(packet), sentAt);
    }

    /** The steps that {@code node} could have taken in a state of the spec. */
    private List<MissingStep> possibleSteps(String node, SpecState state) {
        List<MissingStep> steps = new ArrayList<>();
        for (Action action : Action.OF_RAFT) {
            PackedMessage.Kind kind = EventValues.handledBy(action);
            if (kind != null) {
                for (PackedMessage packet : candidates(state, anyOf(kind, cluster.indexOf(node)), MAX_MESSAGES)) {
                    addSteps(steps, action, node, state, packet);
                }
            }
        }
        addSteps(steps, Action.START_ELECTION, node, state, null);
        addSteps(steps, Action.RESTART, node, state, null);
        return steps;
    }

    private void addSteps(
            List<MissingStep> steps, Action action, String node, SpecState state, @Nullable PackedMessage packet) {
        TraceEvent unreported = new TraceEvent(action, node, null, null, null, Map.of());
        for (TLCState after : spec.enumeratedSteps(action.label(), bind(unreported, state.vars(), packet))) {
            steps.add(new MissingStep(action, node, sentMessage(packet), after));
        }
    }

    /** Unreported steps of the event's node that would make the event valid. */
    private Stream<MissingStep> missingAtNode(SpecState state) {
        if (event.action().raft() == null) {
            return Stream.empty();
        }
        List<@Nullable PackedMessage> packets = inputs(state, 5);
        return possibleSteps(event.node(), state).stream().filter(step -> wouldExplain(packets, step));
    }

    /**
     * Whether the event is valid after this missing step. A step that handles the same message as the event does not
     * count, since it would trivially explain any event that fails to report a change.
     */
    private boolean wouldExplain(List<@Nullable PackedMessage> packets, MissingStep step) {
        for (PackedMessage packet : packets) {
            if (packet != null && Objects.equals(sentMessage(packet), step.handled)) {
                continue;
            }
            TLCState before = bind(event, step.after, packet);
            if (spec.enumeratedSteps(event.action().label(), before).stream()
                    .anyMatch(after -> agrees(before, after))) {
                return true;
            }
        }

        return false;
    }

    /** Unreported steps of the sender that would have sent the message. */
    private Stream<MissingStep> missingAtSender(SpecState state, PackedMessage pattern) {
        if (pattern.get(PackedMessage.FROM) == PackedMessage.UNKNOWN) {
            return Stream.empty();
        }
        String sender = cluster.servers().get(pattern.get(PackedMessage.FROM));
        Stream<MissingStep> steps = possibleSteps(sender, state).stream()
                .filter(step -> cluster.packets(step.after).stream().anyMatch(packet -> packet.agreesWith(pattern)));
        MissingStep send = new MissingStep(Action.SEND_APPEND_ENTRIES, sender, null, state.vars());
        return canSend(sender, state, pattern) ? Stream.concat(Stream.of(send), steps) : steps;
    }

    private boolean canSend(String sender, SpecState state, PackedMessage message) {
        if (message.kind != PackedMessage.Kind.APPEND_ENTRIES || !message.isComplete()) {
            return false;
        }
        TraceEvent send =
                new TraceEvent(Action.SEND_APPEND_ENTRIES, sender, cluster.fields(message), null, null, Map.of());
        TLCState before = bind(send, state.vars(), null);
        return spec.enumeratedSteps(Action.SEND_APPEND_ENTRIES.label(), before).stream()
                .anyMatch(after -> cluster.packets(after).contains(message));
    }
}
