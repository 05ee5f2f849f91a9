package dev.checkedraft.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that FOUND.md claims exactly the grades of the saved schedules. Other tests check that a replay of each
 * schedule has the grade with which it begins.
 */
class FoundPagesTest {
    static List<String> folders() throws IOException {
        try (Stream<Path> folders = Files.list(ExampleSchedules.RAFTS)) {
            return folders.map(folder -> folder.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    private static List<Path> bugs(String folder) throws IOException {
        List<Path> bugs = new ArrayList<>();
        for (Path schedule : ExampleSchedules.in(folder)) {
            if (!ExampleSchedules.grade(schedule).equals("conforms")) {
                bugs.add(schedule);
            }
        }
        return bugs;
    }

    @ParameterizedTest
    @MethodSource("folders")
    void pageHasGradeOfEachSchedule(String folder) throws IOException {
        String page = Files.readString(ExampleSchedules.RAFTS.resolve("../../docs/FOUND.md"));
        assertTrue(page.contains("/rafts/" + folder + "/"), folder);
        List<String> rows = Pattern.compile("/rafts/" + folder + "/([\\w-]+\\.schedule)\\) \\| ([a-z ]+) \\|")
                .matcher(page)
                .results()
                .map(row -> row.group(1) + " " + row.group(2))
                .sorted()
                .toList();
        List<String> grades = new ArrayList<>();
        for (Path schedule : bugs(folder)) {
            grades.add(schedule.getFileName() + " " + ExampleSchedules.grade(schedule));
        }
        assertEquals(grades.stream().sorted().toList(), rows);
    }

    @ParameterizedTest
    @MethodSource("folders")
    void eachBugStatesItsConditions(String folder) throws IOException {
        for (Path schedule : bugs(folder)) {
            assertTrue(Files.readString(schedule).contains("\n# Requires: "), schedule::toString);
        }
    }
}
