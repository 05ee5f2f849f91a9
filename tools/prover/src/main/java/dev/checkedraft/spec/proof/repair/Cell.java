package dev.checkedraft.spec.proof.repair;

import dev.checkedraft.spec.proof.ProofVerdict;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A cell of the proof's table: one claim in one situation.
 *
 * @param action the name of the situation; empty for a claim about one state
 */
public record Cell(String claim, String action) {
    /** The cells with an obligation that is not proved, in the order of these verdicts. */
    public static Set<Cell> openIn(List<ProofVerdict> verdicts) {
        return verdicts.stream()
                .filter(verdict -> !verdict.isProved())
                .map(ProofVerdict::obligation)
                .map(obligation -> new Cell(obligation.claim(), obligation.action()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    @Override
    public String toString() {
        return action.isEmpty() ? claim : claim + " for " + action;
    }
}
