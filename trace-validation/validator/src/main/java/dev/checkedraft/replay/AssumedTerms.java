package dev.checkedraft.replay;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceHeader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Corrects the assumed terms of initial log entries. If the header gives only the length and the last term of a log, all
 * its entries are assumed to have that term, until an event shows another.
 *
 * <p>For example, the header says that a log has 5 entries and ends in term 3, so the replay assumes term 3 for all five.
 * The server then sends or accepts an AppendEntries with {@code prevLogIndex} 2 and {@code prevLogTerm} 1. Entries 1 and 2
 * get term 1.
 */
final class AssumedTerms implements Assumption {
    private final SpecEvaluator spec;
    private final TraceHeader header;

    /** The state at the start of the trace, with the entry terms that events have revealed so far. */
    private TLCState initial;

    /** For each server, the entry terms in its initial log that are known, not assumed. */
    private Map<String, KnownTerms> logs = new HashMap<>();

    private static final class KnownTerms {
        private final TreeMap<Integer, Integer> terms;
        /** The last index up to which the server's log still has its initial entries. */
        private int end;

        KnownTerms(Map<Integer, Integer> terms, int end) {
            this.terms = new TreeMap<>(terms);
            this.end = end;
        }

        /** Whether the entry at this index can have this term, given the known terms: terms never decrease along a log. */
        boolean canHave(int index, int term) {
            Map.Entry<Integer, Integer> after = terms.ceilingEntry(index);
            Map.Entry<Integer, Integer> before = terms.floorEntry(index);
            return (after == null || after.getValue() >= term) && (before == null || before.getValue() <= term);
        }
    }

    AssumedTerms(SpecEvaluator spec, TraceHeader header, TLCState initial) {
        this.spec = spec;
        this.header = header;
        this.initial = initial;
        header.initial().forEach((server, state) -> {
            LogSize size = ReportedState.of(state).sizeOnly();
            if (size != null && size.length() > 1) {
                int end = (int) size.length();
                logs.put(server, new KnownTerms(Map.of(end, (int) size.lastTerm()), end));
            }
        });
    }

    @Override
    public Runnable mark() {
        TLCState initialNow = initial;
        Map<String, KnownTerms> now = new HashMap<>(logs);
        now.replaceAll((server, known) -> new KnownTerms(known.terms, known.end));
        return () -> {
            initial = initialNow;
            logs = now;
        };
    }

    /** The state at the start of the trace, with the entry terms that events have revealed so far. */
    TLCState initial() {
        return initial;
    }

    /** Returns the message with corrected terms for the entries that come from its sender's initial log. */
    PackedMessage correct(PackedMessage message) {
        Value entries = message.entries;
        if (logs.isEmpty() || entries == null || message.get(PackedMessage.FROM) == PackedMessage.UNKNOWN) {
            return message;
        }
        String sender = spec.cluster().servers().get(message.get(PackedMessage.FROM));
        KnownTerms known = logs.get(sender);
        int previous = message.get(PackedMessage.PREV_LOG_INDEX);
        if (known == null || previous >= known.end || LogValue.length(entries) == 0) {
            return message;
        }
        Value log = Variables.log(initial, spec.cluster().name(sender));
        int length = LogValue.length(entries);
        if (previous == 0
                && length <= known.end
                && Entries.get(entries, length).value().equals(Entries.OMITTED)) {
            // A whole log, which may be too long to be copied.
            return message.with(LogValue.prefix(log, length));
        }
        List<Entry> corrected = Entries.list(entries);
        for (int k = 0; k < corrected.size() && previous + k < known.end; k++) {
            if (corrected.get(k).value().equals(Entries.OMITTED)) {
                corrected.set(k, Entries.get(log, previous + k + 1));
            }
        }
        return message.with(Entries.of(corrected));
    }

    @Override
    public List<SpecState> correct(EventValues values, List<SpecState> states) {
        if (logs.isEmpty()) {
            return states;
        }
        List<SpecState> corrected = correctByLog(values, correctByMessage(values, states));
        KnownTerms known = logs.get(values.event.node());
        if (known != null && acceptsAppend(values)) {
            // The leader's entries may now replace those after prevLogIndex, so they are no longer initial entries.
            known.end = Math.min(known.end, previousIndex(values));
            known.terms.tailMap(known.end, false).clear();
        }
        if (corrected.equals(states)) {
            return states;
        }
        TLCState assumed = initial;
        initial = withPossibleMatches(initial, assumed);
        return SpecState.map(corrected, vars -> withPossibleMatches(vars, assumed));
    }

    /** Corrects the terms that an AppendEntries shows: in its sender's log, and in the log of a server that accepts it. */
    private List<SpecState> correctByMessage(EventValues values, List<SpecState> states) {
        ReportedMessage msg = values.reported().msg();
        boolean isSend = values.event.action().is(Action.SEND_APPEND_ENTRIES);
        if (msg.logIndex() == UNKNOWN || !(isSend || isAppend(values))) {
            return states;
        }
        String node = values.event.node();
        String leader = isSend ? node : msg.from();
        List<SpecState> corrected = states;
        if (msg.logTerm() != UNKNOWN) {
            corrected = correctTerm(leader, msg.logIndex(), msg.logTerm(), corrected);
            if (acceptsAppend(values)) {
                corrected = correctTerm(node, msg.logIndex(), msg.logTerm(), corrected);
            }
        }
        return msg.listsEntries()
                ? correctEntries(leader, new LogChange(msg.logIndex() + 1, msg.entries()), Integer.MAX_VALUE, corrected)
                : correctLast(leader, msg.lastIndex(), msg.lastTerm(), corrected);
    }

    /** Corrects the terms that the event's own log shows, in the part that cannot have come from the handled message. */
    private List<SpecState> correctByLog(EventValues values, List<SpecState> states) {
        String node = values.event.node();
        if (!logs.containsKey(node)) {
            return states;
        }
        ReportedState state = values.reported().state();
        LogSize size = state.logSize();
        if (size == null) {
            return states;
        }
        boolean isTruncated = !acceptsAppend(values)
                && size.length() < LogValue.length(Variables.log(states.get(0).vars(), values.node));
        int most = isAppend(values) && !isTruncated ? previousIndex(values) : Integer.MAX_VALUE;
        LogChange change = state.log();
        if (change != null) {
            return correctEntries(node, change, most, states);
        }
        return size.length() <= most ? correctLast(node, size.length(), size.lastTerm(), states) : states;
    }

    /** The {@code prevLogIndex} of the AppendEntries that the event handles; 0 if it is unknown. */
    private static int previousIndex(EventValues values) {
        return (int) Math.max(0, values.reported().msg().logIndex());
    }

    private static boolean isAppend(EventValues values) {
        return values.event.action().is(Action.HANDLE_APPEND_ENTRIES);
    }

    private static boolean acceptsAppend(EventValues values) {
        ReportedMessage response = values.reported().sent();
        return isAppend(values) && response.accepts() && response.matchIndex() != 0;
    }

    /**
     * Lowers each leader's assumed {@code matchIndex} to the common prefix of the two corrected logs. A {@code matchIndex}
     * that the header reports, or that has changed since the start of the trace, stays as it is.
     *
     * @param assumed the initial state before the correction
     */
    private TLCState withPossibleMatches(TLCState state, TLCState assumed) {
        TLCState vars = state.copy();
        for (String leader : spec.cluster().servers()) {
            Value name = spec.cluster().name(leader);
            Set<String> reported =
                    ReportedState.initial(header, leader).matchIndex().keySet();
            for (String server : spec.cluster().servers()) {
                if (Variables.leads(assumed, name) && !server.equals(leader) && !reported.contains(server)) {
                    lowerMatch(vars, assumed, name, spec.cluster().name(server));
                }
            }
        }
        return vars;
    }

    private static void lowerMatch(TLCState vars, TLCState assumed, Value leader, Value server) {
        int match = Variables.matchIndex(vars, leader, server);
        if (match > 0 && match == Variables.matchIndex(assumed, leader, server)) {
            int common = LogValue.commonPrefix(Variables.log(vars, leader), Variables.log(vars, server));
            Variables.setMatchIndex(vars, leader, server, Math.min(match, common));
        }
    }

    /** Corrects the terms in a server's initial log from reported entries, up to the index {@code most}. */
    private List<SpecState> correctEntries(String server, LogChange reported, int most, List<SpecState> states) {
        List<SpecState> corrected = states;
        for (int k = 0; k < reported.entries().size() && reported.from() + k <= most; k++) {
            corrected = correctTerm(
                    server, reported.from() + k, reported.entries().get(k).term(), corrected);
        }
        return corrected;
    }

    /** Corrects the term of the last of some entries that an event reports only by their count and last term, if known. */
    private List<SpecState> correctLast(String server, long index, long term, List<SpecState> states) {
        return term > 0 ? correctTerm(server, index, term, states) : states;
    }

    /** Corrects the term of an entry, also in the logs of other servers that are assumed to have the same entry. */
    private List<SpecState> correctTerm(String server, long at, long itsTerm, List<SpecState> states) {
        int index = (int) at;
        int term = (int) itsTerm;
        KnownTerms known = logs.get(server);
        if (known == null || index < 1 || index > known.end || !known.canHave(index, term)) {
            return states;
        }
        known.terms.put(index, term);
        List<SpecState> corrected = states;
        TLCState first = states.get(0).vars();
        Value log = Variables.log(first, spec.cluster().name(server));
        for (String other : spec.cluster().servers()) {
            Value name = spec.cluster().name(other);
            // A server without an initial log may have received the entry since.
            boolean isSame = other.equals(server)
                    || (logs.getOrDefault(other, known).canHave(index, term)
                            && LogValue.commonPrefix(log, Variables.log(first, name)) >= index);
            if (isSame) {
                initial = withTerm(initial, name, index, term);
                corrected = SpecState.map(corrected, vars -> withTerm(vars, name, index, term));
            }
        }
        return corrected;
    }

    /**
     * Returns the state with this term at this index of the server's log. Terms never decrease along a log, so earlier
     * entries with a higher term, and later entries with a lower term, get this term too.
     */
    private static TLCState withTerm(TLCState state, Value server, int index, int term) {
        Value log = Variables.log(state, server);
        if (index > LogValue.length(log) || Entries.get(log, index).term() == term) {
            return state;
        }
        int from = firstAbove(log, 1, index, term);
        int to = firstAbove(log, index, LogValue.length(log) + 1, term - 1) - 1;
        Value whole = LogValue.replaced(log, Math.min(from, index), Math.max(to, index), Entries.omitted(term));
        Value disk = Variables.stored(state, server);
        int onDisk = LogValue.length(disk);
        boolean isPrefix = onDisk > 0 && LogValue.commonPrefix(log, disk) == onDisk;
        TLCState vars = Variables.set(state.copy(), "log", server, whole);
        return Variables.flush(vars, server, isPrefix ? LogValue.prefix(whole, onDisk) : disk);
    }

    /** The first index in {@code [low, high)} whose entry has a term above {@code term}; {@code high} if there is none. */
    private static int firstAbove(Value log, int low, int high, int term) {
        int first = low;
        int end = high;
        while (first < end) {
            int middle = (first + end) >>> 1;
            if (Entries.get(log, middle).term() > term) {
                end = middle;
            } else {
                first = middle + 1;
            }
        }
        return first;
    }
}
