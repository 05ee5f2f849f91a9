package dev.checkedraft.replay.safety;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceHeader;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks that the initial states in a trace's header can belong to one cluster. Logs of which the header gives only the
 * length are not compared.
 */
public final class InitialStateCheck {
    private final TraceHeader header;

    /** Whether a server without entries or a vote is taken to have lost its disk, so that it contradicts no matchIndex. */
    private final boolean allowsRejoin;

    private InitialStateCheck(TraceHeader header, boolean allowsRejoin) {
        this.header = header;
        this.allowsRejoin = allowsRejoin;
    }

    /** The first contradiction between two servers; null if there is none. */
    public static @Nullable SafetyViolation contradiction(TraceHeader header) {
        return new InitialStateCheck(header, false).contradiction();
    }

    /**
     * Why a violated property may be due only to what the initial states cannot show, and what to record instead; null if
     * they do not explain the violation.
     */
    public static @Nullable String doubtAbout(String property, TraceHeader header) {
        InitialStateCheck check = new InitialStateCheck(header, true);
        if (check.contradiction() != null) {
            return null;
        } else if (contradiction(header) != null) {
            return "a server with an empty log may have lost its disk: begin the trace while no server is rejoining";
        }
        boolean dependsOnLogs = TraceSafety.PROPERTIES.stream()
                .filter(each -> each != Property.ELECTION_SAFETY && each != Property.ONE_VOTE_A_TERM)
                .anyMatch(each -> each.label().equals(property));
        return dependsOnLogs && header.servers().stream().anyMatch(check::hidesTerms)
                ? "the terms in a short initial log were guessed: list the entries of each log under \"initial\""
                : null;
    }

    private boolean mayBeRejoining(String server) {
        ReportedState state = state(server);
        LogSize size = state.logSize();
        return (size == null || size.length() == 0) && (state.votedFor() == null || state.hasNoVote());
    }

    private boolean hidesTerms(String server) {
        LogSize size = state(server).sizeOnly();
        return size != null && size.length() > 1 && size.lastTerm() != 1;
    }

    private @Nullable SafetyViolation contradiction() {
        List<String> servers = List.copyOf(header.initial().keySet());
        for (int k = 0; k < servers.size(); k++) {
            for (String other : servers.subList(k + 1, servers.size())) {
                SafetyViolation found = compare(servers.get(k), other);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private @Nullable SafetyViolation compare(String a, String b) {
        if (leads(a) && leads(b) && term(a) == term(b)) {
            return violation(Property.ELECTION_SAFETY, a + " and " + b + " both lead term " + term(a));
        }
        if (hasFalseVote(a, b) || hasFalseVote(b, a)) {
            return violation(
                    Property.ONE_VOTE_A_TERM,
                    "one of " + a + " and " + b + " counts a vote that the other has not given it");
        }
        List<Entry> mine = log(a);
        List<Entry> theirs = log(b);
        return mine == null || theirs == null ? null : compareLogs(a, mine, b, theirs);
    }

    private @Nullable SafetyViolation compareLogs(String a, List<Entry> mine, String b, List<Entry> theirs) {
        int both = Math.min(mine.size(), theirs.size());
        int same = 0;
        while (same < both && mine.get(same).equals(theirs.get(same))) {
            same++;
        }
        if (same < Math.min(state(a).commitIndex(), state(b).commitIndex())) {
            return violation(
                    Property.STATE_MACHINE_SAFETY,
                    a + " and " + b + " have committed different entries at index " + (same + 1) + ": "
                            + text(mine.get(same)) + " and " + text(theirs.get(same)));
        }
        for (int k = same; k < both; k++) {
            if (mine.get(k).term() == theirs.get(k).term()) {
                return violation(
                        Property.LOG_MATCHING,
                        a + " and " + b + " both hold an entry of term "
                                + mine.get(k).term() + " at index " + (k + 1)
                                + ", but differ at index " + (same + 1) + ": " + text(mine.get(same)) + " and "
                                + text(theirs.get(same)));
            }
        }
        SafetyViolation ofA = checkMatchIndex(a, b, same);
        return ofA == null ? checkMatchIndex(b, a, same) : ofA;
    }

    private boolean hasFalseVote(String candidate, String voter) {
        boolean mayHaveVoted = term(voter) > term(candidate)
                || (term(voter) == term(candidate)
                        && candidate.equals(state(voter).votedFor()));
        return !mayHaveVoted
                && !(allowsRejoin && mayBeRejoining(voter))
                && header.initial().getOrDefault(candidate, Map.of()).get("votesGranted") instanceof List<?> votes
                && votes.contains(voter);
    }

    /**
     * Reports a leader whose {@code matchIndex} for another server exceeds {@code same}, the length of their logs'
     * common prefix; null if it does not.
     */
    private @Nullable SafetyViolation checkMatchIndex(String leader, String other, int same) {
        boolean isTooHigh = leads(leader) && state(leader).matchIndex().getOrDefault(other, 0L) > same;
        return !isTooHigh || (allowsRejoin && mayBeRejoining(other))
                ? null
                : violation(
                        Property.MATCH_INDEX_IS_TRUE,
                        leader + " has a matchIndex for " + other + " beyond index " + same
                                + ", where their logs differ");
    }

    private static SafetyViolation violation(Property property, String what) {
        return new SafetyViolation(property, 0, what, null);
    }

    private static String text(Entry entry) {
        String value = entry.value().isEmpty() ? "no-op" : entry.value();
        return (entry.voters() != null ? entry.voters() : value) + "@" + entry.term();
    }

    private ReportedState state(String server) {
        return ReportedState.of(header.initial().getOrDefault(server, Map.of()));
    }

    private boolean leads(String server) {
        return state(server).leads();
    }

    private long term(String server) {
        return Math.max(0, state(server).currentTerm());
    }

    /** A server's log; null if the header gives only its length and last term, or the server stores no values. */
    private @Nullable List<Entry> log(String server) {
        LogChange whole = state(server).log();
        if (state(server).logSize() == null) {
            return List.of();
        }
        return whole != null && !header.witnesses().contains(server) ? whole.entries() : null;
    }
}
