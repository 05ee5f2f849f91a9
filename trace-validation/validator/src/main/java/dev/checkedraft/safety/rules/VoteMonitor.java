package dev.checkedraft.safety.rules;

import dev.checkedraft.safety.rules.Promise.Kind;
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
 * The part of a {@link RuleMonitor} that holds each server to its own promises: one vote in a term, and the entries that it
 * has acknowledged, which it must keep and must not vote against.
 */
public final class VoteMonitor {
    private final LeaderLogs logs;
    private final Consumer<RuleViolation> violations;

    /** False once a RequestVote has advertised an impossible log. From then on, {@link #advertised} returns null. */
    private boolean trustsRequests = true;

    private record Candidate(long term, String server) {}

    /** For each candidate, the end of the most up-to-date log that it advertised; for a leader, its base if that is known. */
    private final Map<Candidate, Position> asked = new HashMap<>();

    /** Like {@link #asked}, but never replaced by the leader's base. */
    private final Map<Candidate, Position> bestAsked = new HashMap<>();

    /** The candidates that have advertised different logs in one term. */
    private final Set<Candidate> ambiguous = new HashSet<>();

    /** The servers that may have voted for each candidate. */
    private final Map<Candidate, Set<String>> voters = new HashMap<>();

    /** What a server has certainly promised, by term. */
    private static final class Promised {
        final Map<Long, String> votes = new HashMap<>();
        /** The votes cast before their term had a leader. Only these must obey the UpToDate rule: later votes elect nobody. */
        final NavigableMap<Long, String> earlyVotes = new TreeMap<>();

        final NavigableMap<Long, Long> acknowledged = new TreeMap<>();
    }

    private final Map<String, Promised> promises = new HashMap<>();

    VoteMonitor(LeaderLogs logs, Consumer<RuleViolation> violations) {
        this.logs = logs;
        this.violations = violations;
    }

    private Promised promisesOf(String server) {
        return promises.computeIfAbsent(server, first -> new Promised());
    }

    /** A candidate asks for votes with a log that ends at a position. Returns false if no server can have that log. */
    public boolean ask(String server, long term, Position last) {
        if (!logs.isPossibleBase(term, last)) {
            trustsRequests = false;
            return false;
        }
        Candidate candidate = new Candidate(term, server);
        bestAsked.merge(candidate, last, (old, now) -> old.isAtLeast(now) ? old : now);
        Position before = asked.putIfAbsent(candidate, last);
        if (before != null && !before.equals(last) && !logs.leads(server, term)) {
            ambiguous.add(candidate);
            asked.put(candidate, before.isAtLeast(last) ? before : last);
        }
        return true;
    }

    /** The last position that a candidate advertised in a term; null if its requests are missing, conflicting or not trusted. */
    public @Nullable Position advertised(String server, long term) {
        Candidate candidate = new Candidate(term, server);
        return trustsRequests && !ambiguous.contains(candidate) ? asked.get(candidate) : null;
    }

    /** Records the base that a leader's entries show. It overrides the log that the leader advertised as a candidate. */
    public void electedWith(String server, long term, Position base) {
        if (base.isKnown() && logs.isPossibleBase(term, base)) {
            asked.put(new Candidate(term, server), base);
        }
    }

    /** Checks the votes for a leader again, if its base differs from the log that it advertised. */
    void checkElectedWith(String leader, long term, Position base) {
        Position before = asked.get(new Candidate(term, leader));
        electedWith(leader, term, base);
        for (String voter : base.equals(before) ? Set.<String>of() : votersOf(leader, term)) {
            if (leader.equals(promisesOf(voter).earlyVotes.get(term))) {
                checkVote(voter, term, leader);
            }
        }
    }

    /** The servers that may have voted for a candidate. Its own vote is added only when its quorum needs that vote. */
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
            violations.accept(RuleViolation.of(Rule.VOTE, voter, text, Promise.of(Kind.VOTE, voter, term)));
        }
        mayVote(voter, term, candidate);
        if (before == null && !logs.hasBase(term)) {
            own.earlyVotes.put(term, candidate);
            checkVote(voter, term, candidate);
        }
    }

    private void checkVote(String voter, long term, String candidate) {
        acknowledgedBefore(candidate, term, promisesOf(voter))
                .forEach(position -> checkUpToDate(voter, position, term, candidate));
    }

    /** Whether {@link Rule#UP_TO_DATE} lets the voter vote for the candidate, while the term has no leader yet. */
    public boolean isUpToDateFor(String voter, long term, String candidate) {
        return acknowledgedBefore(candidate, term, promisesOf(voter)).stream()
                .allMatch(position -> isUpToDate(position, term, candidate));
    }

    /**
     * The voter's acknowledged positions that the candidate's log may lack: those from the log's last term up to, but not
     * including, the election's term.
     */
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

    Set<String> votersWithOwn(String server, long term) {
        Set<String> all = new TreeSet<>(votersOf(server, term));
        if (mayVoteForItself(server, term)) {
            all.add(server);
        }
        return all;
    }

    public boolean mayVoteForItself(String server, long term) {
        return promisesOf(server).votes.getOrDefault(term, server).equals(server);
    }

    // Acknowledgements ------------------------------------------------------------------------------------------------

    /** Holds a server to its acknowledgement of the log of a term's leader, up to a position in that term. */
    public void acknowledge(String server, Position position) {
        Promised own = promisesOf(server);
        if (logs.isWritten(position) && position.index() > acknowledged(server, position.term())) {
            own.acknowledged.put(position.term(), position.index());
            own.earlyVotes
                    .tailMap(position.term(), false)
                    .forEach((later, candidate) -> checkUpToDate(server, position, later, candidate));
        }
    }

    /** Whether acknowledging a position would agree with the server's votes in later terms. */
    boolean canAcknowledge(String server, Position position) {
        return promisesOf(server).earlyVotes.tailMap(position.term(), false).entrySet().stream()
                .allMatch(vote -> isUpToDate(position, vote.getKey(), vote.getValue()));
    }

    /** Whether a server that acknowledges a position may vote for a candidate in a later term. */
    private boolean isUpToDate(Position acknowledged, long term, String candidate) {
        return covers(asked.get(new Candidate(term, candidate)), acknowledged, term);
    }

    /**
     * Whether a candidate's log is up to date enough for a voter that has acknowledged a position. Entries that a leader in
     * between lacked do not count.
     *
     * @param last the end of the candidate's log; null if it is unknown
     */
    private boolean covers(@Nullable Position last, Position acknowledged, long term) {
        return !logs.areKnown()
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
        Promise request = Promise.of(Kind.REQUEST, candidate, term);
        Promise acknowledgement = Promise.of(Kind.ACKNOWLEDGEMENT, server, acknowledged.term());
        Promise vote = Promise.of(Kind.VOTE, server, term);
        if (best != null && covers(best, acknowledged, term)) {
            // The voter may have answered the request with the better log, so only the candidate is certainly at fault.
            String text = candidate + " requests votes in term " + term + " with " + best.asLog()
                    + ", but is elected with " + last.asLog() + ", for which " + server + " must not vote";
            violations.accept(RuleViolation.of(Rule.LOG, candidate, text, request, acknowledgement, vote));
        } else {
            String text = server + " acknowledges " + acknowledged + ", and votes in term " + term + " for " + candidate
                    + ", whose log " + (last.index() == 0 ? "is empty" : "ends at " + last);
            violations.accept(RuleViolation.of(Rule.UP_TO_DATE, server, text, acknowledgement, request, vote));
        }
    }

    /** Checks that a crash loses no entry that the server has acknowledged and must keep. {@code isLost} tests a position. */
    public void crash(String server, Predicate<Position> isLost) {
        promisesOf(server).acknowledged.forEach((term, index) -> {
            Position owed = mustKeep(new Position(term, index));
            if (logs.areKnown() && owed.index() > 0 && isLost.test(owed)) {
                reportLoss(server, owed, " before it was synced, and loses it in a crash");
            }
        });
    }

    /** The part of an acknowledged log that its server must keep: the entries that no later leader lacks. */
    public Position mustKeep(Position acknowledged) {
        return logs.keptByLeadersBefore(Long.MAX_VALUE, acknowledged);
    }

    /** The last entry that a server must keep. All others that it must keep precede this entry in the same log. */
    public Position mustKeep(String server) {
        for (Map.Entry<Long, Long> acknowledged :
                promisesOf(server).acknowledged.descendingMap().entrySet()) {
            Position owed = mustKeep(new Position(acknowledged.getKey(), acknowledged.getValue()));
            if (owed.index() > 0) {
                return owed;
            }
        }
        return Position.EMPTY;
    }

    /** The highest index that a server has certainly acknowledged in a term. A leader does so by counting itself in a quorum. */
    public long acknowledged(String server, long term) {
        return promisesOf(server).acknowledged.getOrDefault(term, 0L);
    }

    /**
     * Checks that a server still has the entries that it acknowledged and must keep.
     *
     * @param length the number of entries that the server has now
     * @param where the word for the report: {@code log} or {@code disk}
     */
    public void keep(String server, Position acknowledged, long length, String where) {
        Position owed = mustKeep(acknowledged);
        if (logs.areKnown() && logs.isWritten(acknowledged) && owed.index() > length) {
            reportLoss(server, owed, ", but its " + where + " ends at index " + length);
        }
    }

    private void reportLoss(String server, Position owed, String how) {
        String promise = logs.leads(server, owed.term()) ? " has counted its own copy of " : " has acknowledged ";
        violations.accept(RuleViolation.of(Rule.UP_TO_DATE, server, server + promise + owed + how));
    }
}
