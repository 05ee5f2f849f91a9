package dev.checkedraft.conform;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.Schedule;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Replays a schedule in new processes, and repeats it until it fails. A port must give the same answers again. An
 * existing Raft may make random choices, so that a race shows only in some replays.
 */
final class ScheduleReplay {
    /** The most replays if their traces differ. This misses a race of one replay in 15 in 3% of the tests. */
    private static final int MOST_REPLAYS = 50;

    private final Schedule schedule;
    private final boolean needsAll;
    private final Set<List<?>> traces = new HashSet<>();
    private int replays = 1;
    private RunResult result;

    /**
     * Replays the schedule once.
     *
     * @param needsAll whether each decision must have an effect. Those of generated schedules need not; there are many
     *     of these, so each is repeated only a few times
     */
    ScheduleReplay(Schedule schedule, boolean needsAll, TestCluster cluster) throws InterruptedException {
        this.schedule = schedule;
        this.needsAll = needsAll;
        result = cluster.replay(LinkedSchedule.of(schedule), true);
        traces.add(trace(result));
    }

    void repeat(TestCluster cluster) throws InterruptedException {
        boolean isExisting = result.counts().protocol == PortCapabilities.PROTOCOL;
        while (result.failure() == null
                && !result.findings().isOver()
                && (replays <= cluster.tries() || (needsAll && isRandom() && replays < MOST_REPLAYS))) {
            RunResult next =
                    isExisting ? cluster.replay(LinkedSchedule.of(schedule), true) : cluster.repeat(result, true);
            replays++;
            traces.add(trace(next));
            if (next.failure() != null || (incomplete() != null && firstMissing(next) == null)) {
                result = next;
            }
        }
    }

    private static List<?> trace(RunResult run) {
        return run.checker().hasStates() ? List.copyOf(run.checker().events()) : run.stepTexts();
    }

    private boolean isRandom() {
        return result.counts().protocol == PortCapabilities.PROTOCOL && traces.size() > 1;
    }

    /** The replay that failed. If none did, the first in which all decisions had an effect, or else the first. */
    RunResult result() {
        return result;
    }

    /** Why the replay has not carried out the whole schedule, whatever it has found; null if it has. */
    @Nullable
    Failure incomplete() {
        int done = result.counts().lastDecision;
        if (result.findings().isOver() && done < schedule.size()) {
            String text = "an accepted finding ended the run after " + done + " of " + schedule.size() + " decisions";
            return undecided(result, text);
        }
        return needsAll ? firstMissing(result) : null;
    }

    private static Failure undecided(RunResult run, String text) {
        return new Failure(Failure.Kind.UNDECIDED, run.steps().size(), text, List.of()).named(Failure.INCOMPLETE);
    }

    /** What the report should say about the replays. */
    List<String> notes() {
        String outcome = result.failure() == null
                ? replays + " replays gave " + traces.size() + " different traces, and none failed."
                : "the schedule failed only in replay " + replays + ".";
        return isRandom() ? List.of("The implementation is nondeterministic: " + outcome) : List.of();
    }

    /** A line that counts the decisions that did not apply and names the first; empty if all applied. */
    List<String> skippedLines() {
        // The decision that ended the run did apply, and later ones were never tried.
        int tried = result.findings().isOver() ? result.counts().lastDecision - 1 : schedule.size();
        List<LinkedSchedule.Item> skipped =
                withoutStep(result).stream().filter(item -> item.id() <= tried).toList();
        if (skipped.isEmpty()) {
            return List.of();
        }
        LinkedSchedule.Item first = skipped.get(0);
        return List.of("skipped: " + skipped.size() + " of " + schedule.size()
                + " decisions did not apply; the first is decision " + first.id() + ", \""
                + first.decision().text() + "\"");
    }

    private List<LinkedSchedule.Item> withoutStep(RunResult run) {
        Set<Integer> done = run.steps().stream().map(LinkedSchedule.Item::id).collect(Collectors.toSet());
        return LinkedSchedule.of(schedule).items().stream()
                .filter(item -> !done.contains(item.id()))
                .toList();
    }

    /**
     * Finds the first decision that could not be carried out, such as the delivery of a message that nobody has
     * sent; null if there is none. Leaders ignore election timeouts, other servers ignore heartbeats, and changes of
     * links, crashes and restarts may be repeated.
     */
    private @Nullable Failure firstMissing(RunResult run) {
        for (LinkedSchedule.Item item : withoutStep(run)) {
            Decision decision = item.decision();
            Decision.Input input = ClusterRun.input(decision);
            boolean needed = decision.message() != null
                    || (input != null
                            && !(input instanceof Decision.Timeout)
                            && !(input instanceof Decision.Heartbeat));
            if (needed) {
                String why = decision.message() == null ? "" : ", because no such message was sent";
                if (run.counts().protocol == PortCapabilities.PROTOCOL
                        && decision instanceof Decision.ChangeVoters change
                        && change.names().size() == 1
                        && !schedule.setup().options().contains(PortCapabilities.ONE_VOTER)) {
                    why = ", because a single voter needs the line \"with one-voter\", and a port"
                            + " that supports it";
                }
                String text = "the schedule cannot be replayed: \"" + decision.text() + "\", decision " + item.id()
                        + " of " + schedule.size() + ", has no effect" + why;
                return undecided(run, text);
            }
        }
        return null;
    }
}
