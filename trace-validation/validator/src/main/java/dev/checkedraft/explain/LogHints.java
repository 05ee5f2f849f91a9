package dev.checkedraft.explain;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.trace.TraceAction;
import java.util.List;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Recognizes mistakes in a server's log and disk: entries that it loses, removes, or acknowledges without having them.
 */
final class LogHints extends Hints {
    LogHints(Case of) {
        super(of);
    }

    @Override
    void find() {
        Position stored = storedWithWrongTerm();
        if (is(Action.RESTART)) {
            lostEntries();
        } else if (stored != null) {
            storesWrongTerm(stored);
        } else if (losesCommitted()) {
            fact(node + " removes an entry that it knows to be committed (its commitIndex is " + commitIndex()
                    + "): this loses acknowledged writes");
        } else if (reason.differsIn("log") && reportedPrefixOf(at("log")) < logLength()) {
            removes();
        }
        lacksValues();
        keepsConflict();
        followerAppends();
        noOp();
        acknowledgesWhatItLacks();
    }

    /** Adds a hint if a restart has lost entries that had to be on disk. Only AnyRaft.tla models disks. */
    private void lostEntries() {
        if (divergence.any() && difference("log") != null && reportedPrefixOf(at("log")) < logLength()) {
            fact(node + " acknowledged its log up to index " + LogValue.length(at("stored"))
                    + ", or counted itself for it as leader: a crash may lose only later entries");
        }
    }

    private void storesWrongTerm(Position stored) {
        boolean isSnapshot = state.sizeOnly() != null
                && handled.logIndex() == 0
                && handled.lastIndex() == stored.index()
                && handled.leaderCommit() >= stored.index();
        fact(node + " stores " + (isSnapshot ? "the snapshot" : "the entry at index " + stored.index()) + " with term "
                + stored.term() + ", but the message says term "
                + Entries.get(after("log"), (int) stored.index()).term());
    }

    private void removes() {
        int kept = reportedPrefixOf(at("log"));
        Integer length = values.logLength();
        String which = state.sizeOnly() != null && length != null && length > kept
                ? "the entry at index " + length
                : "the entries after index " + kept;
        boolean specKeeps = LogValue.commonPrefix(at("log"), after("log")) > kept;
        if (leadsAfter() && !reportsRole(Variables.FOLLOWER)) {
            cause(node + " is leader of term " + ValueText.of(after("currentTerm")) + " and removes " + which
                    + " from its log: a leader only appends (5.3), because followers may have the entries and"
                    + " commit them later");
        } else if (specKeeps && is(Action.HANDLE_APPEND_ENTRIES)) {
            fact(node + " removes " + which
                    + ", although the message has no conflicting entry there. A delayed or duplicated message must"
                    + " not truncate later entries (5.3)");
        } else if (specKeeps) {
            fact(node + " removes " + which + " from its log, without an AppendEntries that conflicts with them (5.3)");
        }
    }

    /** Adds a hint if a follower receives or stores the leader's entries without their values, as a witness does. */
    private void lacksValues() {
        LogChange log = state.log();
        if (is(Action.SEND_APPEND_ENTRIES) && !msg.to().isEmpty() && msg.logIndex() != UNKNOWN) {
            lacksValues(msg.to(), at("log"), msg.logIndex(), msg.entries(), "msg.entries");
        } else if (is(Action.HANDLE_APPEND_ENTRIES) && log != null) {
            lacksValues(node, after("log"), log.from() - 1, log.entries(), "log");
        }
    }

    private void lacksValues(String follower, Value log, long previous, List<Entry> reported, String field) {
        List<Entry> entries = previous + reported.size() > LogValue.length(log)
                ? List.of()
                : Entries.list(LogValue.subSeq(log, (int) previous + 1, (int) previous + reported.size()));
        List<Entry> withoutValues = entries.stream()
                .map(entry -> entry.voters() == null ? new Entry(entry.term(), Entry.NO_OP) : entry)
                .toList();
        if (withoutValues.equals(reported) && !entries.equals(reported)) {
            cause(
                    follower + " receives these entries without their values, which is only allowed for a witness",
                    ifOnly(field, ". If " + follower + " is one, name it under \"witnesses\" in the header"));
        }
    }

    /** Adds a hint if a follower replaces conflicting entries, but keeps the entries after them. */
    private void keepsConflict() {
        Value log = after("log");
        int end = LogValue.length(log);
        Integer length = values.logLength();
        boolean keepsLength = length != null && length == logLength();
        boolean conflicts = end < logLength() && LogValue.commonPrefix(at("log"), log) < end;
        if (is(Action.HANDLE_APPEND_ENTRIES) && keepsLength && conflicts) {

            fact(
                    "the message conflicts with the log of " + node + ", so the entries after index " + end
                            + " must be removed, too",
                    ifOnly(
                            "log",
                            ". If " + node + " does remove them when it installs a snapshot, report a log that ends at"
                                    + " index " + end));
        }
    }

    private void followerAppends() {
        Integer length = values.logLength();
        if (event.action() == TraceAction.IGNORE && !leads() && length != null && length > logLength()) {
            fact(node + " adds entries to its log although it is not the leader, and handles no AppendEntries");
        }
    }

    /** Adds a hint if a new leader appends no no-op, which only Raft.tla requires. */
    private void noOp() {
        Integer length = values.logLength();
        boolean isUnchanged = (length == null || length == logLength()) && reportedPrefixOf(at("log")) == logLength();
        boolean isElected = !leads() && leadsAfter();
        boolean lacksOnlyNoOp = isUnchanged && reason.differsIn("log") && differsOnlyIn("log");
        if (!divergence.any() && isElected && lacksOnlyNoOp) {

            cause("the leader of Raft.tla appends a no-op entry when it is elected; if yours does not, validate"
                    + " without --strict");
        }
    }

    /** Adds a hint if a server acknowledges entries that are not in its log, or not on its disk. */
    private void acknowledgesWhatItLacks() {
        long acknowledged = sent.acknowledged();
        Integer length = values.logLength();
        if (length != null && length < acknowledged && acknowledged <= LogValue.length(after("log"))) {
            fact(node + " acknowledges index " + acknowledged + ", but its log ends at index " + length
                    + ". After a snapshot, the log ends at least where the snapshot does (7)");
        } else if (state.stored() != UNKNOWN && state.stored() < acknowledged) {
            cause(node + " acknowledged the log up to index " + acknowledged
                    + ", but it has persisted it only up to index " + state.stored());
        }
    }
}
