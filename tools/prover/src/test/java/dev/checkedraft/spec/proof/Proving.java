package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.checkedraft.spec.manifest.SpecCopy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Proves obligations, for tests. */
final class Proving {
    /** The obligations by plan. Those of AnyRaft take up to a minute to generate, and several test classes need them. */
    private static final Map<String, List<Obligation>> ALL = new ConcurrentHashMap<>();

    private Proving() {}

    /** All obligations of a plan, for the unchanged spec. */
    static List<Obligation> all(String plan) {
        return ALL.computeIfAbsent(plan, name -> {
            try {
                return List.copyOf(Proof.read(SpecCopy.ORIGINAL.root(), name).obligations());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    static List<ProofVerdict> prove(List<Obligation> obligations) throws InterruptedException {
        return Prover.onAllProcessors().prove(obligations, verdict -> {});
    }

    /** The claims that are not proved. */
    static Set<String> lost(List<ProofVerdict> verdicts) {
        Set<String> lost = new TreeSet<>();
        verdicts.stream()
                .filter(verdict -> !verdict.isProved())
                .forEach(verdict -> lost.add(verdict.obligation().claim()));
        return lost;
    }

    /** Whether one of them is no theorem; once one is found no other is tried. */
    static boolean leavesOneOpen(List<Obligation> obligations) {
        Prover prover = Prover.onAllProcessors();
        return obligations.parallelStream().anyMatch(one -> prover.prove(one).result() == ProofVerdict.Result.OPEN);
    }

    /**
     * Whether an edited spec has an open obligation of a claim, for one action; "" for a claim about a single state.
     * Generating the obligations of all actions would take many times as long.
     */
    static boolean leavesOpen(Path spec, String plan, String claim, String action)
            throws IOException, InterruptedException {
        for (Obligation one : Proof.read(spec, plan).obligations(claim::equals, action::equals)) {
            if (one.claim().equals(claim) && prove(List.of(one)).get(0).result() == ProofVerdict.Result.OPEN) {
                return true;
            }
        }
        return false;
    }

    /** All are proved, none of them near its limit. */
    static void check(List<Obligation> obligations) throws InterruptedException {
        List<ProofVerdict> verdicts = prove(obligations);
        assertEquals(Set.of(), lost(verdicts), () -> "not proved");
        // Obligations that share a context of the solver's take more or less effort than each alone.
        verdicts.stream().filter(Proving::isNearLimit).forEach(verdict -> {
            Obligation hard = verdict.obligation();
            assertFalse(
                    isNearLimit(new Prover(1, Prover.LIMIT, 0).prove(hard)), () -> hard.id() + " is near its limit");
        });
        System.out.println(verdicts.size() + " obligations, effort "
                + verdicts.stream().mapToLong(ProofVerdict::effort).sum());
    }

    private static boolean isNearLimit(ProofVerdict verdict) {
        return verdict.effort() * 10 > Prover.LIMIT;
    }
}
