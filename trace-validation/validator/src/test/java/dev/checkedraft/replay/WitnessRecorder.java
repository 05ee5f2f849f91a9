package dev.checkedraft.replay;

import dev.checkedraft.replay.WitnessTrial.Move;
import dev.checkedraft.replay.WitnessTrial.Way;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tlc2.value.impl.Value;

/** Writes out the behavior that a witness search has found, with every message that each step handled and sent. */
public final class WitnessRecorder {
    /** @param added the messages that count as sent after the step, but not before it */
    private record Step(Move move, Guesses after, Set<PackedMessage> added) {}

    private final WitnessReplay witness;
    private final TlcValues cluster;

    /** The step to each state. A state's guesses identify it, since every step creates new ones. */
    private final IdentityHashMap<Guesses, Step> steps = new IdentityHashMap<>();

    /** Starts recording, before the first event. */
    public WitnessRecorder(WitnessReplay witness) {
        this.witness = witness;
        cluster = witness.inputs.spec().cluster();
        witness.listener = (move, state) -> {
            Set<PackedMessage> added = new HashSet<>(state.onlyHere());
            added.removeAll(move.from().onlyHere());
            steps.put(state.guesses(), new Step(move, state.guesses(), added));
        };
    }

    /** The replayed events, which are given in the order of the replay, with their messages and the omitted sends. */
    public List<TraceEvent> complete(List<TraceEvent> events) {
        List<Step> path = new ArrayList<>();
        Step step = steps.get(witness.replay().frontier().get(0).guesses());
        for (; step != null; step = steps.get(step.move.from().guesses())) {
            path.add(step);
        }
        Collections.reverse(path);
        List<List<TraceEvent>> lines = new ArrayList<>();
        for (int k = 0; k < events.size(); k++) {
            TraceEvent event = events.get(k);
            Way way = wayTaken(path, k);
            PackedMessage handled = way.handled();
            Map<String, Object> msg = handled == null ? null : cluster.fields(handled);
            Map<String, Object> sent = handled == null || way.sent().isEmpty()
                    ? null
                    : cluster.fields(way.sent().get(0));
            lines.add(new ArrayList<>(
                    List.of(new TraceEvent(event.action(), event.node(), msg, sent, event.value(), event.state()))));
            if (event.action() == TraceAction.HANDLE_APPEND_ENTRIES) {
                String leader = cluster.servers().get(handled.get(PackedMessage.FROM));
                lines.get(lastStepAsLeader(path, k, handled))
                        .add(0, new TraceEvent(TraceAction.SEND_APPEND_ENTRIES, leader, msg, null, null, Map.of()));
            }
        }
        return lines.stream().flatMap(List::stream).toList();
    }

    /** The way whose reply was sent: by the step itself, or by the later step that has closed its open reply. */
    private static Way wayTaken(List<Step> path, int index) {
        Step step = path.get(index);
        List<Way> ways = step.move.ways();
        for (List<PackedMessage> replies : step.after.openReplies()) {
            if (!isOpen(step.move.from().guesses(), replies)) {
                return path.subList(index, path.size()).stream()
                        .filter(later -> !isOpen(later.after, replies))
                        .limit(1)
                        .flatMap(later -> ways.stream()
                                .filter(way -> way.sent()
                                        .contains(later.move.ways().get(0).handled())))
                        .findFirst()
                        .orElse(ways.get(0));
            }
        }
        return ways.stream()
                .filter(way -> !Collections.disjoint(way.sent(), step.added))
                .findFirst()
                .orElse(ways.get(0));
    }

    @SuppressWarnings("ReferenceEquality") // two steps may leave equal replies open
    private static boolean isOpen(Guesses guesses, List<PackedMessage> replies) {
        return guesses.openReplies().stream().anyMatch(open -> open == replies);
    }

    /** The last step up to {@code index} before which the sender of a request led the request's term. */
    private int lastStepAsLeader(List<Step> path, int index, PackedMessage request) {
        Value leader = cluster.name(request.get(PackedMessage.FROM));
        int last = index;
        while (!Variables.leads(path.get(last).move.from().vars(), leader)
                || Variables.term(path.get(last).move.from().vars(), leader) != request.get(PackedMessage.TERM)) {
            last--;
        }
        return last;
    }
}
