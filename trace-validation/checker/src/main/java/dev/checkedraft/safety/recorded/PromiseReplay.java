package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.recorded.RuleVerdict.Line;
import dev.checkedraft.safety.recorded.TermPromises.Ballot;
import dev.checkedraft.safety.recorded.TermPromises.Commit;
import dev.checkedraft.safety.recorded.TermPromises.Mark;
import dev.checkedraft.safety.recorded.TermPromises.NewCommit;
import dev.checkedraft.safety.recorded.TermPromises.OtherValue;
import dev.checkedraft.safety.recorded.TermPromises.Span;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.safety.rules.RuleMonitor;
import dev.checkedraft.safety.rules.RuleViolation;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Gives the promises of a run to a {@link RuleMonitor}, term by term, in the order that is most favorable to the servers.
 * Whatever may be missing from the recording is given as possible.
 */
final class PromiseReplay {
    /** Beyond every index. */
    private static final long ALL = Integer.MAX_VALUE;

    private final Promises promises;
    private final Coverage coverage;
    private final RuleMonitor monitor;
    private final Citations citations;

    /** The line of the promise that the monitor is checking. */
    private Source current = new Source(new TraceLocation("", 0), 0);

    private final List<String> unchecked = new ArrayList<>();

    private PromiseReplay(Promises promises, Coverage coverage) {
        this.promises = promises;
        this.coverage = coverage;
        // The rules only need commit quorums that overlap every election quorum. Half of an even cluster does.
        Quorums sizes = coverage.quorums();
        int servers = coverage.servers().size();
        monitor = new RuleMonitor(sizes == null ? null : new Quorums(sizes.election(), servers - sizes.election() + 1));
        citations = new Citations(promises);
    }

    static RuleVerdict check(Promises promises, Coverage coverage) {
        return new PromiseReplay(promises, coverage).run();
    }

    private RuleVerdict run() {
        Source disagreement = promises.disagreement;
        if (disagreement != null) {
            check(disagreement, monitor::forgetLogs);
        }
        try {
            long next = 1;
            for (TermPromises term : promises.terms.tailMap(next).values()) {
                // Of the terms without any promise, the first is the most likely one to hide a leader.
                if (next < term.term && coverage.mayHideLeader(new TermPromises(next))) {
                    replay(new TermPromises(next));
                }
                replay(term);
                next = term.term + 1;
            }
            return new RuleVerdict.Kept(unchecked);
        } catch (RuleViolation e) {
            Line at = new Line(current.where(), String.valueOf(e.getMessage()));
            return new RuleVerdict.Broken(e.rule(), at, citations.of(e.evidence(), current));
        }
    }

    private void check(Source source, Runnable promise) {
        boolean knewLogs = monitor.knowsLogs();
        current = source;
        promise.run();
        if (knewLogs && !monitor.knowsLogs()) {
            unchecked.add("the rules on logs and commits, because " + source.where()
                    + " describes a log that does not fit the other lines");
        }
    }

    private void replay(TermPromises term) {
        Map<String, Source> leaders = leaders(term);
        String leader = leaders.isEmpty() ? null : leaders.keySet().iterator().next();
        boolean isHidden = leader == null && coverage.mayHideLeader(term);
        boolean mayHaveLeader = term.hasLeader || isHidden;
        if (leader == null && !term.senders.isEmpty() && coverage.kind() != Coverage.Kind.ASSUMED_COMPLETE) {
            unchecked.add("the election of term " + term.term + ", because no line shows who leads it");
        }
        term.requests.forEach((request, source) -> {
            if (!startsInTerm(request.last(), term)) {
                check(source, () -> monitor.ask(request.candidate(), term.term, request.last()));
            }
        });
        term.votes.forEach((ballot, source) -> {
            if (!mayHaveLeader || (term.earlyVotes.contains(ballot) && coverage.has(ballot.voter(), term.term))) {
                vote(term, ballot, source);
            }
        });
        if (leader != null) {
            elect(term, leader, leaders.getOrDefault(leader, current));
        } else if (mayHaveLeader) {
            learnBase(term);
        }
        term.votes.forEach((ballot, source) -> vote(term, ballot, source));
        leaders.forEach((server, source) -> check(source, () -> monitor.lead(server, term.term)));
        send(term);
        if (leader != null) {
            acknowledgeMissing(term, leader);
        } else if (isHidden) {
            coverage.servers().forEach(server -> monitor.mayAcknowledge(server, term.term, ALL));
        }
        acknowledgeAndCommit(term);
    }

    /** Some Rafts start with committed entries of the term that their first election will have. */
    private boolean startsInTerm(Position last, TermPromises term) {
        return last.term() == term.term && last.index() <= coverage.committed();
    }

    // Elections -------------------------------------------------------------------------------------------------------

    /** The servers that certainly act as leaders, each with the first line that shows it. */
    private Map<String, Source> leaders(TermPromises term) {
        Map<String, Source> leaders = new LinkedHashMap<>(term.leaders);
        term.senders.forEach((server, source) -> {
            boolean isOnly = term.senders.size() == 1
                    && coverage.kind() == Coverage.Kind.MESSAGES
                    && coverage.missingFor(server, term).isEmpty();
            boolean mayFollow = (!isOnly && term.possibleAcknowledgements.containsKey(server))
                    || (coverage.kind() != Coverage.Kind.MESSAGES && !coverage.has(server, term.term));
            if (!mayFollow) {
                leaders.putIfAbsent(server, source);
            }
        });
        return leaders;
    }

    private void vote(TermPromises term, Ballot ballot, Source source) {
        check(source, () -> monitor.vote(ballot.voter(), term.term, ballot.candidate()));
    }

    /** A vote for a log that is not up to date may have been sent after the election, unless the leader needs it. */
    private void elect(TermPromises term, String leader, Source source) {
        coverage.missingFor(leader, term).forEach(server -> monitor.mayVote(server, term.term, leader));
        Source leading = coverage.isOrdered() ? term.firstLeading : null;
        Map<Ballot, Source> outdated = new LinkedHashMap<>();
        term.possibleVotes.forEach((ballot, sent) -> {
            if (!ballot.candidate().equals(leader) || (leading != null && sent.order() > leading.order())) {
                return;
            } else if (term.votes.containsKey(ballot) && !monitor.isUpToDateFor(ballot.voter(), term.term, leader)) {
                outdated.put(ballot, sent);
            } else {
                monitor.mayVote(ballot.voter(), term.term, leader);
            }
        });
        if (coverage.quorums() != null && !monitor.isElected(leader, term.term)) {
            outdated.forEach((ballot, sent) -> vote(term, ballot, sent));
        }
        if (!monitor.hasAsked(leader, term.term)) {
            learnBase(term);
        }
        check(source, () -> monitor.lead(leader, term.term));
    }

    /** Tells the monitor what the entries show of the log of a leader whose request for votes is not recorded. */
    private void learnBase(TermPromises term) {
        Mark base = term.base;
        Mark first = term.firstEntry;
        if (base != null) {
            check(base.source(), () -> monitor.learn(term.term, base.position()));
        } else {
            monitor.learn(
                    term.term,
                    Position.unknownAt(first == null ? ALL : first.position().index() - 1));
        }
    }

    // Replication -----------------------------------------------------------------------------------------------------

    private void send(TermPromises term) {
        ends(term.sent).forEach(mark -> check(mark.source(), () -> monitor.send(term.term, mark.position(), "")));
        ends(term.held).forEach(mark -> check(mark.source(), () -> monitor.hold(term.term, mark.position())));
        OtherValue other = term.otherValue;
        if (other != null) {
            Position position = other.earlier().position();
            citations.with(other.earlier().source(), "the earlier value is sent", () -> {
                check(other.earlier().source(), () -> monitor.send(term.term, position, "one value"));
                check(other.later(), () -> monitor.send(term.term, position, "another value"));
            });
        }
    }

    private static Stream<Mark> ends(Map<Long, Span> spans) {
        return spans.values().stream().flatMap(span -> Stream.of(span.first, span.last));
    }

    /** If a trace begins during a leadership, only entries that the leader had by then can have been acknowledged. */
    private void acknowledgeMissing(TermPromises term, String leader) {
        long lengthAtStart = term.held.values().stream()
                .map(span -> span.first)
                .min(Comparator.comparingLong(mark -> mark.source().order()))
                .map(mark -> mark.position().index())
                .orElse(ALL);
        for (String server : coverage.missingFor(leader, term)) {
            boolean isRecorded = coverage.kind() == Coverage.Kind.TRACE
                    && coverage.has(server, Long.MAX_VALUE)
                    && !term.unclear.contains(server);
            monitor.mayAcknowledge(server, term.term, isRecorded ? lengthAtStart : ALL);
        }
    }

    private void acknowledgeAndCommit(TermPromises term) {
        if (coverage.isOrdered()) {
            term.newCommits.values().stream()
                    .sorted(Comparator.comparingLong(made -> made.commit().index()))
                    .forEach(made -> commitFirst(term, made));
        }
        term.possibleAcknowledgements.forEach((server, mark) ->
                monitor.mayAcknowledge(server, term.term, mark.position().index()));
        term.acknowledgements.forEach((server, mark) -> check(
                mark.source(),
                () -> monitor.acknowledge(server, term.term, mark.position().index())));
        Commit announced = term.announced;
        if (announced != null) {
            commit(announced);
            monitor.announce(term.term, monitor.positionAt(term.term, announced.index()));
        }
        term.commits.values().forEach(this::commit);
        term.losses.forEach((server, loss) -> {
            Position told = loss.acknowledged().position();
            long index = Math.min(told.index(), monitor.acknowledged(server, told.term()));
            Position position = new Position(told.term(), index);
            citations.with(
                    loss.acknowledged().source(),
                    server + (monitor.leads(server, told.term()) ? " commits " : " acknowledges ") + told,
                    () -> check(loss.source(), () -> monitor.keep(server, position, loss.length(), loss.where())));
        });
    }

    private void commitFirst(TermPromises term, NewCommit made) {
        made.acknowledged().forEach((server, index) -> monitor.mayAcknowledge(server, term.term, index));
        commit(made.commit());
        String server = made.commit().server();
        monitor.keep(server, new Position(term.term, monitor.acknowledged(server, term.term)), made.stored(), "disk");
    }

    private void commit(Commit commit) {
        if (commit.isCertain() || coverage.kind() == Coverage.Kind.ASSUMED_COMPLETE) {
            Position position = monitor.positionAt(commit.logTerm(), commit.index());
            boolean isTrace = coverage.kind() != Coverage.Kind.MESSAGES;
            if (!position.isKnown() && commit.index() > coverage.committed() && isTrace && unchecked.isEmpty()) {
                unchecked.add("the commit at " + commit.source().where() + ", since no line has the term of its entry");
            }
            boolean needsQuorum =
                    position.index() > coverage.committed() && !monitor.isOnAll(position, coverage.servers());
            check(commit.source(), () -> monitor.commit(commit.server(), position, needsQuorum));
            citations.commit(position, commit);
        }
    }
}
