package dev.checkedraft.spec.variant.search;

import java.util.List;
import java.util.Random;

/** Computes the proof's own history variable on demand, so that it neither slows down nor disturbs the walks. */
final class ProofHistory {
    private ProofHistory() {}

    /** Assigns the proof's history variable in every state of a run. Throws if TLC cannot evaluate that variable. */
    static void record(Run run, LoadedSpec spec) {
        for (Run at : run.prefixes()) {
            if (!at.state.allAssigned()) {
                boolean isInitial = at.length == 0;
                new Sampler(spec, new Random(0), Move.ANY, isInitial ? null : at.before(), at.state)
                        .solve(List.of(spec.require(isInitial ? "ProofInit" : "TermLogNext")), () -> true);
            }
        }
    }
}
