package dev.checkedraft.replay;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceAction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Guesses whether entries that a follower has truncated are still on its disk. Replayed steps flush only what they must, so
 * the first guess is that the entries never reached the disk. A restart can show otherwise:
 *
 * <ol>
 *   <li>A follower appends entries, and flushes them although it need not yet.
 *   <li>A new leader makes it truncate them, and it crashes before the next flush.
 *   <li>It restarts with the truncated entries.
 * </ol>
 */
final class RemovedTails implements Assumption {
    /** A server's log and disk before it removed entries. */
    private record Tail(Value log, Value disk) {}

    private Map<String, Tail> tails = new HashMap<>();

    @Override
    public Runnable mark() {
        Map<String, Tail> now = new HashMap<>(tails);
        return () -> tails = now;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a fast path: most events change no log
    public void record(EventValues values, List<SpecState> before, List<SpecState> after) {
        String node = values.event.node();
        if (before.size() > 1 || after.size() > 1) {
            tails.clear();
        } else if (values.event.action().is(Action.RESTART) || values.event.action() == TraceAction.LOSE_DISK) {
            tails.remove(node);
        } else if (values.event.action().is(Action.HANDLE_APPEND_ENTRIES)) {
            Value then = Variables.log(before.get(0).vars(), values.node);
            Value now = Variables.log(after.get(0).vars(), values.node);
            if (then != now && LogValue.commonPrefix(then, now) < LogValue.length(then)) {
                tails.put(node, new Tail(then, Variables.stored(before.get(0).vars(), values.node)));
            }
        }
    }

    /** The states before a restart, with the truncated entries on disk; empty if the disk has changed since the truncation. */
    @Override
    public List<SpecState> alternatives(EventValues values, List<SpecState> states) {
        Tail tail = tails.get(values.event.node());
        if (tail == null || !values.event.action().is(Action.RESTART)) {
            return List.of();
        }
        List<SpecState> unflushed = states.stream()
                .filter(state -> Variables.stored(state.vars(), values.node).equals(tail.disk))
                .toList();
        return SpecState.map(unflushed, vars -> Variables.flush(vars.copy(), values.node, tail.log));
    }
}
