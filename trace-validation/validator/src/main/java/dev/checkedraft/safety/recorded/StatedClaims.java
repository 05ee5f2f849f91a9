package dev.checkedraft.safety.recorded;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.safety.recorded.RuleVerdict.Line;
import dev.checkedraft.safety.recorded.RuleVerdict.Violation;
import dev.checkedraft.safety.rules.Rule;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The leaderships and votes among the {@link StatedFacts}. A term has one leader, and a server one vote in it. */
final class StatedClaims {
    /** Something that only one server may get in a term: a voter's vote or, if {@code voter} is "", the leadership. */
    private record Seat(long term, String voter) {}

    private record Claim(String server, Basis basis, SourceLine source) {}

    private final Map<Seat, Map<String, Claim>> claims = new LinkedHashMap<>();

    void lead(String server, long term, Basis basis, SourceLine source) {
        claim(new Seat(term, ""), server, basis, source);
    }

    /**
     * Records a weak claim for a leader role that was read late, in term {@code earlier} or {@code later}. The claim
     * goes to the earlier term unless another server has claimed that term.
     */
    void leadEither(String server, long earlier, long later, SourceLine source) {
        Map<String, Claim> leaders = claims.getOrDefault(new Seat(earlier, ""), Map.of());
        if (!leaders.containsKey(server)) {
            lead(server, leaders.isEmpty() && earlier > 0 ? earlier : later, Basis.LAST_REPORTED, source);
        }
    }

    /** Records a vote. A self-vote is ignored, since a candidate may abandon its candidacy and vote for another server. */
    void vote(String voter, long term, String candidate, Basis basis, SourceLine source) {
        if (term != UNKNOWN && !voter.isEmpty() && !candidate.isEmpty() && !candidate.equals(voter)) {
            claim(new Seat(term, voter), candidate, basis, source);
        }
    }

    boolean hasVoted(String voter, long term) {
        return claims.containsKey(new Seat(term, voter));
    }

    private void claim(Seat seat, String server, Basis basis, SourceLine source) {
        claims.computeIfAbsent(seat, first -> new LinkedHashMap<>(2))
                .merge(server, new Claim(server, basis, source), (old, now) -> old.basis.isWithin(basis) ? old : now);
    }

    /** For each of the two rules, the first conflict between claims that are at least as certain as {@code weakest}. */
    Collection<Violation> conflicts(Basis weakest) {
        Map<Rule, Violation> conflicts = new EnumMap<>(Rule.class);
        claims.forEach((seat, all) -> {
            List<Claim> rivals = all.values().stream()
                    .filter(claim -> claim.basis.isWithin(weakest))
                    .sorted(Comparator.comparingLong(claim -> claim.source.order()))
                    .toList();
            if (rivals.size() > 1) {
                Violation conflict = conflict(seat, rivals.get(0), rivals.get(1));
                conflicts.putIfAbsent(conflict.rule(), conflict);
            }
        });
        return conflicts.values();
    }

    private static Violation conflict(Seat seat, Claim first, Claim second) {
        if (seat.voter.isEmpty()) {
            String leads = " acts as leader of term " + seat.term;
            Line at = second.source.says(second.server + leads + ", as " + first.server + " did");
            return new Violation(Rule.LEADER, at, List.of(first.source.says(first.server + leads)));
        }
        String votes = seat.voter + " votes for " + first.server;
        Line at = second.source.says(votes + " and for " + second.server + " in term " + seat.term);
        return new Violation(Rule.VOTE, at, List.of(first.source.says(votes + " in term " + seat.term)));
    }
}
