package dev.checkedraft.conform;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.DecisionText;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.Schedule;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Replays a schedule several times in fresh processes, stopping at a failure. A port must be deterministic. An existing
 * implementation need not be, so a race may show in only some replays.
 */
final class ScheduleReplay {
    /** The replay limit if the traces differ. It finds a race that shows in 1 of 15 replays with 97% probability. */
    private static final int MAX_REPLAYS = 50;

    private final Schedule schedule;
    private final boolean isThorough;
    private final Set<List<?>> distinctTraces = new HashSet<>();
    private int replays = 1;
    private RunResult result;

    /**
     * Replays the schedule once.
     *
     * @param isThorough whether every delivery and request must apply if the schedule has no {@code require} line. If
     *     false, there are also fewer replays, since property tests replay many schedules
     */
    ScheduleReplay(Schedule schedule, boolean isThorough, TestCluster cluster) throws InterruptedException {
        this.schedule = schedule;
        this.isThorough = isThorough;
        result = cluster.replay(LinkedSchedule.of(schedule), /* fresh= */ true);
        distinctTraces.add(trace(result));
    }

    /** Replays the schedule again until it fails, or enough replays have passed. */
    void repeat(TestCluster cluster) throws InterruptedException {
        boolean isExisting = result.counts().isExisting();
        while (result.failure() == null
                && !result.findings().isOver()
                && (replays <= cluster.maxAttempts()
                        || (isThorough && isNondeterministic() && replays < MAX_REPLAYS))) {
            RunResult next = isExisting
                    ? cluster.replay(LinkedSchedule.of(schedule), /* fresh= */ true)
                    : cluster.repeat(result, /* fresh= */ true);
            replays++;
            distinctTraces.add(trace(next));
            if (next.failure() != null || (incomplete() != null && firstSkippedDecision(next) == null)) {
                result = next;
            }
        }
    }

    private static List<?> trace(RunResult run) {
        return run.context().hasStates() ? List.copyOf(run.checker().events()) : run.stepTexts();
    }

    private boolean isNondeterministic() {
        return result.counts().isExisting() && distinctTraces.size() > 1;
    }

    /** The replay to report: the one that failed, else the first in which all decisions applied, else the first. */
    RunResult result() {
        return result;
    }

    /** The failure for a replay that did not execute the whole schedule; null if it did. */
    @Nullable
    Failure incomplete() {
        int done = result.context().lastDecision();
        if (result.findings().isOver() && done < schedule.size()) {
            String text = "an accepted finding ended the run after " + done + " of " + schedule.size() + " decisions";
            return undecided(result, text);
        }
        return firstSkippedDecision(result);
    }

    private static Failure undecided(RunResult run, String text) {
        return new Failure(Failure.Kind.UNDECIDED, run.steps().size(), text, List.of()).named(Failure.INCOMPLETE);
    }

    /** A note for the report if the replays of an existing implementation differed; otherwise empty. */
    List<String> notes() {
        String outcome = result.failure() == null
                ? replays + " replays gave " + distinctTraces.size() + " different traces, and none failed."
                : "the schedule failed only in replay " + replays + ".";
        return isNondeterministic() ? List.of("The implementation is nondeterministic: " + outcome) : List.of();
    }

    /** A line that counts the decisions that did not apply and names the first; empty if all applied. */
    List<String> skippedLines() {
        // The decision that ended the run did apply, and later ones were never tried.
        int tried = result.findings().isOver() ? result.context().lastDecision() - 1 : schedule.size();
        List<LinkedSchedule.Item> skipped =
                skippedItems(result).stream().filter(item -> item.id() <= tried).toList();
        if (skipped.isEmpty()) {
            return List.of();
        }
        LinkedSchedule.Item first = skipped.get(0);
        return List.of("skipped: " + skipped.size() + " of " + schedule.size()
                + " decisions did not apply; the first is decision " + first.id() + ", \""
                + first.decision().text() + "\"");
    }

    private List<LinkedSchedule.Item> skippedItems(RunResult run) {
        Set<Integer> doneIds = run.steps().stream().map(LinkedSchedule.Item::id).collect(Collectors.toSet());
        return LinkedSchedule.of(schedule).items().stream()
                .filter(item -> !doneIds.contains(item.id()))
                .toList();
    }

    /**
     * The failure for the first required decision that did not apply; null if there is none. Without a {@code require}
     * line, ignored timeouts and heartbeats, and redundant partitions, crashes and restarts, do not count.
     */
    private @Nullable Failure firstSkippedDecision(RunResult run) {
        for (LinkedSchedule.Item item : skippedItems(run)) {
            Decision decision = item.decision();
            Decision.Input input = ClusterRun.input(decision);
            boolean isDeliveryOrRequest = decision.message() != null
                    || (input != null
                            && !(input instanceof Decision.Timeout)
                            && !(input instanceof Decision.Heartbeat));
            if (item.id() <= schedule.required() || (schedule.required() < 0 && isThorough && isDeliveryOrRequest)) {
                String why = decision.message() == null ? "" : ", because no such message was sent";
                if (run.counts().isExisting()
                        && decision instanceof Decision.ChangeVoters change
                        && change.names().size() == 1
                        && !schedule.setup().options().contains(PortCapabilities.ONE_VOTER)) {
                    why = ", because a single voter needs the line \"with one-voter\", and an adapter"
                            + " that supports it";
                }
                String text = "the schedule cannot be replayed: \"" + decision.text() + "\", decision " + item.id()
                        + " of " + schedule.size() + ", has no effect" + why;
                return undecided(run, text)
                        .with(schedule.required() < 0 ? List.of() : List.of(DecisionText.ofUnmet(schedule, item.id())));
            }
        }
        return null;
    }
}
