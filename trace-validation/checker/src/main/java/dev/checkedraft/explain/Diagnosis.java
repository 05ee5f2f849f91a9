package dev.checkedraft.explain;

import dev.checkedraft.core.Action;
import dev.checkedraft.judge.AnyAction;
import dev.checkedraft.judge.AnySteps;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.SpecState;
import dev.checkedraft.tlc.Agreement;
import dev.checkedraft.tlc.EventValues;
import dev.checkedraft.tlc.PackedMessage;
import dev.checkedraft.tlc.SpecEvaluator;
import dev.checkedraft.tlc.TlcValues;
import dev.checkedraft.tlc.Variables;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/**
 * Finds candidates for the cause of a divergence: the steps of the spec that come closest to the event, the messages
 * that it may have handled, and the events that may be missing before it. Searching for missing events is slow, so it
 * is done only on request.
 */
final class Diagnosis {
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

    /** The known fields of the message that the event handled; null if it handled none. */
    private final @Nullable PackedMessage handled;

    /** By the name of a difference: whether AnyRaft.tla explains the event if that field is ignored. */
    private final Map<String, Boolean> explainedWithout = new HashMap<>();

    Diagnosis(Divergence divergence) {
        this.divergence = divergence;
        event = divergence.event();
        spec = divergence.spec();
        cluster = spec.cluster();
        agreement = new Agreement(cluster, divergence.observes());
        observes = cluster.observes(divergence.observes().stream()
                .filter(StateField.NAMES::contains)
                .collect(Collectors.toSet()));
        handled = new EventValues(event, cluster).handled;
    }

    /**
     * The steps of the event's action, from the states that explain the events before; at least one, and only a few.
     */
    List<TriedStep> attempts() {
        List<TriedStep> attempts = new ArrayList<>();
        for (SpecState state : divergence.states()) {
            List<PackedMessage> candidates = handled == null ? List.of() : candidates(state, handled, MAX_ATTEMPTS);
            if (candidates.isEmpty()) {
                attempts.add(attempt(state, null));
            }
            candidates.forEach(candidate -> attempts.add(attempt(state, candidate)));
            if (attempts.size() >= MAX_ATTEMPTS) {
                break;
            }
        }
        return attempts.subList(0, Math.min(MAX_ATTEMPTS, attempts.size()));
    }

    /**
     * Selects the differences from Raft.tla that cause the divergence: if one of them is ignored, AnyRaft.tla explains
     * the event. Returns all differences if there is no such one.
     */
    List<Difference> decisive(List<Difference> differences) {
        if (!divergence.any() || differences.size() < 2) {
            return differences;
        }
        List<Difference> decisive = differences.stream()
                .filter(difference -> explainedWithout.computeIfAbsent(difference.field(), this::isExplainedWithout))
                .toList();
        return decisive.isEmpty() ? differences : decisive;
    }

    private boolean isExplainedWithout(String difference) {
        Map<String, Object> state = new HashMap<>(event.state());
        Map<String, Object> response = event.sent();
        Map<String, Object> sent = response == null ? null : new HashMap<>(response);
        Set<String> unknown = new HashSet<>(event.unknown());
        if (difference.startsWith("sent.") && sent != null) {
            sent.remove(difference.substring("sent.".length()));
        } else {
            String field = Explanation.field(difference);
            state.remove(field);
            unknown.add(field);
        }
        EventValues values = new EventValues(
                new TraceEvent(
                        event.action(), event.node(), event.msg(), sent, event.value(), event.voters(), state, unknown),
                cluster);
        for (SpecState before : divergence
                .states()
                .subList(0, Math.min(MAX_ATTEMPTS, divergence.states().size()))) {
            List<@Nullable PackedMessage> packets = new ArrayList<>();
            if (handled == null) {
                packets.add(null);
            } else {
                packets.addAll(candidates(before, handled, MAX_ATTEMPTS));
            }
            for (PackedMessage packet : packets) {
                RecordValue message = packet == null ? null : cluster.message(packet);
                AnySteps steps = new AnySteps(spec, agreement, values, before.vars(), message, false, (after, m) -> {
                    List<PackedMessage> responses = new ArrayList<>(cluster.packets(after));
                    responses.removeIf(each -> each.equals(packet));
                    return responses;
                });
                if (!steps.find().isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The most similar message that was sent, if the message that the event handled never was; otherwise null. */
    @Nullable
    SentMessage nearest() {
        return handled == null || wasSent(handled) ? null : nearest(handled);
    }

    /**
     * Single steps that would make the event valid if the trace had them before it; at most
     * {@value #MAX_MISSING_STEPS}.
     */
    List<MissingStep> missing() {
        List<MissingStep> steps = handled == null || wasSent(handled) ? missingAtNode() : missingAtSender(handled);
        return steps.subList(0, Math.min(MAX_MISSING_STEPS, steps.size()));
    }

    private boolean wasSent(PackedMessage pattern) {
        return divergence.states().stream()
                .limit(MAX_ATTEMPTS)
                .anyMatch(state -> !candidates(state, pattern, 1).isEmpty());
    }

    /** The messages sent that agree with the known fields of a message, most recent first. */
    private Stream<PackedMessage> sent(PackedMessage pattern) {
        return divergence.sent().stream().filter(packet -> packet.agreesWith(pattern));
    }

    private List<PackedMessage> candidates(SpecState state, PackedMessage pattern, int limit) {
        List<PackedMessage> candidates = new ArrayList<>();
        for (PackedMessage packet : state.onlyHere()) {
            if (packet.agreesWith(pattern)) {
                candidates.add(packet);
            }
        }
        // A completely known message occurs only once, so the search can stop at the first match.
        sent(pattern).limit(pattern.isComplete() ? 1 : limit).forEach(candidates::add);
        return candidates.subList(0, Math.min(limit, candidates.size()));
    }

    private TriedStep attempt(SpecState state, @Nullable PackedMessage packet) {
        TLCState before = bind(event, state.vars(), packet);
        List<TLCState> after;
        AnyAction any = null;
        if (event.action().raft() == null) {
            AnySteps steps = anySteps(state, packet);
            // An Ignore event changes nothing, so it is compared with the state before it.
            after = event.action() == TraceAction.IGNORE && divergence.any() ? List.of(before) : steps.others();
            any = steps.first();
        } else {
            List<TLCState> raised =
                    restartsInNextTerm(state) ? anySteps(state, null).others() : List.of();
            after = raised.isEmpty() ? spec.enumeratedSteps(event.action().label(), before) : raised;
        }
        return new TriedStep(
                spec, before, sentMessage(packet), after.subList(0, Math.min(MAX_STEPS, after.size())), any);
    }

    /** Tries all steps of AnyRaft.tla for the event. */
    private AnySteps anySteps(SpecState state, @Nullable PackedMessage packet) {
        RecordValue message = packet == null ? null : cluster.message(packet);
        EventValues values = new EventValues(event, cluster);
        AnySteps steps = new AnySteps(spec, agreement, values, state.vars(), message, true, (to, m) -> List.of());
        steps.find();
        return steps;
    }

    /** Whether the event is a restart after a crash in an election. AnyRaft.tla allows its term, unlike Raft.tla. */
    private boolean restartsInNextTerm(SpecState state) {
        return divergence.any()
                && event.action().is(Action.RESTART)
                && event.state().get("currentTerm") instanceof Long term
                && term == Variables.numberAt(state.vars(), "currentTerm", cluster.name(event.node())) + 1;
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

    /**
     * The message of the same kind and recipient with the most fields in common; the most recent if there are several.
     */
    private @Nullable SentMessage nearest(PackedMessage pattern) {
        PackedMessage all = cluster.pattern(pattern.kind, null).to(pattern.get(PackedMessage.TO));
        PackedMessage nearest = null;
        int most = 0;
        for (PackedMessage packet : sent(all).toList()) {
            int common = packet.fieldsInCommon(pattern);
            if (common > most) {
                most = common;
                nearest = packet;
            }
        }
        return sentMessage(nearest);
    }

    /** A step that a server may have taken without reporting it, and the state after it. */
    private record PossibleStep(MissingStep step, TLCState after) {}

    /** The steps that {@code node} could have taken in a state of the spec. */
    private List<PossibleStep> possibleSteps(String node, SpecState state) {
        List<PossibleStep> steps = new ArrayList<>();
        for (Action action : Action.OF_RAFT) {
            PackedMessage.Kind kind = EventValues.handledBy(action);
            if (kind != null) {
                PackedMessage all = cluster.pattern(kind, null).to(cluster.indexOf(node));
                for (PackedMessage packet : candidates(state, all, MAX_MESSAGES)) {
                    addSteps(steps, action, node, state, packet);
                }
            }
        }
        addSteps(steps, Action.START_ELECTION, node, state, null);
        addSteps(steps, Action.RESTART, node, state, null);
        return steps;
    }

    private void addSteps(
            List<PossibleStep> steps, Action action, String node, SpecState state, @Nullable PackedMessage packet) {
        TraceEvent unreported = new TraceEvent(action, node, null, null, null, Map.of());
        for (TLCState after : spec.enumeratedSteps(action.label(), bind(unreported, state.vars(), packet))) {
            steps.add(new PossibleStep(new MissingStep(action.label(), node, sentMessage(packet)), after));
        }
    }

    /** Unreported steps of the event's node that would make the event valid. */
    private List<MissingStep> missingAtNode() {
        List<MissingStep> missing = new ArrayList<>();
        if (event.action().raft() == null) {
            return missing;
        }
        SpecState state = divergence.states().get(0);
        List<@Nullable PackedMessage> packets = new ArrayList<>();
        if (handled == null) {
            packets.add(null);
        } else {
            packets.addAll(candidates(state, handled, 5));
        }
        for (PossibleStep possible : possibleSteps(event.node(), state)) {
            if (missing.size() == MAX_MISSING_STEPS) {
                break;
            }
            if (wouldExplain(packets, possible)) {
                missing.add(possible.step);
            }
        }
        return missing;
    }

    /**
     * Whether the event is valid after this step. An event that omits a change would always be valid after a step that
     * handles the same message, so such steps are not considered.
     */
    private boolean wouldExplain(List<@Nullable PackedMessage> packets, PossibleStep possible) {
        for (PackedMessage packet : packets) {
            if (packet != null && Objects.equals(sentMessage(packet), possible.step.handled())) {
                continue;
            }
            TLCState before = bind(event, possible.after, packet);
            for (TLCState after : spec.enumeratedSteps(event.action().label(), before)) {
                TriedStep step = new TriedStep(spec, before, null, List.of(after), null);
                if (Differences.of(event, step, after, divergence.observes(), divergence.any())
                        .isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Unreported steps of the sender that would have sent the message. */
    private List<MissingStep> missingAtSender(PackedMessage pattern) {
        List<MissingStep> missing = new ArrayList<>();
        if (pattern.get(PackedMessage.FROM) == PackedMessage.UNKNOWN) {
            return missing;
        }
        SpecState state = divergence.states().get(0);
        String sender = cluster.servers().get(pattern.get(PackedMessage.FROM));
        if (pattern.kind == PackedMessage.Kind.APPEND_ENTRIES
                && pattern.isComplete()
                && canSend(sender, state, pattern)) {
            missing.add(new MissingStep(Action.SEND_APPEND_ENTRIES.label(), sender, null));
        }
        for (PossibleStep possible : possibleSteps(sender, state)) {
            if (missing.size() == MAX_MISSING_STEPS) {
                break;
            }
            if (cluster.packets(possible.after).stream().anyMatch(packet -> packet.agreesWith(pattern))) {
                missing.add(possible.step);
            }
        }
        return missing;
    }

    private boolean canSend(String sender, SpecState state, PackedMessage message) {
        TraceEvent send =
                new TraceEvent(Action.SEND_APPEND_ENTRIES, sender, cluster.fields(message), null, null, Map.of());
        TLCState before = bind(send, state.vars(), null);
        return spec.enumeratedSteps(Action.SEND_APPEND_ENTRIES.label(), before).stream()
                .anyMatch(after -> cluster.packets(after).contains(message));
    }
}
