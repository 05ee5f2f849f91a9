package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Sort;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Prevents circular definedness proofs of state claims. Two translations of an undefined claim may disagree, so a claim must
 * be well-defined before it is assumed in a translation other than the one that proved it.
 */
final class DefinednessOrder {
    private final List<String> names;
    private final Set<String> prerequisites;

    DefinednessOrder(Plan plan) {
        this.names = plan.claims().stream().map(Claim::name).toList();
        this.prerequisites = new HashSet<>(plan.defined());
        Set<String> needed = new HashSet<>(plan.defined());
        // Apart from the induction hypothesis, a claim uses only earlier claims, so one backward pass suffices.
        for (int k = names.size() - 1; k >= 0; k--) {
            Claim claim = plan.claims().get(k);
            if (!needed.contains(claim.name())) {
                continue;
            }
            List<String> uses = new ArrayList<>(claim.uses());
            claim.help().forEach(help -> uses.addAll(help.uses()));
            if (claim.sort() == Sort.CONSEQUENCE) {
                prerequisites.add(claim.name());
                prerequisites.addAll(uses);
                needed.addAll(uses);
            } else {
                // Primed invariants and step claims are proved in the same path's translation, but may use
                // consequences.
                for (Claim other : plan.claims()) {
                    if (uses.contains(other.name() + (other.sort() == Sort.STEP ? "" : "'"))) {
                        needed.add(other.name());
                    }
                }
            }
        }
    }

    /** Whether the facts under {@code defined} hold in a state only once this claim is known to be well-defined there. */
    boolean isPrerequisite(String claim) {
        return prerequisites.contains(claim);
    }

    /** The facts that are inherited, or that precede a claim in the plan. */
    List<String> before(String claim, List<String> facts) {
        List<String> rest = names.subList(names.indexOf(claim), names.size());
        return facts.stream().filter(fact -> !rest.contains(fact)).toList();
    }
}
