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

/** Finds mistakes in replicating, persisting and truncating the log. It needs to know the servers' logs. */
final class LogAnalyzer {
    private static final String APPEND_RULE =
            "A follower stores each entry at its index. On a conflict, it deletes the existing entry and"
                    + " all that follow (5.3).";
    private static final String TRUNCATION_RULE =
            "A follower truncates its log only from the first entry that conflicts with the leader's (5.3).";

    /**
     * A server's obligation to keep its log up to an index, because it has acknowledged or committed that index.
     *
     * @param since the event that created the obligation
     * @param verb "acknowledged" or "committed", for the report
     * @param needsDisk false if a crash may lose the entries, because other servers have them
     */
    private record Obligation(long index, Event since, String verb, boolean needsDisk) {}

    private final EventIndex history;
    private final SuspectStep.Sink suspects;
    /** For each server, the log prefixes that it must keep, in the order in which the obligations arose. */
    private final Map<Integer, List<Obligation>> obligations = new HashMap<>();

    LogAnalyzer(EventIndex history, SuspectStep.Sink suspects) {
        this.history = history;
        this.suspects = suspects;
    }

    void analyze(Event event) {
        ReportedMessage request = event.fromLeader();
        if (request != null && request.kind() == TraceMessage.APPEND_ENTRIES && !event.crashes()) {
            if (request.isSnapshot()) {
                checkSnapshotInstall(event, request);
            } else if (event.changesLog() || event.accepts()) {
                checkAppend(event, request);
            }
        }
        if (event.changesLog()) {
            checkRemovedEntries(event);
            checkNewEntries(event);
        }
        for (ReportedMessage message : event.sent) {
            if (message.kind() == TraceMessage.APPEND_ENTRIES && !event.crashes()) {
                checkSend(event, message);
            } else if (message.kind() == TraceMessage.APPEND_ENTRIES_RESPONSE && message.accepts()) {
                addObligation(new Obligation(
                        Math.min(message.matchIndex(), event.log.lastIndex()), event, "acknowledged", true));
            }
        }
        long committed = Math.min(event.commit, event.log.lastIndex());
        if (committed > Math.min(event.commitBefore, event.logBefore.lastIndex())
                || event.restarts()
                || event.step() == 0) {
            addObligation(new Obligation(committed, event, "committed", countsOwnDisk(event, committed)));
        }
    }

    private void addMistake(SuspectStep suspect) {
        suspects.add(MistakeKind.LOG, suspect);
    }

    /**
     * Whether a server's commit of this index counts its own copy of the entry. It does, unless a leader announced the
     * commit or the other servers that have the entry form a quorum.
     */
    private boolean countsOwnDisk(Event event, long index) {
        List<String> others = obligations.entrySet().stream()
                .filter(entry -> entry.getKey() != event.node
                        && entry.getValue().stream().anyMatch(each -> each.index >= index))
                .map(entry -> NodeIds.name(entry.getKey()))
                .toList();
        return event.fromLeader() == null && !EventIndex.isQuorum(event, others);
    }

    private void addObligation(Obligation next) {
        List<Obligation> all = obligations.computeIfAbsent(next.since.node, first -> new ArrayList<>());
        boolean isImplied =
                all.stream().anyMatch(each -> each.index >= next.index && (each.needsDisk || !next.needsDisk));
        if (next.index > 0 && !isImplied) {
            all.add(next);
        }
    }

    /** Reports the first part of a request that contradicts the sender's log: its log position, or else an entry. */
    private void checkSend(Event event, ReportedMessage request) {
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
            isWrong = index > event.log.snapshotEnd() && event.log.knows(index) && !hasEntry(event.log, index, entry);
        }
        if (isWrong) {
            addMistake(new SuspectStep(
                    event,
                    "sends " + request.to() + " " + what + ", but its own log " + event.log.describeAt(index)
                            + history.recentLogChange(event),
                    "A leader sends entries with the indexes and terms they have in its log (5.3)."));
        }
    }

    /** Whether the log has this entry. Empty values match any, since witnesses neither receive nor store values. */
    private static boolean hasEntry(ObservedLog log, long index, Entry entry) {
        Entry own = log.entryAt(index);
        return own.term() == entry.term() && (own.isNoOp() || entry.isNoOp() || own.equals(entry));
    }

    private void checkAppend(Event event, ReportedMessage request) {
        long prevIndex = request.logIndex();
        boolean hasEffect =
                event.log.lastIndex() > prevIndex && (event.changesLog() || event.commit > event.commitBefore);
        if (prevIndex > 0 && event.logBefore.lacks(prevIndex, request.logTerm()) && event.accepts() && hasEffect) {
            addMistake(new SuspectStep(
                    event,
                    "accepts " + Event.nameOf(request) + " with prevLogIndex " + prevIndex + " and prevLogTerm "
                            + request.logTerm() + ", although its log " + event.logBefore.describeAt(prevIndex)
                            + history.recentLogChange(event),
                    "A follower rejects AppendEntries unless its entry at prevLogIndex has term"
                            + " prevLogTerm (5.3)."));
            return;
        }
        for (int k = 0; k < request.entries().size() && event.accepts(); k++) {
            long index = prevIndex + k + 1;
            Entry entry = request.entries().get(k);
            if (index > event.log.snapshotEnd() && event.log.knows(index) && !hasEntry(event.log, index, entry)) {
                boolean keeps = !event.logBefore.lacks(index, event.log.termAt(index));
                addMistake(new SuspectStep(
                        event,
                        "accepts " + Event.nameOf(request) + " with " + PortText.value(entry) + " for index "
                                + index
                                + ", but " + (keeps ? "keeps " : "stores ") + event.log.describe(index)
                                + history.recentLogChange(event),
                        APPEND_RULE));
                return;
            } else if (event.logBefore.conflicts(index, entry.term()) && keepsSuffix(event, request.lastIndex())) {
                addMistake(new SuspectStep(
                        event,
                        "replaces " + event.logBefore.describe(index) + " when it accepts "
                                + Event.nameOf(request) + ", but keeps "
                                + event.log.describe(request.lastIndex() + 1),
                        APPEND_RULE));
                return;
            }
        }
    }

    /** Whether the log has an entry at {@code index + 1} that it already had before the event. */
    private static boolean keepsSuffix(Event event, long index) {
        return event.log.lastIndex() > index && !event.logBefore.lacks(index + 1, event.log.termAt(index + 1));
    }

    private void checkSnapshotInstall(Event event, ReportedMessage snapshot) {
        long end = snapshot.lastIndex();
        if (event.logBefore.conflicts(end, snapshot.lastTerm()) && keepsSuffix(event, end) && event.changesLog()) {
            addMistake(
                    new SuspectStep(
                            event,
                            "installs " + Event.nameOf(snapshot) + ", which ends with index " + end + " of term "
                                    + snapshot.lastTerm() + ", and keeps " + event.log.describe(end + 1)
                                    + ", although its log had " + event.logBefore.describe(end),
                            "A follower keeps the entries after a snapshot only if it has the snapshot's last entry (figure 13)."));
        }
    }

    /** Checks that each new entry comes from the leader of its term, and that terms do not decrease along the log. */
    private void checkNewEntries(Event event) {
        ObservedLog log = event.log;
        for (long index = log.snapshotEnd() + 1; index <= log.lastIndex() && event.step() > 0; index++) {
            long entryIndex = index;
            long term = log.termAt(index);
            Event leader = history.leaderOf(term);
            if (!event.logBefore.lacks(index, term)) {
                continue;
            }
            if (log.knows(index - 1) && term < log.termAt(index - 1)) {
                Event lastHeld = history.last(
                        event.node, earlier -> !earlier.equals(event) && !earlier.log.lacks(entryIndex, term));
                addMistake(new SuspectStep(
                        event,
                        "appends " + log.describe(index) + " after " + log.describe(index - 1)
                                + event.describeTrigger()
                                + (lastHeld == null ? "" : ". It had removed that entry after step " + lastHeld.step())
                                + history.recentLogChange(event),
                        "Terms never decrease along a log, and a truncated entry reappears only"
                                + " if a leader sends it again (5.3)."));
                return;
            } else if (leader != null
                    && leader.node != event.node
                    && event.fromLeader() == null
                    && event.after.isReported()
                    && event.ledTerm() == 0
                    && history.last(leader.node, earlier -> mayShareEntry(earlier.log, log, entryIndex)) == null) {
                addMistake(new SuspectStep(
                        event,
                        "appends " + log.describe(index) + " of its own" + event.describeTrigger() + ", although "
                                + leader.name + " is the leader of term " + term,
                        "Only a term's leader creates entries of that term. A pending operation"
                                + " must recheck leadership before it appends (5.3)."));
                return;
            }
        }
    }

    private static boolean mayShareEntry(ObservedLog log, ObservedLog other, long index) {
        return index <= log.snapshotEnd() || (log.knows(index) && hasEntry(log, index, other.entryAt(index)));
    }

    /** Checks that the server removes acknowledged or committed entries only if the current leader lacks them. */
    private void checkRemovedEntries(Event event) {
        ObservedLog before = event.logBefore;
        long first = Math.max(1, before.snapshotEnd());
        while (first <= before.lastIndex() && !event.log.lacks(first, before.termAt(first))) {
            first++;
        }
        long firstRemoved = first;
        List<Obligation> all = obligations.getOrDefault(event.node, List.of());
        List<Obligation> violated =
                all.stream().filter(each -> each.index >= firstRemoved).toList();
        if (violated.isEmpty() || first > before.lastIndex()) {
            return;
        }
        // Shorten the violated obligations to the remaining entries, so that each loss is reported only once.
        all.removeAll(violated);
        violated.forEach(obligation -> addObligation(
                new Obligation(firstRemoved - 1, obligation.since, obligation.verb, obligation.needsDisk)));
        if (event.crashes()) {
            // The crash only exposes the mistake, which was the first acknowledgement or commit of the lost index.
            violated.stream()
                    .filter(Obligation::needsDisk)
                    .forEach(obligation -> addMistake(missingFsync(obligation, event, firstRemoved)));
        } else {
            explainRemoval(event, first, Collections.max(violated, Comparator.comparingLong(Obligation::index)));
        }
    }

    private SuspectStep missingFsync(Obligation obligation, Event crash, long first) {
        Event event = obligation.since;
        Event stored = history.last(
                event.node,
                earlier -> earlier.step() <= event.step()
                        && earlier.logBefore.lacks(obligation.index, event.log.termAt(obligation.index)));
        String since =
                stored == null || stored.equals(event) ? "" : ", which it has had since step " + stored.step() + ",";
        return new SuspectStep(
                event,
                "has " + obligation.verb + " index " + obligation.index + since + event.describeTrigger()
                        + ", before persisting it. Its crash in step " + crash.step() + " loses "
                        + describeRange(crash.logBefore, first, obligation.index),
                "A server persists and fsyncs an entry before acknowledging or counting it, even if the"
                        + " entry was already in memory (figure 2).",
                index -> first <= index && index <= obligation.index,
                crash);
    }

    private static String describeRange(ObservedLog log, long first, long last) {
        return log.describe(first) + (first < last ? " and the entries up to index " + last : "");
    }

    private void explainRemoval(Event event, long first, Obligation obligation) {
        ObservedLog before = event.logBefore;
        String lost = describeRange(before, first, obligation.index);
        String obligationText = ", which it " + obligation.verb + " in step " + obligation.since.step();
        ReportedMessage request = event.fromLeader();
        Event leader = history.leaderOf(request == null ? event.after.term() : request.term());
        String text;
        String rule;
        if (event.restarts()) {
            text = "loses " + lost + obligationText + ", on restart";
            rule = "A server persists and fsyncs an entry before acknowledging or counting it, and"
                    + " restores it on restart (figure 2).";
        } else if (leader != null
                && leader.node != event.node
                && leader.log.lacks(first, before.termAt(first))
                && !(event.log.knows(first) && leader.log.conflicts(first, event.log.termAt(first)))) {
            return; // the leader lacks the entry too, so removing it is correct
        } else if (request == null) {
            text = "removes " + lost + (event.compacts() ? " when it compacts its log" : "") + obligationText
                    + history.recentLogChange(event);
            rule = "An entry is deleted only if it conflicts with the leader's (5.3). Compaction retains"
                    + " all entries after the snapshot (7).";
        } else if (request.isSnapshot()) {
            text = "removes " + lost + obligationText + ", when it receives " + Event.nameOf(request) + " up to index "
                    + request.lastIndex();
            rule = "A follower that has a snapshot's last entry keeps the entries after it, and ignores"
                    + " a snapshot at or below its commit index (figure 13).";
        } else {
            text = "removes " + lost + obligationText + ", when it " + (event.accepts() ? "accepts " : "receives ")
                    + Event.nameOf(request)
                    + (request.lastIndex() > 0 ? ", which ends at index " + request.lastIndex() : "")
                    + ". Nothing in that message conflicts with them";
            rule = TRUNCATION_RULE + " A delayed or shorter request must not truncate the log.";
        }
        addMistake(new SuspectStep(event, text, rule, first, obligation.index));
    }
}
