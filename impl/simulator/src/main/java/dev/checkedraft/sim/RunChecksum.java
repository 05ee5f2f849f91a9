package dev.checkedraft.sim;

import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.ScheduleFile;
import dev.checkedraft.trace.TraceWriter;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Detects whether a saved schedule still produces the run that it was saved for. A schedule refers to messages by ordinal, so it
 * tests something else if the servers of a later version send different messages.
 */
public final class RunChecksum {
    private RunChecksum() {}

    /** Runs a schedule, and returns the comment to save with it. */
    public static String comment(Schedule schedule) {
        return ScheduleFile.CHECKSUM + of(schedule, false);
    }

    /**
     * Runs a schedule, and returns a checksum of its events and of the number of decisions that did not apply. The
     * checksum ends before the last required decision, which in a saved failure is the first one that a fix changes.
     *
     * @param hasErrorMessages whether it also covers error messages, as the checksums of earlier versions do
     */
    private static String of(Schedule whole, boolean hasErrorMessages) {
        int end = whole.required() > 0 && whole.required() <= whole.size() ? whole.required() - 1 : whole.size();
        Schedule schedule = new Schedule(whole.setup(), whole.decisions().subList(0, end));
        CRC32 checksum = new CRC32();
        long skipped;
        try (TraceWriter events =
                TraceWriter.goOn(new CheckedOutputStream(OutputStream.nullOutputStream(), checksum))) {
            skipped = RunOutcome.of(schedule, events).skipped();
        }
        if (ServerProvider.of(schedule.setup()) != null) {
            // The servers of a ServerProvider write their own events or none, so hash the transcript too.
            checksum.update(Transcript.forChecksum(schedule, hasErrorMessages).getBytes(StandardCharsets.UTF_8));
        }
        return String.format(Locale.ROOT, "%08x", (int) (checksum.getValue() + skipped));
    }

    /**
     * Why a schedule may now give a different run than when it was written, with advice; null if it is the same.
     */
    public static @Nullable String doubt(ScheduleFile file) {
        Schedule schedule = file.schedule();
        String saved = file.checksum();
        try (Simulation simulation = new Simulation(schedule.setup())) {
            RunOutcome.run(schedule, simulation);
            String unmet = simulation.unmetRequirement(schedule);
            // The released versions differ in their optional features, and in when a non-voter campaigns.
            boolean needsChecksum =
                    simulation.hasLearnerDelay() || (!schedule.setup().options().isEmpty() && !file.isScript());
            if (unmet != null) {
                return file.path() + ": undecided: " + unmet;
            } else if (saved == null && (!needsChecksum || schedule.required() >= 0)) {
                return null;
            }
        }
        String now = of(file.schedule(), false);
        if (now.equals(saved)) {
            return null;
        }
        String earlier = of(file.schedule(), true);
        if (earlier.equals(saved)) {
            return null;
        }
        String why = "this is not the run that was saved: the servers or the schedule have changed";
        if (saved == null) {
            why = "this may not be the run that was saved: its servers behave differently in other versions, and"
                    + " the file has no checksum";
        } else if (!earlier.equals(now)) {
            why = "the checksum differs: either the run has changed, or only an error message, which the checksums of"
                    + " earlier versions cover";
        }
        return file.path() + ": undecided: " + why + ". If its steps show what you want to test, "
                + (saved == null ? "add the line" : "change its checksum to") + " \"# " + ScheduleFile.CHECKSUM + now
                + "\"";
    }
}
