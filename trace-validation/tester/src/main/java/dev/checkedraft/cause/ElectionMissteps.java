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
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Finds the missteps in terms, votes and elections. */
final class ElectionMissteps {
    private static final String ONE_VOTE =
            "A server votes for at most one candidate per term, even across restarts (5.2).";

    private static final String LAST_ENTRY =
            "RequestVote carries the index and term of the candidate's last entry, even if that entry has"
                    + " been compacted into a snapshot (5.4.1, 7).";

    private record InTerm(String server, long term) {}

    private record Vote(Event event, String candidate) {}

    private record Request(Event event, Position last) {}

    private final Past past;
    private final Misstep.Sink found;
    private final Map<InTerm, Vote> votes = new HashMap<>();
    /** The last request of each server, with its term, and the servers that have voted for each candidate. */
    private final Map<String, Map.Entry<Long, Request>> requests = new HashMap<>();

    private final Map<InTerm, Set<String>> granted = new HashMap<>();
    private final Set<InTerm> leaders = new HashSet<>();
    /** For each server, the event in which it has sent a message of its highest term, and that term. */
    private final Map<Integer, Map.Entry<Event, Long>> highestSent = new HashMap<>();

    ElectionMissteps(Past past, Misstep.Sink found) {
        this.past = past;
        this.found = found;
    }

    void examine(Event event) {
        for (ReportedMessage message : event.sent) {
            if (message.kind() == TraceMessage.REQUEST_VOTE) {
                asks(event, message);
            } else if (message.isOfElection() && message.accepts()) {
                grants(event, message);
            }
        }
        long led = event.ledTerm();
        if (led > 0 && leaders.add(new InTerm(event.name, led))) {
            leads(event, led);
        }
        ReportedMessage request = event.got;
        if (request != null && !request.isResponse()) {
            obeys(event, request);
        }
        for (ReportedMessage message : event.sent) {
            Map.Entry<Event, Long> highest = highestSent.get(event.node);
            if (highest == null || message.term() > highest.getValue()) {
                highestSent.put(event.node, Map.entry(event, message.term()));
            }
        }
    }

    /** An election only matters if the candidate wins it. */
    private LongPredicate ifLeads(String candidate, long term) {
        return index -> leaders.contains(new InTerm(candidate, term));
    }

    private void asks(Event event, ReportedMessage request) {
        votes(event, request.term(), event.name);
        Position told = new Position(request.logTerm(), request.logIndex());
        var before = requests.put(event.name, Map.entry(request.term(), new Request(event, told)));
        if (before != null) {
            asksAgain(before.getValue(), before.getKey() == request.term(), event, request);
        }
        Position own = end(event.log);
        if (past.knowsLogs && !event.crashes() && !own.isAtLeast(told)) {
            found.add(
                    Topic.REQUEST,
                    new Misstep(
                            event,
                            "requests votes with lastLogIndex " + request.logIndex() + " and lastLogTerm "
                                    + request.logTerm() + ", but its log ends with " + text(own)
                                    + past.background(event),
                            LAST_ENTRY,
                            ifLeads(event.name, request.term())));
        }
    }

    /** Compares two requests of a server, which needs no description of its log. */
    private void asksAgain(Request first, boolean isSameTerm, Event event, ReportedMessage request) {
        Position told = new Position(request.logTerm(), request.logIndex());
        LongPredicate endangers = ifLeads(event.name, request.term());
        if (isSameTerm
                && !told.isAtLeast(first.last)
                && since(first.event, event).stream().anyMatch(Event::restarts)) {
            found.add(
                    Topic.REQUEST,
                    new Misstep(
                            first.event,
                            "requests votes in term " + request.term() + " with " + first.last.asLog()
                                    + ", before persisting it. After a crash, in step " + event.step()
                                    + ", it campaigns in the same term with " + told.asLog(),
                            "A candidate persists its term, vote and log before it sends RequestVote (figure 2).",
                            endangers,
                            event));
        } else if (!past.knowsLogs
                && told.index() == first.last.index()
                && told.term() > first.last.term()
                && hadNoLeader(told.term())) {
            found.add(
                    Topic.REQUEST,
                    new Misstep(
                            event,
                            "requests votes with " + told.asLog() + ", although term " + told.term()
                                    + " had no leader. In step " + first.event.step() + ", that entry had term "
                                    + first.last.term() + past.background(event),
                            LAST_ENTRY,
                            endangers));
        }
    }

    /** Whether the described votes show that no candidate has won a term. */
    private boolean hadNoLeader(long term) {
        return !past.hasMembers
                && !granted.isEmpty()
                && past.servers > 1
                && granted.entrySet().stream()
                        .noneMatch(its ->
                                its.getKey().term == term && 2 * (its.getValue().size() + 1) > past.servers)
                && leaders.stream().noneMatch(leader -> leader.term == term);
    }

    private void grants(Event event, ReportedMessage response) {
        ReportedMessage request = event.requestOf(response);
        long term = request == null ? response.term() : request.term();
        votes(event, term, response.to());
        granted.computeIfAbsent(new InTerm(response.to(), term), first -> new HashSet<>())
                .add(event.name);
        Position own = end(event.logBefore);
        // A vote that comes after the election, as for a repeated request, has no part in it.
        if (request != null && past.knowsLogs && !leaders.contains(new InTerm(request.from(), term))) {
            Position theirs = new Position(request.logTerm(), request.logIndex());
            if (!theirs.isAtLeast(own)) {
                found.add(
                        Topic.LOG,
                        new Misstep(
                                event,
                                "votes for " + request.from() + ", whose log ends with " + text(theirs)
                                        + ", although its own ends with " + text(own) + past.background(event),
                                "A server votes only for a candidate whose log is at least as up to date"
                                        + " as its own: compare the last terms, and then the lengths (5.4.1).",
                                ifLeads(request.from(), term)));
            }
        }
    }

    private static Position end(ObservedLog log) {
        return new Position(log.termAt(log.last()), log.last());
    }

    private static String text(Position position) {
        return "index " + position.index() + " of term " + position.term();
    }

    private void votes(Event event, long term, String candidate) {
        Vote first = votes.putIfAbsent(new InTerm(event.name, term), new Vote(event, candidate));
        if (first == null || first.candidate.equals(candidate)) {
            return;
        }
        // A second vote loses nothing unless it gives the term two leaders.
        LongPredicate endangers = ifLeads(first.candidate, term).and(ifLeads(candidate, term));
        Consumer<Misstep> add =
                its -> found.add(Topic.VOTE, new Misstep(its.event(), its.text(), its.rule(), endangers));
        String vote = "vote for " + first.candidate + " in term " + term;
        String again = ". In step " + event.step() + ", it votes for " + candidate + " in that term";
        Event fall = fallOfTerm(first.event, term);
        Event lapse = since(first.event, event).stream()
                .filter(later -> later.after.term() == term && later.after.vote() != null)
                .filter(later -> !first.candidate.equals(later.after.vote()))
                .findFirst()
                .orElse(null);
        if (fall != null && (lapse == null || fall.step() <= lapse.step())) {
            add.accept(termFalls(fall, first.event, term, again));
        } else if (lapse == null) {
            String since = since(first.event, event).stream().anyMatch(Event::restarts) && event.after.vote() == null
                    ? ", and has restarted since"
                    : "";
            add.accept(new Misstep(
                    event,
                    "votes for " + candidate + ", although it cast its " + vote + " in step " + first.event.step()
                            + since,
                    ONE_VOTE));
        } else if (lapse.equals(first.event)) {
            add.accept(new Misstep(
                    lapse, "does not record its " + vote + again, ONE_VOTE + " So it must record each vote."));
        } else if (lapse.restarts()) {
            add.accept(new Misstep(
                    lapse,
                    "restarts without its " + vote + ", which it cast in step " + first.event.step() + again,
                    "A server persists its vote before sending it, and restores it on restart (figure 2)."));
        } else {
            add.accept(new Misstep(
                    lapse,
                    "forgets its " + vote + lapse.occasion() + again,
                    ONE_VOTE + " So votedFor is only reset when the term increases, not when the role changes."));
        }
    }

    /** The events of a server from one on, and before another. */
    private List<Event> since(Event first, Event end) {
        List<Event> own = past.of(first.node);
        return own.subList(own.indexOf(first), own.lastIndexOf(end));
    }

    /** The first event from one on after which its server is in a lower term than this; null if there is none. */
    private @Nullable Event fallOfTerm(Event from, long term) {
        List<Event> own = past.of(from.node);
        return own.subList(own.indexOf(from), own.size()).stream()
                .filter(event -> event.after.isReported() && event.after.term() < term)
                .findFirst()
                .orElse(null);
    }

    private static Misstep termFalls(Event fall, Event shown, long term, String then) {
        if (fall.restarts()) {
            return new Misstep(
                    fall,
                    "restarts in term " + fall.after.term() + ", although it sent a message of term " + term
                            + " in step " + shown.step() + then,
                    "A server persists its term and vote before sending a message, and restores them on"
                            + " restart (figure 2).");
        }
        String what = fall.equals(shown)
                ? "responds in term " + term + ", but stays in"
                : "goes back from term " + fall.before.term() + " to";
        return new Misstep(
                fall,
                what + " term " + fall.after.term() + fall.occasion() + then,
                "A server adopts every higher term that it sees, and its term never decreases (5.1).");
    }

    /** A server must not act on a request of a term that it has left. */
    private void obeys(Event event, ReportedMessage request) {
        Map.Entry<Event, Long> highest = highestSent.get(event.node);
        long known =
                Math.max(event.before.isReported() ? event.before.term() : 0, highest == null ? 0 : highest.getValue());
        boolean acts = request.isFromLeader() ? event.changesLog() && !event.crashes() : event.accepts();
        if (request.term() >= known || !acts) {
            return;
        }
        String what = request.isFromLeader()
                ? "accepts " + Event.nameOf(request)
                : "grants " + request.from() + "'s RequestVote";
        Event fall = highest == null ? null : fallOfTerm(highest.getKey(), highest.getValue());
        if (highest != null && fall != null && event.before.term() < known) {
            String then = ". In step " + event.step() + ", it " + what + " of term " + request.term();
            found.add(Topic.LOG, termFalls(fall, highest.getKey(), highest.getValue(), then));
        } else {
            found.add(
                    Topic.LOG,
                    new Misstep(
                            event,
                            what + " of term " + request.term() + ", although it has been in term " + known,
                            "A server rejects requests with a stale term (5.1)."));
        }
    }

    /** The only voter needs no message to be elected, but it needs a term of its own. */
    private void leadsWithoutElection(Event event, long term) {
        leaders.stream()
                .filter(other -> other.term == term && !other.server.equals(event.name))
                .map(InTerm::server)
                .min(String::compareTo)
                .ifPresent(other -> found.add(
                        Topic.ELECTION,
                        new Misstep(
                                event,
                                "is the only voter, and becomes leader without an" + " election, in term " + term
                                        + ", which " + other + " has won",
                                "Even a sole voter starts a new term and votes for itself before"
                                        + " becoming leader (5.2).")));
    }

    private void leads(Event event, long term) {
        Set<String> voters = new TreeSet<>(Set.of(event.name));
        List<String> others = new ArrayList<>();
        Vote own = votes.get(new InTerm(event.name, term));
        boolean hasAsked = own != null && own.candidate.equals(event.name);
        for (Event earlier : past.of(event.node)) {
            NetworkMessage received = earlier.moment.received;
            ReportedMessage response = received == null ? null : received.is;
            boolean isInElection = own == null ? votes.isEmpty() : earlier.step() > own.event.step();
            if (received != null && response == null && isInElection) {
                return; // a message without a description may be a vote
            } else if (response == null || response.kind() != TraceMessage.REQUEST_VOTE_RESPONSE) {
                continue;
            }
            Event voter = past.senderFor(earlier);
            ReportedMessage request = voter == null ? null : voter.requestOf(response);
            long its = request == null ? response.term() : request.term();
            boolean counts = response.accepts() && its == term && voters.add(response.from());
            if (!counts && (earlier.equals(event) || (response.accepts() && its == term))) {
                String what = response.accepts() ? "vote" : "rejection";
                others.add(response.from() + "'s " + what
                        + (its == term ? response.accepts() ? " again" : "" : " of term " + its) + " in step "
                        + earlier.step());
            } else if (!counts && response.accepts() && own != null && earlier.step() > own.event.step()) {
                others.add(response.from() + "'s vote of term " + its + " in step " + earlier.step());
            }
        }
        if (Past.isQuorum(event, voters)) {
            if (!hasAsked) {
                leadsWithoutElection(event, term);
            }
            return;
        }
        if (!hasAsked || (event.after.isReported() && !event.after.leads() && !event.crashes())) {
            found.add(
                    Topic.ELECTION,
                    new Misstep(
                            event,
                            "acts as leader of term " + term + event.occasion() + ", although it has not won that term",
                            "Only the winner of a term's election may act as its leader. A leader that"
                                    + " sees a higher term steps down and stops sending entries (5.1, 5.2)."));
            return;
        }
        String besides = others.isEmpty()
                ? ""
                : ". It also received "
                        + String.join(", ", others.subList(Math.max(0, others.size() - 3), others.size()));
        found.add(
                Topic.ELECTION,
                new Misstep(
                        event,
                        "becomes leader of term " + term + " with only the votes of " + String.join(", ", voters)
                                + past.outOf(event) + Past.notAVoter(event) + besides,
                        "A candidate needs votes from a majority of voters. Each voter counts once, and"
                                + " only for a vote granted in the current term (5.2)."));
    }
}
