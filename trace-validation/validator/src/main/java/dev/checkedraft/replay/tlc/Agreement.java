package dev.checkedraft.replay.tlc;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceEvent;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.Value;

/**
 * Decides whether a step of the spec agrees with everything that an event reports. This repeats {@code Observed} of
 * RaftTrace.tla in Java, because TLC takes as long to evaluate {@code Observed} as the step itself. TlcOnlyValidationTest
 * compares the two versions.
 */
public final class Agreement {
    private static final int FIELDS = TraceEvent.STATE_FIELDS.size();

    private static final int MATCH_INDEX = TraceEvent.STATE_FIELDS.indexOf("matchIndex");
    private static final int LOG = TraceEvent.STATE_FIELDS.indexOf("log");

    private final TlcValues cluster;
    /** For each of {@link TraceEvent#STATE_FIELDS}, whether the trace reports every change of the field. */
    private final boolean[] observes = new boolean[FIELDS];

    private final boolean observesAll;
    private final boolean observesStored;
    private final boolean observesVoters;

    /** @param observed the fields whose every change is reported, as listed in the trace header */
    public Agreement(TlcValues cluster, Set<String> observed) {
        this.cluster = cluster;
        observesAll = observed.containsAll(TraceEvent.STATE_FIELDS);
        observesStored = observed.contains(TraceEvent.STORED);
        observesVoters = observed.contains(TraceEvent.VOTERS);
        for (int k = 0; k < FIELDS; k++) {
            observes[k] = observed.contains(TraceEvent.STATE_FIELDS.get(k));
        }
    }

    /**
     * The value of a server's field after an event, if the trace determines it; null if unknown. A log is returned only
     * if it did not change.
     */
    public @Nullable Value known(EventValues values, TLCState before, String field) {
        int k = TraceEvent.STATE_FIELDS.indexOf(field);
        Value reported = values.state[k];
        if (reported != null) {
            return reported;
        }
        return isUnchanged(values, k) ? at((Value) before.lookup(Variables.FIELDS[k]), values) : null;
    }

    /**
     * Whether the event determines the whole state of the server. Fields that it omits may be known to be unchanged.
     */
    public boolean determinesState(EventValues values) {
        return observesAll && values.event.unknown().isEmpty();
    }

    /** Whether the event determines a field, by reporting it or because an omitted field is unchanged. */
    public boolean determines(EventValues values, String field) {
        return values.event.state().containsKey(field) || isUnchanged(values, TraceEvent.STATE_FIELDS.indexOf(field));
    }

    /** Whether {@code matchIndex} is known to be unchanged for each server that the event omits. */
    public boolean knowsOmittedMatches(EventValues values) {
        return observes[MATCH_INDEX] && !values.event.unknown().contains("matchIndex");
    }

    private boolean isUnchanged(EventValues values, int field) {
        String name = TraceEvent.STATE_FIELDS.get(field);
        return observes[field]
                && !values.event.unknown().contains(name)
                && !values.event.state().containsKey(name);
    }

    /** Whether the step matches the event's {@code stored}, the last log index on disk (trace format 2 and later). */
    public boolean storedHolds(EventValues values, TLCState before, TLCState after) {
        Object reported = values.event.state().get(TraceEvent.STORED);
        if (reported == null && (!observesStored || values.event.unknown().contains(TraceEvent.STORED))) {
            return true;
        }
        long expected = reported instanceof Long upTo ? upTo : stored(values, before);
        return stored(values, after) == expected;
    }

    /** Whether the step matches the event's {@code voters}, the server's configuration (trace format 3 and later). */
    public boolean votersHold(SpecEvaluator spec, EventValues values, TLCState before, TLCState after) {
        Object reported = values.event.state().get(TraceEvent.VOTERS);
        if (reported != null) {
            return spec.votersReported(after, values.node).contains(reported);
        }
        return !observesVoters
                || values.event.unknown().contains(TraceEvent.VOTERS)
                || !Collections.disjoint(
                        spec.votersReported(before, values.node), spec.votersReported(after, values.node));
    }

    /** The last index up to which a server's log is on disk. */
    @SuppressWarnings("ReferenceEquality") // the same object needs no comparison
    private static long stored(EventValues values, TLCState state) {
        Value log = Variables.log(state, values.node);
        Value disk = Variables.stored(state, values.node);
        return log == disk ? LogValue.length(log) : LogValue.commonPrefix(log, disk);
    }

    /** Whether a step between these states, in which these messages were sent, agrees with the event. */
    @SuppressWarnings("ReferenceEquality") // the same object needs no comparison
    public boolean holds(EventValues values, TLCState before, TLCState after, List<PackedMessage> sent) {
        for (int k = 0; k < FIELDS; k++) {
            Value old = (Value) before.lookup(Variables.FIELDS[k]);
            Value now = (Value) after.lookup(Variables.FIELDS[k]);
            boolean isTriviallyUnchanged = values.state[k] == null && old == now && k != LOG;
            if (!isTriviallyUnchanged && !holds(values, k, old, now)) {
                return false;
            }
        }
        return (values.mostCommit == Integer.MAX_VALUE
                        || Variables.commitIndex(after, values.node) <= values.mostCommit)
                && hasSent(values, sent);
    }

    @SuppressWarnings("ReferenceEquality") // the same object needs no comparison
    private boolean holds(EventValues values, int field, Value before, Value after) {
        Value reported = values.state[field];
        if (reported == null && field == LOG && values.event.state().get("log") instanceof LogSize size) {
            return Entries.have(at(after, values), size);
        }
        if (reported == null) {
            return !observes[field]
                    || before == after
                    || values.event.unknown().contains(TraceEvent.STATE_FIELDS.get(field))
                    || at(before, values).equals(at(after, values));
        }
        if (field == MATCH_INDEX) {
            return matchIndexHolds(values, (RecordValue) reported, at(before, values), at(after, values));
        }
        if (field == LOG) {
            return logHolds(values, reported, at(before, values), at(after, values));
        }
        return reported.equals(at(after, values));
    }

    private static Value at(Value variable, EventValues values) {
        return Variables.at(variable, values.node);
    }

    /** Whether the step matches the reported {@code matchIndex}, which lists only the servers whose index changed. */
    private boolean matchIndexHolds(EventValues values, RecordValue reported, Value before, Value after) {
        for (int index = 0; index < cluster.servers().size(); index++) {
            Value name = cluster.name(index);
            @Nullable Value match = reported.select(name);
            boolean holds = match == null
                    ? !knowsOmittedMatches(values) || Variables.at(before, name).equals(Variables.at(after, name))
                    : match.equals(Variables.at(after, name));
            if (!holds) {
                return false;
            }
        }
        return true;
    }

    /** Whether the step matches the reported log change: the entries from the first changed index to the end. */
    private static boolean logHolds(EventValues values, Value entries, Value before, Value after) {
        if (!(values.event.state().get("log") instanceof LogChange change)
                || change.from() > LogValue.length(before) + 1) {
            return false;
        }
        Value kept = LogValue.prefix(before, (int) change.from() - 1);
        return LogValue.concat(kept, entries).equals(after);
    }

    @SuppressWarnings("ReferenceEquality") // the response was created from the reported fields
    private static boolean hasSent(EventValues values, List<PackedMessage> sent) {
        PackedMessage reported = values.sent;
        if (reported == null) {
            return true;
        }
        for (int k = 0; k < sent.size(); k++) {
            PackedMessage packet = sent.get(k);
            if (packet != values.completeSent && !packet.agreesWith(reported)) {
                return false;
            }
        }
        return !sent.isEmpty();
    }
}
