package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.variant.VariantCheck;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;
import util.UniqueString;

/**
 * The search of {@code raft check hunt}: many short random walks. Each walk starts from an initial state, or continues an
 * earlier run from the {@link Archive}.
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

    private final Variant variant;
    private final Findings findings;
    private final Random random;
    private final List<Disjunct> disjuncts;
    private final FollowUps followUps;

    /** The cluster sizes that have an initial state. Each size is repeated as often as its share says. */
    private final List<Integer> sizes;

    private final Map<Integer, Archive> archives = new HashMap<>();
    /** Receives the run at the end of each walk. */
    private Consumer<Run> walked = _ -> {};

    private int steps;

    /** The number of steps that were not follow-ups. */
    private int inputs;

    private int longestRun;

    /** The most entries that a run of several servers has committed, besides those of its initial state. */
    private int mostCommitted;

    private Walks(Variant variant, Random random, List<Integer> sizes, List<Disjunct> disjuncts) {
        this.variant = variant;
        this.random = random;
        this.sizes = sizes;
        this.disjuncts = disjuncts;
        findings = variant.findings();
        followUps = new FollowUps(disjuncts);
    }

    /** Prepares the walks, and drops the variant's settings that have no initial state. */
    static Walks of(Variant variant, Random random) {
        List<Integer> sizes = new ArrayList<>();
        variant.settings().bySize.forEach((size, settings) -> {
            settings.removeIf(setting -> start(variant, setting) == null);
            sizes.addAll(Collections.nCopies(settings.isEmpty() ? 0 : SHARES.getOrDefault(size, 4), size));
        });
        Stepper stepper = variant.stepper();
        if (sizes.isEmpty()) {
            throw new IllegalArgumentException(
                    Nodes.place(stepper.raft.init().get(0)) + ": found no state that satisfies Init");
        }
        List<String> networks =
                stepper.networks.stream().map(UniqueString::toString).toList();
        return new Walks(variant, random, sizes, Disjunct.WHOLE.split(stepper.raft.next(), networks));
    }

    /** @param seed the seed of the random numbers, for the report */
    Report.Extent search(long seed, int limit, IntConsumer progress) {
        List<FollowUps.Action> learned = List.of();
        long started = cpuTime();
        for (int walk = 0; steps < allowed(limit) && !findings.isFinal() && hasTime(started, limit); walk++) {
            if (steps < LEARNING_STEPS && !followUps.known().equals(learned)) {
                learned = followUps.known();
                archives.clear();
            }
            int size = Draws.cheapest(sizes, inputs < EARLY_INPUTS ? 1 : 2, servers -> -servers, random);
            Archive archive = archives.computeIfAbsent(size, first -> new Archive());
            Run from = chooseStart(size, archive);
            if (from != null) {
                boolean withLemmas = walk % LEMMA_INTERVAL == 0;
                Run end = walk(from, archive, allowed(limit), withLemmas);
                checkProof(end, archive, withLemmas);
                walked.accept(end);
            }
            progress.accept(steps);
        }
        return new Report.Extent(false, steps, mostCommitted, disjuncts, describe(seed));
    }

    /** The runs at the ends of the walks of a search, except those that are too long for the proof's lemmas. */
    List<Run> sample(int limit) {
        List<Run> runs = new ArrayList<>();
        walked = runs::add;
        search(1, limit, _ -> {});
        return runs.stream()
                .filter(run -> run.notes.inputs() <= LONGEST_FOR_PROOF && run.canContinue())
                .toList();
    }

    /** An archived run, or sometimes a new initial state; null if none is found. */
    private @Nullable Run chooseStart(int size, Archive archive) {
        Run known = random.nextInt(10) == 0 ? null : archive.pick(random);
        if (known != null) {
            return known;
        }
        Run initial = start(variant, Draws.any(variant.settings().bySize.getOrDefault(size, List.of()), random));
        if (initial != null && !followUps.known().isEmpty()) {
            initial.notes.markAsIdle(initial.state);
        }
        return initial;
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

    private static @Nullable Run start(Variant variant, Constants.Setting setting) {
        variant.constants().use(setting);
        Run run = variant.stepper().start(setting);
        if (run != null) {
            variant.findings().check(run, true);
        }
        return run;
    }

    /** Takes one walk, and returns the run at its end. */
    private Run walk(Run from, Archive archive, long limit, boolean withLemmas) {
        variant.constants().use(from.setting);
        Guide guide = new Guide(variant.stepper(), disjuncts, followUps, archive, from.setting.servers, random);
        Length length = chooseLength(from, guide.restarts.restarted(from) != null);
        int end = inputs + length.inputs;
        int firstCommits = from.prefixes().get(0).outline().commits;
        Run run = from;
        while (steps < limit
                && inputs < end
                && !findings.isFinal()
                && run.outline().longestLog() <= length.entries) {
            run = extend(run, guide, archive, withLemmas);
            if (run.length > from.length) {
                noteExtent(run, firstCommits);
            }
        }
        return run;
    }

    /** The most inputs that a walk takes, and the longest log with which it goes on. */
    private record Length(int inputs, int entries) {}

    /** Most violations need only short logs, so a walk ends once a log has grown a little. A few long walks reach the rest. */
    private Length chooseLength(Run from, boolean isAfterRestart) {
        boolean isLong = random.nextInt(64) == 0;
        int usualLength = isAfterRestart ? LENGTH_AFTER_RESTART : LENGTH;
        int length = isLong ? 6 * LENGTH : usualLength;
        int growth = isLong ? length : (int) Draws.oneOf(random, 0, 0, 1, 1, 2, length);
        return new Length(length, Math.max(2, from.outline().longestLog() + growth));
    }

    /** Takes, checks and archives one step. Returns the longer run, or the same one if there is no step to go on from. */
    private Run extend(Run run, Guide guide, Archive archive, boolean withLemmas) {
        steps++;
        Run longer = guide.extend(run);
        inputs += longer != null && longer.notes.isFollowUp() && longer.canContinue() ? 0 : 1;
        if (longer == null) {
            return run;
        }
        List<Property> failed = findings.check(longer, withLemmas);
        if (!longer.canContinue()) {
            return run;
        }
        followUps.watch(longer);
        guide.restarts.branchOff(longer, findings);
        archive.add(longer);
        failed.forEach(lemma -> archive.addFailure(lemma, longer));
        return longer;
    }

    private void noteExtent(Run run, int firstCommits) {
        if (run.setting.servers.size() > 1) {
            mostCommitted = Math.max(mostCommitted, run.outline().commits - firstCommits);
        }
        longestRun = Math.max(longestRun, run.length);
    }

    private void checkProof(Run run, Archive archive, boolean withLemmas) {
        if (run.notes.inputs() <= LONGEST_FOR_PROOF) {
            for (Property lemma : findings.checkProof(run, withLemmas)) {
                archive.addFailure(lemma, findings.onset(run, lemma));
            }
        }
    }

    /** The lines of the report that say how far the search went, and with which constants. */
    private List<String> describe(long seed) {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                "Searched %,d random steps of %s.tla with seed %d, in runs of up to %d steps and %d committed entries",
                steps,
                variant.spec().protocol.getName(),
                seed,
                longestRun,
                mostCommitted));
        lines.add("  servers: " + sizes.stream().distinct().map(String::valueOf).collect(Collectors.joining(", ")));
        variant.settings().describe().forEach(line -> lines.add("  " + line));
        lines.addAll(LaterStages.notes(variant));
        return lines;
    }
}
