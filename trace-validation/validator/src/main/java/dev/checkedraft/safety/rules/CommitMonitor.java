package dev.checkedraft.safety.rules;

import dev.checkedraft.safety.rules.Checked.Subject;
import dev.checkedraft.safety.rules.Promise.Kind;
import dev.checkedraft.trace.Quorums;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The part of a {@link RuleMonitor} that checks commits: each needs a quorum, and every later leader must have it. */
public final class CommitMonitor {
    /** Whether the Commit rule lets a server apply an entry: {@code MayApply} in RaftMessages.tla. */
    public enum Permission {
        GRANTED,
        DENIED,
        /** The logs or the quorums are unknown. */
        UNKNOWN
    }

    private final LeaderLogs logs;
    private final VoteMonitor votes;
    private final Consumer<RuleViolation> violations;
    private final Checked checked;

    // As in RuleMonitor.
    private final @Nullable Quorums quorums;
    private final String whyNoQuorums;

    /** For each term, the highest index that each server may have acknowledged. */
    private final Map<Long, Map<String, Long>> matches = new HashMap<>();

    /** Like {@link #matches}, for acknowledgements that are assumed because the recording may lack them. */
    private final Map<Long, Map<String, Long>> assumedMatches = new HashMap<>();

    /** The highest index that any server has treated as committed, whether or not its entry is known. */
    private long counted = 0;

    /** The last position that any server has treated as committed. */
    private Position committed = Position.EMPTY;

    /** Whether a server has treated an entry as committed without a quorum, so that {@link #committed} proves nothing. */
    private boolean hasUnchosenCommit = false;

    /** For each term, the last position that its leader announced as committed, if that is beyond all earlier terms'. */
    private final NavigableMap<Long, Position> announced = new TreeMap<>();

    CommitMonitor(
            LeaderLogs logs,
            VoteMonitor votes,
            Consumer<RuleViolation> violations,
            Checked checked,
            @Nullable Quorums quorums,
            String whyNoQuorums) {
        this.logs = logs;
        this.votes = votes;
        this.violations = violations;
        this.checked = checked;
        this.quorums = quorums;
        this.whyNoQuorums = whyNoQuorums;
    }

    /** Records that the log up to a position, whose term may be unknown, was committed before the run or its recording began. */
    public void startWith(Position position) {
        counted = Math.max(counted, position.index());
        committed = position.isKnown() && position.index() > committed.index() ? position : committed;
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
        votes.acknowledge(server, new Position(term, index));
    }

    /**
     * A server applies the entry at a position, or tells others that it is committed.
     *
     * @param needsQuorum false if every server holds the entry, which commits it whatever its term (5.4.2)
     */
    public void commit(String server, Position position, boolean needsQuorum) {
        String whyNot = checkCommit(server, position, needsQuorum);
        checked.count(Subject.COMMITS, position.index() - counted, whyNot);
        counted = Math.max(counted, position.index());
    }

    /**
     * Checks a commit against earlier commits and for its quorum. Returns {@link Checked#FULLY}, or why the quorum is
     * unchecked.
     */
    private String checkCommit(String server, Position position, boolean needsQuorum) {
        if (!logs.areKnown()) {
            return UncheckedReasons.UNKNOWN_LOGS;
        } else if (!logs.isWritten(position) || position.index() <= 0) {
            return UncheckedReasons.UNKNOWN_TERMS;
        }
        boolean isNew = position.index() > committed.index();
        Position earlier = isNew ? committed : position;
        Position later = isNew ? position : committed;
        if (logs.lacks(later.term(), earlier)) {
            violations.accept(RuleViolation.of(
                    Rule.COMMIT,
                    server,
                    server + " treats " + position + " as committed, but a conflicting log is committed up to "
                            + committed,
                    Promise.commit(committed),
                    Promise.base(later.term())));
            return Checked.FULLY;
        }
        committed = later;
        Quorums sizes = quorums;
        if (sizes != null && isNew && needsQuorum) {
            boolean isShown = assumedMatches.isEmpty() || chosenAt(position, sizes.commit(), false) != null;
            checkChosen(server, position, sizes.commit());
            return isShown ? Checked.FULLY : whyNoQuorums;
        }
        return sizes == null ? whyNoQuorums : Checked.FULLY;
    }

    /** Whether a server could apply the entry at a position now. An old entry that all servers hold is not considered. */
    public Permission mayApply(Position position) {
        if (!logs.areKnown() || !logs.isWritten(position)) {
            return Permission.UNKNOWN;
        }
        boolean isCovered = position.index() <= committed.index() && !hasUnchosenCommit;
        if (isCovered && logs.lacks(committed.term(), position)) {
            return Permission.DENIED;
        }
        Quorums sizes = quorums;
        if (sizes == null) {
            return Permission.UNKNOWN;
        }
        return isCovered || chosenAt(position, sizes.commit(), true) != null ? Permission.GRANTED : Permission.DENIED;
    }

    /** A server in a term has said that a position is committed, so all later leaders must have it. */
    public void announce(long term, Position position) {
        Map.Entry<Long, Position> before = announced.floorEntry(term);
        if (position.index() > (before == null ? 0 : before.getValue().index())) {
            announced.tailMap(term).values().removeIf(later -> later.index() <= position.index());
            announced.put(term, position);
            // If the entry is from an earlier term, the announcing term's leader must have been elected with it,
            // so check it too.
            long first = position.isKnown() && position.term() < term ? term : term + 1;
            logs.termsFrom(first).forEach(later -> checkHas(later, term, position));
        }
    }

    /** The last position that was announced as committed before a term. */
    public Position announcedBefore(long term) {
        Map.Entry<Long, Position> earlier = announced.lowerEntry(term);
        return earlier == null ? Position.EMPTY : earlier.getValue();
    }

    /** Checks that the leader of a term has what was announced as committed before that term. */
    void checkHasCommitted(long term) {
        Map.Entry<Long, Position> earlier = announced.lowerEntry(term);
        if (earlier != null) {
            checkHas(term, earlier.getKey(), earlier.getValue());
        }
    }

    private void checkHas(long term, long committedIn, Position position) {
        // Whatever the term of a committed entry is, it is not later than the one in which it was committed.
        boolean lacks = position.isKnown()
                ? logs.lacks(term, position)
                : logs.at(term, position.index()).term() > committedIn;
        if (logs.areKnown() && logs.leader(term) != null && lacks) {
            violations.accept(RuleViolation.of(
                    Rule.COMMIT,
                    Objects.requireNonNullElse(logs.leader(term), ""),
                    position + " is committed no later than term " + committedIn + ", but " + logs.leader(term)
                            + " is leader of term " + term + " without that entry",
                    Promise.commit(position),
                    Promise.base(term)));
        }
    }

    /** Checks that a quorum has acknowledged a position, or a later one of the same log, in that position's term. */
    private void checkChosen(String server, Position position, int quorum) {
        List<Position> withLeader = chosenAt(position, quorum, true);
        if (withLeader == null) {
            hasUnchosenCommit = true;
            violations.accept(RuleViolation.of(
                    Rule.COMMIT,
                    server,
                    server + " treats " + position + " as committed, but no quorum of " + quorum
                            + " has acknowledged it in that term, or a later entry in its own term",
                    Promise.of(Kind.ACKNOWLEDGEMENT, "", position.term())));
        } else if (withLeader.size() == 1) {
            // If several terms qualify, it is unknown which leader counted itself, so no acknowledgement is inferred.
            Position own = withLeader.get(0);
            String leader = logs.leader(own.term());
            if (leader != null) {
                acknowledge(leader, own.term(), own.index());
            }
        }
    }

    /**
     * Searches for a term in which a quorum has acknowledged the position, or a later entry of the same log.
     *
     * @param assumes whether assumed acknowledgements count
     * @return an empty list if there is a quorum without inferring a leader's own acknowledgement; otherwise the positions
     *     that have a quorum if their leader counts itself; null if there is no quorum either way
     */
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

    /** Like {@link #chosenAt(Position, int, boolean)}, with the commit quorum; empty if quorums cannot be counted. */
    public @Nullable List<Position> chosenAt(Position position) {
        Quorums sizes = quorums;
        return sizes == null ? List.of() : chosenAt(position, sizes.commit(), false);
    }

    /** Whether the leader of a later term may know that all these servers hold a not yet committed entry (5.4.2). */
    public boolean isOnAll(Position position, List<String> servers) {
        return position.index() > committed.index()
                && logs.termsFrom(position.term() + 1).stream().anyMatch(term -> {
                    Set<String> holders = holders(new Position(term, position.index()), true);
                    return !logs.lacks(term, position)
                            && servers.stream()
                                    .allMatch(server -> holders.contains(server) || logs.leads(server, term));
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

    /** Whether the leader of the position's term can be added to its holders. */
    private boolean leaderMayCountItself(Position position, Set<String> holders) {
        String leader = logs.leader(position.term());
        return leader == null || (!holders.contains(leader) && votes.canAcknowledge(leader, position));
    }
}
