package dev.checkedraft.cause;

import dev.checkedraft.core.Entry;
import dev.checkedraft.port.PortText;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the missteps in sending, storing and keeping entries. It needs the descriptions of the logs. */
final class LogMissteps {
    private static final String STORES =
            "A follower stores each entry at its index. On a conflict, it deletes the existing entry and"
                    + " all that follow (5.3).";
    private static final String KEEPS =
            "A follower truncates its log only from the first entry that conflicts with the leader's (5.3).";

    /**
     * How far others rely on a server's log, since an event.
     *
     * @param needsDisk false if a crash may take the entries, because other servers keep them
     */
    private record Relied(long index, Event since, String how, boolean needsDisk) {}

    private final Past past;
    private final Misstep.Sink found;
    /** For each server, each rise of that index, in order. */
    private final Map<Integer, List<Relied>> relied = new HashMap<>();

    LogMissteps(Past past, Misstep.Sink found) {
        this.past = past;
        this.found = found;
    }

    void examine(Event event) {
        ReportedMessage request = event.fromLeader();
        if (request != null && request.kind() == TraceMessage.APPEND_ENTRIES && !event.crashes()) {
            if (request.isSnapshot()) {
                installs(event, request);
            } else if (event.changesLog() || event.accepts()) {
                appends(event, request);
            }
        }
        if (event.changesLog()) {
            removes(event);
            gains(event);
        }
        for (ReportedMessage message : event.sent) {
            if (message.kind() == TraceMessage.APPEND_ENTRIES && !event.crashes()) {
                sends(event, message);
            } else if (message.kind() == TraceMessage.APPEND_ENTRIES_RESPONSE && message.accepts()) {
                rely(new Relied(Math.min(message.matchIndex(), event.log.last()), event, "acknowledged", true));
            }
        }
        long committed = Math.min(event.commit, event.log.last());
        if (committed > Math.min(event.commitBefore, event.logBefore.last()) || event.restarts() || event.step() == 0) {
            rely(new Relied(committed, event, "committed", countsOwnDisk(event, committed)));
        }
    }

    /** A server may commit what its own disk lacks, if a leader tells it to, or if the others are a quorum that has it. */
    private boolean countsOwnDisk(Event event, long index) {
        List<String> others = relied.entrySet().stream()
                .filter(of ->
                        of.getKey() != event.node && of.getValue().stream().anyMatch(each -> each.index >= index))
                .map(of -> NodeIds.name(of.getKey()))
                .toList();
        return event.fromLeader() == null && !Past.isQuorum(event, others);
    }

    private void rely(Relied next) {
        List<Relied> all = relied.computeIfAbsent(next.since.node, first -> new ArrayList<>());
        boolean isKnown =
                all.stream().anyMatch(each -> each.index >= next.index && (each.needsDisk || !next.needsDisk));
        if (next.index > 0 && !isKnown) {
            all.add(next);
        }
    }

    private void sends(Event event, ReportedMessage request) {
        long index = request.isSnapshot() ? request.lastIndex() : request.logIndex();
        long term = request.isSnapshot() ? request.lastTerm() : request.logTerm();
        String what = request.isSnapshot()
                ? "a snapshot that ends with index " + index + " of term " + term
                : "prevLogIndex " + index + " with prevLogTerm " + term;
        boolean isWrong = event.log.conflicts(index, term) && event.logBefore.lacks(index, term);
        for (int k = 0; k < request.entries().size() && !isWrong; k++) {
            Entry entry = request.entries().get(k);
            index = request.logIndex() + k + 1;
            what = PortText.value(entry) + " for index " + index;
            isWrong = index > event.log.snapshotEnd() && event.log.knows(index) && !isSame(event.log, index, entry);
        }
        if (isWrong) {
            found.add(
                    Topic.LOG,
                    new Misstep(
                            event,
                            "sends " + request.to() + " " + what + ", but its own log " + event.log.describeAt(index)
                                    + past.background(event),
                            "A leader sends entries with the indexes and terms they have in its log (5.3)."));
        }
    }

    /** An entry for or at a witness has no value. */
    private static boolean isSame(ObservedLog log, long index, Entry entry) {
        Entry own = log.entries().get((int) index - 1);
        return own.term() == entry.term() && (own.isNoOp() || entry.isNoOp() || own.equals(entry));
    }

    private void appends(Event event, ReportedMessage request) {
        long prev = request.logIndex();
        boolean hasEffect = event.log.last() > prev && (event.changesLog() || event.commit > event.commitBefore);
        if (prev > 0 && event.logBefore.lacks(prev, request.logTerm()) && event.accepts() && hasEffect) {
            found.add(
                    Topic.LOG,
                    new Misstep(
                            event,
                            "accepts " + Event.nameOf(request) + " with prevLogIndex " + prev + " and prevLogTerm "
                                    + request.logTerm() + ", although its log " + event.logBefore.describeAt(prev)
                                    + past.background(event),
                            "A follower rejects AppendEntries unless its entry at prevLogIndex has term"
                                    + " prevLogTerm (5.3)."));
            return;
        }
        for (int k = 0; k < request.entries().size() && event.accepts(); k++) {
            long index = prev + k + 1;
            Entry entry = request.entries().get(k);
            if (index > event.log.snapshotEnd() && event.log.knows(index) && !isSame(event.log, index, entry)) {
                boolean keeps = !event.logBefore.lacks(index, event.log.termAt(index));
                found.add(
                        Topic.LOG,
                        new Misstep(
                                event,
                                "accepts " + Event.nameOf(request) + " with " + PortText.value(entry) + " for index "
                                        + index
                                        + ", but " + (keeps ? "keeps " : "stores ") + event.log.describe(index)
                                        + past.background(event),
                                STORES));
                return;
            } else if (event.logBefore.conflicts(index, entry.term()) && keepsAfter(event, request.lastIndex())) {
                found.add(
                        Topic.LOG,
                        new Misstep(
                                event,
                                "replaces " + event.logBefore.describe(index) + " when it accepts "
                                        + Event.nameOf(request) + ", but keeps "
                                        + event.log.describe(request.lastIndex() + 1),
                                STORES));
                return;
            }
        }
    }

    private static boolean keepsAfter(Event event, long index) {
        return event.log.last() > index && !event.logBefore.lacks(index + 1, event.log.termAt(index + 1));
    }

    private void installs(Event event, ReportedMessage snapshot) {
        long end = snapshot.lastIndex();
        if (event.logBefore.conflicts(end, snapshot.lastTerm()) && keepsAfter(event, end) && event.changesLog()) {
            found.add(
                    Topic.LOG,
                    new Misstep(
                            event,
                            "installs " + Event.nameOf(snapshot) + ", which ends with index " + end + " of term "
                                    + snapshot.lastTerm() + ", and keeps " + event.log.describe(end + 1)
                                    + ", although its log had " + event.logBefore.describe(end),
                            "A follower keeps the entries after a snapshot only if it has the snapshot's last entry (figure 13)."));
        }
    }

    /** Each new entry must come from the leader of its term, and follow those of earlier terms. */
    private void gains(Event event) {
        ObservedLog log = event.log;
        for (long index = log.snapshotEnd() + 1; index <= log.last() && event.step() > 0; index++) {
            long own = index;
            long term = log.termAt(index);
            Event leader = past.leaderOf(term);
            if (!event.logBefore.lacks(index, term)) {
                continue;
            }
            if (log.knows(index - 1) && term < log.termAt(index - 1)) {
                Event had = past.last(event.node, earlier -> !earlier.equals(event) && !earlier.log.lacks(own, term));
                found.add(
                        Topic.LOG,
                        new Misstep(
                                event,
                                "appends " + log.describe(index) + " after " + log.describe(index - 1)
                                        + event.occasion()
                                        + (had == null ? "" : ". It had removed that entry after step " + had.step())
                                        + past.background(event),
                                "Terms never decrease along a log, and a truncated entry reappears only"
                                        + " if a leader sends it again (5.3)."));
                return;
            } else if (leader != null
                    && leader.node != event.node
                    && event.fromLeader() == null
                    && event.after.isReported()
                    && event.ledTerm() == 0
                    && past.last(leader.node, earlier -> has(earlier.log, own, log)) == null) {
                found.add(
                        Topic.LOG,
                        new Misstep(
                                event,
                                "appends " + log.describe(index) + " of its own" + event.occasion() + ", although "
                                        + leader.name + " is the leader of term " + term,
                                "Only a term's leader creates entries of that term. A pending operation"
                                        + " must recheck leadership before it appends (5.3)."));
                return;
            }
        }
    }

    private static boolean has(ObservedLog log, long index, ObservedLog other) {
        return index <= log.snapshotEnd()
                || (log.knows(index) && isSame(log, index, other.entries().get((int) index - 1)));
    }

    /** Entries that others rely on may only go if the current leader lacks them. */
    private void removes(Event event) {
        ObservedLog before = event.logBefore;
        long first = Math.max(1, before.snapshotEnd());
        while (first <= before.last() && !event.log.lacks(first, before.termAt(first))) {
            first++;
        }
        long gone = first;
        List<Relied> all = relied.getOrDefault(event.node, List.of());
        List<Relied> broken = all.stream().filter(each -> each.index >= gone).toList();
        if (broken.isEmpty() || first > before.last()) {
            return;
        }
        all.removeAll(broken);
        broken.forEach(promised -> rely(new Relied(gone - 1, promised.since, promised.how, promised.needsDisk)));
        if (event.crashes()) {
            // The crash only shows the mistake. The first promise that covers the lost index has made it.
            broken.stream()
                    .filter(Relied::needsDisk)
                    .forEach(promised -> found.add(Topic.LOG, beforeSync(promised, event, gone)));
        } else {
            removes(event, first, Collections.max(broken, Comparator.comparingLong(Relied::index)));
        }
    }

    private Misstep beforeSync(Relied promised, Event crash, long first) {
        Event event = promised.since;
        Event stored = past.last(
                event.node,
                earlier -> earlier.step() <= event.step()
                        && earlier.logBefore.lacks(promised.index, event.log.termAt(promised.index)));
        String since =
                stored == null || stored.equals(event) ? "" : ", which it has had since step " + stored.step() + ",";
        return new Misstep(
                event,
                "has " + promised.how + " index " + promised.index + since + event.occasion()
                        + ", before persisting it. Its crash in step " + crash.step() + " loses "
                        + range(crash.logBefore, first, promised.index),
                "A server persists and fsyncs an entry before acknowledging or counting it, even if the"
                        + " entry was already in memory (figure 2).",
                index -> first <= index && index <= promised.index,
                crash);
    }

    private static String range(ObservedLog log, long first, long last) {
        return log.describe(first) + (first < last ? " and the entries up to index " + last : "");
    }

    private void removes(Event event, long first, Relied promised) {
        ObservedLog before = event.logBefore;
        String lost = range(before, first, promised.index);
        String although = ", which it " + promised.how + " in step " + promised.since.step();
        ReportedMessage request = event.fromLeader();
        Event leader = past.leaderOf(request == null ? event.after.term() : request.term());
        String text;
        String rule;
        if (event.restarts()) {
            text = "loses " + lost + although + ", on restart";
            rule = "A server persists and fsyncs an entry before acknowledging or counting it, and"
                    + " restores it on restart (figure 2).";
        } else if (leader != null
                && leader.node != event.node
                && leader.log.lacks(first, before.termAt(first))
                && !(event.log.knows(first) && leader.log.conflicts(first, event.log.termAt(first)))) {
            return;
        } else if (request == null) {
            text = "removes " + lost + (event.compacts() ? " when it compacts its log" : "") + although
                    + past.background(event);
            rule = "An entry is deleted only if it conflicts with the leader's (5.3). Compaction retains"
                    + " all entries after the snapshot (7).";
        } else if (request.isSnapshot()) {
            text = "removes " + lost + although + ", when it receives " + Event.nameOf(request) + " up to index "
                    + request.lastIndex();
            rule = "A follower that has a snapshot's last entry keeps the entries after it, and ignores"
                    + " a snapshot at or below its commit index (figure 13).";
        } else {
            text = "removes " + lost + although + ", when it " + (event.accepts() ? "accepts " : "receives ")
                    + Event.nameOf(request)
                    + (request.lastIndex() > 0 ? ", which ends at index " + request.lastIndex() : "")
                    + ". Nothing in that message conflicts with them";
            rule = KEEPS + " A delayed or shorter request must not truncate the log.";
        }
        found.add(Topic.LOG, new Misstep(event, text, rule, first, promised.index));
    }
}
