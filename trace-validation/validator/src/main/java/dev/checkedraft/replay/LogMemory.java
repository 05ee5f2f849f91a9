package dev.checkedraft.replay;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.messages.MemoryEstimates;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceAction;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import tlc2.value.impl.LogValue;

/** Estimates the memory taken by the logs and the frontier of a replay, event by event. */
final class LogMemory {
    /** The actions that can add entries to a log. */
    private static final Set<TraceAction> APPENDING = EnumSet.of(
            TraceAction.PROPOSE,
            TraceAction.CHANGE_VOTERS,
            TraceAction.HANDLE_APPEND_ENTRIES,
            TraceAction.START_ELECTION,
            TraceAction.HANDLE_REQUEST_VOTE_RESPONSE,
            TraceAction.LEAD);

    /** The maximum number of references that a log copies when it changes: its tail, and a node on each level. */
    private static final int COPIED_REFERENCES = 7 * 32;

    private final TlcValues cluster;
    private final long smallSize;

    /** The memory taken by the entries of all logs so far, including removed ones. */
    private long entryBytes;

    /** The total number of entries added to logs so far. */
    private long addedEntries;

    /** The frontier's size in bytes at its last measurement. {@code growth} is an upper bound on the growth since. */
    private long measuredBytes;

    private long growth;

    /** @param smallSize below this many bytes, the size of the frontier is only estimated, not measured */
    LogMemory(TlcValues cluster, long smallSize) {
        this.cluster = cluster;
        this.smallSize = smallSize;
    }

    LogMemory copy() {
        LogMemory copy = new LogMemory(cluster, smallSize);
        copy.setTo(this);
        return copy;
    }

    /** Returns an action that restores the estimates to what they are now. */
    Runnable mark() {
        LogMemory marked = copy();
        return () -> setTo(marked);
    }

    private void setTo(LogMemory other) {
        entryBytes = other.entryBytes;
        addedEntries = other.addedEntries;
        measuredBytes = other.measuredBytes;
        growth = other.growth;
    }

    /** The estimated bytes that the logs and the frontier take after an event. */
    long bytesAfter(EventValues values, List<SpecState> before, List<SpecState> after) {
        int added = 0;
        if (APPENDING.contains(values.event.action())) {
            int shortest = shortest(values, before);
            added = Math.max(0, longest(values, after) - shortest);
            if (shortest == 0 && values.event.action().is(Action.HANDLE_APPEND_ENTRIES)) {
                // An empty log shares the entries of a snapshot with the sender's log.
                added = Math.min(added, MemoryEstimates.SHARED_LOG / MemoryEstimates.ENTRY_REFERENCE);
            }
            addedEntries += added;
            entryBytes += values.event.action().is(Action.HANDLE_APPEND_ENTRIES)
                    ? (long) MemoryEstimates.ENTRY_REFERENCE * added
                    : MemoryEstimates.ofCreatedEntries(values.event, added);
        }
        return entryBytes + frontierBytes(after, added);
    }

    private long frontierBytes(List<SpecState> states, int added) {
        long atMost = 0;
        for (int k = 0; k < states.size(); k++) {
            SpecState state = states.get(k);
            atMost += (long) MemoryEstimates.SET_MEMBER * state.onlyHere().size();
            atMost += (long) MemoryEstimates.STATE * (1 + state.leaderships().size());
        }
        if (states.size() > 1 || !states.get(0).leaderships().isEmpty()) {
            atMost += MemoryEstimates.ENTRY_REFERENCE
                    * addedEntries
                    * states.size()
                    * (1 + states.get(0).leaderships().size());
        }
        growth += states.size()
                * (MemoryEstimates.STATE + MemoryEstimates.ENTRY_REFERENCE * (long) (added + COPIED_REFERENCES));
        if (atMost <= smallSize) {
            return atMost;
        }
        // Measuring all logs after each event would take time quadratic in their length.
        if (measuredBytes == 0 || growth > Math.max(measuredBytes, smallSize) / 4) {
            measuredBytes = Successors.bytes(states, cluster);
            growth = 0;
        }
        return measuredBytes + growth;
    }

    private static int longest(EventValues values, List<SpecState> states) {
        int longest = 0;
        for (SpecState state : states) {
            longest = Math.max(longest, LogValue.length(Variables.log(state.vars(), values.node)));
        }
        return longest;
    }

    private static int shortest(EventValues values, List<SpecState> states) {
        int shortest = Integer.MAX_VALUE;
        for (SpecState state : states) {
            shortest = Math.min(shortest, LogValue.length(Variables.log(state.vars(), values.node)));
        }
        return shortest;
    }
}
