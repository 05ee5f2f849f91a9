package dev.checkedraft.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.drive.transcript.Playback;
import dev.checkedraft.drive.transcript.TranscriptText;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replays the recorded transcripts of implementations whose tested version is in no package registry. */
@Tag("saved") // some forty schedules
class TranscriptsTest {
    static List<Path> schedules() throws IOException {
        List<Path> schedules = new ArrayList<>();
        for (String folder : List.of("hashicorp", "nuraft", "ra", "willemt")) {
            schedules.addAll(ExampleSchedules.in(folder));
        }
        return schedules;
    }

    @ParameterizedTest
    @MethodSource("schedules")
    void transcriptHasExpectedVerdict(Path file) throws IOException, InterruptedException {
        String text = transcript(file);
        Schedule schedule = Schedule.load(file);
        assertEquals(schedule, Schedule.parse(text), "record the transcript again, as VERDICTS.md describes");
        Playback servers = new Playback(TranscriptText.parse(text));
        ConformReport report = new Conformance(servers, ConformOptions.DEFAULT).replay(schedule);
        assertNull(servers.mismatch());
        ExampleSchedules.assertVerdict(file, report);
    }

    /** A stall's transcript is long, and therefore compressed. */
    private static String transcript(Path schedule) throws IOException {
        String name = schedule.toString().replaceFirst("schedule$", "transcript");
        Path file = Path.of(Files.exists(Path.of(name)) ? name : name + ".gz");
        try (InputStream in = TextInput.utf8(Files.newInputStream(file))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
