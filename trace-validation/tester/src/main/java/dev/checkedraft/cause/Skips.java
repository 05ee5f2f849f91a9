package dev.checkedraft.cause;

import dev.checkedraft.drive.RunHistory.Applied;
import dev.checkedraft.trace.ReportedMessage;

/** Finds out why a state machine goes past an index without getting it. It needs no descriptions. */
final class Skips {
    static final String RULE =
            "A server applies committed entries in order, starting after the snapshot that its state machine"
                    + " loaded (5.3, 7).";

    private static final String SAVES =
            "A server persists a snapshot before discarding the entries it covers, or does both"
                    + " atomically. Later writes must preserve the snapshot (7).";

    private final Past past;
    private final Misstep.Sink found;

    Skips(Past past, Misstep.Sink found) {
        this.past = past;
        this.found = found;
    }

    void examine(Event event) {
        event.moment.applied.stream()
                .filter(Applied::isSkipped)
                .forEach(value -> found.add(Topic.SKIP, skips(event, value.index())));
    }

    private Misstep skips(Event event, long index) {
        Event snapshot = past.last(event.node, earlier -> covers(earlier, index));
        Event restart = past.last(event.node, Event::restarts);
        if (snapshot == null || restart == null || restart.step() < snapshot.step()) {
            return new Misstep(event, "skips index " + index + past.background(event), RULE, index, index);
        }
        String skips = " its restart in step " + restart.step()
                + ", its state machine lacks that snapshot, and skips index " + index + " in step " + event.step();
        String text = snapshot.crashes()
                ? "crashes between two writes" + snapshot.occasion() + ". After" + skips
                : (snapshot.compacts() ? "compacts its log" : "receives a snapshot") + ". But after" + skips;
        return new Misstep(snapshot, text, SAVES, index, index);
    }

    /** Whether a server writes something when it takes or gets a snapshot that covers an index. */
    private static boolean covers(Event event, long index) {
        ReportedMessage request = event.fromLeader();
        boolean installs = request != null && request.isSnapshot() && request.lastIndex() >= index;
        return event.moment.writes() && (installs || (event.compacts() && event.commitBefore >= index));
    }
}
