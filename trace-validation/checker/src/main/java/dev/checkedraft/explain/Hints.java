package dev.checkedraft.explain;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import dev.checkedraft.tlc.Entries;
import dev.checkedraft.tlc.Variables;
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
import tlc2.tool.TLCState;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/**
 * Finds likely causes of a divergence, for engineers who do not know the spec: facts about the state before the event,
 * and design choices that the trace may have to report differently.
 */
final class Hints {
    private final TraceEvent event;
    private final TriedStep attempt;
    private final Reason reason;
    private final Value node;
    private final List<String> texts = new ArrayList<>();

    private Hints(TraceEvent event, TriedStep attempt, Reason reason) {
        this.event = event;
        this.attempt = attempt;
        this.reason = reason;
        node = attempt.spec().cluster().name(event.node());
    }

    /**
     * Facts about the state before that explain the divergence, one per line; may be empty.
     *
     * @param any whether steps of AnyRaft.tla, which alone models disks, are allowed
     */
    static List<String> facts(TraceEvent event, TriedStep attempt, Reason reason, boolean any) {
        Hints hints = new Hints(event, attempt, reason);
        hints.quorum();
        hints.isNotLeader();
        hints.leaderRemoves();
        hints.singleServer();
        hints.responseMatchIndex();
        if (any) {
            hints.lostEntries();
            hints.lostTermOrVote();
        }
        return hints.texts;
    }

    /**
     * A leader that counts itself for an entry that it has not written to disk. Needs a trace that reports
     * {@code stored}.
     */
    static List<String> unflushedCommit(TraceEvent event, TriedStep attempt, Reason reason) {
        Hints hints = new Hints(event, attempt, reason);
        if (!hints.at("role").equals(new StringValue("Leader"))
                || !attempt.spec().isFixed()
                || !(event.state().get("commitIndex") instanceof Long commit)
                || commit <= hints.number("commitIndex")) {
            return List.of();
        }
        long stored = event.state().get(TraceEvent.STORED) instanceof Long reported
                ? reported
                : LogValue.commonPrefix(hints.at("log"), hints.at("stored"));
        Value match = hints.at("matchIndex");
        long others = attempt.spec().cluster().servers().stream()
                .filter(server ->
                        !server.equals(event.node()) && ((IntValue) Variables.at(match, server)).val >= commit)
                .count();
        return stored < commit && others + 1 == attempt.spec().quorums().commit()
                ? List.of(event.node() + " counts itself among the servers that hold index " + commit
                        + ", but its disk has the" + " log only up to index " + stored)
                : List.of();
    }

    /** Design choices that may explain the divergence. If there is one, no event is missing. May be empty. */
    static List<String> choices(TraceEvent event, TriedStep attempt, Reason reason) {
        Hints hints = new Hints(event, attempt, reason);
        hints.stepsDown();
        hints.staysCandidate();
        hints.noOp();
        hints.commitIndexGoesBack();
        hints.acknowledgedBeforeStored();
        hints.electionQuorum();
        hints.quorumsDoNotOverlap();
        hints.pendingChange();
        hints.removedVoters();
        hints.entriesSent();
        hints.commitIndexInIgnore();
        hints.matchIndexGoesBack();
        return hints.texts;
    }

    private @Nullable Difference difference(String field) {
        return reason.differences().stream()
                .filter(each -> each.field().equals(field))
                .findFirst()
                .orElse(null);
    }

    private Value at(String variable) {
        return Variables.valueAt(attempt.before(), variable, node);
    }

    private int number(String variable) {
        return Variables.numberAt(attempt.before(), variable, node);
    }

    // ---------------------------------------------------------------------------------------------------------- commit

    /** The servers that hold the entry which a leader commits. */
    private void quorum() {
        FalseGuard guard = reason.falseGuard();
        boolean isAboutCommit = difference("commitIndex") != null
                || (guard != null && guard.text().startsWith("MayCommit"));
        if (!isAboutCommit
                || !(event.state().get("commitIndex") instanceof Long index)
                || index == 0
                || !(after("role").equals(new StringValue("Leader")) || event.action() == TraceAction.LEAD)) {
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
        for (String server : attempt.spec().cluster().servers()) {
            boolean itself = server.equals(event.node());
            int upTo = itself ? LogValue.length(log) : ((IntValue) Variables.at(match, server)).val;
            held.add(server + (itself ? " itself " : " ") + upTo);
            if (upTo >= commit) {
                holders.add(server);
            }
        }
        if (!attempt.spec().isFixed()) {
            texts.add("index " + commit + " can be committed once " + needed(Quorums::commit) + " hold it; "
                    + event.node() + " knows of " + String.join(", ", holders) + " (matchIndex: "
                    + String.join(", ", held) + ")");
            return;
        }
        int needed = attempt.spec().quorums().commit();
        int term = number("currentTerm");
        int entryTerm = term(log, commit);
        texts.add("index " + commit + " can be committed once " + needed + " of " + held.size() + " servers hold it; "
                + event.node() + " knows of " + holders.size() + " (matchIndex: " + String.join(", ", held) + ")"
                + (entryTerm == term
                        ? ""
                        : ". Its entry is of term " + entryTerm + ", not of the leader's term " + term
                                + ", so it is committed only together with a later entry of term " + term
                                + " (5.4.2)"));
    }

    /** Explains why a leader cannot commit an entry that it appends in this step; returns whether it does so. */
    private boolean appendedNow(int commit) {
        boolean appends = attempt.after().isEmpty()
                && commit > LogValue.length(at("log"))
                && (event.action() == TraceAction.CHANGE_VOTERS
                        || event.action() == TraceAction.LEAD
                        || event.action().is(Action.PROPOSE)
                        || event.action().is(Action.HANDLE_REQUEST_VOTE_RESPONSE));
        if (appends) {
            String quorum = attempt.spec().isFixed()
                    ? attempt.spec().quorums().commit() + " of "
                            + attempt.spec().cluster().servers().size() + " servers"
                    : needed(votersAfterChange(), Quorums::commit);
            texts.add(event.node() + " appends the entry at index " + commit
                    + " in this step, so no other server has it yet; it can be committed once " + quorum + " hold it");
        }
        return appends;
    }

    /** A leader that removes entries from its log. */
    private void leaderRemoves() {
        Object log = event.state().get("log");
        long length = log instanceof LogSize size
                ? size.length()
                : log instanceof LogChange change
                        ? change.from() - 1 + change.entries().size()
                        : Long.MAX_VALUE;
        if (at("role").equals(new StringValue("Leader")) && length < LogValue.length(at("log"))) {
            texts.add(event.node() + " leads term " + number("currentTerm")
                    + " and removes entries from its log: a leader"
                    + " only appends (5.3), because followers may have the entries and commit them later");
        }
    }

    /** In a cluster of one server, its own vote and its own log are a majority. */
    private void singleServer() {
        if ((event.action().is(Action.START_ELECTION) || event.action().is(Action.PROPOSE))
                && attempt.spec().cluster().servers().size() == 1
                && !reason.differences().isEmpty()) {
            texts.add(
                    event.node() + " is the only server, so it is a majority by itself: it becomes leader as soon as it"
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
        Value log = at("log");
        long last = previous + size.length();
        if (last > LogValue.length(log)) {
            texts.add("the entries sent go up to index " + last + ", but the log of " + event.node() + " ends at index "
                    + LogValue.length(log));
        } else if (size.length() > 0
                && size.lastTerm() != LogSize.UNKNOWN
                && term(log, (int) last) != size.lastTerm()) {
            texts.add("the last entry sent is of term " + size.lastTerm() + ", but the entry of " + event.node()
                    + " at index " + last + " is of term " + term(log, (int) last));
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
        for (Difference each : reason.differences()) {
            if (handled != null
                    && event.action().is(Action.HANDLE_APPEND_ENTRIES_RESPONSE)
                    && each.field().equals("matchIndex." + handled.fields().get("from"))
                    && isLess(each)) {
                texts.add(
                        "a response never lowers matchIndex. If this leader lowers it on purpose, which is safe, report"
                                + " that in a separate Ignore event");
            }
        }
    }

    private void commitIndexGoesBack() {
        int before = number("commitIndex");
        boolean isRestart = event.action().is(Action.RESTART);
        if (event.state().get("commitIndex") instanceof Long index && index < before && !isRestart) {
            SentMessage handled = reason.handled();
            boolean isLeaders = handled != null && index.equals(handled.fields().get("leaderCommit"));
            boolean isCovered = handled != null && event.action().is(Action.HANDLE_APPEND_ENTRIES);
            texts.add(
                    event.node() + " knew that index " + before + " is committed, but now reports commitIndex " + index
                            + (isLeaders
                                    ? ", the leaderCommit of the message. A new leader may know of fewer commits; that"
                                            + " must not lower the commitIndex of a follower"
                                    : isCovered && attempt.spec().isFixed()
                                            ? ". A message may cover fewer entries than are committed; that must not"
                                                    + " lower commitIndex"
                                            : ". Only a restart may lower it; a Restart event may be missing"));
        }
    }

    /** A server that acknowledges entries which are not on its disk, so that a crash can lose them. */
    private void acknowledgedBeforeStored() {
        long acknowledged = Differences.acknowledged(event);
        if (event.state().get(TraceEvent.STORED) instanceof Long stored && stored < acknowledged) {
            texts.add(event.node() + " acknowledged the log up to index " + acknowledged
                    + ", but its disk has it only up to" + " index " + stored);
        }
    }

    private void electionQuorum() {
        FalseGuard guard = reason.falseGuard();
        boolean leadsTooEarly = difference("role") != null
                && "Leader".equals(event.state().get("role"))
                && after("role").equals(new StringValue("Candidate"));
        if (!leadsTooEarly && (guard == null || !guard.text().startsWith("MayLead"))) {
            return;
        }
        Value granted = after("votesGranted");
        String votes = ValueText.of(granted).replaceAll("[\\[\\]]", "");
        if (!attempt.spec().isFixed()) {
            texts.add(event.node() + " needs the votes of " + needed(Quorums::election) + " to lead; it has those of "
                    + votes);
            return;
        }
        int servers = attempt.spec().cluster().servers().size();
        texts.add(
                event.node() + " needs the votes of " + attempt.spec().quorums().election() + " of " + servers
                        + " servers to lead; it has those of " + votes
                        + (granted.size() > 1 ? ". The header may list servers that do not vote" : ""));
    }

    /** The quorums of each configuration that the server may be using, such as "2 of {a,b,c} and 2 of {a,b,d}". */
    private String needed(ToIntFunction<Quorums> quorum) {
        return needed(attempt.spec().votersInUse(attempt.before(), node), quorum);
    }

    /** The configurations that the server may be using after this event, which may append one. */
    private Set<Voters> votersAfterChange() {
        Voters next = event.voters();
        return next != null && attempt.spec().membership().onAppend()
                ? Set.of(next)
                : attempt.spec().votersInUse(attempt.before(), node);
    }

    private String needed(Set<Voters> inUse, ToIntFunction<Quorums> quorum) {
        Membership membership = attempt.spec().membership();
        return inUse.stream()
                .map(voters -> voters.sets().stream()
                        .map(set -> quorum.applyAsInt(membership.quorums(set.size())) + " of {" + String.join(",", set)
                                + "}")
                        .collect(Collectors.joining(" and ")))
                .collect(Collectors.joining(", or "));
    }

    private void quorumsDoNotOverlap() {
        FalseGuard guard = reason.falseGuard();
        Voters next = event.voters();
        if (next != null && guard != null && guard.text().startsWith("Overlap")) {
            String last = attempt.spec().votersInUse(attempt.before(), node).stream()
                    .map(Voters::toString)
                    .collect(Collectors.joining(" or "));
            texts.add("a quorum of the new voters " + next + " and a quorum of the current voters " + last
                    + " may have no server in common");
        }
    }

    /** A server that keeps the voters of an entry which it removes from its log. */
    private void removedVoters() {
        Difference voters = difference(TraceEvent.VOTERS);
        if (voters != null
                && event.state().get(TraceEvent.VOTERS) instanceof Voters reported
                && attempt.spec().votersInUse(attempt.before(), node).contains(reported)
                && LogValue.commonPrefix(at("log"), after("log")) < LogValue.length(at("log"))) {
            texts.add("this event removes the entry with the voters " + reported + " from the log of " + event.node()
                    + ", which must go back to " + voters.spec());
        }
    }

    /** A change of voters that is appended before the previous one is committed. */
    private void pendingChange() {
        FalseGuard guard = reason.falseGuard();
        if (guard != null && guard.text().equals("last <= commitIndex[i]")) {
            texts.add(
                    "the previous change of voters, at index " + guard.values().get("last") + ", is not committed yet:"
                            + " the commitIndex of " + event.node() + " is " + number("commitIndex"));
        }
    }

    /** The variable's value after the spec's step or, if there is none, before it. */
    private Value after(String variable) {
        TLCState state =
                attempt.after().isEmpty() ? attempt.before() : attempt.after().get(0);
        return Variables.valueAt(state, variable, node);
    }

    private static int term(Value log, int index) {
        return Entries.lastTerm(LogValue.subSeq(log, IntValue.gen(index), IntValue.gen(index)));
    }

    /** The part of the log that a crash must not lose. */
    private void lostEntries() {
        if (event.action().is(Action.RESTART) && difference("log") != null) {
            int durable = LogValue.length(Variables.stored(attempt.before(), node));
            texts.add(event.node() + " acknowledged its log up to index " + durable
                    + ", or counted itself for it as leader: a crash may lose only later entries");
        }
    }

    /** A crash that loses a term or vote on which messages already depend, or leaves a vote that was never given. */
    private void lostTermOrVote() {
        if (!event.action().is(Action.RESTART)) {
            return;
        }
        long term = event.state().get("currentTerm") instanceof Long reported ? reported : number("currentTerm");
        Difference vote = difference("votedFor");
        boolean lostTerm = term < number("currentTerm");
        if (lostTerm || (vote != null && vote.trace().equals("null"))) {
            texts.add(event.node() + " lost its " + (lostTerm ? "term" : "vote")
                    + " in the restart, after sending messages"
                    + " that depend on it: term and vote must be synced to disk before such a message is sent");
        } else if (vote != null) {
            texts.add(event.node() + " restarts with a vote that it did not give in term " + term
                    + ": a crash must not leave the term of one write with the vote of another");
        }
    }

    // ------------------------------------------------------------------------------------------------------ leadership

    private void isNotLeader() {
        FalseGuard guard = reason.falseGuard();
        Map<String, Object> msg = event.msg();
        if (event.action().isSend()
                && msg != null
                && msg.get("term") instanceof Long term
                && term < number("currentTerm")) {
            texts.add(event.node() + " is in term " + number("currentTerm") + ", and may send a late message of term "
                    + term + " only with the entries and the commit index that it had as the leader of that term");
        } else if (guard != null && guard.text().equals("role[i] = Leader")) {
            texts.add(event.node() + " is not the leader of term " + ValueText.of(at("currentTerm"))
                    + " at this point: either it has stepped down, or events of its election are missing");
        }
    }

    private void stepsDown() {
        Difference role = difference("role");
        if (role != null && role.spec().equals("Leader") && role.trace().startsWith("Follower")) {
            texts.add(event.node() + " is the leader of term " + ValueText.of(at("currentTerm"))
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
            texts.add(event.node() + " accepts a leader, so its own election must end: with that leader's entries, it"
                    + " could win the same term. If it cannot win any more, report it as a Follower");
        }
    }

    private void noOp() {
        if (!event.action().is(Action.HANDLE_REQUEST_VOTE_RESPONSE) || difference("log") == null) {
            return;
        }
        if (LogValue.length(after("log")) == LogValue.length(at("log")) + 1) {
            texts.add("the leader of Raft.tla appends a no-op entry when it is elected; if yours does not, validate"
                    + " without --strict");
        }
    }

    /** A note on the server's term if the message handled has another one; otherwise empty. */
    static String terms(TriedStep attempt, TraceEvent event, Map<String, Object> message) {
        int term = Variables.numberAt(
                attempt.before(), "currentTerm", attempt.spec().cluster().name(event.node()));
        return message.get("term") instanceof Long of && of != term ? "; " + event.node() + " is in term " + term : "";
    }
}
