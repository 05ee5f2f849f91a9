package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Sort;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Prevents circular well-definedness proofs of state claims. The facts under the plan's {@code defined} key are assumed
 * in well-definedness proofs, so they and the claims that they rest on may assume only earlier facts.
 *
 * <p>This matters because each translation gives an undefined expression its own arbitrary value. An ill-defined claim
 * could be true in the translation that proved it, and false in another translation that assumes it.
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
            List<String> uses = claim.allUses();
            if (claim.sort() == Sort.CONSEQUENCE) {
                prerequisites.add(claim.name());
                prerequisites.addAll(uses);
                needed.addAll(uses);
            } else {
                // A primed invariant or a step claim is proved in the same translation as this claim, so it is no
                // prerequisite itself. But its proof may use consequences that are.
                for (Claim other : plan.claims()) {
                    if (uses.contains(other.name() + (other.sort() == Sort.STEP ? "" : "'"))) {
                        needed.add(other.name());
                    }
                }
            }
        }
    }

    /**
     * Whether a claim is listed under {@code defined}, or the proof of such a fact relies on it in the same state. Its
     * well-definedness proof may then assume only earlier facts.
     */
    boolean isPrerequisite(String claim) {
        return prerequisites.contains(claim);
    }

    /** The given facts that are inherited, or that precede {@code claim} in the plan. */
    List<String> before(String claim, List<String> facts) {
        List<String> rest = names.subList(names.indexOf(claim), names.size());
        return facts.stream().filter(fact -> !rest.contains(fact)).toList();
    }
}
