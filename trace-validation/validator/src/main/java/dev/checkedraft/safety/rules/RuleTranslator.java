package dev.checkedraft.safety.rules;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.trace.ReportedMessage;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Translates messages and reported states into {@link Promises}: the votes, acknowledgements and commits that the rules of
 * RaftMessages.tla are about. Tests, traces and message logs all use it.
 *
 * <p>A field that the receiver ignores promises nothing, and some implementations fill such fields carelessly. So a promise
 * is certain only if a response and its request agree on it. If a message contradicts the log that its sender reports, that
 * is a finding, and the checks continue with both versions.
 */
public final class RuleTranslator {
    private final Promises promises;
    private final boolean isLiteral;

    /** @param isLiteral whether to trust every field. True for a message log, whose writer omits the fields that mean nothing */
    public RuleTranslator(Promises promises, boolean isLiteral) {
        this.promises = promises;
        this.isLiteral = isLiteral;
    }

    /**
     * A server sends a message.
     *
     * @param request the message that a response answers; null if there is none
     * @return for an acknowledgement, the leader's term and the index up to which the server has certainly accepted the
     *     leader's log; otherwise {@link Position#EMPTY}
     */
    public Position sends(ServerFacts server, ReportedMessage message, @Nullable ReportedMessage request) {
        long own = server.termOf(message);
        long ofRequest = request == null ? UNKNOWN : server.termOf(request);
        long term = own == UNKNOWN ? ofRequest : own;
        // The receiver of a response may use the response's term or the request's. In most implementations they are
        // equal.
        long asked = ofRequest == UNKNOWN ? own : ofRequest;
        if (term == UNKNOWN) {
            boolean promisesNothing = message.isOfElection() && (message.refuses() || !message.isResponse());
            if (!promisesNothing) {
                promises.unclear(server.name(), UNKNOWN);
            }
            return Position.EMPTY;
        }
        if (message.isFromLeader()) {
            replicates(server, message, term);
        } else if (!message.isResponse()) {
            asks(server, message, term);
        } else if (message.isOfElection()) {
            answersCandidate(server, message, term, asked);
        } else {
            mayHold(server, message, request, term);
            if (term == asked) {
                return answersLeader(server, message, request, term);
            }
            mayHold(server, message, request, asked);
        }
        return Position.EMPTY;
    }

    /**
     * A server sends a message that the spec does not have. The message may tell the receiver anything that is true of the
     * server, so it counts as a possible acknowledgement of the server's log.
     *
     * @param mayHaveVotedForIt whether the message also counts as a possible vote for the receiver
     */
    public void sendsOther(ServerFacts server, String to, boolean mayHaveVotedForIt) {
        Position last = server.last();
        if (server.term() == UNKNOWN) {
            if (last != null && last.index() > 0) {
                promises.mayAcknowledge(server.name(), last.term(), last.index());
            }
            return;
        } else if (server.leads()) {
            promises.mayLead(server.name(), server.term());
        }
        promises.mayAcknowledge(server.name(), server.term(), Math.max(0, server.lastIndexOf(server.term())));
        if (mayHaveVotedForIt) {
            promises.mayVote(server.name(), server.term(), to);
        }
    }

    /** A server handles a message. Derives the sender's promises from it, in case the send is not reported. */
    public void receives(ServerFacts server, ReportedMessage message) {
        long term = server.termOf(message);
        if (message.isOfElection() && !message.isResponse()) {
            Position last = advertised(message);
            if (last != null && message.term() != UNKNOWN && !message.from().isEmpty()) {
                promises.ask(message.from(), term, last);
            }
        } else if (!message.isResponse() || message.refuses() || message.from().equals(server.name())) {
            return;
        } else if (term == UNKNOWN || message.from().isEmpty()) {
            promises.unclear("", term);
        } else if (message.isOfElection()) {
            promises.mayVote(message.from(), term, server.name());
        } else if (message.matchIndex() == UNKNOWN) {
            promises.unclear(message.from(), term);
        } else {
            promises.mayAcknowledge(message.from(), term, message.matchIndex());
        }
    }

    // Elections -------------------------------------------------------------------------------------------------------

    private static @Nullable Position advertised(ReportedMessage request) {
        boolean isKnown = request.logTerm() != UNKNOWN && request.logIndex() != UNKNOWN;
        return isKnown ? new Position(request.logTerm(), request.logIndex()) : null;
    }

    private void asks(ServerFacts server, ReportedMessage request, long term) {
        Position told = advertised(request);
        if (told != null) {
            promises.ask(server.name(), term, told);
        }
        Position own = server.last();
        if (own == null || own.equals(told)) {
            return;
        }
        // The log may have changed since the election began: the server may have won it, or followed another leader.
        if (server.highestTerm() > term || server.leads() || own.term() >= term) {
            return;
        }
        if (told != null && (own.isKnown() || own.index() != told.index())) {
            promises.contradict(Rule.LOG, misdescribed(server.name(), told, own));
        }
        if (own.isKnown() && (told != null || server.isLastCertain())) {
            promises.ask(server.name(), term, own);
        }
    }

    /** The text of the finding that a RequestVote advertises another log than the candidate reports. */
    public static String misdescribed(String candidate, Position told, Position own) {
        return candidate + " requests votes with " + told.asLog() + ", but is reported to have " + own.asLog();
    }

    private void answersCandidate(ServerFacts server, ReportedMessage response, long term, long requestTerm) {
        if (response.refuses()) {
            return;
        } else if (response.to().isEmpty()) {
            promises.unclear(server.name(), term);
            promises.unclear(server.name(), requestTerm);
        } else if (response.accepts() && term == requestTerm && term > 0) {
            promises.vote(server.name(), term, response.to());
        } else {
            promises.mayVote(server.name(), term, response.to());
            promises.mayVote(server.name(), requestTerm, response.to());
        }
    }

    // Replication -----------------------------------------------------------------------------------------------------

    private void replicates(ServerFacts server, ReportedMessage request, long term) {
        if (isLiteral || request.hasEntries() || (server.leads() && server.term() == term)) {
            promises.lead(server.name(), term, request);
        } else if (!promises.mayLead(server.name(), term)) {
            return;
        }
        if (isLiteral) {
            promises.send(term, request, request.lastIndex());
        }
        // The receiver may ignore a commit index beyond the entries that the message covers.
        long commit = isLiteral ? request.leaderCommit() : Math.min(request.leaderCommit(), request.lastIndex());
        if (commit > 0) {
            promises.announce(server.name(), term, commit);
        }
    }

    /**
     * Records the highest index that a response may acknowledge. A leader may infer that index from the response, from its
     * own request, or even from a rejection.
     */
    private void mayHold(ServerFacts server, ReportedMessage response, @Nullable ReportedMessage request, long term) {
        if (response.refuses()) {
            mayHoldDespite(server, response, term);
            return;
        }
        long covered = request == null ? UNKNOWN : request.lastIndex();
        if (response.matchIndex() == UNKNOWN && covered == UNKNOWN) {
            promises.unclear(server.name(), term);
        }
        long held = server.isLastCertain() ? Math.max(0, server.lastIndexOf(term)) : 0;
        long claimed = response.matchIndex() > covered ? believed(server, response.matchIndex(), term) : 0;
        promises.mayAcknowledge(server.name(), term, Math.max(held, Math.max(covered, claimed)));
    }

    /** How much to believe of a response that claims more than its request covered: only what the server's log has. */
    private long believed(ServerFacts server, long claimed, long term) {
        if (!server.isLastCertain() || server.highestTerm() > term) {
            return claimed;
        }
        long held = server.lastIndexOf(term);
        return Math.min(claimed, held > 0 ? held : promises.lastOlderEntry(term));
    }

    private void mayHoldDespite(ServerFacts server, ReportedMessage rejection, long term) {
        if (!isLiteral) {
            long held = server.lastIndexOf(term);
            long shown = Math.max(0, held == UNKNOWN ? rejection.matchIndex() : held);
            promises.mayAcknowledge(server.name(), term, server.leads() && server.term() == term ? 0 : shown);
        }
    }

    private Position answersLeader(
            ServerFacts server, ReportedMessage response, @Nullable ReportedMessage request, long term) {
        if (!response.accepts() || response.matchIndex() <= 0 || response.to().equals(server.name())) {
            return Position.EMPTY;
        }
        long withoutRequest = isLiteral ? Long.MAX_VALUE : server.lastIndexOf(term);
        long upTo = Math.min(response.matchIndex(), request == null ? withoutRequest : request.lastIndex());
        if (upTo <= 0 || !promises.mayLead(response.to(), term)) {
            return Position.EMPTY;
        } else if (request != null && request.hasEntries()) {
            promises.lead(response.to(), term, request);
            promises.send(term, request, upTo);
        }
        // A server may answer after it has followed a later leader.
        if (request != null && server.highestTerm() <= term) {
            compareWithLog(server, request, upTo);
        }

        // No commit depends on entries that arrive as committed, so the server need not keep them.
        if (request == null || !request.hasEntries() || request.leaderCommit() < upTo) {
            promises.acknowledge(server.name(), term, upTo);
        }
        return new Position(term, upTo);
    }

    /** Checks that a server which acknowledges a request up to an index does not report another log. */
    private void compareWithLog(ServerFacts server, ReportedMessage request, long upTo) {
        Position last = server.last();
        Position end = new Position(request.lastTerm(), upTo);
        if (last == null || (request.isSnapshot() && server.mayLoadLater())) {
            return;
        } else if (last.index() < upTo) {
            promises.contradict(
                    Rule.UP_TO_DATE,
                    server.name() + " acknowledges index " + upTo + ", but is reported to have " + last.asLog());
        } else if (upTo == request.lastIndex() && end.term() > 0 && server.hasOtherEntry(end)) {
            promises.contradict(
                    Rule.UP_TO_DATE,
                    server.name() + " acknowledges " + end + ", but is reported to have another entry there");
        }
    }

    // Commits ---------------------------------------------------------------------------------------------------------

    /**
     * A server reports a commit index.
     *
     * @param accepted what {@link #sends} has returned for the same step
     */
    public void commits(ServerFacts server, long index, Position accepted) {
        if (server.leads()) {
            promises.announce(server.name(), server.term(), index);
            return;
        }
        // Without the server's term, it is unknown which acknowledgements came before this commit.
        boolean hasTerm = server.term() != UNKNOWN;
        Position last = server.last();
        if (index <= accepted.index()) {
            promises.commit(server.name(), accepted.term(), index, hasTerm);
        }
        // The commit index also refers to the server's own log, which may differ from what it has just accepted.
        if (last != null && last.isKnown() && index <= last.index()) {
            promises.commit(server.name(), last.term(), index, hasTerm && server.isLastCertain());
        }
    }
}
