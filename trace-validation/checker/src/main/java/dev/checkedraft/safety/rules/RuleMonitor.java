package dev.checkedraft.safety.rules;

import dev.checkedraft.core.Entry;
import dev.checkedraft.safety.rules.Promise.Kind;
import dev.checkedraft.trace.Quorums;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks what the servers of one run promise against the rules of RaftMessages.tla. Each method throws a {@link
 * RuleViolation} if a rule is broken; the monitor is of no use after that.
 *
 * <p>A violation must be certain, so every doubt counts in favor of the servers. A vote or an acknowledgement that may
 * have been made counts towards a quorum, but binds nobody. A leader's own vote and acknowledgement are never sent;
 * they are taken as made only if no quorum exists without them.
 */
public final class RuleMonitor {
    /** Null if the voters change. Quorums are then not counted, but two leaders or a lost commit still show. */
    private final @Nullable Quorums quorums;

    private final LeaderLogs logs = new LeaderLogs();
    /** Whether the leaders' logs follow from the requests for votes. If not, only Vote and Leader are checked. */
    private boolean knowsLogs = true;

    private record Candidate(long term, String server) {}

    /** The end of the log with which each candidate asked for votes. */
    private final Map<Candidate, Position> asked = new HashMap<>();
    /** The servers that may have voted for each candidate. */
    private final Map<Candidate, Set<String>> voters = new HashMap<>();

    private final Map<Long, String> leaders = new HashMap<>();
    /** For each term, the highest index that each server may have acknowledged. */
    private final Map<Long, Map<String, Long>> matches = new HashMap<>();

    private final Map<Position, String> values = new HashMap<>();
    /** The last position that any server has treated as committed. */
    private Position committed = Position.EMPTY;
    /** The last position that the leader of a term has announced as committed, if no earlier leader has got as far. */
    private final NavigableMap<Long, Position> announced = new TreeMap<>();

    /** What a server has certainly promised, by term. */
    private static final class Promises {
        final Map<Long, String> votes = new HashMap<>();
        /** The votes that were sent before their term had a leader. Later ones elect nobody. */
        final NavigableMap<Long, String> earlyVotes = new TreeMap<>();

        final NavigableMap<Long, Long> acknowledged = new TreeMap<>();
    }

    private final Map<String, Promises> promises = new HashMap<>();

    /** @param quorums the sizes of the quorums; null if the voters change */
    public RuleMonitor(@Nullable Quorums quorums) {
        this.quorums = quorums;
    }

    private Promises promisesOf(String server) {
        return promises.computeIfAbsent(server, first -> new Promises());
    }

    // Logs ------------------------------------------------------------------------------------------------------------

    /** A server starts the run with this log, which counts as committed. */
    public void startWith(List<Entry> log) {
        learn(log);
        committed = log.size() > committed.index() ? Position.in(log, log.size()) : committed;
    }

    /** A server has this log. It shows leaders that have sent no message, such as a sole voter. */
    public void learn(List<Entry> log) {
        knowsLogs &= logs.learn(log);
    }

    /** A term has, or may have, a leader that was elected with a log that ends at a position, which may be unknown. */
    public void learn(long term, Position base) {
        knowsLogs &= logs.add(term, base);
    }

    /** Whether the rules that depend on logs are still checked. */
    public boolean knowsLogs() {
        return knowsLogs;
    }

    /** Stops checking the rules that depend on logs, because the descriptions of logs and messages disagree. */
    public void forgetLogs() {
        knowsLogs = false;
    }

    // Elections -------------------------------------------------------------------------------------------------------

    /** A candidate asks for votes with a log that ends at a position. */
    public void ask(String server, long term, Position last) {
        Position before = asked.putIfAbsent(new Candidate(term, server), last);
        knowsLogs &= logs.isWritten(last) && last.term() < term && (before == null || before.equals(last));
    }

    public boolean hasAsked(String server, long term) {
        return asked.containsKey(new Candidate(term, server));
    }

    /** A server may have voted for a candidate. */
    public void mayVote(String voter, long term, String candidate) {
        voters.computeIfAbsent(new Candidate(term, candidate), first -> new TreeSet<>())
                .add(voter);
    }

    /** A server votes for a candidate. */
    public void vote(String voter, long term, String candidate) {
        Promises own = promisesOf(voter);
        String before = own.votes.putIfAbsent(term, candidate);
        if (before != null && !before.equals(candidate)) {
            throw new RuleViolation(
                    Rule.VOTE,
                    voter + " votes for " + before + " and for " + candidate + " in term " + term,
                    Promise.of(Kind.VOTE, voter, term));
        }
        mayVote(voter, term, candidate);
        if (before == null && !logs.hasLeader(term)) {
            own.earlyVotes.put(term, candidate);
            rivalsOf(candidate, term, own).forEach(position -> checkUpToDate(voter, position, term, candidate));
        }
    }

    /** Whether the rule Up to date lets a server vote for a candidate before the term has a leader. */
    public boolean isUpToDateFor(String voter, long term, String candidate) {
        return rivalsOf(candidate, term, promisesOf(voter)).stream()
                .allMatch(position -> isUpToDate(position, term, candidate));
    }

    /** What a server has acknowledged in earlier terms, except in those before the last term of a candidate's log. */
    private List<Position> rivalsOf(String candidate, long term, Promises own) {
        Position last = asked.get(new Candidate(term, candidate));
        List<Position> rivals = new ArrayList<>();
        if (last != null && last.term() < term) {
            own.acknowledged
                    .subMap(last.term(), term)
                    .forEach((earlier, index) -> rivals.add(new Position(earlier, index)));
        }
        return rivals;
    }

    /** Whether a server has the votes that it needs to lead a term, with its own if that is free. */
    public boolean isElected(String server, long term) {
        Quorums sizes = quorums;
        String leader = leaders.get(term);
        if (leader != null || sizes == null) {
            return server.equals(leader);
        }
        return votersWithOwn(server, term).size() >= sizes.election();
    }

    private Set<String> votersWithOwn(String server, long term) {
        Set<String> all = new TreeSet<>(voters.getOrDefault(new Candidate(term, server), Set.of()));
        if (promisesOf(server).votes.getOrDefault(term, server).equals(server)) {
            all.add(server);
        }
        return all;
    }

    /** Whether a server has acted as the leader of a term. */
    public boolean leads(String server, long term) {
        return server.equals(leaders.get(term));
    }

    /** A server acts as the leader of a term. */
    public void lead(String server, long term) {
        String leader = leaders.get(term);
        if (server.equals(leader)) {
            return;
        } else if (leader != null) {
            throw new RuleViolation(
                    Rule.LEADER,
                    server + " acts as leader of term " + term + ", as " + leader + " did",
                    Promise.of(Kind.LEADERSHIP, leader, term));
        }
        Candidate candidate = new Candidate(term, server);
        Quorums sizes = quorums;
        if (sizes != null && voters.getOrDefault(candidate, Set.of()).size() < sizes.election()) {
            if (!isElected(server, term)) {
                throw new RuleViolation(
                        Rule.LEADER,
                        server + " acts as leader of term " + term + " with the votes of "
                                + names(votersWithOwn(server, term)) + ", but needs " + sizes.election(),
                        Promise.of(Kind.ELECTION, server, term));
            }
            vote(server, term, server);
        }
        leaders.put(term, server);
        Position base = asked.get(candidate);
        knowsLogs &= base == null ? logs.hasLeader(term) : logs.add(term, base);
        Map.Entry<Long, Position> earlier = announced.lowerEntry(term);
        if (earlier != null) {
            checkHas(term, earlier.getKey(), earlier.getValue());
        }
    }

    private String leaderOf(long term) {
        return leaders.containsKey(term)
                ? leaders.get(term) + ", the leader of term " + term + ","
                : "the leader of term " + term;
    }

    // Replication -----------------------------------------------------------------------------------------------------

    /** The leader of a term sends an entry, or refers to it. An empty value may stand for an unknown one. */
    public void send(long term, Position position, String value) {
        checkInLog(term, position, " has sent ");
        String before = value.isEmpty() || !knowsLogs ? null : values.putIfAbsent(position, value);
        if (before != null && !before.equals(value)) {
            throw new RuleViolation(
                    Rule.LOG, leaderOf(term) + " has sent another value at " + position + " than was sent before");
        }
    }

    /** The leader of a term reports that its log ends at a position. */
    public void hold(long term, Position position) {
        checkInLog(term, position, " reports ");
    }

    private void checkInLog(long term, Position position, String verb) {
        if (knowsLogs && logs.hasLeader(term) && position.index() > 0 && logs.lacks(term, position)) {
            Position own = logs.at(term, position.index());
            throw new RuleViolation(
                    Rule.LOG,
                    leaderOf(term) + verb + position + ", but its log has "
                            + (own.isKnown() ? "term " + own.term() + " there" : "no entry of a later term"),
                    Promise.base(term),
                    Promise.base(Math.max(own.term(), position.term())));
        }
    }

    /** A server may have acknowledged the log of a term's leader up to an index. */
    public void mayAcknowledge(String server, long term, long index) {
        matches.computeIfAbsent(term, first -> new TreeMap<>()).merge(server, index, Math::max);
    }

    /** A server acknowledges the log of a term's leader up to an index. */
    public void acknowledge(String server, long term, long index) {
        mayAcknowledge(server, term, index);
        Promises own = promisesOf(server);
        Position position = new Position(term, index);
        if (logs.isWritten(position) && index > own.acknowledged.getOrDefault(term, 0L)) {
            own.acknowledged.put(term, index);
            own.earlyVotes
                    .tailMap(term, false)
                    .forEach((later, candidate) -> checkUpToDate(server, position, later, candidate));
        }
    }

    /** Whether a server that acknowledges a position may vote for a candidate in a later term. */
    private boolean isUpToDate(Position acknowledged, long term, String candidate) {
        Position last = asked.get(new Candidate(term, candidate));
        return !knowsLogs
                || last == null
                || last.isAtLeast(acknowledged)
                || last.isAtLeast(logs.keptByLeadersBefore(term, acknowledged));
    }

    private void checkUpToDate(String server, Position acknowledged, long term, String candidate) {
        if (!isUpToDate(acknowledged, term, candidate)) {
            Position last = asked.getOrDefault(new Candidate(term, candidate), Position.EMPTY);
            throw new RuleViolation(
                    Rule.UP_TO_DATE,
                    server + " acknowledges " + acknowledged + ", and votes in term " + term + " for " + candidate
                            + ", whose log " + (last.index() == 0 ? "is empty" : "ends at " + last),
                    Promise.of(Kind.ACKNOWLEDGEMENT, server, acknowledged.term()),
                    Promise.of(Kind.REQUEST, candidate, term),
                    Promise.of(Kind.VOTE, server, term));
        }
    }

    /** A server crashes, and loses the entries at some positions, which it had not synced. */
    public void crash(String server, Predicate<Position> isLost) {
        promisesOf(server).acknowledged.forEach((term, index) -> {
            Position owed = logs.keptByLeadersBefore(Long.MAX_VALUE, new Position(term, index));
            if (knowsLogs && owed.index() > 0 && isLost.test(owed)) {
                String promise = leads(server, term) ? " has counted its own copy of " : " has acknowledged ";
                throw new RuleViolation(
                        Rule.UP_TO_DATE, server + promise + owed + " before it was synced, and loses it in a crash");
            }
        });
    }

    /** The highest index that a server has certainly acknowledged in a term; as its leader, by counting itself. */
    public long acknowledged(String server, long term) {
        return promisesOf(server).acknowledged.getOrDefault(term, 0L);
    }

    /**
     * After a server has acknowledged a position, it has only so many entries.
     *
     * @param where they are in its {@code log} or on its {@code disk}
     */
    public void keep(String server, Position acknowledged, long length, String where) {
        Position owed = logs.keptByLeadersBefore(Long.MAX_VALUE, acknowledged);
        if (knowsLogs && logs.isWritten(acknowledged) && owed.index() > length) {
            String promise = leads(server, owed.term()) ? " has counted its own copy of " : " has acknowledged ";
            throw new RuleViolation(
                    Rule.UP_TO_DATE, server + promise + owed + ", but its " + where + " ends at index " + length);
        }
    }

    // Commits ---------------------------------------------------------------------------------------------------------

    /** The position at an index in the log of a term's leader. */
    public Position positionAt(long term, long index) {
        return logs.at(term, index);
    }

    /**
     * A server applies the entry at a position, or tells others that it is committed.
     *
     * @param needsQuorum false if every server holds the entry, which commits it whatever its term (5.4.2)
     */
    public void commit(String server, Position position, boolean needsQuorum) {
        if (!knowsLogs || !logs.isWritten(position) || position.index() == 0) {
            return;
        }
        boolean isNew = position.index() > committed.index();
        Position earlier = isNew ? committed : position;
        long laterTerm = (isNew ? position : committed).term();
        if (logs.lacks(laterTerm, earlier)) {
            throw new RuleViolation(
                    Rule.COMMIT,
                    server + " treats " + position + " as committed, but another log is committed up to " + committed,
                    Promise.commit(committed),
                    Promise.base(laterTerm));
        }
        Quorums sizes = quorums;
        if (isNew && needsQuorum && sizes != null) {
            checkChosen(server, position, sizes.commit());
        }
        committed = isNew ? position : committed;
    }

    /** The leader of a term has told others that a position is committed, so all later leaders must have it. */
    public void announce(long term, Position position) {
        Map.Entry<Long, Position> before = announced.floorEntry(term);
        if (position.isKnown()
                && position.index() > (before == null ? 0 : before.getValue().index())) {
            announced.tailMap(term).values().removeIf(later -> later.index() <= position.index());
            announced.put(term, position);
            logs.termsFrom(term + 1).forEach(later -> checkHas(later, term, position));
        }
    }

    private void checkHas(long term, long committedIn, Position position) {
        if (knowsLogs && leaders.containsKey(term) && logs.lacks(term, position)) {
            throw new RuleViolation(
                    Rule.COMMIT,
                    leaders.getOrDefault(committedIn, "a leader") + " commits " + position + " in term " + committedIn
                            + ", but " + leaders.get(term) + " leads term " + term + " without that entry",
                    Promise.commit(position),
                    Promise.base(term));
        }
    }

    /** Checks that a quorum has acknowledged a position, or a later one of the same log, in that position's term. */
    private void checkChosen(String server, Position position, int quorum) {
        List<Position> chosenWithLeader = new ArrayList<>();
        for (long term : logs.termsFrom(position.term())) {
            Position own = new Position(
                    term, Math.max(position.index(), logs.base(term).index() + 1));
            if (logs.lacks(term, position)) {
                continue;
            }
            Set<String> holders = holders(own);
            if (holders.size() >= quorum) {
                return;
            } else if (holders.size() + 1 == quorum && leaderMayCountItself(own, holders)) {
                chosenWithLeader.add(own);
            }
        }
        if (chosenWithLeader.isEmpty()) {
            throw new RuleViolation(
                    Rule.COMMIT,
                    server + " treats " + position + " as committed, but no quorum of " + quorum
                            + " has acknowledged it in that term, or a later entry in its own term",
                    Promise.of(Kind.ACKNOWLEDGEMENT, "", position.term()));
        }
        // If there are several, it is unknown which of the leaders has counted itself.
        Position own = chosenWithLeader.get(0);
        String leader = leaders.get(own.term());
        if (chosenWithLeader.size() == 1 && leader != null) {
            acknowledge(leader, own.term(), own.index());
        }
    }

    /** Whether the leader of some term may know that all these servers hold the entry at a position (5.4.2). */
    public boolean isOnAll(Position position, List<String> servers) {
        return position.index() > committed.index()
                && logs.termsFrom(position.term() + 1).stream().anyMatch(term -> {
                    Set<String> holders = holders(new Position(term, position.index()));
                    return !logs.lacks(term, position)
                            && servers.stream().allMatch(server -> holders.contains(server) || leads(server, term));
                });
    }

    private Set<String> holders(Position position) {
        Set<String> holders = new TreeSet<>();
        matches.getOrDefault(position.term(), Map.of()).forEach((server, index) -> {
            if (index >= position.index()) {
                holders.add(server);
            }
        });
        return holders;
    }

    /** Whether the leader of a position's term is not among its holders yet, and may still acknowledge it. */
    private boolean leaderMayCountItself(Position position, Set<String> holders) {
        String leader = leaders.get(position.term());
        return leader == null
                || (!holders.contains(leader)
                        && promisesOf(leader).earlyVotes.tailMap(position.term(), false).entrySet().stream()
                                .allMatch(vote -> isUpToDate(position, vote.getKey(), vote.getValue())));
    }

    private static String names(Set<String> servers) {
        return servers.isEmpty() ? "nobody" : String.join(", ", servers);
    }
}
