package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.recorded.RuleVerdict.Line;
import dev.checkedraft.safety.recorded.TermCommits.Commit;
import dev.checkedraft.safety.recorded.TermPromises.Mark;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.safety.rules.Promise;
import dev.checkedraft.safety.rules.RuleViolation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds the lines to quote for a violation. A {@code RuleMonitor} names its evidence as {@link Promise}s, and this
 * class looks up the lines in which those promises were recorded.
 */
final class Citations {
    private final RecordedPromises promises;
    private final Map<Position, Commit> commits = new HashMap<>();
    private final NavigableMap<SourceLine, String> cited = new TreeMap<>(Comparator.comparingLong(SourceLine::order));

    Citations(RecordedPromises promises) {
        this.promises = promises;
    }

    /** Remembers the first commit of a position, so that its line can be cited later. */
    void commit(Position position, Commit commit) {
        commits.putIfAbsent(position, commit);
    }

    /**
     * The line at which to report a violation. This is {@code current}, the line being checked, unless a candidate's
     * own vote requests conflict. It is then the last of those requests.
     */
    SourceLine lineOf(RuleViolation violation, SourceLine current) {
        Promise first = violation.evidence().stream().findFirst().orElse(null);
        TermPromises term = first == null ? null : promises.terms.get(first.term());
        if (first == null || term == null || first.kind() != Promise.Kind.REQUEST) {
            return current;
        }
        return term.election().requests.entrySet().stream()
                .filter(request -> request.getKey().candidate().equals(first.server()))
                .map(Map.Entry::getValue)
                .max(Comparator.comparingLong(SourceLine::order))
                .orElse(current);
    }

    /** The given lines and those that record the promises in {@code evidence}, in reading order, without the violation's own line. */
    List<Line> of(List<Promise> evidence, Map<SourceLine, String> given, SourceLine violation) {
        cited.clear();
        cited.putAll(given);
        for (Promise promise : evidence) {
            TermPromises term = promises.terms.get(promise.term());
            Position position = new Position(promise.term(), promise.index());
            Commit commit = promise.kind() == Promise.Kind.COMMIT ? commits.get(position) : null;
            if (commit != null) {
                cited.put(commit.source(), commit.server() + " treats " + position + " as committed");
            } else if (term != null) {
                cite(promise, term, violation);
            }
        }
        cited.remove(violation);
        return cited.entrySet().stream()
                .map(line -> line.getKey().says(line.getValue()))
                .toList();
    }

    private void cite(Promise promise, TermPromises term, SourceLine violation) {
        String server = promise.server();
        switch (promise.kind()) {
            case REQUEST -> citeRequest(server, term);
            case VOTE -> {
                term.election().votes.forEach((ballot, source) -> {
                    if (ballot.voter().equals(server)) {
                        cited.put(source, server + " votes for " + ballot.candidate() + " in term " + term.term());
                    }
                });
                citeLeadership(server, term);
            }
            case ELECTION -> {
                citeRequest(server, term);
                term.election().possibleVotes.forEach((ballot, source) -> {
                    if (ballot.candidate().equals(server)) {
                        cited.put(source, ballot.voter() + " votes for " + server + " in term " + term.term());
                    }
                });
            }
            case LEADERSHIP -> citeLeadership(server, term);
            case BASE -> citeBase(term);
            case ACKNOWLEDGEMENT ->
                (server.isEmpty() ? term.replication().possibleAcknowledgements : term.replication().acknowledgements)
                        .forEach((from, mark) -> {
                            boolean isTooLate =
                                    mark.source().order() > violation.order() && term.election().firstLeading != null;
                            if (server.isEmpty() ? !isTooLate : from.equals(server)) {
                                cited.put(mark.source(), from + " acknowledges up to " + mark.position());
                            }
                        });
            case COMMIT -> {}
        }
    }

    /** Cites a server's vote requests in a term, and returns whether it has any. */
    private boolean citeRequest(String server, TermPromises term) {
        term.election().requests.forEach((request, source) -> {
            if (request.candidate().equals(server)) {
                cited.put(
                        source,
                        server + " requests votes in term " + term.term() + " with "
                                + request.last().asLog());
            }
        });
        return term.election().hasAsked(server);
    }

    private void citeLeadership(String server, TermPromises term) {
        SourceLine source = term.election().leaders.containsKey(server)
                ? term.election().leaders.get(server)
                : term.election().senders.get(server);
        if (source != null) {
            cited.put(source, server + " acts as leader of term " + term.term());
        }
    }

    /** Cites the line that shows the log with which a term's leader was elected. */
    private void citeBase(TermPromises term) {
        for (String leader :
                (term.election().leaders.isEmpty() ? term.election().senders : term.election().leaders).keySet()) {
            if (citeRequest(leader, term)) {
                return;
            }
        }
        Mark base = term.replication().base;
        Mark first = term.replication().firstEntry;
        if (base != null) {
            String after = base.position().index() == 0 ? "at index 1" : "after " + base.position();
            cited.put(base.source(), "the entries of term " + term.term() + " begin " + after);
        } else if (first != null) {
            cited.put(first.source(), "a log has " + first.position());
        }
    }
}
