package dev.checkedraft.cli;

import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.UnsupportedConstructs;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The proof of a spec, as {@code raft prove} and {@code raft verify} prepare it for the solver.
 *
 * @param leftOut why the refinement's obligations could not be generated, as an error message; null if nothing is left out
 */
record SpecProving(
        Proof proof, List<Obligation> obligations, @Nullable String leftOut) {
    static final String RAFT = "Raft";

    /**
     * Translates a module to proof obligations. If a variant of Raft.tla has a new action or variable, its refinement
     * of AnyRaft.tla cannot be stated, and is left out: safety can be proved without it.
     *
     * @param chosen generates the selected obligations of the proof
     */
    static SpecProving of(Path spec, String module, int servers, Function<Proof, List<Obligation>> chosen)
            throws IOException {
        String plan = module + "Induction";
        try {
            Proof proof = Proof.read(spec, plan, servers);
            return new SpecProving(proof, chosen.apply(proof), null);
        } catch (UntranslatableException | SpecTree.Unreadable whole) {
            if (!module.equals(RAFT)) {
                throw whole;
            }
            try {
                Proof rest = Proof.readWithoutRefinements(spec, plan, servers);
                String reason = "the refinement of AnyRaft.tla was not checked (" + whole.getMessage() + "); "
                        + FailedVariant.WITHOUT_REFINEMENT;
                return new SpecProving(rest, chosen.apply(rest), reason);
            } catch (UntranslatableException e) {
                throw new UntranslatableException(UnsupportedConstructs.explain(e, spec));
            }
        }
    }

    /** Returns the obligations, or throws if some are left out. */
    List<Obligation> requireComplete() {
        if (leftOut != null) {
            throw new UntranslatableException(leftOut);
        }
        return obligations;
    }
}
