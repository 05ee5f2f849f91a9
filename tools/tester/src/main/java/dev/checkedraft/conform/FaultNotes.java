package dev.checkedraft.conform;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.drive.RunHistory.NodeEvent;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.AdapterNotes;
import dev.checkedraft.port.AdapterNotes.Occasion;
import dev.checkedraft.schedule.Decision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Selects the adapter's notes to print with a failed run. An adapter can supply a note for runs with duplicated
 * messages, long delays or an even cluster size, for example that the implementation's own tests never try that.
 */
final class FaultNotes {
    private FaultNotes() {}

    static List<String> forRun(RunResult run, int step, AdapterNotes notes) {
        List<String> lines = new ArrayList<>();
        for (String note : notes.on(Occasion.REPEAT)) {
            run.history().duplicateDeliveries().keySet().stream()
                    .mapToInt(NodeEvent::step)
                    .filter(faultStep -> faultStep <= step)
                    .min()
                    .ifPresent(faultStep -> lines.add("Step " + faultStep + " duplicates a message. " + note));
        }
        for (String note : notes.on(Occasion.DELAY)) {
            firstLateRequest(run.history().upTo(step))
                    .ifPresent(faultStep -> lines.add(
                            "The request in step " + faultStep + " was delivered after a long delay. " + note));
        }
        for (String note : run.setup().nodes() % 2 == 0 ? notes.on(Occasion.EVEN) : List.<String>of()) {
            lines.add("This cluster has " + run.setup().nodes() + " servers. " + note);
        }
        return lines;
    }

    /** The first step that delivers a request after a timer has made its sender send newer messages. */
    private static OptionalInt firstLateRequest(List<NodeEvent> events) {
        Map<Integer, Integer> timerSendsByNode = new HashMap<>();
        IdentityHashMap<NetworkMessage, Integer> timerSendsAtSend = new IdentityHashMap<>();
        for (NodeEvent event : events) {
            NetworkMessage received = event.received;
            if (received != null
                    && (received.kind() == MessageKind.REQUEST_VOTE || received.kind() == MessageKind.APPEND_ENTRIES)
                    && timerSendsByNode.getOrDefault(received.from(), 0)
                            > timerSendsAtSend.getOrDefault(received, Integer.MAX_VALUE)) {
                return OptionalInt.of(event.step());
            }
            boolean isTimer = event.decision instanceof Decision.Tick
                    || event.decision instanceof Decision.Timeout
                    || event.decision instanceof Decision.Heartbeat;
            int timerSends = timerSendsByNode.getOrDefault(event.node, 0) + (isTimer && !event.sent.isEmpty() ? 1 : 0);
            timerSendsByNode.put(event.node, timerSends);
            event.sent.forEach(message -> timerSendsAtSend.put(message, timerSends));
        }
        return OptionalInt.empty();
    }
}
