package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.host.table.Result;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** The model's states after each committed entry of one cluster. It checks the nodes' rows and the clients' replies. */
final class ModelHistory {
    private final NavigableMap<Long, HostModel> states = new TreeMap<>();
    private final Set<String> committed = new HashSet<>();
    private final Set<String> refused = new HashSet<>();

    /** The highest index that a client has seen. A later request must take effect after it. */
    private long observed;

    ModelHistory(HostModel first) {
        states.put(first.index, first);
        observed = first.index;
    }

    HostModel at(long index) {
        return Objects.requireNonNull(states.get(index), () -> "entry " + index + " was never committed");
    }

    long lastIndex() {
        return states.lastKey();
    }

    long observed() {
        return observed;
    }

    /** Checks a node's rows. The first node to apply an entry tells the model which it is. */
    void checkRows(String node, ReplicatedState state, Map<Long, String> durableLog) {
        while (lastIndex() < state.applied()) {
            String entry = durableLog.get(lastIndex() + 1);
            assertNotNull(entry, node + " has applied an entry that is not on its disk");
            HostModel next = at(lastIndex()).after(entry);
            assertTrue(next.request == null || committed.add(entry), () -> "committed twice: " + entry);
            assertFalse(refused.contains(next.request), () -> "refused, but committed: " + entry);
            states.put(next.index, next);
        }
        if (state.applied() > 0) {
            HostModel expected = at(state.applied());
            assertEquals(expected.rows(), state.rows().all(), () -> node + " after entry " + expected.index);
            assertEquals(expected.bytes(), state.rows().bytes());
        }
    }

    /**
     * @param request as in {@link HostModel#request}. That of a write is unique
     * @param before {@link #observed} when the request was made
     */
    void checkWrite(String request, long before, Result result, long rowLimit) {
        List<HostModel> matches = states.tailMap(before, false).values().stream()
                .filter(state -> request.equals(state.request))
                .toList();
        Reason reason = result.reason();
        if (reason == Reason.UNKNOWN || (reason == Reason.BUSY && !request.contains(":"))) {
            return;
        } else if (matches.isEmpty()
                && (reason == Reason.BUSY || (reason == Reason.FULL && mayBeRefusedAsFull(request, rowLimit)))) {
            refused.add(request);
            return;
        }
        Result comparable = reason == null || reason == Reason.INVALID ? result : Result.failed(reason, "");
        HostModel match = matches.stream()
                .filter(state -> state.result.equals(comparable))
                .findFirst()
                .orElseThrow(() -> new AssertionError(request + " got " + result + ", but the model has "
                        + matches.stream().map(state -> state.result).toList()));
        observed = Math.max(observed, match.index);
    }

    /** A leader keeps a write without a session out of the log by its own rows, which may lag. */
    private boolean mayBeRefusedAsFull(String request, long rowLimit) {
        return request.startsWith("write ")
                && new Ledger().grows(request.substring("write ".length()))
                && states.values().stream().anyMatch(state -> state.bytes() >= rowLimit);
    }

    void checkRead(String question, long before, Result result) {
        if (result.reason() != Reason.BUSY) {
            assertNull(result.reason(), result::toString);
            long index = Ledger.numberOf(result.text());
            assertTrue(index >= before, () -> "a stale read at " + index + ", after a client has seen " + before);
            assertEquals(at(index).query(question), result.text());
            observed = Math.max(observed, index);
        }
    }
}
