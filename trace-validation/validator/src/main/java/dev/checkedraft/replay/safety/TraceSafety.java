package dev.checkedraft.replay.safety;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.safety.Observation;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyChecker;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.trace.TraceAction;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Checks the safety properties of {@code spec/RaftProperties.tla} after each step of a replay. The model checker has
 * verified them only within bounds, which traces exceed. The cost of a check does not grow with the length of the logs.
 */
public final class TraceSafety {
    /** All properties that the simulator checks, except those specific to the Java core. */
    public static final Set<Property> PROPERTIES = Collections.unmodifiableSet(
            EnumSet.complementOf(EnumSet.of(Property.PERSISTED, Property.NO_EXCEPTION, Property.DETERMINISM)));

    /**
     * The properties that hold for every step of AnyRaft.tla. Three more are excluded, because that spec lets a server
     * commit an entry that is not on its own disk, lets a leader lower a {@code matchIndex}, and lets a server withdraw
     * or forget its vote.
     */
    public static final Set<Property> OF_ANY = Collections.unmodifiableSet(EnumSet.complementOf(EnumSet.of(
            Property.PERSISTED,
            Property.NO_EXCEPTION,
            Property.DETERMINISM,
            Property.ONE_VOTE_A_TERM,
            Property.COMMITTED_ENTRIES_SURVIVE,
            Property.MATCH_INDEX_NEVER_GOES_BACK)));

    private final TlcValues cluster;
    private final SafetyChecker checker;
    private final CommonStart start;

    /**
     * For each term, the longest initial log that ends with an entry of that term although its server is in an earlier
     * term. If a server leads that term later in the trace, the header is the likely cause of a violation.
     */
    private final Map<Long, EarlyEntries> entriesBeforeTerm = new HashMap<>();

    private record EarlyEntries(String server, int length) {}

    private TraceSafety(TlcValues cluster, Set<Property> properties, CommonStart start) {
        this.cluster = cluster;
        this.start = start;
        List<String> servers = cluster.servers();
        checker = new SafetyChecker(servers.size(), properties, node -> servers.get(node - 1), start.length);
    }

    /**
     * Starts the checks from a state.
     *
     * @param entries the maximum number of log entries to store for that state
     * @return null if the state needs more entries than that
     * @throws SafetyViolation if a property does not hold in the state
     */
    public static @Nullable TraceSafety from(
            TLCState state, TlcValues cluster, Set<Property> properties, long entries) {
        CommonStart start = new CommonStart(cluster, state);
        if (start.entriesAfterPrefix > entries) {
            return null;
        }
        TraceSafety checks = new TraceSafety(cluster, properties, start);
        checks.checkInitial(state);
        return checks;
    }

    /** Checks the initial state in two passes, so that the checker has all logs before it sees any commit index. */
    private void checkInitial(TLCState state) {
        for (Value server : cluster.names()) {
            checkInitialLog(state, server);
        }
        for (Value server : cluster.names()) {
            int node = cluster.indexOf(server) + 1;
            int commit = Variables.commitIndex(state, server);
            checker.check(
                    0, Observation.of(node, Variables.term(state, server), vote(state, server), false, commit, null));
        }
        for (Value server : cluster.names()) {
            SafetyViolation atStart = start.check(server, state);
            if (atStart != null) {
                throw atStart;
            }
        }
    }

    private void checkInitialLog(TLCState state, Value server) {
        long term = Variables.term(state, server);
        Value log = Variables.log(state, server);
        long lastTerm = Entries.lastTerm(log);
        if (lastTerm > term) {
            EarlyEntries early = new EarlyEntries(Variables.text(server), LogValue.length(log));
            entriesBeforeTerm.merge(lastTerm, early, (a, b) -> a.length < b.length ? b : a);
        }
        List<Entry> entries = start.isBehind(server, state) ? List.of() : entriesAfter(log, start.length);
        LogChange change = entries.isEmpty() ? null : new LogChange(start.length + 1L, entries);
        int node = cluster.indexOf(server) + 1;
        checker.check(0, new Observation(node, true, term, vote(state, server), false, 0, List.of(), change, null));
    }

    private static @Nullable String vote(TLCState state, Value server) {
        String vote = Variables.text(Variables.valueAt(state, "votedFor", server));
        return vote.isEmpty() ? null : vote;
    }

    /**
     * Checks the step of an event.
     *
     * @return the property violated, with a description; null if all hold
     */
    public @Nullable SafetyViolation check(EventValues values, TLCState before, TLCState after) {
        if (values.event.action() == TraceAction.LOSE_DISK) {
            checker.loseDisk(values.nodeIndex + 1);
            return null;
        }
        boolean leads = Variables.leads(after, values.node);
        Observation seen = new Observation(
                values.nodeIndex + 1,
                values.event.action().is(Action.RESTART),
                Variables.term(after, values.node),
                vote(after, values.node),
                leads,
                Variables.commitIndex(after, values.node),
                leads ? matchIndexes(after, values.node) : List.of(),
                change(values, before, after),
                null);
        start.record(values.node, after);
        SafetyViolation atStart = start.check(values.node, after);
        if (atStart != null) {
            return atStart;
        }
        try {
            checker.check(0, seen);
            return null;
        } catch (SafetyViolation e) {
            EarlyEntries initial = entriesBeforeTerm.get(seen.term());
            return initial == null ? e : withHeaderContradiction(initial, seen.term(), e);
        }
    }

    /**
     * Adds an explanation to a violation that the header has caused, by giving a server entries of a term that starts
     * only later in the trace.
     */
    private static SafetyViolation withHeaderContradiction(EarlyEntries initial, long term, SafetyViolation violation) {
        String why = ". The trace contradicts itself: according to \"initial\" in its header, " + initial.server
                + " began with " + initial.length + " entries, the last of term " + term
                + ", before any server led that term";
        return new SafetyViolation(violation.property(), violation.step(), violation.what() + why, violation);
    }

    private List<Long> matchIndexes(TLCState state, Value leader) {
        Long[] indexes = new Long[cluster.servers().size()];
        for (int k = 0; k < indexes.length; k++) {
            indexes[k] = (long) Variables.matchIndex(state, leader, cluster.name(k));
        }
        return Arrays.asList(indexes);
    }

    /**
     * Whether the checks must be restarted with {@link #from} after this step, because it committed an entry that
     * differs from the {@link CommonStart}.
     */
    public boolean isOutdated(EventValues values, TLCState after) {
        return start.isReplaced(values.node, after);
    }

    private @Nullable LogChange change(EventValues values, TLCState before, TLCState after) {
        if (start.length == 0 && values.event.state().get("log") instanceof LogChange reported) {
            return reported;
        }
        Value old = Variables.log(before, values.node);
        Value now = Variables.log(after, values.node);
        if (now.equals(old)) {
            return null;
        }
        boolean wasBehind = start.isBehind(values.node, before);
        if (start.isBehind(values.node, after)) {
            return new LogChange(start.length + 1L, List.of());
        }
        int same = wasBehind ? start.length : Math.max(start.length, LogValue.commonPrefix(old, now));
        return new LogChange(same + 1L, entriesAfter(now, same));
    }

    private static List<Entry> entriesAfter(Value log, int index) {
        return Entries.list(LogValue.subSeq(log, index + 1, LogValue.length(log)));
    }
}
