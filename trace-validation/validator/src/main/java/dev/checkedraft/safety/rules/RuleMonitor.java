package dev.checkedraft.safety.rules;

import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.safety.rules.Checked.Subject;
import dev.checkedraft.safety.rules.Promise.Kind;
import dev.checkedraft.trace.Quorums;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks what the servers of one run promise against the rules of RaftMessages.tla. It goes on after a violation,
 * and counts the elections and commits that it has checked.
 *
 * <p>A violation must be certain, so every doubt counts in favor of the servers. A vote or an acknowledgement that may
 * have been made counts towards a quorum, but binds nobody. A leader's own vote and acknowledgement are never sent;
 * they are taken as made only if no quorum exists without them.
 */
public final class RuleMonitor {
    /** Null if the voters change. Quorums are then not counted, but two leaders or a lost commit still show. */
    private final @Nullable Quorums quorums;

    private final LeaderLogs logs = new LeaderLogs();
    private final Consumer<RuleViolation> violations;
    private final Checked checked = new Checked();

    /** Why quorums are not counted, or may include promises that were only assumed. */
    private final String whyNoQuorums;

    /** Whether anything is known of the logs. If not, only Vote and Leader are checked. */
    private boolean knowsLogs = true;

    /** False once a candidate has advertised a log that no server can have. Only entries show a leader's log then. */
    private boolean trustsRequests = true;

    private record Candidate(long term, String server) {}

    /** The end of the most up-to-date log with which each candidate asked for votes; of a leader, its real one. */
    private final Map<Candidate, Position> asked = new HashMap<>();
    /** The same, whatever the log of a leader has turned out to be. */
    private final Map<Candidate, Position> bestAsked = new HashMap<>();
    /** The candidates that have asked with several logs. */
    private final Set<Candidate> ambiguous = new HashSet<>();
    /** The servers that may have voted for each candidate. */
    private final Map<Candidate, Set<String>> voters = new HashMap<>();

    private final Map<Long, String> leaders = new HashMap<>();
    /** For each term, the highest index that each server may have acknowledged. */
    private final Map<Long, Map<String, Long>> matches = new HashMap<>();

    /** The same for acknowledgements that may be missing from a recording. */
    private final Map<Long, Map<String, Long>> assumedMatches = new HashMap<>();

    /** The servers that have acted as leader of a term after another one. */
    private final Set<Candidate> rivals = new HashSet<>();

    /** The highest index that any server has treated as committed, whether or not its entry is known. */
    private long counted = 0;
    /** The last position that any server has treated as committed. */
    private Position committed = Position.EMPTY;
    /** The last position that the leader of a term has announced as committed, if no earlier leader has got as far. */
    private final NavigableMap<Long, Position> announced = new TreeMap<>();

    /** What a server has certainly promised, by term. */
    private static final class Promised {
        final Map<Long, String> votes = new HashMap<>();
        /** The votes that were sent before their term had a leader. Later ones elect nobody. */
        final NavigableMap<Long, String> earlyVotes = new TreeMap<>();

        final NavigableMap<Long, Long> acknowledged = new TreeMap<>();
    }

    private final Map<String, Promised> promises = new HashMap<>();

    /**
     * @param quorums the sizes of the quorums; null if they cannot be counted
     * @param whyNoQuorums why they cannot, or why promises are assumed
     */
    public RuleMonitor(@Nullable Quorums quorums, String whyNoQuorums, Consumer<RuleViolation> violations) {
        TraceSpec.BUILT_IN.require("message-rules");
        this.quorums = quorums;
        this.whyNoQuorums = whyNoQuorums;
        this.violations = violations;
    }

    /** The quorums that the rules need: any commit quorum that overlaps every election quorum, as half of an even cluster does. */
    public static Quorums smallestQuorums(int election, int servers) {
        return new Quorums(election, servers - election + 1);
    }

    public Checked checked() {
        return checked;
    }

    private Promised promisesOf(String server) {
        return promises.computeIfAbsent(server, first -> new Promised());
    }

    private void broken(Rule rule, String text, Promise... evidence) {
        violations.accept(new RuleViolation(rule, text, List.of(evidence)));
    }

    // Logs ------------------------------------------------------------------------------------------------------------

    /** The log up to a position, whose term may be unknown, was committed before the run or its recording began. */
    public void startWith(Position position) {
        counted = Math.max(counted, position.index());
        committed = position.isKnown() && position.index() > committed.index() ? position : committed;
    }

    /** Whether the leader of a term may have been elected with a log that ends at a position. */
    public boolean isPossibleBase(long term, Position base) {
        return logs.isPossibleBase(term, base);
    }

    /**
     * A term has, or may have, a leader that was elected with a log that ends at a position, which may be unknown. If no
     * server can have such a log, only its length counts.
     */
    public void learn(long term, Position base) {
        boolean isPossible = logs.isPossibleBase(term, base);
        String leader = leaders.get(term);
        if (logs.add(term, isPossible ? base : Position.unknownAt(base.index())) && leader != null) {
            checkElectedWith(leader, term, logs.base(term));
            checkHasCommitted(term);
        }
    }

    /** The end of the log with which a term's leader was elected, which may be unknown; null if it has no leader. */
    public @Nullable Position base(long term) {
        return logs.hasLeader(term) ? logs.base(term) : null;
    }

    /** Stops checking the rules that depend on logs, because these are not described. */
    public void forgetLogs() {
        knowsLogs = false;
    }

    // Elections -------------------------------------------------------------------------------------------------------

    /** A candidate asks for votes with a log that ends at a position. Returns false if no server can have that log. */
    public boolean ask(String server, long term, Position last) {
        if (!logs.isPossibleBase(term, last)) {
            trustsRequests = false;
            return false;
        }
        Candidate candidate = new Candidate(term, server);
        bestAsked.merge(candidate, last, (old, now) -> old.isAtLeast(now) ? old : now);
        Position before = asked.putIfAbsent(candidate, last);
        if (before != null && !before.equals(last) && !leads(server, term)) {
            ambiguous.add(candidate);
            asked.put(candidate, before.isAtLeast(last) ? before : last);
        }
        return true;
    }

    /** The end of a candidate's log; null if its requests do not show it. */
    public @Nullable Position advertised(String server, long term) {
        Candidate candidate = new Candidate(term, server);
        return trustsRequests && !ambiguous.contains(candidate) ? asked.get(candidate) : null;
    }

    /** Entries show the log with which a server was elected. That counts, whatever it has advertised. */
    public void electedWith(String server, long term, Position base) {
        if (base.isKnown() && logs.isPossibleBase(term, base)) {
            asked.put(new Candidate(term, server), base);
        }
    }

    /** Judges the votes for a leader by its real log. */
    private void checkElectedWith(String leader, long term, Position base) {
        Position before = asked.get(new Candidate(term, leader));
        electedWith(leader, term, base);
        for (String voter : base.equals(before) ? Set.<String>of() : votersOf(leader, term)) {
            if (leader.equals(promisesOf(voter).earlyVotes.get(term))) {
                checkVote(voter, term, leader);
            }
        }
    }

    /** The servers that may have voted for a candidate, without the candidate's own vote until it has needed that. */
    public Set<String> votersOf(String candidate, long term) {
        return voters.getOrDefault(new Candidate(term, candidate), Set.of());
    }

    /** A server may have voted for a candidate. */
    public void mayVote(String voter, long term, String candidate) {
        voters.computeIfAbsent(new Candidate(term, candidate), first -> new TreeSet<>())
                .add(voter);
    }

    /** A server votes for a candidate. */
    public void vote(String voter, long term, String candidate) {
        Promised own = promisesOf(voter);
        String before = own.votes.putIfAbsent(term, candidate);
        if (before != null && !before.equals(candidate)) {
            String text = voter + " votes for " + before + " and for " + candidate + " in term " + term;
            broken(Rule.VOTE, text, Promise.of(Kind.VOTE, voter, term));
        }
        mayVote(voter, term, candidate);
        if (before == null && !logs.hasLeader(term)) {
            own.earlyVotes.put(term, candidate);
            checkVote(voter, term, candidate);
        }
    }

    private void checkVote(String voter, long term, String candidate) {
        acknowledgedBefore(candidate, term, promisesOf(voter))
                .forEach(position -> checkUpToDate(voter, position, term, candidate));
    }

    /** Whether the rule Up to date lets a server vote for a candidate before the term has a leader. */
    public boolean isUpToDateFor(String voter, long term, String candidate) {
        return acknowledgedBefore(candidate, term, promisesOf(voter)).stream()
                .allMatch(position -> isUpToDate(position, term, candidate));
    }

    /** What a server has acknowledged in earlier terms, except in those before the last term of a candidate's log. */
    private List<Position> acknowledgedBefore(String candidate, long term, Promised own) {
        Position last = asked.get(new Candidate(term, candidate));
        List<Position> positions = new ArrayList<>();
        if (last != null && last.term() < term) {
            own.acknowledged
                    .subMap(last.term(), term)
                    .forEach((earlier, index) -> positions.add(new Position(earlier, index)));
        }
        return positions;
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
        Set<String> all = new TreeSet<>(votersOf(server, term));
        if (mayVoteForItself(server, term)) {
            all.add(server);
        }
        return all;
    }

    public boolean mayVoteForItself(String server, long term) {
        return promisesOf(server).votes.getOrDefault(term, server).equals(server);
    }

    /** Whether a server has acted as the leader of a term. */
    public boolean leads(String server, long term) {
        return server.equals(leaders.get(term));
    }

    /** Whether any server has. */
    public boolean hasLeader(long term) {
        return leaders.containsKey(term);
    }

    /**
     * A server acts as the leader of a term.
     *
     * @param base the end of the log with which it was elected, which may be unknown
     * @param assumed the servers whose votes may be missing from a recording
     */
    public void lead(String server, long term, Position base, List<String> assumed) {
        String leader = leaders.get(term);
        if (leader != null) {
            if (!server.equals(leader) && rivals.add(new Candidate(term, server))) {
                String text = server + " acts as leader of term " + term + ", as " + leader + " did";
                broken(Rule.LEADER, text, Promise.of(Kind.LEADERSHIP, leader, term));
            }
            return;
        }
        checkElectedWith(server, term, base);
        Quorums sizes = quorums;
        boolean hasVotes = isElected(server, term);
        assumed.forEach(voter -> mayVote(voter, term, server));
        checked.count(
                Subject.ELECTIONS,
                1,
                sizes == null || (!hasVotes && isElected(server, term)) ? whyNoQuorums : Checked.FULLY);
        if (sizes != null && !isElected(server, term)) {
            broken(
                    Rule.LEADER,
                    server + " acts as leader of term " + term + " with the votes of "
                            + names(votersWithOwn(server, term))
                            + (mayVoteForItself(server, term) ? "" : " (it voted for another server)") + ", but needs "
                            + sizes.election(),
                    Promise.of(Kind.ELECTION, server, term));
        } else if (sizes != null && votersOf(server, term).size() < sizes.election()) {
            vote(server, term, server);
        }
        learn(term, base);
        leaders.put(term, server);
        checkHasCommitted(term);
    }

    private void checkHasCommitted(long term) {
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

    /** The leader of a term sends an entry, or refers to it. */
    public void send(long term, Position position) {
        checkInLog(term, position, " has sent ");
    }

    /** The leader of a term has an entry with another value than the one at that position before. */
    public void sendOtherValue(long term, Position position) {
        broken(Rule.LOG, leaderOf(term) + " has sent a different value at " + position + " than was sent before");
    }

    /** The leader of a term reports that its log ends at a position. */
    public void hold(long term, Position position) {
        checkInLog(term, position, " reports ");
    }

    private void checkInLog(long term, Position position, String verb) {
        if (knowsLogs && logs.hasLeader(term) && position.index() > 0 && logs.lacks(term, position)) {
            Position own = logs.at(term, position.index());
            broken(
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

    /** Acknowledgements of a server up to an index may be missing from a recording. */
    public void assumeAcknowledged(String server, long term, long index) {
        assumedMatches.computeIfAbsent(term, first -> new TreeMap<>()).put(server, index);
    }

    /** A server acknowledges the log of a term's leader up to an index. */
    public void acknowledge(String server, long term, long index) {
        mayAcknowledge(server, term, index);
        Promised own = promisesOf(server);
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
        return covers(asked.get(new Candidate(term, candidate)), acknowledged, term);
    }

    /** @param last the end of the log of a candidate for the term; null if it is unknown */
    private boolean covers(@Nullable Position last, Position acknowledged, long term) {
        return !knowsLogs
                || last == null
                || last.isAtLeast(acknowledged)
                || last.isAtLeast(logs.keptByLeadersBefore(term, acknowledged));
    }

    private void checkUpToDate(String server, Position acknowledged, long term, String candidate) {
        if (isUpToDate(acknowledged, term, candidate)) {
            return;
        }
        Position last = asked.getOrDefault(new Candidate(term, candidate), Position.EMPTY);
        Position best = bestAsked.get(new Candidate(term, candidate));
        if (best != null && covers(best, acknowledged, term)) {
            // The voter may have answered that request, so only the candidate is certainly at fault.
            broken(
                    Rule.LOG,
                    candidate + " requests votes in term " + term + " with " + best.asLog() + ", but is elected with "
                            + last.asLog() + ", for which " + server + " must not vote",
                    Promise.of(Kind.REQUEST, candidate, term),
                    Promise.of(Kind.ACKNOWLEDGEMENT, server, acknowledged.term()),
                    Promise.of(Kind.VOTE, server, term));
        } else {
            broken(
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
                broken(Rule.UP_TO_DATE, server + promise + owed + " before it was synced, and loses it in a crash");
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
            broken(Rule.UP_TO_DATE, server + promise + owed + ", but its " + where + " ends at index " + length);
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
        boolean isKnown = knowsLogs && logs.isWritten(position) && position.index() > 0;
        String whyNot = knowsLogs ? UncheckedReasons.UNKNOWN_TERMS : UncheckedReasons.UNKNOWN_LOGS;
        whyNot = isKnown ? checkCommit(server, position, needsQuorum) : whyNot;
        checked.count(Subject.COMMITS, position.index() - counted, whyNot);
        counted = Math.max(counted, position.index());
    }

    /** Returns why the quorum of a commit could not be checked, or {@link Checked#FULLY}. */
    private String checkCommit(String server, Position position, boolean needsQuorum) {
        boolean isNew = position.index() > committed.index();
        Position earlier = isNew ? committed : position;
        long laterTerm = (isNew ? position : committed).term();
        if (logs.lacks(laterTerm, earlier)) {
            broken(
                    Rule.COMMIT,
                    server + " treats " + position + " as committed, but a conflicting log is committed up to "
                            + committed,
                    Promise.commit(committed),
                    Promise.base(laterTerm));
            return Checked.FULLY;
        }
        committed = isNew ? position : committed;
        Quorums sizes = quorums;
        if (sizes != null && isNew && needsQuorum) {
            boolean isShown = assumedMatches.isEmpty() || chosenAt(position, sizes.commit(), false) != null;
            checkChosen(server, position, sizes.commit());
            return isShown ? Checked.FULLY : whyNoQuorums;
        }
        return sizes == null ? whyNoQuorums : Checked.FULLY;
    }

    /** A server in a term has said that a position is committed, so all later leaders must have it. */
    public void announce(long term, Position position) {
        Map.Entry<Long, Position> before = announced.floorEntry(term);
        if (position.index() > (before == null ? 0 : before.getValue().index())) {
            announced.tailMap(term).values().removeIf(later -> later.index() <= position.index());
            announced.put(term, position);
            // The leader of that term has had every entry of an earlier term since its election.
            long first = position.isKnown() && position.term() < term ? term : term + 1;
            logs.termsFrom(first).forEach(later -> checkHas(later, term, position));
        }
    }

    private void checkHas(long term, long committedIn, Position position) {
        // Whatever the term of a committed entry is, it is not later than the one in which it was committed.
        boolean lacks = position.isKnown()
                ? logs.lacks(term, position)
                : logs.at(term, position.index()).term() > committedIn;
        if (knowsLogs && leaders.containsKey(term) && lacks) {
            broken(
                    Rule.COMMIT,
                    position + " is committed no later than term " + committedIn + ", but " + leaders.get(term)
                            + " is leader of term " + term + " without that entry",
                    Promise.commit(position),
                    Promise.base(term));
        }
    }

    /** Checks that a quorum has acknowledged a position, or a later one of the same log, in that position's term. */
    private void checkChosen(String server, Position position, int quorum) {
        List<Position> withLeader = chosenAt(position, quorum, true);
        if (withLeader == null) {
            broken(
                    Rule.COMMIT,
                    server + " treats " + position + " as committed, but no quorum of " + quorum
                            + " has acknowledged it in that term, or a later entry in its own term",
                    Promise.of(Kind.ACKNOWLEDGEMENT, "", position.term()));
        } else if (withLeader.size() == 1) {
            // If there are several, it is unknown which of the leaders has counted itself.
            Position own = withLeader.get(0);
            String leader = leaders.get(own.term());
            if (leader != null) {
                acknowledge(leader, own.term(), own.index());
            }
        }
    }

    /** The positions that commit one if their leaders count themselves. Empty if no leader must; null if none commits it. */
    private @Nullable List<Position> chosenAt(Position position, int quorum, boolean assumes) {
        List<Position> withLeader = new ArrayList<>();
        for (long term : logs.termsFrom(position.term())) {
            Position own = new Position(
                    term, Math.max(position.index(), logs.base(term).index() + 1));
            if (logs.lacks(term, position)) {
                continue;
            }
            Set<String> holders = holders(own, assumes);
            if (holders.size() >= quorum) {
                return List.of();
            } else if (holders.size() + 1 == quorum && leaderMayCountItself(own, holders)) {
                withLeader.add(own);
            }
        }
        return withLeader.isEmpty() ? null : withLeader;
    }

    /** Whether the leader of some term may know that all these servers hold the entry at a position (5.4.2). */
    public boolean isOnAll(Position position, List<String> servers) {
        return position.index() > committed.index()
                && logs.termsFrom(position.term() + 1).stream().anyMatch(term -> {
                    Set<String> holders = holders(new Position(term, position.index()), true);
                    return !logs.lacks(term, position)
                            && servers.stream().allMatch(server -> holders.contains(server) || leads(server, term));
                });
    }

    private Set<String> holders(Position position, boolean assumes) {
        Set<String> holders = new TreeSet<>();
        for (Map<Long, Map<String, Long>> some : assumes ? List.of(matches, assumedMatches) : List.of(matches)) {
            some.getOrDefault(position.term(), Map.of()).forEach((server, index) -> {
                if (index >= position.index()) {
                    holders.add(server);
                }
            });
        }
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
