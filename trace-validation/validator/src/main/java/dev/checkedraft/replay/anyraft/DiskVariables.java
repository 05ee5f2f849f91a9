package dev.checkedraft.replay.anyraft;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceEvent;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.Value;

/**
 * Adds the state of the disk to a step of {@code Raft.tla}, which makes it a step of {@code AnyRaft.tla}. Every step of
 * Raft.tla is a step of AnyRaft.tla that flushes the log at once (RefinesAnyRaft in {@code
 * spec/models/MCRefinement.tla}). This class flushes only what the step requires: the entries that the server
 * acknowledges, and those for which a leader counts itself. See {@link AnySteps} for the reason.
 */
public final class DiskVariables {
    private DiskVariables() {}

    /**
     * Flushes the entries that a Raft.tla step requires to be on disk.
     *
     * @param after the state after the step, with the disk still as it was before. This method may modify it
     * @return the state after the flush; null if the step must be evaluated with AnyRaft.tla instead
     */
    public static @Nullable TLCState withRequiredFlush(
            SpecEvaluator spec,
            EventValues values,
            TLCState before,
            TLCState after,
            @Nullable RecordValue message,
            List<PackedMessage> sent) {
        Action action = values.event.action().raft();
        if (action == null) {
            return values.event.action().isOfRejoin() ? after : null;
        }
        Value node = values.node;
        return switch (action) {
            case RESTART -> Variables.flush(after, node, Variables.log(after, node));
            case HANDLE_APPEND_ENTRIES -> withAcknowledgedFlush(spec, node, after, sent);
            case START_ELECTION, HANDLE_REQUEST_VOTE_RESPONSE ->
                spec.hasMajorities() ? withCommitFlush(spec, values, before, after, message) : null;
            case PROPOSE, HANDLE_APPEND_ENTRIES_RESPONSE -> withCommitFlush(spec, values, before, after, message);
            default -> after;
        };
    }

    /**
     * The state after a step, flushed up to the event's reported {@code stored}. A server may flush at any time, so
     * this needs no event of its own.
     */
    public static TLCState withReportedFlush(SpecEvaluator spec, EventValues values, TLCState after) {
        if (!(values.event.state().get(TraceEvent.STORED) instanceof Long index)) {
            return after;
        }
        TLCState flushed = flushed(spec, after, values.node, index.intValue());
        return flushed == null ? after : flushed;
    }

    /**
     * The state after flushing a server's log up to an index; null if a flush cannot reach it. If the disk only lacks
     * the end of the log, this repeats the definition of Flush in AnyRaft.tla, for speed. Otherwise it evaluates that
     * definition.
     */
    @SuppressWarnings("ReferenceEquality") // the same object needs no comparison
    static @Nullable TLCState flushed(SpecEvaluator spec, TLCState state, Value node, int index) {
        Value log = Variables.log(state, node);
        Value disk = Variables.stored(state, node);
        int length = LogValue.length(log);
        int same = log == disk ? length : LogValue.commonPrefix(log, disk);
        if (index <= same) {
            return state;
        }
        if (index > length) {
            return null;
        }
        if (same == LogValue.length(disk)) {
            return Variables.flush(state.copy(), node, LogValue.prefix(log, index));
        }
        return spec.anyRaftStep(
                "Flush", state, null, node, IntValue.gen(index), Variables.valueAt(state, "commitIndex", node));
    }

    private static @Nullable TLCState withAcknowledgedFlush(
            SpecEvaluator spec, Value node, TLCState after, List<PackedMessage> sent) {
        if (sent.isEmpty() || sent.get(0).get(PackedMessage.FLAG) == 0) {
            return after;
        }
        Value log = Variables.log(after, node);
        int matches = sent.get(0).get(PackedMessage.MATCH_INDEX);
        return LogValue.length(log) == matches
                ? Variables.flush(after, node, log)
                : flushed(spec, after, node, matches);
    }

    /** Flushes the committed entry if the leader must count itself to commit it. */
    private static @Nullable TLCState withCommitFlush(
            SpecEvaluator spec, EventValues values, TLCState before, TLCState after, @Nullable RecordValue message) {
        Value node = values.node;
        int commit = Variables.commitIndex(after, node);
        if (commit == Variables.commitIndex(before, node)) {
            return after;
        }
        if (values.event.action().is(Action.HANDLE_APPEND_ENTRIES_RESPONSE) && message != null) {
            // Read matchIndex before the step: a leader that steps down with this commit has reset it.
            int known = Variables.matchIndex(before, node, Variables.field(message, "from"));
            int matches = Math.max(known, ((IntValue) Variables.field(message, "matchIndex")).val);
            Value[] arguments = {node, message, IntValue.gen(matches), IntValue.gen(commit), BoolValue.ValTrue};
            if (spec.anyRaftStep("HandleAppendEntriesResponse", before, message, arguments) != null) {
                return after;
            }
        }
        return spec.hasMajorities() ? flushed(spec, after, node, commit) : null;
    }
}
