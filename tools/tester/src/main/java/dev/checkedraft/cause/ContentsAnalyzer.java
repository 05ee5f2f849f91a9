package dev.checkedraft.cause;

import dev.checkedraft.drive.RunHistory.Applied;
import dev.checkedraft.trace.ReportedMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Explains why two state machines differ. A server is in doubt from a restart or a snapshot until its contents equal
 * those of a server that is not. The first to report may be the wrong one.
 */
final class ContentsAnalyzer {
    private static final String RULE =
            "After a restart or a snapshot, a state machine is the same as if it had applied every entry once (7).";

    private static final String HIDDEN =
            ". Its contents were right at first, so it may have loaded an old snapshot later, or lost something that they omit, such as client sessions";

    /** @param doubt the server's last restart or snapshot that no comparison has confirmed; null if there is none */
    private record Report(
            Event event, String contents, @Nullable SuspectStep doubt) {}

    /** For each index, the first report of a state machine's contents. */
    private final NavigableMap<Long, Report> reports = new TreeMap<>();
    /** For each server, its last restart or snapshot that no comparison has confirmed. */
    private final Map<Integer, SuspectStep> doubts = new HashMap<>();
    /** Every server's restarts and snapshots, confirmed or not, newest first. */
    private final List<SuspectStep> allDoubts = new ArrayList<>();

    private final Map<Integer, Long> lastApplied = new HashMap<>();
    /** For each server, a clause about the last snapshot that it took or received. */
    private final Map<Integer, String> lastSnapshots = new HashMap<>();

    private @Nullable SuspectStep cause = null;

    Optional<SuspectStep> cause() {
        return Optional.ofNullable(cause);
    }

    void analyze(Event event) {
        ReportedMessage request = event.fromLeader();
        if (event.restarts()) {
            lastApplied.remove(event.node);
            doubt(event, "restarts" + lastSnapshots.getOrDefault(event.node, ""));
        } else if (request != null && request.isSnapshot() && (event.source.writes() || !isInDoubt(event))) {
            // A snapshot that is not written was probably ignored, so it replaces no earlier doubt.
            String snapshot = Event.nameOf(request) + " up to index " + request.lastIndex();
            lastSnapshots.put(event.node, ", having received " + snapshot + " in step " + event.step());
            doubt(event, "receives " + snapshot);
        } else if (event.compacts()) {
            lastSnapshots.put(event.node, ", having been asked for a snapshot in step " + event.step());
        }
        for (Applied applied : event.source.applied) {
            Long skipped = reports.lowerKey(applied.index());
            if (skipped != null && skipped > lastApplied.getOrDefault(event.node, 0L) && !isInDoubt(event)) {
                doubt(event, "continues after index " + skipped + ", presumably from a snapshot");
            }
            lastApplied.put(event.node, applied.index());
            String contents = applied.contents();
            if (contents != null && cause == null) {
                compare(applied.index(), new Report(event, contents, doubts.get(event.node)));
            }
        }
    }

    private boolean isInDoubt(Event event) {
        return doubts.containsKey(event.node);
    }

    private void doubt(Event event, String text) {
        SuspectStep doubt = new SuspectStep(event, text, RULE);
        doubts.put(event.node, doubt);
        allDoubts.add(0, doubt);
    }

    private void compare(long index, Report own) {
        Report other = reports.computeIfAbsent(index, first -> own);
        SuspectStep ownDoubt = own.doubt;
        SuspectStep otherDoubt = other.doubt;
        if (own.contents.equals(other.contents)) {
            if (ownDoubt == null || otherDoubt == null) {
                doubts.values().removeIf(doubt -> Objects.equals(doubt, ownDoubt) || Objects.equals(doubt, otherDoubt));
                reports.put(index, new Report(other.event, other.contents, null));
            }
        } else if (ownDoubt != null && otherDoubt != null) {
            Event rival = otherDoubt.event();
            String or = "; or else step " + rival.step() + ", where " + rival.name + " " + otherDoubt.text();
            cause = new SuspectStep(ownDoubt.event(), ownDoubt.text() + or, RULE);
        } else if (ownDoubt == null && otherDoubt == null) {
            cause = allDoubts.stream()
                    .filter(old -> old.event().node == own.event.node || old.event().node == other.event.node)
                    .findFirst()
                    .map(old -> new SuspectStep(old.event(), old.text() + HIDDEN, RULE))
                    .orElse(null);
        } else {
            cause = ownDoubt != null ? ownDoubt : otherDoubt;
        }
    }
}
