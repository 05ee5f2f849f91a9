package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.recorded.TermPromises.Ballot;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.trace.LoggedMessage;
import dev.checkedraft.trace.MessageLogHeader;
import dev.checkedraft.trace.MessageLogHeader.Completeness;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks a log of sent messages against the five rules. The order between servers does not matter. */
public final class MessageRules {
    private final MessageLogHeader header;
    private final Promises promises = new Promises();

    /** The terms of a server's messages. Refusals are left out, since many Rafts fill in their terms carelessly. */
    private static final class Terms {
        final long first;
        long last;
        boolean isAscending = true;

        Terms(long first) {
            this.first = first;
        }
    }

    private final Map<String, Terms> terms = new HashMap<>();

    public MessageRules(MessageLogHeader header) {
        this.header = header;
    }

    /** Adds the next message. */
    public void add(LoggedMessage message, TraceLocation where) {
        Source source = promises.next(where);
        if (message instanceof LoggedMessage.Entries request) {
            TermPromises term = in(request.from(), request.term());
            term.hasLeader = true;
            term.senders.putIfAbsent(request.from(), source);
            Position previous = new Position(request.prevLogTerm(), request.prevLogIndex());
            promises.send(term, previous, request.entries(), Long.MAX_VALUE, source);
            term.announce(request.from(), request.leaderCommit(), source);
        } else if (message instanceof LoggedMessage.Acknowledgement response
                && !response.from().equals(response.to())) {
            in(response.from(), response.term()).acknowledge(response.from(), response.matchIndex(), source);
        } else if (message instanceof LoggedMessage.Request request) {
            Position last = new Position(request.lastLogTerm(), request.lastLogIndex());
            sends(request.from(), request.term());
            promises.ask(request.from(), request.term(), last, source);
        } else if (message instanceof LoggedMessage.Vote vote) {
            in(vote.from(), vote.term()).vote(new Ballot(vote.from(), vote.to()), source);
        }
    }

    /** The promises of the term in which a server sends its next message. */
    private TermPromises in(String server, long term) {
        sends(server, term);
        return promises.in(term);
    }

    private void sends(String server, long term) {
        Terms own = terms.get(server);
        if (own == null) {
            own = new Terms(term);
            terms.put(server, own);
        }
        own.isAscending &= term >= own.last;
        own.last = term;
    }

    /** The number of messages so far. */
    public long messages() {
        return promises.lines();
    }

    /**
     * The verdict on the messages so far.
     *
     * @param hasEnded false if more messages may follow, so that the log is not yet as complete as its header says
     */
    public RuleVerdict verdict(boolean hasEnded) {
        Completeness complete = hasEnded && !promises.hasConfiguration ? header.complete() : Completeness.UNKNOWN;
        Map<String, Long> firstTerms = new HashMap<>();
        for (String server : header.servers()) {
            Terms own = terms.get(server);
            if (complete == Completeness.RUN) {
                firstTerms.put(server, 0L);
            } else if (complete == Completeness.TAIL && own != null && own.isAscending) {
                firstTerms.put(server, own.first);
            }
        }
        Coverage coverage = new Coverage(
                header.servers(),
                complete == Completeness.UNKNOWN ? null : header.quorums(),
                firstTerms,
                Coverage.Kind.MESSAGES,
                promises.firstLength());
        RuleVerdict verdict = PromiseReplay.check(promises, coverage);
        if (!(verdict instanceof RuleVerdict.Kept kept)) {
            return verdict;
        }
        List<String> unchecked = new ArrayList<>(kept.unchecked());
        if (complete == Completeness.UNKNOWN) {
            unchecked.add(
                    "whether leaders and commits have quorums, and votes are for logs that are up to date, because "
                            + (promises.hasConfiguration
                                    ? "the voters change"
                                    : hasEnded
                                            ? "the header does not say that the log is \"complete\""
                                            : "the log has not ended"));
        } else if (complete == Completeness.TAIL) {
            List<String> missing = new ArrayList<>();
            for (String server : header.servers()) {
                Long first = firstTerms.get(server);
                missing.add(server + (first == null ? " in any term" : " up to term " + first));
            }
            unchecked.add("the votes and acknowledgements of " + String.join(", ", missing)
                    + ", which may have been sent before the log begins");
        }
        return new RuleVerdict.Kept(unchecked);
    }
}
