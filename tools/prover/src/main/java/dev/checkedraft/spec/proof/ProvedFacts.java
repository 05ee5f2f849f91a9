package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Sort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which facts {@link Diagnosis} may suggest for a failed claim. It must suggest only proved facts, since the
 * solver could prove anything from a false one.
 */
final class ProvedFacts {
    private final Trials trials;
    private final String failedClaim;
    private final String action;
    private final List<ProofVerdict> verdicts;
    private final Set<String> failedElsewhere;
    private final Map<String, Boolean> decided = new HashMap<>();

    /**
     * Prepares to check facts for the claim and action of the obligation {@code failed}.
     *
     * @param verdicts the results of the run, which may have been limited to one claim or action
     * @param failedElsewhere the claims that have failed in the proofs of other modules
     */
    ProvedFacts(Trials trials, Obligation failed, List<ProofVerdict> verdicts, Set<String> failedElsewhere) {
        this.trials = trials;
        this.failedClaim = failed.claim();
        this.action = failed.action();
        this.verdicts = verdicts;
        this.failedElsewhere = failedElsewhere;
    }

    /**
     * Whether a fact may be suggested: it has not failed anywhere, it is proved for the action, and so are the facts
     * from which it follows in that step. This may run the solver.
     */
    boolean contains(String fact) {
        Boolean isProved = decided.get(fact);
        if (isProved == null) {
            // The claim itself is the induction hypothesis.
            isProved = fact.equals(failedClaim) || decide(fact);
            decided.put(fact, isProved);
        }
        return isProved;
    }

    private boolean decide(String fact) {
        String name = Claims.stateOf(fact);
        Claim claim = trials.known.find(name);
        if (claim == null || !trials.known.plan().claims().contains(claim)) {
            return !failedElsewhere.contains(name.substring(name.lastIndexOf('!') + 1));
        }
        String prime = fact.substring(name.length());
        if (claim.sort() == Sort.CONSEQUENCE) {
            return isProved(claim, "") && claim.helpFor("").uses().stream().allMatch(use -> contains(use + prime));
        }
        boolean isHypothesis = claim.sort() == Sort.INVARIANT && prime.isEmpty();
        return isProved(claim, action)
                && (isHypothesis || claim.helpFor(action).uses().stream().allMatch(this::contains));
    }

    private boolean isProved(Claim claim, String forAction) {
        List<ProofVerdict> own = verdicts.stream()
                .filter(verdict -> verdict.obligation().claim().equals(claim.name()))
                .toList();
        if (!own.stream().allMatch(ProofVerdict::isProved)) {
            return false;
        }
        boolean wasTried =
                own.stream().anyMatch(verdict -> verdict.obligation().action().equals(forAction));
        return wasTried
                || Prover.onAllProcessors().proveUntilLimit(trials.of(claim, forAction::equals, 0)).stream()
                        .allMatch(ProofVerdict::isProved);
    }
}
