package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.drive.RunHistory.NodeEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Counts the generated schedules that commit a client's value, have two different leaders, and truncate a log. */
public final class ScheduleCoverage {
    private int schedules = 0;
    private int commits = 0;
    private int leaderChanges = 0;
    private int truncations = 0;

    /** Generates schedules with a fixed seed, for a correct implementation that reports its states and its log. */
    public static ScheduleCoverage of(ScheduleGenerator generator, int schedules) {
        ScheduleCoverage coverage = new ScheduleCoverage();
        for (long seed : new Random(1).longs(schedules).toArray()) {
            ScheduleGenerator.Sample sample = generator.generate(seed);
            List<NodeEvent> run = sample.run().history().upTo(Integer.MAX_VALUE);
            coverage.add(commits(run), changesLeader(run), truncates(run));
        }
        return coverage;
    }

    private static boolean commits(List<NodeEvent> run) {
        return run.stream()
                .flatMap(at -> at.applied.stream())
                .anyMatch(applied -> !applied.value().isEmpty());
    }

    private static boolean changesLeader(List<NodeEvent> run) {
        return run.stream()
                        .filter(at -> at.state().leads())
                        .map(at -> at.node)
                        .distinct()
                        .count()
                > 1;
    }

    /** Entries that a crash loses or a snapshot replaces do not count. */
    private static boolean truncates(List<NodeEvent> run) {
        Map<Integer, Long> lastIndexes = new HashMap<>();
        for (NodeEvent at : run) {
            LogChange change = at.log();
            if (change != null) {
                boolean overwrites = at.state().snapshotEnd() < change.from()
                        && change.from() <= lastIndexes.getOrDefault(at.node, 0L);
                if (overwrites && at.received != null && !at.crashes()) {
                    return true;
                }
                lastIndexes.put(at.node, change.from() + change.entries().size() - 1);
            }
        }
        return false;
    }

    /** Counts one schedule. */
    public void add(boolean hasCommit, boolean hasLeaderChange, boolean hasTruncation) {
        schedules++;
        commits += hasCommit ? 1 : 0;
        leaderChanges += hasLeaderChange ? 1 : 0;
        truncations += hasTruncation ? 1 : 0;
    }

    public void assertAtLeast(int minCommits, int minLeaderChanges, int minTruncations) {
        String counts = "of %d schedules, %d commit, %d change the leader and %d truncate"
                .formatted(schedules, commits, leaderChanges, truncations);
        System.out.println(counts);
        assertTrue(commits >= minCommits && leaderChanges >= minLeaderChanges && truncations >= minTruncations, counts);
    }
}
