package dev.checkedraft.report.verify;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.safety.HangDetector;
import dev.checkedraft.safety.HangDetector.Call;
import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/** Reports a call of the core that hangs, saves the schedule up to that call, and exits. */
public final class HangReport {
    /** The maximum CPU time of a call. A correct core needs milliseconds. */
    private static final int MAX_SECONDS = 10;

    private HangReport() {}

    /** Watches all calls of the core from now on. */
    public static void watch() {
        HangDetector.start(MAX_SECONDS, HangReport::report);
    }

    private static void report(Call call, String position) {
        System.err.println("\nFAILED: the core hangs on an input: " + call.what());
        System.err.println("After " + MAX_SECONDS + " s of CPU time it is at " + position);
        Schedule run = call.run();
        if (run != null) {
            Path file = Path.of(String.format(
                    Locale.ROOT, "endless-%08x.schedule", run.text().hashCode()));
            try {
                run.save(file, "The core hangs on the last input");
                System.err.println("The run up to this input is saved as " + file + " (run it with "
                        + FailingRun.command(file) + ")");
            } catch (IOException e) {
                System.err.println("The run up to this input cannot be saved: " + e);
            }
        }
        System.exit(ExitCode.FAILED);
    }
}
