package dev.checkedraft.conform;

import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.port.StackText;
import dev.checkedraft.schedule.Schedule;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Announces a test's first finding at once, because searching and shrinking can take minutes. Thread-safe.
 *
 * <p>{@code raft conform} saves its schedules even if it is stopped. A test in another program's JVM cannot, so it also
 * prints the schedule of the first finding that fails it. A build that times out then still has the evidence.
 */
final class FirstFinding {
    private final FailureLog failures;
    private final AtomicBoolean hasShownHeadline = new AtomicBoolean();
    /** Whether the schedule is yet to be printed. */
    private final AtomicBoolean owesSchedule;

    FirstFinding(FailureLog failures, boolean printsSchedule) {
        this.failures = failures;
        this.owesSchedule = new AtomicBoolean(printsSchedule);
    }

    /** Announces the first finding once all earlier runs have ended, so that thread timing cannot change it. */
    void announce(int firstOpenRun, Reports reports, Consumer<String> listener) {
        FailedRun first = hasShownHeadline.get() ? null : failures.firstFindingBefore(firstOpenRun, failure -> true);
        boolean showsHeadline = first != null && !hasShownHeadline.getAndSet(true);
        if (first != null && showsHeadline) {
            listener.accept("first finding: " + reports.headline(first));
        }
        FailedRun failing = owesSchedule.get()
                ? failures.firstFindingBefore(firstOpenRun, reports.options().acceptance()::fails)
                : null;
        if (failing != null && owesSchedule.getAndSet(false)) {
            if (!(showsHeadline && Objects.equals(failing, first))) {
                listener.accept("first finding that fails the test: " + reports.headline(failing));
            }
            evidence(failing).forEach(listener);
        }
    }

    /** The listener of a test in another program's JVM. */
    static void print(String message) {
        System.err.println("conform: " + message);
    }

    private static List<String> evidence(FailedRun failed) {
        List<String> messages = new ArrayList<>();
        Throwable thrown = failed.failure().thrown();
        if (thrown != null) {
            messages.add(String.join("\n  ", StackText.of(thrown)));
        }
        Schedule schedule = new Diagnosis(failed).replayable();
        if (schedule != null) {
            messages.add("The schedule is not shrunk yet. "
                    + ConformReport.replayAdvice(!failed.result().counts().isExisting(), schedule)
                            .stripTrailing());
        }
        return messages;
    }
}
