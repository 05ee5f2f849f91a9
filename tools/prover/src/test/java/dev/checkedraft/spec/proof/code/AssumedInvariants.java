package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.smt.Lists;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;

/** What the proof of the core takes from the proof of the spec. */
public final class AssumedInvariants {
    private AssumedInvariants() {}

    /** The spec's invariants that the proof assumes. The proof applies to any state in which they hold. */
    public static Set<String> in(Path folder) throws IOException {
        CodePlan plan = CodeProof.plan(folder);
        Set<String> used = new LinkedHashSet<>(Lists.join(CodeProof.SORTS, plan.uses()));
        plan.contractsAndCalls().forEach(call -> used.addAll(call.uses()));
        used.retainAll(Proof.invariants(folder, CodeProof.BASE));
        return used;
    }
}
