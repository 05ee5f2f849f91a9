package dev.checkedraft.explain;

import dev.checkedraft.explain.DivergenceCandidates.TriedStep;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.trace.TraceAction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The reasons why the steps that come closest to a divergent event do not explain it.
 *
 * @param all the reasons, most likely first; at least one
 * @param likeliest the attempt that has the first reason
 * @param isNeverSent whether the event handles a message that was never sent
 * @param rule the spec's comment on the event's action; empty if there is none, or it is irrelevant
 * @param hints the common mistakes that the first reason suggests
 */
record RankedReasons(List<Reason> all, TriedStep likeliest, boolean isNeverSent, String rule, List<Hint> hints) {
    private static final String READ_RULE =
            "A leader serves a read once it has committed an entry in its term, and either holds a lease or has"
                    + " confirmed its leadership with a quorum since the read arrived (Reads.tla).";

    private static final String REJOIN_RULE =
            "A server that lost its disk must first install a snapshot containing an entry committed without it."
                    + " After that, it counts only votes for its current RequestVote (Rejoin.tla).";

    private static final Hint UNREPORTED_CONFIRMATIONS = new Hint(
            "the trace has too few ConfirmRead events for this read",
            ". If it never records them, list ConfirmRead under \"omits\" in its header",
            false);

    /** Fewest differences first; attempts in which the action had no step come last. */
    private static final Comparator<Reason> LIKELIEST =
            Comparator.comparingInt(reason -> reason.differences().isEmpty()
                    ? Integer.MAX_VALUE
                    : reason.differences().size());

    Reason best() {
        return all.get(0);
    }

    /** @param isComplete whether the trace is known to have an event for every input */
    static RankedReasons of(Divergence divergence, DivergenceCandidates candidates, boolean isComplete) {
        if (divergence.breach() != null) {
            return ofBreach(divergence, isComplete);
        }
        TraceAction action = divergence.event().action();
        List<TriedStep> attempts = candidates.attempts();
        Map<Reason, TriedStep> byReason = new LinkedHashMap<>();
        String rule = "";
        for (TriedStep attempt : attempts) {
            StepWalk walk = new StepWalk(divergence.spec(), attempt, action);
            rule = rule.isEmpty() ? walk.rule() : rule;
            reasonsOf(divergence, attempt, walk, isComplete).forEach(reason -> byReason.put(reason, attempt));
        }
        List<Reason> reasons = new ArrayList<>(byReason.keySet());
        reasons.sort(LIKELIEST);
        TriedStep likeliest = byReason.getOrDefault(reasons.get(0), attempts.get(0));
        reasons.replaceAll(reason -> reason.with(candidates.decisive(reason.differences())));
        Reason best = reasons.get(0);
        boolean isHandler = action.told() != null && !action.isSend();
        boolean isNeverSent = isHandler && attempts.stream().allMatch(attempt -> attempt.handled() == null);
        return new RankedReasons(
                List.copyOf(reasons),
                likeliest,
                isNeverSent,
                isNeverSent || !isRuleRelevant(action, best) ? "" : rule,
                Hints.of(new Hints.Case(divergence, candidates.values, likeliest, best)));
    }

    /** A read or a rejoin broke its rule. Raft.tla has no step to compare such an event with. */
    private static RankedReasons ofBreach(Divergence divergence, boolean isComplete) {
        return new RankedReasons(
                List.of(new Reason(null, null, List.of(), Map.of(), Set.of())),
                new TriedStep(divergence.states().get(0).vars(), null, List.of(), null),
                false,
                divergence.event().action().isRead() ? READ_RULE : REJOIN_RULE,
                !isComplete && divergence.lacksConfirmations() ? List.of(UNREPORTED_CONFIRMATIONS) : List.of());
    }

    /** Why an attempt fails: a reason for each of its steps, or the false condition if it has none. */
    private static List<Reason> reasonsOf(Divergence divergence, TriedStep attempt, StepWalk walk, boolean isComplete) {
        return attempt.after().isEmpty()
                ? List.of(walk.reason(List.of()))
                : attempt.after().stream()
                        .map(after -> walk.reason(Differences.of(divergence, attempt.before(), after, isComplete)))
                        .toList();
    }

    /** Whether the spec's comment on an action explains this reason. */
    private static boolean isRuleRelevant(TraceAction action, Reason reason) {
        if (action == TraceAction.IGNORE) {
            return reason.differsIn("currentTerm"); // The comment is about newer terms.
        }
        if (action == TraceAction.PROPOSE && reason.differences().size() == 1 && reason.differsIn("commitIndex")) {
            return false; // The comment is about appending.
        }
        boolean isAboutVotes = switch (action) {
            case START_ELECTION, HANDLE_REQUEST_VOTE, HANDLE_REQUEST_VOTE_RESPONSE, RESTART -> true;
            default -> false;
        };
        return isAboutVotes || reason.differences().size() != 1 || !reason.differsIn("votedFor");
    }
}
