package dev.checkedraft.safety.recorded;

import static dev.checkedraft.safety.recorded.ReportedState.UNKNOWN;
import static dev.checkedraft.safety.recorded.ReportedState.number;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.safety.recorded.TermPromises.Ballot;
import dev.checkedraft.safety.recorded.TermPromises.Commit;
import dev.checkedraft.safety.recorded.TermPromises.Loss;
import dev.checkedraft.safety.recorded.TermPromises.Mark;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds the promises in the events of a trace. As in {@code conform}, a field that the receiver may ignore promises
 * nothing: a promise is certain only if the message, the request that it answers and the sender's state agree on it.
 */
final class EventPromises {
    private final TraceHeader header;
    private final Promises promises;
    private final Map<String, ReportedState> states = new HashMap<>();
    private final Map<String, Long> firstTerms = new HashMap<>();

    /** The last acknowledgement of each server, or its last commit as leader. */
    private final Map<String, Mark> acknowledged = new HashMap<>();

    /** The highest index that anybody has treated as committed. */
    private long committed;

    /** The first event that may have a promise of an unknown term, and the first other promise that is not clear. */
    private @Nullable Source unknownTerm;

    private @Nullable String unclear;

    /** For each server, the first of its responses that another server has handled. */
    private final Map<String, Source> heardFrom = new LinkedHashMap<>();

    /** The servers that report a response of their own. */
    private final Set<String> responding = new HashSet<>();

    /** An event, with {@code msg} and {@code sent} as empty maps if it lacks them, and the state after it. */
    private record Step(
            TraceEvent event, Map<String, Object> msg, Map<String, Object> sent, ReportedState state, Source source) {
        String node() {
            return event.node();
        }

        /** The term of a message, or else of the server. */
        long termOf(Map<String, Object> message) {
            return message.get("term") instanceof Long term ? term : state.term;
        }
    }

    EventPromises(TraceHeader header, Promises promises) {
        this.header = header;
        this.promises = promises;
    }

    /** Adds the promises that the initial states of the header show. */
    void start(Source source) {
        header.initial().forEach((server, state) -> {
            Position last = ReportedState.end(state.get("log"));
            if (state.get("log") instanceof LogChange whole) {
                promises.startWith(whole.entries(), source);
            } else if (last != null) {
                promises.exists(new Mark(last, source));
            }
            committed = Math.max(committed, number(state, "commitIndex"));
            if ("Leader".equals(state.get("role"))) {
                TermPromises term = promises.in(number(state, "currentTerm"));
                term.hasLeader = true;
                term.leaders.putIfAbsent(server, source);
                header.servers().forEach(voter -> term.possibleVotes.putIfAbsent(new Ballot(voter, server), source));
                if (state.get("matchIndex") instanceof Map<?, ?> indexes) {
                    indexes.forEach((peer, index) -> {
                        if (peer instanceof String name && index instanceof Long match && !name.equals(server)) {
                            term.mayAcknowledge(name, match, source);
                        }
                    });
                }
            }
        });
    }

    /** For each server whose term is ever known, the highest term that it may have had before its first event. */
    Map<String, Long> firstTerms() {
        return firstTerms;
    }

    @Nullable
    Source unknownTerm() {
        return unknownTerm;
    }

    /** The promises that the events do not show. */
    List<String> unchecked() {
        List<String> unchecked = new ArrayList<>();
        Source term = unknownTerm;
        if (term != null) {
            unchecked.add("quorums, because " + term.where() + " has no term: report currentTerm in every event");
        }
        String field = unclear;
        if (field != null) {
            unchecked.add(field);
        }
        heardFrom.forEach((server, source) -> {
            if (!responding.contains(server)) {
                unchecked.add("the responses of " + server + ", such as the one handled at " + source.where()
                        + ", because no event of " + server + " has one in \"sent\"");
            }
        });
        return unchecked;
    }

    void add(TraceEvent event, Source source) {
        ReportedState state = states.computeIfAbsent(event.node(), first -> new ReportedState(header, event.node()));
        Position before = state.last;
        state.update(event);
        Map<String, Object> msg = event.msg();
        Map<String, Object> sent = event.sent();
        Step step = new Step(event, msg == null ? Map.of() : msg, sent == null ? Map.of() : sent, state, source);
        if (showsOwnTerm(step)) {
            boolean starts = event.action() == TraceAction.START_ELECTION;
            firstTerms.putIfAbsent(event.node(), state.highestTerm - (starts ? 1 : 0));
        }
        long accepted = 0;
        switch (event.action()) {
            case START_ELECTION -> asks(step, before);
            case HANDLE_REQUEST_VOTE -> answersCandidate(step);
            case HANDLE_REQUEST_VOTE_RESPONSE -> receivesVote(step);
            case SEND_APPEND_ENTRIES, SEND_HEARTBEAT -> replicates(step);
            case HANDLE_APPEND_ENTRIES, HANDLE_HEARTBEAT -> accepted = answersLeader(step);
            case HANDLE_APPEND_ENTRIES_RESPONSE -> receivesAcknowledgement(step);
            default -> {}
        }
        if (state.leads) {
            leads(step);
        } else {
            commitsAsFollower(step, accepted);
        }
        keepsEntries(step);
    }

    /** A message that the server receives may be of an older term than its own, and so may a refusal that repeats that term. */
    private static boolean showsOwnTerm(Step step) {
        TraceAction action = step.event.action();
        long sent = number(action.isSend() ? step.msg : step.sent, "term");
        boolean agrees =
                Boolean.TRUE.equals(step.sent.get("voteGranted")) || Boolean.TRUE.equals(step.sent.get("success"));
        return step.state.term != UNKNOWN
                || (sent != UNKNOWN && (agrees || action.isSend() || action == TraceAction.START_ELECTION));
    }

    /** The promises of a term; null if it is not known. */
    private @Nullable TermPromises in(long term, Step step) {
        if (term == UNKNOWN && unknownTerm == null) {
            unknownTerm = step.source;
        }
        return term == UNKNOWN ? null : promises.in(term);
    }

    private void lacks(Step step, String field) {
        cannotCheck("the message at " + step.source.where() + ", which lacks " + field);
    }

    private void cannotCheck(String what) {
        if (unclear == null) {
            unclear = what;
        }
    }

    private void disagrees(Step step) {
        if (promises.disagreement == null) {
            promises.disagreement = step.source;
        }
    }

    // Elections -------------------------------------------------------------------------------------------------------

    /** @param before the end of the log before the event, in which a sole voter may append to it */
    private void asks(Step step, @Nullable Position before) {
        long term = step.termOf(step.sent);
        Position own = step.state.leads ? before : step.state.last;
        Position told = advertised(step.sent);
        if (told != null && own != null && (own.isKnown() ? !own.equals(told) : own.index() != told.index())) {
            disagrees(step);
        }
        Position last = told != null || step.state.leads ? told : step.state.reportedLast;
        if (term != UNKNOWN && last != null && last.isKnown()) {
            promises.ask(step.node(), term, last, step.source);
        }
    }

    private static @Nullable Position advertised(Map<String, Object> request) {
        return request.get("lastLogTerm") instanceof Long term && request.get("lastLogIndex") instanceof Long index
                ? new Position(term, index)
                : null;
    }

    private void answersCandidate(Step step) {
        Object granted = step.sent.get("voteGranted");
        Object candidate = step.msg.getOrDefault("from", step.sent.getOrDefault("to", false));
        Position last = advertised(step.msg);
        if (candidate instanceof String name && last != null && step.msg.get("term") instanceof Long term) {
            promises.ask(name, term, last, step.source);
        }
        if (granted != null) {
            responding.add(step.node());
        } else if (!step.sent.isEmpty()) {
            lacks(step, "voteGranted");
        }
        if (Boolean.FALSE.equals(granted)) {
            return;
        }
        List<TermPromises> terms = termsOfResponse(step);
        for (TermPromises term : terms) {
            if (!(candidate instanceof String name)) {
                term.unclear.add(step.node());
                lacks(step, "from");
            } else if (granted == null || terms.size() > 1) {
                term.possibleVotes.putIfAbsent(new Ballot(step.node(), name), step.source);
            } else {
                term.vote(new Ballot(step.node(), name), step.source);
                if (!term.hasLeader) {
                    term.earlyVotes.add(new Ballot(step.node(), name));
                }
                if (term.requests.keySet().stream()
                        .noneMatch(request -> request.candidate().equals(name))) {
                    lacks(step, "lastLogIndex or lastLogTerm");
                }
            }
        }
    }

    /** The receiver of a response may go by its term, or by that of the request. They are equal in most Rafts. */
    private List<TermPromises> termsOfResponse(Step step) {
        long request = step.termOf(step.msg);
        long response = step.termOf(step.sent);
        if (request != response && request != UNKNOWN && response != UNKNOWN) {
            return List.of(promises.in(request), promises.in(response));
        }
        TermPromises only = in(Math.max(request, response), step);
        return only == null ? List.of() : List.of(only);
    }

    private void receivesVote(Step step) {
        TermPromises term = Boolean.FALSE.equals(step.msg.get("voteGranted")) ? null : in(step.termOf(step.msg), step);
        if (term != null && step.msg.get("from") instanceof String voter) {
            term.possibleVotes.putIfAbsent(new Ballot(voter, step.node()), step.source);
            heardFrom.putIfAbsent(voter, step.source);
        } else if (term != null) {
            term.unclear.addAll(header.servers());
        }
    }

    private void leads(Step step) {
        TermPromises term = in(step.state.term, step);
        if (term == null) {
            return;
        }
        term.hasLeader = true;
        term.leaders.putIfAbsent(step.node(), step.source);
        actsAsLeader(term, step);
        Position last = step.state.reportedLast;
        if (last != null) {
            promises.hold(term, last, step.source);
        }
        if (step.state.field(step.event, "commitIndex") instanceof Long index) {
            announce(term, index, step);
            mustKeep(new Position(term.term, index), step); // if it has counted itself
        }
    }

    private static void actsAsLeader(TermPromises term, Step step) {
        if (term.firstLeading == null) {
            term.firstLeading = step.source;
        }
    }

    // Replication -----------------------------------------------------------------------------------------------------

    /** The last index that a request covers; 0 for a Heartbeat. */
    private static long covered(Step step) {
        Object entries = step.msg.get("entries");
        if (step.event.action() == TraceAction.SEND_HEARTBEAT || step.event.action() == TraceAction.HANDLE_HEARTBEAT) {
            return 0;
        }
        return entries != null && step.msg.get("prevLogIndex") instanceof Long previous
                ? Promises.lastIndex(previous, entries)
                : UNKNOWN;
    }

    private static boolean hasEntries(Step step) {
        return covered(step) > Math.max(0, number(step.msg, "prevLogIndex"));
    }

    private void replicates(Step step) {
        TermPromises term = in(step.termOf(step.msg), step);
        if (term == null) {
            return;
        }
        term.hasLeader = true;
        if (hasEntries(step)) {
            term.senders.putIfAbsent(step.node(), step.source);
            actsAsLeader(term, step);
        }
        // The receiver may ignore a commit index beyond the entries that the message covers.
        announce(term, Math.min(number(step.msg, "leaderCommit"), covered(step)), step);
    }

    /** Returns the index up to which the server has certainly accepted the log of the leader. */
    private long answersLeader(Step step) {
        Object success = step.sent.get("success");
        long match = number(step.sent, "matchIndex");
        long covered = covered(step);
        committed = Math.max(committed, number(step.msg, "leaderCommit"));
        if (success != null) {
            responding.add(step.node());
        }
        if (!step.sent.isEmpty() && (success == null || (success.equals(true) && match == UNKNOWN))) {
            lacks(step, "success or matchIndex");
        }
        List<TermPromises> terms = termsOfResponse(step);
        Position last = step.state.last;
        for (TermPromises term : terms) {
            term.hasLeader = true;
            // The leader may also conclude from its request, or from a refusal, what the server holds.
            long held = last == null ? match : last.term() == term.term || !last.isKnown() ? last.index() : 0;
            if (!Boolean.FALSE.equals(success)) {
                term.mayAcknowledge(step.node(), Math.max(0, Math.max(match, covered)), step.source);
                if (match == UNKNOWN && covered == UNKNOWN) {
                    term.unclear.add(step.node());
                }
            } else if (held > 0 && match > 0 && !step.state.leads && !term.leaders.containsKey(step.node())) {
                term.mayAcknowledge(step.node(), Math.min(held, match), step.source);
            }
        }
        if (terms.size() != 1 || !Boolean.TRUE.equals(success) || match <= 0) {
            return 0;
        } else if (covered == UNKNOWN) {
            if (!step.msg.isEmpty()) {
                lacks(step, "prevLogIndex or entries");
            }
            return 0;
        }
        boolean hasLeadersLog = last != null && last.term() == terms.get(0).term && match <= last.index();
        if (match > Math.max(covered, step.state.highestCommit) && !hasLeadersLog) {
            cannotCheck("the acknowledgement at " + step.source.where() + ", which goes beyond its request");
        }
        accepts(terms.get(0), Math.min(match, covered), step);
        return Math.min(match, covered);
    }

    private void accepts(TermPromises term, long upTo, Step step) {
        Object entries = step.msg.get("entries");
        if (entries != null && hasEntries(step)) {
            Position previous =
                    ReportedState.position(number(step.msg, "prevLogTerm"), number(step.msg, "prevLogIndex"));
            promises.send(term, previous, entries, upTo, step.source);
            if (step.msg.get("from") instanceof String leader) {
                term.senders.putIfAbsent(leader, step.source);
            }
        }
        Position last = step.state.last;
        boolean isLate = step.state.highestTerm > term.term;
        if (last != null && last.index() < upTo && !isLate) {
            disagrees(step);
        }
        term.acknowledge(step.node(), upTo, step.source);
        if (!isLate) {
            mustKeep(new Position(term.term, upTo), step);
        }
    }

    private void mustKeep(Position position, Step step) {
        Mark mark = new Mark(position, step.source);
        acknowledged.merge(step.node(), mark, (old, now) -> old.position().isAtLeast(now.position()) ? old : now);
    }

    private void receivesAcknowledgement(Step step) {
        TermPromises term = Boolean.FALSE.equals(step.msg.get("success")) ? null : in(step.termOf(step.msg), step);
        if (term == null || step.node().equals(step.msg.get("from"))) {
            return;
        } else if (!(step.msg.get("from") instanceof String follower)) {
            term.unclear.addAll(header.servers());
        } else if (step.msg.get("matchIndex") instanceof Long index) {
            term.mayAcknowledge(follower, index, step.source);
            heardFrom.putIfAbsent(follower, step.source);
        } else {
            term.unclear.add(follower);
            heardFrom.putIfAbsent(follower, step.source);
        }
    }

    /** Notes a log or a disk that is shorter than what its server has acknowledged. */
    private void keepsEntries(Step step) {
        Mark promised = acknowledged.get(step.node());
        Position last = step.state.reportedLast;
        long stored = number(step.event.state(), TraceEvent.STORED);
        // A leader may commit what only others have on disk.
        boolean hasLed = promised != null
                && promises.in(promised.position().term()).leaders.containsKey(step.node());
        boolean isOnDisk = stored != UNKNOWN && !hasLed && (last == null || stored < last.index());
        long length = isOnDisk ? stored : last == null ? Long.MAX_VALUE : last.index();
        if (promised != null && length < promised.position().index() && step.state.term != UNKNOWN) {
            Loss loss = new Loss(promised, length, isOnDisk ? "disk" : "log", step.source);
            promises.in(step.state.highestTerm)
                    .losses
                    .merge(step.node(), loss, (old, now) -> isWorse(now, old) ? now : old);
        }
    }

    private static boolean isWorse(Loss loss, Loss than) {
        return loss.length() < than.length()
                || loss.acknowledged().position().term()
                        > than.acknowledged().position().term();
    }

    // Commits ---------------------------------------------------------------------------------------------------------

    private void announce(TermPromises term, long index, Step step) {
        term.announce(step.node(), index, step.source);
        commitsFirst(term, new Commit(step.node(), term.term, index, true, step.source), step);
    }

    /** @param accepted up to this index, the event shows that the server has the log of its term's leader */
    private void commitsAsFollower(Step step, long accepted) {
        Position last = step.state.last;
        if (!(step.state.field(step.event, "commitIndex") instanceof Long index) || index == 0) {
            return;
        }
        // Without its term, it is not known which acknowledgements came before.
        boolean hasTerm = step.state.term != UNKNOWN;
        Commit commit = null;
        if (index <= accepted) {
            long term = Math.max(number(step.msg, "term"), number(step.sent, "term"));
            commit = new Commit(step.node(), term == UNKNOWN ? step.state.term : term, index, hasTerm, step.source);
        } else if (last != null && last.isKnown() && index <= last.index()) {
            commit = new Commit(
                    step.node(), last.term(), index, hasTerm && step.state.reportedLast != null, step.source);
        }
        if (commit == null || step.state.highestTerm == UNKNOWN) {
            if (index > committed) {
                cannotCheck("the commit at " + step.source.where() + ", which lacks the term, the role or the entry");
            }
        } else {
            TermPromises term = promises.in(step.state.highestTerm);
            term.commit(commit);
            if (step.msg.containsKey("leaderCommit")) {
                commitsFirst(term, commit, step);
            }
        }
    }

    private void commitsFirst(TermPromises term, Commit commit, Step step) {
        if (commit.index() > committed) {
            committed = commit.index();
            long stored = step.state.leads ? number(step.event.state(), TraceEvent.STORED) : UNKNOWN;
            term.commitFirst(commit, stored == UNKNOWN ? Long.MAX_VALUE : stored);
        }
    }
}
