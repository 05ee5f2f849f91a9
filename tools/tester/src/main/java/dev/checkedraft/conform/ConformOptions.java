package dev.checkedraft.conform;

import dev.checkedraft.conform.generate.GeneratorOptions;
import dev.checkedraft.drive.Level;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.trace.TraceAction;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Options for a conformance test.
 *
 * @param nodes the number of nodes, 1 to 7; 0 for a mix of sizes, mostly 3
 * @param seed the seed of all randomness
 * @param runs the maximum number of runs
 * @param limit the time limit, after which no further run starts; null for no limit
 * @param level the part of Raft to test
 * @param steps the number of steps per run
 * @param patience the time that a process has to answer an input. An implementation in this JVM gets 40 seconds more
 * @param workers the number of concurrent runs
 * @param shrinking the time budget for shrinking and for the violation search, at a nominal 10,000 inputs per second
 * @param extras the optional features to test, such as PreVote or snapshots
 * @param strict whether to check an existing implementation against Raft.tla instead of the more permissive AnyRaft.tla
 * @param known the names of findings to accept; the test then continues after any finding ({@code --go-on}). If null,
 *     the first failure ends the test
 * @param failOn the mildest grade of a finding that fails the test
 */
public record ConformOptions(
        int nodes,
        long seed,
        int runs,
        @Nullable Duration limit,
        Level level,
        int steps,
        Duration patience,
        int workers,
        Duration shrinking,
        Set<Extra> extras,
        boolean strict,
        @Nullable Set<String> known,
        Grade failOn) {
    private static final int MAX_WORKERS = 4;

    /** The defaults: 500 runs of 200 steps on clusters of mixed sizes, with crashes and a 5-second response timeout. */
    public static final ConformOptions DEFAULT = new ConformOptions(
            0,
            1,
            500,
            null,
            Level.ALL,
            200,
            Duration.ofSeconds(5),
            Math.min(MAX_WORKERS, Runtime.getRuntime().availableProcessors()),
            Duration.ofSeconds(30),
            Set.of(),
            /* strict= */ false,
            /* known= */ null,
            Grade.DEVIATES);

    public ConformOptions {
        extras = Set.copyOf(extras);
        known = known == null ? null : Set.copyOf(known);
        (known == null ? Set.<String>of() : known).forEach(ConformOptions::checkFindingName);
        if (nodes < 0 || nodes > 7) {
            throw new IllegalArgumentException("a cluster has 1 to 7 nodes, not " + nodes);
        }
        if (runs < 1 || steps < 1 || steps > 1000) {
            throw new IllegalArgumentException(
                    "runs must be at least 1 and steps 1 to 1000, not " + runs + " and " + steps);
        }
        if (workers < 1) {
            throw new IllegalArgumentException("a test needs 1 or more workers, not " + workers);
        }
        if (patience.isNegative() || patience.isZero()) {
            throw new IllegalArgumentException("the response timeout must be positive, not " + patience);
        }
    }

    /** Rejects a name that no finding can have. Any capitalized word passes, since it may name a safety property. */
    private static void checkFindingName(String name) {
        boolean isPossible = name.matches("[A-Z]\\w+")
                || Arrays.stream(Failure.Kind.values())
                        .anyMatch(kind -> kind.label().equals(name))
                || Arrays.stream(TraceAction.values()).anyMatch(action -> name.startsWith(action.label() + ": "));
        if (!isPossible) {
            throw new IllegalArgumentException("unknown finding name \"" + name
                    + "\": expected a name that --go-on lists, such as \"HandleAppendEntries: commitIndex\"");
        }
    }

    /** Returns a copy with this cluster size; 0 for a mix. */
    public ConformOptions withNodes(int newNodes) {
        return new ConformOptions(
                newNodes, seed, runs, limit, level, steps, patience, workers, shrinking, extras, strict, known, failOn);
    }

    /** Returns a copy with this seed. */
    public ConformOptions withSeed(long newSeed) {
        return new ConformOptions(
                nodes, newSeed, runs, limit, level, steps, patience, workers, shrinking, extras, strict, known, failOn);
    }

    /** Returns a copy with this number of runs, and of steps per run. */
    public ConformOptions withRuns(int newRuns, int newSteps) {
        return new ConformOptions(
                nodes, seed, newRuns, limit, level, newSteps, patience, workers, shrinking, extras, strict, known,
                failOn);
    }

    /** Returns a copy with a time limit. */
    public ConformOptions withLimit(@Nullable Duration newLimit) {
        return new ConformOptions(
                nodes, seed, runs, newLimit, level, steps, patience, workers, shrinking, extras, strict, known, failOn);
    }

    /** Returns a copy that tests this part of Raft: elections, replication, or everything including crashes. */
    public ConformOptions withLevel(Level newLevel) {
        return new ConformOptions(
                nodes, seed, runs, limit, newLevel, steps, patience, workers, shrinking, extras, strict, known, failOn);
    }

    /** Returns a copy with this response timeout and shrinking budget. */
    public ConformOptions withPatience(Duration newPatience, Duration newShrinking) {
        return new ConformOptions(
                nodes,
                seed,
                runs,
                limit,
                level,
                steps,
                newPatience,
                workers,
                newShrinking,
                extras,
                strict,
                known,
                failOn);
    }

    /** Returns a copy with this number of concurrent runs. */
    public ConformOptions withWorkers(int newWorkers) {
        return new ConformOptions(
                nodes, seed, runs, limit, level, steps, patience, newWorkers, shrinking, extras, strict, known, failOn);
    }

    /** Returns a copy with these optional features. */
    public ConformOptions withExtras(Set<Extra> newExtras) {
        return new ConformOptions(
                nodes, seed, runs, limit, level, steps, patience, workers, shrinking, newExtras, strict, known, failOn);
    }

    /** Returns a copy that checks existing implementations against Raft.tla if true, or else AnyRaft.tla. */
    public ConformOptions withStrict(boolean newStrict) {
        return new ConformOptions(
                nodes, seed, runs, limit, level, steps, patience, workers, shrinking, extras, newStrict, known, failOn);
    }

    /** Returns a copy that continues after findings, and accepts those with these names. */
    public ConformOptions withKnown(Set<String> names) {
        return new ConformOptions(
                nodes, seed, runs, limit, level, steps, patience, workers, shrinking, extras, strict, names, failOn);
    }

    /** Returns a copy that fails only on findings of this grade or worse. Milder ones are still reported. */
    public ConformOptions withFailOn(Grade grade) {
        return new ConformOptions(
                nodes, seed, runs, limit, level, steps, patience, workers, shrinking, extras, strict, known, grade);
    }

    Acceptance acceptance() {
        return new Acceptance(known == null ? Set.of() : known, failOn);
    }

    GeneratorOptions forGenerators() {
        return new GeneratorOptions(nodes, seed, level, steps, extras, strict);
    }
}
