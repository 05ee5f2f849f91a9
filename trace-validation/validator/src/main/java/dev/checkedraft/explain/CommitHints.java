package dev.checkedraft.explain;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Recognizes mistakes in a server's commit index: it decreases, or it advances without a quorum or a leader's message.
 */
final class CommitHints extends Hints {
    CommitHints(Case of) {
        super(of);
    }

    @Override
    void find() {
        if (state.commitIndex() == UNKNOWN || is(Action.RESTART) || isUnsent()) {
            return;
        }
        int commit = (int) state.commitIndex();
        if (commit < commitIndex() && !losesCommitted()) {
            goesBack(commit);
        } else if (commit > commitIndex()) {
            advances(commit);
        }
    }

    private void advances(int commit) {
        if (event.action() == TraceAction.IGNORE) {
            cause("an Ignore event cannot raise commitIndex: a follower raises it when it handles a message"
                    + " from the leader that covers the entry, and a leader when a quorum holds the entry");
        } else if (actsAsLeader()) {
            leaderCommits(commit);
        } else if (isFromLeader()) {
            followerCommits(commit);
        } else if (event.action() == TraceAction.FLUSH) {
            fact(node + " raises its commitIndex to " + commit
                    + " when its disk is flushed, but only a leader may commit as a result of a flush");
        }
    }

    private boolean actsAsLeader() {
        boolean staysLeader = leads() && !isFromLeader();
        return leadsAfter() || staysLeader || (isDisabled() && reportsRole(Variables.LEADER));
    }

    private void goesBack(int commit) {
        String fact =
                node + " knew that index " + commitIndex() + " is committed, but now reports commitIndex " + commit;
        String advice = reportedPrefixOf(at("log")) < commitIndex()
                ? ""
                : ifOnly(
                        "commitIndex",
                        ". If it keeps those entries, which is safe, report commitIndex " + commitIndex()
                                + " until it is reached again");
        if (commit == handled.leaderCommit()) {
            cause(
                    fact + ", the leaderCommit of the message. A new leader may have a lower commit index; that"
                            + " must not lower the commitIndex of a follower",
                    advice);
        } else if (is(Action.HANDLE_APPEND_ENTRIES) && spec.isFixed()) {
            cause(
                    fact + ". A message may cover fewer entries than are committed; that must not lower commitIndex",
                    advice);
        } else {
            fact(fact + ". Only a restart may lower it", advice);
        }
    }

    private void leaderCommits(int commit) {
        Value log = after("log");
        Integer length = values.logLength();
        boolean mayAppend = !leads() || event.action() == TraceAction.CHANGE_VOTERS || is(Action.PROPOSE);
        boolean isNewEntry = commit > logLength() && (length == null || length >= commit);
        String lacksVoters = lacksVoters();
        if (lacksVoters != null) {
            fact(lacksVoters);
        } else if (isDisabled() && mayAppend && isNewEntry) {
            if (!isQuorum(Quorums::commit, List.of(node))) {
                fact(node + " appends the entry at index " + commit + " in this step, so no other server has it yet;"
                        + " it can be committed once " + needed(Quorums::commit) + " hold it");
            }
        } else if (commit > LogValue.length(log)) {
            fact("index " + commit + " is beyond the end of the leader's log, index " + LogValue.length(log));
        } else {
            countHolders(commit, log);
        }
    }

    private void countHolders(int commit, Value log) {
        Map<String, Long> matches = matchIndexes(log);
        List<String> holders = new ArrayList<>(matches.keySet());
        holders.removeIf(server -> matches.getOrDefault(server, 0L) < commit);
        List<String> followers = new ArrayList<>(holders);
        followers.remove(node);
        int term = ((IntValue) after("currentTerm")).val;
        long entryTerm = Entries.get(log, commit).term();
        boolean isAboutCommit = isDisabled() || reason.differsIn("commitIndex");
        String missed = missedFormerVoters(Quorums::election, holders, "elect a leader");
        if (isAboutCommit && (!isQuorum(Quorums::commit, holders) || entryTerm != term)) {
            fact("index " + commit + " can be committed once " + needed(Quorums::commit) + " hold it; " + node
                    + " knows of " + (spec.isFixed() ? holders.size() : String.join(", ", holders))
                    + " (matchIndex: " + text(matches) + ")" + (entryTerm == term ? "" : ofOldEntry(entryTerm, term)));
        } else if (isAboutCommit && missed != null) {
            cause(missed + ". So these are not enough to commit index " + commit);
        } else if (!isQuorum(Quorums::commit, followers) && stored() < commit) {
            cause(node + " counts itself among the servers that hold index " + commit
                    + ", but it has persisted the log only up to index " + stored());
        }
    }

    /** How much of the leader's log each server is known to hold. */
    private Map<String, Long> matchIndexes(Value log) {
        // A leader that steps down in this step resets its matchIndex, so use the values from before the step.
        Value known = leadsAfter() ? after("matchIndex") : at("matchIndex");
        Map<String, Long> matches = new LinkedHashMap<>();
        for (String server : spec.cluster().servers()) {
            matches.put(server, (long) ((IntValue) Variables.at(known, server)).val);
        }
        matches.put(node, (long) LogValue.length(log));
        if (isDisabled() && handlesAgreement()) {
            // Without a step, the spec has not counted this response.
            matches.merge(handled.from(), handled.matchIndex(), Math::max);
        }
        return matches;
    }

    private String text(Map<String, Long> matches) {
        return matches.entrySet().stream()
                .map(match -> match.getKey() + (match.getKey().equals(node) ? " itself " : " ") + match.getValue())
                .collect(Collectors.joining(", "));
    }

    private static String ofOldEntry(long entryTerm, int term) {
        return ". Its entry is of term " + entryTerm + ", not of the leader's term " + term
                + ", so it is committed only together with a later entry of term " + term
                + ", or once every server holds it (5.4.2)";
    }

    /** The number of entries on disk after the event; {@code Long.MAX_VALUE} if the trace does not show it. */
    private long stored() {
        if (state.stored() != UNKNOWN) {
            return state.stored();
        }
        return isReportedUnchanged(TraceEvent.STORED) ? LogValue.commonPrefix(at("log"), at("stored")) : Long.MAX_VALUE;
    }

    private void followerCommits(int commit) {
        long previous = Math.max(0, handled.logIndex());
        long covered = previous + handled.entries().size();
        long announced = Math.max(0, handled.leaderCommit());
        int checked = reportedPrefixOf(after("log"));
        String commits = node + " commits index " + commit;
        if (!reason.differsIn("commitIndex") && !reason.differsIn("log")) {
            return;
        } else if (commit > announced) {
            fact(commits + ", but the leader has announced only index " + announced + " (figure 2)");
        } else if (commit <= covered && checked < commit && reason.differsIn("log") && storedWithWrongTerm() == null) {
            boolean isSnapshot = previous == 0 && announced == covered;
            fact(commits + ", but has the leader's entries only up to index " + checked
                    + ": it has not stored those of this message"
                    + (isSnapshot ? ". A snapshot, or a chunk of one, commits nothing until it is installed" : ""));
        } else if (commit > covered && is(Action.HANDLE_APPEND_ENTRIES)) {
            fact(commits + ", but this message covers its log only up to index " + covered
                    + ", and later entries may differ from the leader's (figure 2)");
        }
    }
}
