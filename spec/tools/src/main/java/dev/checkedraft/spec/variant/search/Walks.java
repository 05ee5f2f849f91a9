package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.proof.syntax.Nodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import org.checkerframework.checker.nullness.qual.Nullable;
import util.UniqueString;

/** Many short random walks, each from an initial state or from the end of an earlier run. */
final class Walks {
    private static final int LENGTH = 25;

    /** Lemmas cost more than steps, and fail much sooner than safety, so only one walk in so many checks them. */
    private static final int LEMMA_INTERVAL = 5;

    /** The share of the walks for each number of servers; 4 for any other. */
    private static final Map<Integer, Integer> SHARES = Map.of(1, 1, 2, 1, 3, 24);

    final LoadedSpec spec;
    final long seed;
    final Theorems theorems;
    final Constants constants;
    final Stepper stepper;
    final Findings findings;
    final Archive archive;
    final List<Disjunct> disjuncts = new ArrayList<>();

    /** The numbers of servers that have an initial state, each as often as its share says. */
    final List<Integer> sizes = new ArrayList<>();

    int steps;
    int longestRun;
    private final Random random;

    Walks(LoadedSpec spec, long seed) {
        this.spec = spec;
        this.seed = seed;
        random = new Random(new SplittableRandom(seed).nextLong());
        theorems = Theorems.of(spec);
        constants = Constants.choose(spec, random);
        stepper = new Stepper(spec, random, theorems.unchecked);
        findings = new Findings(theorems);
        archive = new Archive(spec);
    }

    void search(int limit, IntConsumer progress) {
        constants.settings.forEach((size, settings) -> {
            settings.removeIf(setting -> start(setting) == null);
            sizes.addAll(Collections.nCopies(settings.isEmpty() ? 0 : SHARES.getOrDefault(size, 4), size));
        });
        if (sizes.isEmpty()) {
            throw new IllegalArgumentException(Nodes.place(stepper.raft.init().get(0)) + ": found no state that satisfies Init");
        }
        disjuncts.addAll(Disjunct.WHOLE.split(stepper.raft.next(), stepper.networks.stream().map(UniqueString::toString).toList()));
        for (int walk = 0; steps < limit && !findings.isFinal(); walk++) {
            int size = Draws.any(sizes, random);
            Run known = random.nextInt(8) == 0 ? null : archive.pick(size, random);
            Run from = known != null ? known : start(Draws.any(constants.settings.getOrDefault(size, List.of()), random));
            if (from != null) {
                // A few long walks reach what takes many steps that change no log.
                int length = random.nextInt(32) == 0 ? 6 * LENGTH : LENGTH;
                walk(from, Math.min(limit, steps + length), walk % LEMMA_INTERVAL == 0);
            }
            progress.accept(steps);
        }
    }

    private @Nullable Run start(Constants.Setting setting) {
        constants.use(setting);
        Run run = stepper.start(setting);
        if (run != null) {
            findings.check(run, true);
        }
        return run;
    }

    private void walk(Run from, int limit, boolean withLemmas) {
        constants.use(from.setting);
        Guide guide = new Guide(stepper, disjuncts, random);
        Run run = from;
        while (steps < limit && !findings.isFinal()) {
            steps++;
            Run longer = guide.extend(run);
            if (longer != null) {
                findings.check(longer, withLemmas);
                if (longer.canContinue()) {
                    run = longer;
                    archive.add(run);
                    longestRun = Math.max(longestRun, run.length);
                }
            }
        }
    }
}
