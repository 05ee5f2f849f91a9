package dev.checkedraft.conform;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.drive.RunHistory.Moment;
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

/** Points out the faults of a schedule on which the adapter has a note, such as those that a course's own tests never make. */
final class UnusualFaults {
    private UnusualFaults() {}

    static List<String> of(RunResult run, int step, AdapterNotes notes) {
        List<String> lines = new ArrayList<>();
        for (String note : notes.on(Occasion.REPEAT)) {
            run.history().repeats().keySet().stream()
                    .mapToInt(Moment::step)
                    .filter(its -> its <= step)
                    .min()
                    .ifPresent(its -> lines.add("Step " + its + " duplicates a message. " + note));
        }
        for (String note : notes.on(Occasion.DELAY)) {
            firstLateRequest(run.history().upTo(step))
                    .ifPresent(its ->
                            lines.add("The request in step " + its + " was delivered after a long delay. " + note));
        }
        for (String note : run.setup().nodes() % 2 == 0 ? notes.on(Occasion.EVEN) : List.<String>of()) {
            lines.add("This cluster has " + run.setup().nodes() + " servers. " + note);
        }
        return lines;
    }

    /** A request is late if a timer of its sender has expired since it was sent, and has made it send again. */
    private static OptionalInt firstLateRequest(List<Moment> moments) {
        Map<Integer, Integer> timers = new HashMap<>();
        IdentityHashMap<NetworkMessage, Integer> timersBefore = new IdentityHashMap<>();
        for (Moment moment : moments) {
            NetworkMessage got = moment.received;
            if (got != null
                    && (got.kind() == MessageKind.REQUEST_VOTE || got.kind() == MessageKind.APPEND_ENTRIES)
                    && timers.getOrDefault(got.from(), 0) > timersBefore.getOrDefault(got, Integer.MAX_VALUE)) {
                return OptionalInt.of(moment.step());
            }
            boolean isTimer = moment.decision instanceof Decision.Tick
                    || moment.decision instanceof Decision.Timeout
                    || moment.decision instanceof Decision.Heartbeat;
            int count = timers.getOrDefault(moment.node, 0) + (isTimer && !moment.sent.isEmpty() ? 1 : 0);
            timers.put(moment.node, count);
            moment.sent.forEach(message -> timersBefore.put(message, count));
        }
        return OptionalInt.empty();
    }
}
