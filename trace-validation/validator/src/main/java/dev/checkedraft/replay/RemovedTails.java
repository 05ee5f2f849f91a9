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
 * Remembers the entries that each server last removed from its log. If they were on disk, a crash brings them back,
 * unless the log was flushed since. Replayed steps flush only what they must, so only the restart shows whether the
 * removed entries were on disk.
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

    /** The states before a restart, with the removed entries on disk; none if they cannot have been there. */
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
