package dev.checkedraft.safety.recorded;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * What the events of a server say about its state after the last of them. The trace may have been cut, or may lack events.
 * So term and role are not taken from the header, and are forgotten when an event shows that they are out of date.
 */
final class ReportedState {
    /** The value of a number that is not known. */
    static final long UNKNOWN = -1;

    private final TraceHeader header;

    long term = UNKNOWN;
    /** The highest term that any event of the server has shown, including the terms of entries. */
    long highestTerm = UNKNOWN;

    boolean leads;

    /** The end of the log if no event is missing; null if its length is unknown. */
    @Nullable
    Position last;

    /** The same, if the last event has reported it. */
    @Nullable
    Position reportedLast;

    /** The highest commit index that the server has reported. */
    long highestCommit;

    ReportedState(TraceHeader header, String server) {
        this.header = header;
        Position initial = end(header.initial().getOrDefault(server, Map.of()).get("log"));
        last = initial == null ? Position.EMPTY : initial;
    }

    void update(TraceEvent event) {
        reportedLast = end(event.state().get("log"));
        Position reported = reportedLast;
        last = reported != null || !isUnchanged(event, "log") ? reported : last;
        long shown = Math.max(number(event.sent(), "term"), reported == null ? UNKNOWN : reported.term());
        // A server may ignore or refuse a message of a newer term without adopting that term.
        long received = event.action() == TraceAction.IGNORE ? UNKNOWN : number(event.msg(), "term");
        boolean isOutdated = Math.max(shown, received) > term;
        if (field(event, "currentTerm") instanceof Long now) {
            leads &= now == term;
            term = now;
        } else if (isOutdated || !isUnchanged(event, "currentTerm")) {
            leads = false;
            term = UNKNOWN;
        }
        leads = field(event, "role") instanceof String role
                ? role.equals("Leader")
                : leads && isUnchanged(event, "role");
        highestCommit = Math.max(highestCommit, number(event.state(), "commitIndex"));
        highestTerm = Math.max(highestTerm, Math.max(term, Math.max(shown, received)));
    }

    /** A field of the state after an event; null if it is missing, or was read late. */
    @Nullable
    Object field(TraceEvent event, String name) {
        return header.late().contains(name) ? null : event.state().get(name);
    }

    private boolean isUnchanged(TraceEvent event, String field) {
        return header.observes().contains(field) && !event.unknown().contains(field);
    }

    /** The last position of a log as a state has it; null for no log. Its term may be unknown. */
    static @Nullable Position end(@Nullable Object log) {
        if (log instanceof LogChange change) {
            List<Entry> entries = change.entries();
            long length = change.from() - 1 + entries.size();
            return position(
                    entries.isEmpty()
                            ? UNKNOWN
                            : entries.get(entries.size() - 1).term(),
                    length);
        }
        return log instanceof LogSize size ? position(size.lastTerm(), size.length()) : null;
    }

    static Position position(long term, long index) {
        return index == 0 ? Position.EMPTY : term > 0 ? new Position(term, index) : Position.unknownAt(index);
    }

    static long number(@Nullable Map<String, Object> fields, String name) {
        return fields != null && fields.get(name) instanceof Long number ? number : UNKNOWN;
    }
}
