package dev.checkedraft.replay.anyraft;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Creates the initial state of a trace: that of the spec, changed as the trace's header says. */
public final class InitialState {
    private InitialState() {}

    public static TLCState of(SpecEvaluator spec, TraceHeader header) {
        TLCState state = Variables.unbind(spec.initial().copy());
        Map<String, Value> logs = logs(header);
        header.initial().forEach((server, fields) -> {
            putFields(spec, state, server, fields);
            if (fields.containsKey("log")) {
                Value name = spec.cluster().name(server);
                Value log = logs.getOrDefault(server, TupleValue.EmptyTuple);
                Variables.set(state, "log", name, log);
                Variables.flush(state, name, prefix(log, stored(header, server)));
            }
        });
        TLCState initial = state;
        for (Map.Entry<String, Map<String, Object>> server : header.initial().entrySet()) {
            if (ReportedState.of(server.getValue()).leads()) {
                initial = leading(spec, header, initial, server.getKey());
            }
        }
        return initial;
    }

    /** Sets a server's term, vote, role, commit index and counted votes. By default, a candidate has only its own vote. */
    private static void putFields(SpecEvaluator spec, TLCState state, String server, Map<String, Object> fields) {
        Value name = spec.cluster().name(server);
        fields.forEach((field, value) -> {
            if (!Set.of("log", "matchIndex", TraceEvent.STORED).contains(field)) {
                Variables.set(state, field, name, spec.cluster().value(field, value));
            }
        });
        ReportedState own = ReportedState.of(fields);
        if (own.campaigns() && !fields.containsKey("votesGranted") && server.equals(own.votedFor())) {
            Variables.set(state, "votesGranted", name, spec.cluster().value("votesGranted", List.of(server)));
        }
    }

    /**
     * The number of entries of a server's initial log that are on its disk. If the header does not report
     * {@code stored}, this is the whole log in a trace that observes {@code stored}. In other traces, it is the entries
     * that the server has committed or that a leader's {@code matchIndex} covers.
     */
    private static int stored(TraceHeader header, String server) {
        ReportedState own = ReportedState.initial(header, server);
        if (own.stored() != ReportedMessage.UNKNOWN) {
            return (int) own.stored();
        }
        if (header.observes().contains(TraceEvent.STORED)) {
            return Integer.MAX_VALUE;
        }
        long known = Math.max(0, own.commitIndex());
        for (String leader : header.initial().keySet()) {
            known = Math.max(
                    known, ReportedState.initial(header, leader).matchIndex().getOrDefault(server, 0L));
        }
        return (int) known;
    }

    private static Value prefix(Value log, int length) {
        return length >= LogValue.length(log) ? log : LogValue.prefix(log, length);
    }

    /**
     * A copy of {@code before} in which a server is leader. Where the header reports no {@code matchIndex}, the highest
     * possible value is assumed: the length of the prefix that the follower's log shares with the leader's. That prefix
     * is then assumed to be on the follower's disk, unless the header reports {@code stored}.
     */
    public static TLCState leading(SpecEvaluator spec, TraceHeader header, TLCState before, String leader) {
        Map<String, Long> reported = ReportedState.initial(header, leader).matchIndex();
        TLCState state = before.copy();
        Value name = spec.cluster().name(leader);
        Value log = Variables.log(state, name);
        for (String server : spec.cluster().servers()) {
            if (server.equals(leader)) {
                continue;
            }
            Value other = spec.cluster().name(server);
            Long match = reported.get(server);
            if (match == null && ReportedState.initial(header, server).stored() == ReportedMessage.UNKNOWN) {
                flushShared(state, other, log);
            }
            int index = match == null ? LogValue.commonPrefix(log, Variables.stored(state, other)) : match.intValue();
            Variables.setMatchIndex(state, name, other, index);
        }
        return Variables.set(state, "role", name, Variables.LEADER);
    }

    /** Flushes the entries that a follower shares with its leader's log, unless its disk has entries that its log lacks. */
    private static void flushShared(TLCState state, Value follower, Value leaderLog) {
        Value log = Variables.log(state, follower);
        Value disk = Variables.stored(state, follower);
        if (LogValue.commonPrefix(log, disk) == LogValue.length(disk)) {
            int length = Math.max(LogValue.commonPrefix(leaderLog, log), LogValue.length(disk));
            Variables.flush(state, follower, prefix(log, length));
        }
    }

    /** A copy of {@code before} in which a server is a candidate that has received the votes of {@code voters}. */
    public static TLCState standing(TLCState before, Value candidate, List<Value> voters) {
        TLCState state = before.copy();
        Value granted = new SetEnumValue(voters.toArray(Value[]::new), false);
        granted.deepNormalize();
        Variables.set(state, "votesGranted", candidate, granted);
        return Variables.set(state, "role", candidate, Variables.CANDIDATE);
    }

    /**
     * The servers' initial logs. If the header gives only a log's length and last term, its other terms are unknown.
     * The log is then assumed to extend the log with the next lower last term. That is certainly true for committed
     * entries, which the leader of every later term has.
     */
    private static Map<String, Value> logs(TraceHeader header) {
        List<String> servers = new ArrayList<>(header.initial().keySet());
        servers.sort(Comparator.<String>comparingInt(server -> isKnown(header, server) ? 0 : 1)
                .thenComparingLong(server -> size(header, server).lastTerm())
                .thenComparingLong(server -> size(header, server).length()));
        Map<String, Value> logs = new LinkedHashMap<>();
        for (String server : servers) {
            LogChange change = ReportedState.initial(header, server).log();
            logs.put(
                    server,
                    change != null
                            ? LogValue.concat(TupleValue.EmptyTuple, Entries.of(change.entries()))
                            : assumed(size(header, server), logs.values()));
        }
        return logs;
    }

    private static boolean isKnown(TraceHeader header, String server) {
        return ReportedState.initial(header, server).log() != null;
    }

    private static LogSize size(TraceHeader header, String server) {
        return Objects.requireNonNullElse(ReportedState.initial(header, server).sizeOnly(), new LogSize(0, 0));
    }

    /**
     * A log of this size: the best-fitting prefix of one of the other logs, padded with entries of the given last term.
     */
    private static Value assumed(LogSize size, Collection<Value> others) {
        int length = (int) size.length();
        int term = (int) size.lastTerm();
        Value best = TupleValue.EmptyTuple;
        int shared = 0;
        int sharedTerm = 0;
        for (Value other : others) {
            int same = Math.min(length, LogValue.length(other));
            while (same > 0 && Entries.get(other, same).term() > term) {
                same--;
            }
            if (same > 0 && same == length && Entries.get(other, same).term() < term) {
                same--;
            }
            int itsTerm = same == 0 ? 0 : (int) Entries.get(other, same).term();
            if (itsTerm > sharedTerm || (itsTerm == sharedTerm && same > shared)) {
                best = other;
                shared = same;
                sharedTerm = itsTerm;
            }
        }
        return LogValue.extended(prefix(best, shared), Entries.omitted(term), length - shared);
    }
}
