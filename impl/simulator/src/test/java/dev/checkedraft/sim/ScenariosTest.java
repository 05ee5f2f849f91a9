package dev.checkedraft.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the documented scenarios in {@code src/test/resources/scenarios}. Each file has a comment that explains it, a
 * schedule, a line of dashes, and the expected transcript. After an intended change, {@code mvn test
 * -Dtest=ScenariosTest -Draft.rewrite=true} updates the transcripts. Review the difference.
 */
class ScenariosTest {
    private static final String DASHES = "-".repeat(80) + "\n";

    @TestFactory
    List<DynamicTest> scenarios() throws IOException {
        List<Path> files;
        try (Stream<Path> listed = Files.list(Path.of("src/test/resources/scenarios"))) {
            files = listed.sorted().toList();
        }
        assertFalse(files.isEmpty());
        return files.stream()
                .map(file -> DynamicTest.dynamicTest(String.valueOf(file.getFileName()), () -> compare(file)))
                .toList();
    }

    private static void compare(Path file) throws IOException {
        String text = Files.readString(file);
        int dashes = text.indexOf(DASHES);
        String schedule = dashes < 0 ? text : text.substring(0, dashes);
        String transcript = Transcript.of(Schedule.parse(schedule));
        if (Boolean.getBoolean("raft.rewrite")) {
            Files.writeString(file, schedule + DASHES + transcript);
        } else {
            assertEquals(text, schedule + DASHES + transcript, file + " (see ScenariosTest)");
        }
    }
}
