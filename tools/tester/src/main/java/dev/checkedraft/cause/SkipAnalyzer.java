package dev.checkedraft.cause;

import dev.checkedraft.drive.RunHistory.Applied;
import dev.checkedraft.trace.ReportedMessage;

/** Explains why a state machine skipped an index. It works even if messages and log writes are opaque. */
record SkipAnalyzer(EventIndex history, SuspectStep.Sink suspects) {
    static final String APPLY_RULE =
            "A server applies committed entries in order, starting after the snapshot that its state machine"
                    + " loaded (5.3, 7).";

    private static final String SNAPSHOT_RULE =
            "A server persists a snapshot before discarding the entries it covers, or does both"
                    + " atomically. Later writes must preserve the snapshot (7).";

    void analyze(Event event) {
        event.source.applied.stream()
                .filter(Applied::isSkipped)
                .forEach(value -> suspects.add(MistakeKind.SKIP, explain(event, value.index())));
    }

    private SuspectStep explain(Event event, long index) {
        Event snapshot = history.last(event.node, earlier -> writesSnapshotCovering(earlier, index));
        Event restart = history.last(event.node, Event::restarts);
        if (snapshot == null || restart == null || restart.step() < snapshot.step()) {
            return new SuspectStep(
                    event, "skips index " + index + history.recentLogChange(event), APPLY_RULE, index, index);
        }
        String consequence = " its restart in step " + restart.step()
                + ", its state machine lacks that snapshot, and skips index " + index + " in step " + event.step();
        String text = snapshot.crashes()
                ? "crashes between two writes" + snapshot.describeTrigger() + ". After" + consequence
                : (snapshot.compacts() ? "compacts its log" : "receives a snapshot") + ". But after" + consequence;
        return new SuspectStep(snapshot, text, SNAPSHOT_RULE, index, index);
    }

    /** Whether the server writes to disk while taking or installing a snapshot that covers this index. */
    private static boolean writesSnapshotCovering(Event event, long index) {
        ReportedMessage request = event.fromLeader();
        boolean installs = request != null && request.isSnapshot() && request.lastIndex() >= index;
        return event.source.writes() && (installs || (event.compacts() && event.commitBefore >= index));
    }
}
