package dev.checkedraft.spec.proof.repair;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.ProofVerdict.Result;
import dev.checkedraft.spec.proof.Workbench;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Runs the solver for a repair. It counts effort in the solver's units, so a repair ends at the same point on every machine. */
final class Solving {
    /** The limit of an ordinary attempt. Most proofs need far less, and most failures use all of it. */
    static final int LIMIT = 400_000;

    /** The limit for a near miss. The prover's own limit is higher still, so it repeats the proof. */
    static final int HIGH_LIMIT = 10 * LIMIT;

    /** The cost of writing and parsing a query. */
    private static final int OVERHEAD = 25_000;

    private record Query(String text, int limit) {}

    private final Map<Query, Result> answers = new HashMap<>();
    private long effort;

    /** The effort so far. */
    long effort() {
        return effort;
    }

    Result solve(Obligation obligation, int limit) {
        effort += OVERHEAD;
        return answers.computeIfAbsent(new Query(digest(obligation), limit), _ -> {
            Workbench.Answer answer = Workbench.solve(obligation, limit);
            effort += answer.effort();
            return answer.result();
        });
    }

    /** Stands for a query's text, which is too long to keep. A collision can only mislead the search. */
    private static String digest(Obligation obligation) {
        return UUID.nameUUIDFromBytes(obligation.text().getBytes(UTF_8)).toString();
    }

    boolean provesAll(List<Obligation> obligations, int limit) {
        return obligations.stream().allMatch(obligation -> solve(obligation, limit) == Result.PROVED);
    }

    /** The facts that a proof of an obligation needs, or else all that the obligation has. */
    Set<String> core(Obligation obligation, int limit) {
        Set<String> core = Workbench.core(obligation, limit);
        effort += OVERHEAD + (core == null ? limit : limit / 10);
        return core == null ? new LinkedHashSet<>(obligation.uses()) : core;
    }
}
