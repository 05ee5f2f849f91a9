package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.drive.transcript.Playback;
import dev.checkedraft.drive.transcript.TranscriptText;
import dev.checkedraft.examples.ExampleSchedules;
import dev.checkedraft.port.PortText;
import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays the transcripts in {@code scenarios}: rare answers of existing implementations, each with its expected
 * verdict in the first line. A line such as {@code # n1 reports commitIndex: 1 | 2} has the values that the events of
 * n1 must report.
 */
class ScenariosTest {
    private static final Pattern REPORTED = Pattern.compile("(?m)^# n1 reports (\\w+): ?(.*)$");

    static List<Path> scenarios() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("../tools/tester/src/test/resources/scenarios"))) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void hasExpectedVerdict(Path file) throws IOException, InterruptedException {
        String text = Files.readString(file);
        Playback servers = new Playback(TranscriptText.parse(text));
        ConformReport report = new Conformance(servers, ConformOptions.DEFAULT).replay(Schedule.parse(text));
        assertNull(servers.mismatch(), file::toString);
        ExampleSchedules.assertVerdict(file, report);
        for (MatchResult line : REPORTED.matcher(text).results().toList()) {
            String reported = Scripts.reported(report, line.group(1)).stream()
                    .map(PortText::value)
                    .collect(Collectors.joining(" | "));
            assertEquals(line.group(2), reported, file::toString);
        }
    }
}
