package dev.checkedraft.cause;

import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Finds mistakes in handling terms, votes and elections, as candidates for the root {@link Cause} of a finding. */
final class ElectionAnalyzer {
    private static final String ONE_VOTE_RULE =
            "A server votes for at most one candidate per term, even across restarts (5.2).";

    private static final String LAST_ENTRY_RULE =
            "RequestVote carries the index and term of the candidate's last entry, even if that entry has"
                    + " been compacted into a snapshot (5.4.1, 7).";

    private record ServerTerm(String server, long term) {}

    private record Vote(Event event, String candidate) {}

    private record Request(Event event, long term, Position last) {}

    private record SentTerm(Event event, long term) {}

    /** The servers whose votes count for a candidate, and descriptions of the responses that it may have miscounted. */
    private record Tally(Set<String> supporters, List<String> uncounted) {}

    private final EventIndex history;
    private final SuspectStep.Sink suspects;
    private final Map<ServerTerm, Vote> firstVoteByVoter = new HashMap<>();
    /** The servers that have granted each candidate a vote in a term. A candidate's own vote is not included. */
    private final Map<ServerTerm, Set<String>> supportersByCandidate = new HashMap<>();

    private final Map<String, Request> lastRequestByCandidate = new HashMap<>();
    private final Map<Integer, SentTerm> highestSentByNode = new HashMap<>();
    private final Set<ServerTerm> leaders = new HashSet<>();

    ElectionAnalyzer(EventIndex history, SuspectStep.Sink suspects) {
        this.history = history;
        this.suspects = suspects;
    }

    void analyze(Event event) {
        for (ReportedMessage message : event.sent) {
            if (message.kind() == TraceMessage.REQUEST_VOTE) {
                checkVoteRequest(event, message);
            } else if (message.isOfElection() && message.accepts()) {
                checkGrantedVote(event, message);
            }
        }
        long ledTerm = event.ledTerm();
        if (ledTerm > 0 && leaders.add(new ServerTerm(event.name, ledTerm))) {
            checkElection(event, ledTerm);
        }
        ReportedMessage request = event.message;
        if (request != null && !request.isResponse()) {
            checkStaleRequest(event, request);
        }
        for (ReportedMessage message : event.sent) {
            SentTerm highest = highestSentByNode.get(event.node);
            if (highest == null || message.term() > highest.term) {
                highestSentByNode.put(event.node, new SentTerm(event, message.term()));
            }
        }
    }

    /** For {@link SuspectStep#endangers}: a mistake in an election endangers entries only if the candidate wins. */
    private LongPredicate ifElected(String candidate, long term) {
        return index -> leaders.contains(new ServerTerm(candidate, term));
    }

    private void checkVoteRequest(Event event, ReportedMessage request) {
        checkSingleVote(event, request.term(), event.name);
        Position advertised = new Position(request.logTerm(), request.logIndex());
        Request current = new Request(event, request.term(), advertised);
        Request previous = lastRequestByCandidate.put(event.name, current);
        if (previous != null) {
            compareVoteRequests(previous, current);
        }
        Position own = lastPosition(event.log);
        if (history.knowsLogs && !event.crashes() && !own.isAtLeast(advertised)) {
            suspects.add(
                    MistakeKind.REQUEST,
                    new SuspectStep(
                            event,
                            "requests votes with lastLogIndex " + request.logIndex() + " and lastLogTerm "
                                    + request.logTerm() + ", but its log ends with " + describe(own)
                                    + history.recentLogChange(event),
                            LAST_ENTRY_RULE,
                            ifElected(event.name, request.term())));
        }
    }

    /** Compares two vote requests from one server. This works even if its log is unknown. */
    private void compareVoteRequests(Request first, Request second) {
        Event event = second.event;
        Position advertised = second.last;
        LongPredicate endangers = ifElected(event.name, second.term);
        if (first.term == second.term
                && !advertised.isAtLeast(first.last)
                && eventsBetween(first.event, event).stream().anyMatch(Event::restarts)) {
            suspects.add(
                    MistakeKind.REQUEST,
                    new SuspectStep(
                            first.event,
                            "requests votes in term " + second.term + " with " + first.last.asLog()
                                    + ", before persisting it. After a crash, in step " + event.step()
                                    + ", it campaigns in the same term with " + advertised.asLog(),
                            "A candidate persists its term, vote and log before it sends RequestVote (figure 2).",
                            endangers,
                            event));
        } else if (!history.knowsLogs
                && advertised.index() == first.last.index()
                && advertised.term() > first.last.term()
                && hadNoLeader(advertised.term())) {
            suspects.add(
                    MistakeKind.REQUEST,
                    new SuspectStep(
                            event,
                            "requests votes with " + advertised.asLog() + ", although term " + advertised.term()
                                    + " had no leader. In step " + first.event.step() + ", that entry had term "
                                    + first.last.term() + history.recentLogChange(event),
                            LAST_ENTRY_RULE,
                            endangers));
        }
    }

    /** Whether the votes seen so far show that no candidate has won this term. */
    private boolean hadNoLeader(long term) {
        return !history.hasMembershipChanges
                && !supportersByCandidate.isEmpty()
                && history.servers > 1
                && supportersByCandidate.entrySet().stream()
                        .noneMatch(entry -> entry.getKey().term == term
                                && 2 * (entry.getValue().size() + 1) > history.servers)
                && leaders.stream().noneMatch(leader -> leader.term == term);
    }

    private void checkGrantedVote(Event event, ReportedMessage response) {
        ReportedMessage request = event.requestOf(response);
        long term = request == null ? response.term() : request.term();
        checkSingleVote(event, term, response.to());
        supportersByCandidate
                .computeIfAbsent(new ServerTerm(response.to(), term), first -> new HashSet<>())
                .add(event.name);
        Position own = lastPosition(event.logBefore);
        // A vote granted after the candidate has won, for example on a duplicate request, cannot have elected it.
        if (request != null && history.knowsLogs && !leaders.contains(new ServerTerm(request.from(), term))) {
            Position candidateLast = new Position(request.logTerm(), request.logIndex());
            if (!candidateLast.isAtLeast(own)) {
                suspects.add(
                        MistakeKind.LOG,
                        new SuspectStep(
                                event,
                                "votes for " + request.from() + ", whose log ends with " + describe(candidateLast)
                                        + ", although its own ends with " + describe(own)
                                        + history.recentLogChange(event),
                                "A server votes only for a candidate whose log is at least as up to date"
                                        + " as its own: compare the last terms, and then the lengths (5.4.1).",
                                ifElected(request.from(), term)));
            }
        }
    }

    private static Position lastPosition(ObservedLog log) {
        return new Position(log.termAt(log.lastIndex()), log.lastIndex());
    }

    private static String describe(Position position) {
        return "index " + position.index() + " of term " + position.term();
    }

    private void checkSingleVote(Event event, long term, String candidate) {
        Vote first = firstVoteByVoter.putIfAbsent(new ServerTerm(event.name, term), new Vote(event, candidate));
        if (first == null || first.candidate.equals(candidate)) {
            return;
        }
        // A double vote can lose data only if both candidates win.
        LongPredicate endangers = ifElected(first.candidate, term).and(ifElected(candidate, term));
        SuspectStep mistake = explainDoubleVote(first, event, term, candidate);
        suspects.add(MistakeKind.VOTE, new SuspectStep(mistake.event(), mistake.text(), mistake.rule(), endangers));
    }

    /** Blames the event in which the server lost its term or its first vote, or else the second vote itself. */
    private SuspectStep explainDoubleVote(Vote first, Event event, long term, String candidate) {
        String vote = "vote for " + first.candidate + " in term " + term;
        String again = ". In step " + event.step() + ", it votes for " + candidate + " in that term";
        Event regression = findTermRegression(first.event, term);
        Event voteLoss = eventsBetween(first.event, event).stream()
                .filter(later -> later.after.term() == term && later.after.vote() != null)
                .filter(later -> !first.candidate.equals(later.after.vote()))
                .findFirst()
                .orElse(null);
        if (regression != null && (voteLoss == null || regression.step() <= voteLoss.step())) {
            return termRegression(regression, first.event, term, again);
        } else if (voteLoss == null) {
            String since =
                    eventsBetween(first.event, event).stream().anyMatch(Event::restarts) && event.after.vote() == null
                            ? ", and has restarted since"
                            : "";
            return new SuspectStep(
                    event,
                    "votes for " + candidate + ", although it cast its " + vote + " in step " + first.event.step()
                            + since,
                    ONE_VOTE_RULE);
        } else if (voteLoss.equals(first.event)) {
            return new SuspectStep(
                    voteLoss, "does not record its " + vote + again, ONE_VOTE_RULE + " So it must record each vote.");
        } else if (voteLoss.restarts()) {
            return new SuspectStep(
                    voteLoss,
                    "restarts without its " + vote + ", which it cast in step " + first.event.step() + again,
                    "A server persists its vote before sending it, and restores it on restart (figure 2).");
        }
        return new SuspectStep(
                voteLoss,
                "forgets its " + vote + voteLoss.describeTrigger() + again,
                ONE_VOTE_RULE + " So votedFor is only reset when the term increases, not when the role changes.");
    }

    /** A server's events from {@code first}, inclusive, to {@code end}, exclusive. */
    private List<Event> eventsBetween(Event first, Event end) {
        List<Event> events = history.eventsOf(first.node);
        return events.subList(events.indexOf(first), events.lastIndexOf(end));
    }

    /** The first event since {@code from} that leaves its server below this term; null if there is none. */
    private @Nullable Event findTermRegression(Event from, long term) {
        List<Event> events = history.eventsOf(from.node);
        return events.subList(events.indexOf(from), events.size()).stream()
                .filter(event -> event.after.isReported() && event.after.term() < term)
                .findFirst()
                .orElse(null);
    }

    private static SuspectStep termRegression(Event regression, Event evidence, long term, String consequence) {
        if (regression.restarts()) {
            return new SuspectStep(
                    regression,
                    "restarts in term " + regression.after.term() + ", although it sent a message of term " + term
                            + " in step " + evidence.step() + consequence,
                    "A server persists its term and vote before sending a message, and restores them on"
                            + " restart (figure 2).");
        }
        String what = regression.equals(evidence)
                ? "responds in term " + term + ", but stays in"
                : "goes back from term " + regression.before.term() + " to";
        return new SuspectStep(
                regression,
                what + " term " + regression.after.term() + regression.describeTrigger() + consequence,
                "A server adopts every higher term that it sees, and its term never decreases (5.1).");
    }

    /** Reports a mistake if the server acts on a request with a stale term. */
    private void checkStaleRequest(Event event, ReportedMessage request) {
        SentTerm highest = highestSentByNode.get(event.node);
        long highestTerm =
                Math.max(event.before.isReported() ? event.before.term() : 0, highest == null ? 0 : highest.term);
        boolean acts = request.isFromLeader() ? event.changesLog() && !event.crashes() : event.accepts();
        if (request.term() >= highestTerm || !acts) {
            return;
        }
        String what = request.isFromLeader()
                ? "accepts " + Event.nameOf(request)
                : "grants " + request.from() + "'s RequestVote";
        Event regression = highest == null ? null : findTermRegression(highest.event, highest.term);
        if (highest != null && regression != null && event.before.term() < highestTerm) {
            String consequence = ". In step " + event.step() + ", it " + what + " of term " + request.term();
            suspects.add(MistakeKind.LOG, termRegression(regression, highest.event, highest.term, consequence));
        } else {
            suspects.add(
                    MistakeKind.LOG,
                    new SuspectStep(
                            event,
                            what + " of term " + request.term() + ", although it has been in term " + highestTerm,
                            "A server rejects requests with a stale term (5.1)."));
        }
    }

    /** Reports a sole voter that becomes leader in a term that another server has won, instead of starting a new term. */
    private void checkSoleVoter(Event event, long term) {
        leaders.stream()
                .filter(other -> other.term == term && !other.server.equals(event.name))
                .map(ServerTerm::server)
                .min(String::compareTo)
                .ifPresent(other -> suspects.add(
                        MistakeKind.ELECTION,
                        new SuspectStep(
                                event,
                                "is the only voter, and becomes leader without an" + " election, in term " + term
                                        + ", which " + other + " has won",
                                "Even a sole voter starts a new term and votes for itself before"
                                        + " becoming leader (5.2).")));
    }

    /** Checks the first event in which a server acts as leader of a term: it must have won that term's election. */
    private void checkElection(Event event, long term) {
        Vote ownVote = firstVoteByVoter.get(new ServerTerm(event.name, term));
        if (history.eventsOf(event.node).stream().anyMatch(earlier -> mayHideVote(earlier, ownVote))) {
            return;
        }
        boolean hasCampaigned = ownVote != null && ownVote.candidate.equals(event.name);
        Tally tally = countVotes(event, term, ownVote);
        if (EventIndex.isQuorum(event, tally.supporters)) {
            if (!hasCampaigned) {
                checkSoleVoter(event, term);
            }
            return;
        }
        if (!hasCampaigned || (event.after.isReported() && !event.after.leads() && !event.crashes())) {
            suspects.add(
                    MistakeKind.ELECTION,
                    new SuspectStep(
                            event,
                            "acts as leader of term " + term + event.describeTrigger()
                                    + ", although it has not won that term",
                            "Only the winner of a term's election may act as its leader. A leader that"
                                    + " sees a higher term steps down and stops sending entries (5.1, 5.2)."));
            return;
        }
        List<String> uncounted = tally.uncounted;
        String uncountedNote = uncounted.isEmpty()
                ? ""
                : ". It also received "
                        + String.join(", ", uncounted.subList(Math.max(0, uncounted.size() - 3), uncounted.size()));
        suspects.add(
                MistakeKind.ELECTION,
                new SuspectStep(
                        event,
                        "becomes leader of term " + term + " with only the votes of "
                                + String.join(", ", tally.supporters) + history.describeCluster(event)
                                + EventIndex.nonVoterNote(event) + uncountedNote,
                        "A candidate needs votes from a majority of voters. Each voter counts once, and"
                                + " only for a vote granted in the current term (5.2)."));
    }

    /** Whether an event received an undescribed message during the election, which may have been a vote. */
    private boolean mayHideVote(Event event, @Nullable Vote ownVote) {
        boolean isInElection = ownVote == null ? firstVoteByVoter.isEmpty() : event.step() > ownVote.event.step();
        NetworkMessage received = event.source.received;
        return isInElection && received != null && received.description == null;
    }

    private Tally countVotes(Event election, long term, @Nullable Vote ownVote) {
        Set<String> supporters = new TreeSet<>(Set.of(election.name));
        List<String> uncounted = new ArrayList<>();
        for (Event event : history.eventsOf(election.node)) {
            ReportedMessage response = event.received(TraceMessage.REQUEST_VOTE_RESPONSE);
            if (response == null) {
                continue;
            }
            long voteTerm = history.requestTerm(event, response);
            String what = response.from() + "'s " + (response.accepts() ? "vote" : "rejection");
            boolean followsOwnVote = ownVote != null && event.step() > ownVote.event.step();
            if (response.accepts() && voteTerm == term) {
                if (!supporters.add(response.from())) {
                    uncounted.add(what + " again in step " + event.step());
                }
            } else if (event.equals(election) || (response.accepts() && followsOwnVote)) {
                uncounted.add(what + (voteTerm == term ? "" : " of term " + voteTerm) + " in step " + event.step());
            }
        }
        return new Tally(supporters, uncounted);
    }
}
