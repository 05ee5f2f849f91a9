package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.variant.VariantCheck;
import dev.checkedraft.spec.variant.VariantText;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;
import util.UniqueString;

/**
 * The search of {@code raft check hunt}: many short random walks. Each walk starts from an initial state, or continues an
 * earlier run from the {@link Archive}. {@link BoundedCheck} uses this class only for its theorems, constants and findings.
 */
final class Walks {
    /** The number of inputs in a normal walk. */
    private static final int LENGTH = 25;

    /** The number of inputs in a walk that begins with a restart. One election usually shows whether the restart did harm. */
    private static final int LENGTH_AFTER_RESTART = 10;

    /** The proof's lemmas compare all pairs of messages, so they are checked only at the end of a short run. */
    private static final int LONGEST_FOR_PROOF = 70;

    /** Lemmas cost more than steps, and fail much sooner than safety, so only one walk in this many checks them all. */
    private static final int LEMMA_INTERVAL = 8;

    /** The CPU time limit for each requested step. A search with few steps still gets the time of a default search. */
    private static final long NANOS_PER_STEP = 140_000;

    /** The relative share of the walks for each cluster size. A size that is not listed has the share 4. */
    private static final Map<Integer, Integer> SHARES = Map.of(1, 1, 2, 1, 3, 16, 5, 8);

    /** Small clusters have few log shapes, so the walks prefer large clusters after this many inputs. */
    private static final int EARLY_INPUTS = 40_000;

    /** Up to this many steps, a newly found follow-up discards the archives, whose runs have left its work undone. */
    private static final int LEARNING_STEPS = 10_000;

    final LoadedSpec spec;
    final VariantText text;
    final long seed;
    final Theorems theorems;
    final Constants constants;
    final Stepper stepper;
    final Findings findings;
    final List<Disjunct> disjuncts = new ArrayList<>();

    /** The cluster sizes that have an initial state. Each size is repeated as often as its share says. */
    final List<Integer> sizes = new ArrayList<>();

    int steps;
    int longestRun;

    /** The most entries that a run of several servers has committed, besides those of its initial state. */
    int mostCommitted;

    /** The number of steps that were not follow-ups. */
    private int inputs;

    private final Map<Integer, Archive> archives = new HashMap<>();
    private final Random random;

    Walks(LoadedSpec spec, VariantText text, long seed, int clientValues) {
        this.spec = spec;
        this.text = text;
        this.seed = seed;
        random = new Random(new SplittableRandom(seed).nextLong());
        theorems = Theorems.of(spec, text);
        theorems.boundQuantifiers();
        constants = Constants.choose(spec, random, clientValues);
        stepper = new Stepper(spec, text, random, theorems.unchecked);
        findings = new Findings(theorems);
        spec.tool.recordEvaluations();
    }

    void search(int limit, IntConsumer progress) {
        constants.settings.forEach((size, settings) -> {
            settings.removeIf(setting -> start(setting) == null);
            sizes.addAll(Collections.nCopies(settings.isEmpty() ? 0 : SHARES.getOrDefault(size, 4), size));
        });
        if (sizes.isEmpty()) {
            throw new IllegalArgumentException(
                    Nodes.place(stepper.raft.init().get(0)) + ": found no state that satisfies Init");
        }
        disjuncts.addAll(Disjunct.WHOLE.split(
                stepper.raft.next(),
                stepper.networks.stream().map(UniqueString::toString).toList()));
        FollowUps followUps = new FollowUps(disjuncts);
        List<FollowUps.Action> learned = List.of();
        long started = cpuTime();
        for (int walk = 0; steps < allowed(limit) && !findings.isFinal() && hasTime(started, limit); walk++) {
            if (steps < LEARNING_STEPS && !followUps.known().equals(learned)) {
                learned = followUps.known();
                archives.clear();
            }
            int size = Draws.cheapest(sizes, inputs < EARLY_INPUTS ? 1 : 2, servers -> -servers, random);
            Archive archive = archives.computeIfAbsent(size, first -> new Archive());
            Run known = random.nextInt(10) == 0 ? null : archive.pick(random);
            Run from =
                    known != null ? known : start(Draws.any(constants.settings.getOrDefault(size, List.of()), random));
            if (from != null) {
                if (known == null && !followUps.known().isEmpty()) {
                    from.idle = from.state;
                }
                walk(from, archive, followUps, allowed(limit), walk % LEMMA_INTERVAL == 0);
            }
            progress.accept(steps);
        }
    }

    /**
     * Extends a limit on steps or time. A failed lemma makes a violation likely. A variant whose restarts lose state has
     * many more cases, and needs about three steps for each input.
     */
    private long allowed(long usual) {
        if (archives.values().stream().anyMatch(Archive::hasLosses)) {
            return 3 * usual;
        }
        return findings.violated.isEmpty() ? usual : usual + usual / 2;
    }

    private boolean hasTime(long started, int limit) {
        return cpuTime() - started < allowed(NANOS_PER_STEP * Math.max(limit, VariantCheck.STEPS));
    }

    private static long cpuTime() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private @Nullable Run start(Constants.Setting setting) {
        constants.use(setting);
        Run run = stepper.start(setting);
        if (run != null) {
            findings.check(run, true);
        }
        return run;
    }

    private void walk(Run from, Archive archive, FollowUps followUps, long limit, boolean withLemmas) {
        constants.use(from.setting);
        Guide guide = new Guide(stepper, disjuncts, followUps, archive, from.setting.servers, random);
        Run run = from;
        // Most violations need only short logs, so a walk ends once a log has grown a little. A few long walks reach
        // the rest.
        boolean isLong = random.nextInt(64) == 0;
        int usualLength = guide.restarts.restarted(from) == null ? LENGTH : LENGTH_AFTER_RESTART;
        int length = isLong ? 6 * LENGTH : usualLength;
        int growth = isLong ? length : (int) Draws.oneOf(random, 0, 0, 1, 1, 2, length);
        int mostEntries = Math.max(2, from.outline().longestLog() + growth);
        int end = inputs + length;
        int firstCommits = from.prefixes().get(0).outline().commits;
        while (steps < limit
                && inputs < end
                && !findings.isFinal()
                && run.outline().longestLog() <= mostEntries) {
            steps++;
            Run longer = guide.extend(run);
            inputs += longer != null && longer.isFollowUp && longer.canContinue() ? 0 : 1;
            if (longer != null) {
                List<Property> failed = findings.check(longer, withLemmas);
                if (longer.canContinue()) {
                    run = longer;
                    followUps.watch(run);
                    guide.restarts.branchOff(run, findings);
                    archive.add(run);
                    failed.forEach(lemma -> archive.addFailure(lemma, longer));
                    if (run.setting.servers.size() > 1) {
                        mostCommitted = Math.max(mostCommitted, run.outline().commits - firstCommits);
                    }
                    longestRun = Math.max(longestRun, run.length);
                }
            }
        }
        if (run.inputs <= LONGEST_FOR_PROOF) {
            for (Property lemma : findings.checkProof(run, withLemmas)) {
                archive.addFailure(lemma, findings.onset(run, lemma));
            }
        }
    }

    /** The lines of the report that say how far the search went, and with which constants. */
    List<String> describe() {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                "Searched %,d random steps of %s.tla with seed %d, in runs of up to %d steps and %d committed entries",
                steps,
                spec.protocol.getName(),
                seed,
                longestRun,
                mostCommitted));
        lines.add("  servers: " + sizes.stream().distinct().map(String::valueOf).collect(Collectors.joining(", ")));
        constants.describe().forEach(line -> lines.add("  " + line));
        return lines;
    }
}
