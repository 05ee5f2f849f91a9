package dev.checkedraft.explain;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Voters;
import dev.checkedraft.explain.Diagnosis.TriedStep;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Finds likely causes of a divergence, for engineers who do not know the spec: facts about the state before the event,
 * and design choices that the trace may have to report differently.
 */
final class Hints {
    private final Divergence divergence;
    private final SpecEvaluator spec;
    private final EventValues values;
    private final TraceEvent event;
    private final TriedStep attempt;
    private final Reason reason;

    /** The name of the event's server. */
    private final String node;

    /** The hints found by the current call of {@link #facts} or {@link #choices}. */
    private List<String> texts = new ArrayList<>();

    Hints(Divergence divergence, EventValues values, TriedStep attempt, Reason reason) {
        this.divergence = divergence;
        this.values = values;
        this.attempt = attempt;
        this.reason = reason;
        spec = divergence.spec();
        event = values.event;
        node = event.node();
    }

    /** Facts about the state before that explain the divergence, one per line; may be empty. */
    List<String> facts() {
        texts = new ArrayList<>();
        lateResponse();
        quorum();
        isNotLeader();
        leaderRemoves();
        singleServer();
        responseMatchIndex();
        keepsConflict();
        removesCommitted();
        followerAppends();
        newLeaderMatchIndex();
        // Only AnyRaft.tla models disks.
        if (divergence.any() && event.action().is(Action.RESTART)) {
            lostEntries();
            lostTermOrVote();
        }
        return texts;
    }

    /** Design choices that may explain the divergence. If there is one, no event is missing. May be empty. */
    List<String> choices() {
        texts = new ArrayList<>();
        unflushedCommit();
        stepsDown();
        staysCandidate();
        noOp();
        commitIndexGoesBack();
        acknowledgedBeforeStored();
        electionQuorum();
        quorumsDoNotOverlap();
        pendingChange();
        earlyChange();
        removedVoters();
        entriesSent();
        commitIndexInIgnore();
        matchIndexGoesBack();
        return texts;
    }

    private @Nullable Difference difference(String field) {
        return reason.differences().stream()
                .filter(each -> each.field().equals(field))
                .findFirst()
                .orElse(null);
    }

    private Value at(String variable) {
        return Variables.valueAt(attempt.before(), variable, values.node);
    }

    /** The variable's value after the spec's step or, if there is none, before it. */
    private Value after(String variable) {
        return attempt.after().isEmpty()
                ? at(variable)
                : Variables.valueAt(attempt.after().get(0), variable, values.node);
    }

    private int number(String variable) {
        return ((IntValue) at(variable)).val;
    }

    private int logLength() {
        return LogValue.length(at("log"));
    }

    /** The configurations that the server may be using before the event. */
    private Set<Voters> votersInUse() {
        return spec.votersInUse(attempt.before(), values.node);
    }

    // ---------------------------------------------------------------------------------------------------------- commit

    /** A leader that counts itself for an entry that it has not written to disk. */
    private void unflushedCommit() {
        if (!divergence.observes().contains(TraceEvent.STORED)
                || !at("role").equals(Variables.LEADER)
                || !spec.isFixed()
                || !(event.state().get("commitIndex") instanceof Long commit)
                || commit <= number("commitIndex")) {
            return;
        }
        long stored = event.state().get(TraceEvent.STORED) instanceof Long reported
                ? reported
                : LogValue.commonPrefix(at("log"), at("stored"));
        long others = spec.cluster().servers().stream()
                .filter(server ->
                        !server.equals(node) && ((IntValue) Variables.at(at("matchIndex"), server)).val >= commit)
                .count();
        if (stored < commit && others + 1 == spec.quorums().commit()) {
            texts.add(node + " counts itself among the servers that hold index " + commit
                    + ", but its disk has the log only up to index " + stored);
        }
    }

    /** The servers that hold the entry which a leader commits. */
    private void quorum() {
        boolean isAboutCommit =
                difference("commitIndex") != null || reason.condition().startsWith("MayCommit");
        if (!isAboutCommit
                || !(event.state().get("commitIndex") instanceof Long index)
                || index == 0
                || !(after("role").equals(Variables.LEADER) || event.action() == TraceAction.LEAD)) {
            return;
        }
        int commit = index.intValue();
        Value log = after("log");
        if (appendedNow(commit)) {
            return;
        }
        if (commit > LogValue.length(log)) {
            texts.add("index " + commit + " is beyond the end of the leader's log, index " + LogValue.length(log));
            return;
        }
        Value match = after("matchIndex");
        List<String> held = new ArrayList<>();
        List<String> holders = new ArrayList<>();
        for (String server : spec.cluster().servers()) {
            boolean itself = server.equals(node);
            int upTo = itself
                    ? LogValue.length(log)
                    : Math.max(((IntValue) Variables.at(match, server)).val, uncountedMatch(server));
            held.add(server + (itself ? " itself " : " ") + upTo);
            if (upTo >= commit) {
                holders.add(server);
            }
        }
        String text =
                "index " + commit + " can be committed once " + needed(Quorums::commit, null) + " hold it; " + node
                        + " knows of " + (spec.isFixed() ? holders.size() : String.join(", ", holders))
                        + " (matchIndex: " + String.join(", ", held) + ")";
        int term = number("currentTerm");
        long entryTerm = Entries.get(log, commit).term();
        if (spec.isFixed() && entryTerm != term) {
            text += ". Its entry is of term " + entryTerm + ", not of the leader's term " + term
                    + ", so it is committed only together with a later entry of term " + term + " (5.4.2)";
        }
        texts.add(text);
    }

    /** The handled message if it is a response that the spec counts, but the spec has no step that shows it counted. */
    private Map<String, Object> uncountedResponse() {
        SentMessage handled = reason.handled();
        Map<String, Object> fields = handled == null || !attempt.after().isEmpty() ? Map.of() : handled.fields();
        boolean agrees = Boolean.TRUE.equals(fields.get("success")) || Boolean.TRUE.equals(fields.get("voteGranted"));
        return agrees && Long.valueOf(number("currentTerm")).equals(fields.get("term")) ? fields : Map.of();
    }

    private int uncountedMatch(String server) {
        Map<String, Object> response = uncountedResponse();
        return server.equals(response.get("from")) && response.get("matchIndex") instanceof Long index
                ? index.intValue()
                : 0;
    }

    /** A response to an earlier leadership of the same server. */
    private void lateResponse() {
        SentMessage handled = reason.handled();
        if (handled != null
                && event.action().is(Action.HANDLE_APPEND_ENTRIES_RESPONSE)
                && handled.fields().get("term") instanceof Long term
                && term < number("currentTerm")
                && (reason.differsIn("matchIndex") || reason.differsIn("commitIndex"))) {
            texts.add("the response is of term " + term + ", and must not count in term " + number("currentTerm")
                    + ": the entries that it acknowledges may have been replaced since");
        }
    }

    /** A change of voters that takes effect at once, by a leader that has not committed in its term. */
    private void earlyChange() {
        Voters voters = event.voters();
        if (voters != null && reason.condition().startsWith("OnAppend =>")) {
            texts.add(node
                    + " changes the voters before it has committed an entry of its term, so a change by an earlier leader may still take effect"
                    + (voters.sets().size() > 1
                            ? ". The paper allows that for entering joint consensus, but the proof of AnyRaft.tla does not cover it"
                            : ", with quorums that do not overlap"));
        }
    }

    /** Explains why a leader cannot commit an entry that it appends in this step; returns whether it does so. */
    private boolean appendedNow(int commit) {
        boolean appends = attempt.after().isEmpty()
                && commit > logLength()
                && (event.action() == TraceAction.CHANGE_VOTERS
                        || event.action() == TraceAction.LEAD
                        || event.action().is(Action.PROPOSE)
                        || event.action().is(Action.HANDLE_REQUEST_VOTE_RESPONSE));
        if (appends) {
            String quorum = needed(Quorums::commit, event.voters());
            texts.add(node + " appends the entry at index " + commit
                    + " in this step, so no other server has it yet; it can be committed once " + quorum + " hold it");
        }
        return appends;
    }

    /** A leader that removes entries from its log. */
    private void leaderRemoves() {
        Integer length = values.logLength();
        boolean staysLeader =
                at("role").equals(Variables.LEADER) && after("role").equals(Variables.LEADER);
        if (staysLeader && length != null && length < logLength()) {
            texts.add(node + " leads term " + number("currentTerm") + " and removes entries from its log: a leader"
                    + " only appends (5.3), because followers may have the entries and commit them later");
        }
    }

    /** In a cluster of one server, its own vote and its own log are a majority. */
    private void singleServer() {
        if ((event.action().is(Action.START_ELECTION) || event.action().is(Action.PROPOSE))
                && spec.cluster().servers().size() == 1
                && !reason.differences().isEmpty()) {
            texts.add(node + " is the only server, so it is a majority by itself: it becomes leader as soon as it"
                    + " starts an election, and commits each entry when it appends it");
        }
    }

    /** The meaning of {@code matchIndex} in a response, which figure 2 of the paper does not have. */
    private void responseMatchIndex() {
        if (event.action().is(Action.HANDLE_APPEND_ENTRIES)
                && difference("sent.matchIndex") != null
                && difference("sent.success") == null) {
            texts.add("matchIndex in a response is the last index that the request covers (prevLogIndex plus the number"
                    + " of entries) or, if the request is rejected, its prevLogIndex");
        }
    }

    /** A follower that keeps the rest of its log after it has replaced conflicting entries. */
    private void keepsConflict() {
        Value log = after("log");
        int end = LogValue.length(log);
        Integer length = values.logLength();
        if (event.action().is(Action.HANDLE_APPEND_ENTRIES)
                && length != null
                && end < length
                && length == logLength()
                && LogValue.commonPrefix(at("log"), log) < end) {
            texts.add("the message conflicts with the log of " + node + ", so the entries after index " + end
                    + " must be removed, too. If " + node + " does remove them when it installs a snapshot, report"
                    + " that as a change of the log from index " + (end + 1));
        }
    }

    /** Whether the event removes or replaces an entry that the server knows to be committed. */
    private boolean losesCommitted() {
        if (!event.action().is(Action.HANDLE_APPEND_ENTRIES)) {
            return false;
        }
        Integer length = values.logLength();
        int kept = Math.min(LogValue.commonPrefix(at("log"), after("log")), length == null ? logLength() : length);
        return kept < number("commitIndex");
    }

    private void removesCommitted() {
        if (losesCommitted()) {
            texts.add(node + " removes an entry that it knows to be committed (its commitIndex is "
                    + number("commitIndex") + "): this loses acknowledged writes");
        }
    }

    private void followerAppends() {
        Integer length = values.logLength();
        if (event.action() == TraceAction.IGNORE
                && !at("role").equals(Variables.LEADER)
                && length != null
                && length > logLength()) {
            texts.add(node + " adds entries to its log although it is not the leader, and handles no AppendEntries");
        }
    }

    /** A new leader that already counts entries of other servers. */
    private void newLeaderMatchIndex() {
        if (!at("role").equals(Variables.LEADER)
                && "Leader".equals(event.state().get("role"))
                && reason.differsIn("matchIndex")) {
            texts.add("a new leader starts with matchIndex 0 for all servers (figure 2): entries that they acknowledged"
                    + " in an earlier term may have been replaced since");
        }
    }

    private static boolean isLess(Difference difference) {
        String number = "[0-9]{1,9}";
        return difference.spec().matches(number)
                && difference.trace().matches(number)
                && Integer.parseInt(difference.trace()) < Integer.parseInt(difference.spec());
    }

    /** A leader that sends other entries than its log has. */
    private void entriesSent() {
        Map<String, Object> msg = event.msg();
        if (!event.action().is(Action.SEND_APPEND_ENTRIES)
                || msg == null
                || !(msg.get("prevLogIndex") instanceof Long previous)
                || !(msg.get("entries") instanceof LogSize size)) {
            return;
        }
        long last = previous + size.length();
        if (last > logLength()) {
            texts.add("the entries sent go up to index " + last + ", but the log of " + node + " ends at index "
                    + logLength());
        } else if (size.length() > 0 && size.lastTerm() != LogSize.UNKNOWN) {
            long term = Entries.get(at("log"), (int) last).term();
            if (term != size.lastTerm()) {
                texts.add("the last entry sent is of term " + size.lastTerm() + ", but the entry of " + node
                        + " at index " + last + " is of term " + term);
            }
        }
    }

    /** The events that may raise a commit index; an Ignore may not. */
    private void commitIndexInIgnore() {
        if (event.action() == TraceAction.IGNORE && difference("commitIndex") != null) {
            texts.add("an Ignore event cannot raise commitIndex: a follower raises it when it handles a message of the"
                    + " leader that covers the entry, and a leader when a quorum holds the entry");
        }
    }

    /** How to report that a leader lowers {@code matchIndex} on purpose. */
    private void matchIndexGoesBack() {
        SentMessage handled = reason.handled();
        Difference match = handled == null
                ? null
                : difference("matchIndex." + handled.fields().get("from"));
        if (match != null && event.action().is(Action.HANDLE_APPEND_ENTRIES_RESPONSE) && isLess(match)) {
            texts.add("a response never lowers matchIndex. If this leader lowers it on purpose, which is safe, report"
                    + " that in a separate Ignore event");
        }
    }

    private void commitIndexGoesBack() {
        int before = number("commitIndex");
        if (!(event.state().get("commitIndex") instanceof Long index)
                || index >= before
                || event.action().is(Action.RESTART)
                || losesCommitted()) {
            return;
        }
        SentMessage handled = reason.handled();
        String why = ". Only a restart may lower it; a Restart event may be missing";
        if (handled != null && index.equals(handled.fields().get("leaderCommit"))) {
            why = ", the leaderCommit of the message. A new leader may know of fewer commits; that must not lower the"
                    + " commitIndex of a follower";
        } else if (handled != null && event.action().is(Action.HANDLE_APPEND_ENTRIES) && spec.isFixed()) {
            why = ". A message may cover fewer entries than are committed; that must not lower commitIndex";
        }
        texts.add(node + " knew that index " + before + " is committed, but now reports commitIndex " + index + why);
    }

    /** A server that acknowledges entries which are not on its disk, so that a crash can lose them. */
    private void acknowledgedBeforeStored() {
        long acknowledged = Differences.acknowledged(event);
        if (event.state().get(TraceEvent.STORED) instanceof Long stored && stored < acknowledged) {
            texts.add(node + " acknowledged the log up to index " + acknowledged
                    + ", but its disk has it only up to index " + stored);
        }
    }

    private void electionQuorum() {
        boolean leadsTooEarly = difference("role") != null
                && "Leader".equals(event.state().get("role"))
                && after("role").equals(Variables.CANDIDATE);
        if (!leadsTooEarly && !reason.condition().startsWith("MayLead")) {
            return;
        }
        Value granted = after("votesGranted");
        String votes = ValueText.of(granted).replaceAll("[\\[\\]]", "");
        if (uncountedResponse().get("from") instanceof String from
                && !List.of(votes.split(", ", -1)).contains(from)) {
            votes += (votes.isEmpty() ? "" : ", ") + from;
        }
        texts.add(node + " needs the votes of " + needed(Quorums::election, null) + " to lead; it has those of " + votes
                + (spec.isFixed() && granted.size() > 1 ? ". The header may list servers that do not vote" : ""));
    }

    /**
     * The quorum, such as "2 of 3 servers" or, if the voters can change, that of each configuration that the server may
     * be using, such as "2 of {a,b,c} and 2 of {a,b,d}".
     *
     * @param appended the configuration that the server appends; null if none
     */
    private String needed(ToIntFunction<Quorums> quorum, @Nullable Voters appended) {
        if (spec.isFixed()) {
            return quorum.applyAsInt(spec.quorums()) + " of "
                    + spec.cluster().servers().size() + " servers";
        }
        Membership membership = spec.membership();
        Set<Voters> inUse = appended != null && membership.onAppend() ? Set.of(appended) : votersInUse();
        return inUse.stream()
                .map(voters -> voters.sets().stream()
                        .map(set -> quorum.applyAsInt(membership.quorums(set.size())) + " of {" + String.join(",", set)
                                + "}")
                        .collect(Collectors.joining(" and ")))
                .collect(Collectors.joining(", or "));
    }

    private void quorumsDoNotOverlap() {
        if (event.voters() != null && reason.condition().startsWith("Overlap")) {
            texts.add("a quorum of the new voters " + event.voters() + " and a quorum of the current voters "
                    + Differences.oneOf(votersInUse()) + " may have no server in common");
        }
    }

    /** A server that keeps the voters of an entry which it removes from its log. */
    private void removedVoters() {
        Difference voters = difference(TraceEvent.VOTERS);
        if (voters != null
                && event.state().get(TraceEvent.VOTERS) instanceof Voters reported
                && votersInUse().contains(reported)
                && LogValue.commonPrefix(at("log"), after("log")) < logLength()) {
            texts.add("this event removes the entry with the voters " + reported + " from the log of " + node
                    + ", which must go back to " + voters.spec());
        }
    }

    /** A change of voters that is appended before the previous one is committed. */
    private void pendingChange() {
        FalseGuard guard = reason.falseGuard();
        if (guard != null && guard.text().equals("last <= commitIndex[i]")) {
            texts.add(
                    "the previous change of voters, at index " + guard.values().get("last")
                            + ", is not committed yet: the commitIndex of " + node + " is " + number("commitIndex"));
        }
    }

    /** The part of the log that a crash must not lose. */
    private void lostEntries() {
        if (difference("log") != null) {
            int durable = LogValue.length(at("stored"));
            texts.add(node + " acknowledged its log up to index " + durable
                    + ", or counted itself for it as leader: a crash may lose only later entries");
        }
    }

    /** A crash that loses a term or vote on which messages already depend, or leaves a vote that was never given. */
    private void lostTermOrVote() {
        long term = event.state().get("currentTerm") instanceof Long reported ? reported : number("currentTerm");
        Difference vote = difference("votedFor");
        boolean lostTerm = term < number("currentTerm");
        if (lostTerm || (vote != null && vote.trace().equals("null"))) {
            texts.add(node + " lost its " + (lostTerm ? "term" : "vote") + " in the restart, after sending messages"
                    + " that depend on it: term and vote must be synced to disk before such a message is sent");
        } else if (vote != null) {
            texts.add(node + " restarts with a vote that it did not give in term " + term
                    + ": a crash must not leave the term of one write with the vote of another");
        }
    }

    // ------------------------------------------------------------------------------------------------------ leadership

    private void isNotLeader() {
        Map<String, Object> msg = event.msg();
        if (event.action().isSend()
                && msg != null
                && msg.get("term") instanceof Long term
                && term < number("currentTerm")) {
            texts.add(node + " is in term " + number("currentTerm") + ", and may send a late message of term " + term
                    + " only with the entries and the commit index that it had as the leader of that term");
        } else if (reason.condition().equals("role[i] = Leader")) {
            texts.add(node + " is not the leader of term " + number("currentTerm")
                    + " at this point: either it has stepped down, or events of its election are missing");
        }
    }

    private void stepsDown() {
        Difference role = difference("role");
        if (role != null && role.spec().equals("Leader") && role.trace().startsWith("Follower")) {
            texts.add(node + " is the leader of term " + number("currentTerm")
                    + " at this point; if it has stepped down, the trace needs a StepDown event");
        }
    }

    /** A candidate that accepts the leader of its term, and keeps the name of its role. */
    private void staysCandidate() {
        Difference role = difference("role");
        Map<String, Object> sent = event.sent();
        if (role != null
                && role.trace().startsWith("Candidate")
                && (event.action().is(Action.HANDLE_APPEND_ENTRIES) || event.action() == TraceAction.HANDLE_HEARTBEAT)
                && at("role").equals(Variables.CANDIDATE)
                && sent != null
                && Boolean.TRUE.equals(sent.get("success"))) {
            texts.add(node + " accepts a leader, so its own election must end: with that leader's entries, it"
                    + " could win the same term. If it cannot win any more, report it as a Follower");
        }
    }

    private void noOp() {
        if (event.action().is(Action.HANDLE_REQUEST_VOTE_RESPONSE)
                && difference("log") != null
                && LogValue.length(after("log")) == logLength() + 1) {
            texts.add("the leader of Raft.tla appends a no-op entry when it is elected; if yours does not, validate"
                    + " without --strict");
        }
    }
}
