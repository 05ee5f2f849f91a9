package dev.checkedraft.cli;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.drive.transcript.Playback;
import dev.checkedraft.drive.transcript.Recorder;
import dev.checkedraft.drive.transcript.RunTranscript;
import dev.checkedraft.drive.transcript.TranscriptText;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.ScheduleFile;
import dev.checkedraft.text.TextInput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The servers that {@code raft conform} tests: live processes, live processes that are recorded, or a transcript's playback. */
sealed interface ConformServers {
    /**
     * Chooses the servers for these options.
     *
     * @param processes null if no command was given
     * @param replay the file of {@code --replay}, which is a valid schedule
     */
    static ConformServers of(Pipe.@Nullable Launcher processes, @Nullable Path replay, @Nullable Path record)
            throws IOException {
        if (record != null) {
            if (processes == null || replay == null || !Files.isRegularFile(replay)) {
                throw new WrongUsage(
                        "--record needs a schedule file and a command: --replay FILE --record FILE -- CMD");
            }
            AtomicFile.prepare(record);
            return new Recorded(new Recorder(processes), text(replay), record);
        } else if (processes != null) {
            return new Live(processes);
        } else if (replay == null || !Files.isRegularFile(replay)) {
            throw noCommand();
        }
        return new Played(replay, new Playback(transcript(replay, text(replay))));
    }

    private static WrongUsage noCommand() {
        return new WrongUsage("add the command that starts a node after --, such as: -- python3 my_raft.py");
    }

    private static String text(Path file) throws IOException {
        return TextInput.read(file, ScheduleFile.MAX_BYTES);
    }

    private static RunTranscript transcript(Path file, String text) {
        RunTranscript transcript;
        try {
            transcript = TranscriptText.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ":" + e.getMessage(), e);
        }
        if (transcript == null) {
            throw noCommand();
        }
        return transcript;
    }

    Pipe.Launcher launcher();

    /** Called before a report is printed. Throws if the report is meaningless, because a transcript did not match the run. */
    default void check() {}

    /** Called after a report was printed, to write the transcript of {@code --record}. */
    default void save(ConformReport report, ConformOptions options) throws IOException, InterruptedException {}

    record Live(Pipe.Launcher launcher) implements ConformServers {}

    record Played(Path file, Playback launcher) implements ConformServers {
        @Override
        public void check() {
            String mismatch = launcher.mismatch();
            if (mismatch != null) {
                throw new IllegalArgumentException(file + ": " + mismatch
                        + "; the file is truncated, or the schedule, the options or the version of raft"
                        + " differ from the recorded ones: copy the whole file, or record it again");
            }
        }
    }

    record Recorded(Recorder launcher, String schedule, Path file) implements ConformServers {
        /** Writes the transcript, but only if playing it back gives the same verdict. */
        @Override
        public void save(ConformReport report, ConformOptions options) throws IOException, InterruptedException {
            if (report.header() == null) {
                throw new IllegalArgumentException(
                        file + " was not written: --record needs an existing implementation (protocol 3) whose"
                                + " servers start");
            }
            String text = TranscriptText.format(schedule, launcher.transcript(report.conversations()));
            Playback playback = new Playback(transcript(file, text));
            ConformReport again = new Conformance(playback, options).replay(Schedule.parse(text));
            if (playback.mismatch() != null || again.verdict() != report.verdict() || again.kind() != report.kind()) {
                throw new IllegalArgumentException(
                        file + " was not written: replaying the recorded responses gives a different verdict, "
                                + again.text());
            }
            AtomicFile.write(file, out -> {
                try (OutputStream into = file.toString().endsWith(".gz") ? new GZIPOutputStream(out) : out) {
                    into.write(text.getBytes(StandardCharsets.UTF_8));
                }
            });
        }
    }
}
