package dev.checkedraft.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.safety.rules.Grade;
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
 * Checks that the pages about other implementations claim exactly the grades of their schedules. Other tests check that
 * a replay of each schedule has the grade with which it begins.
 */
class FoundPagesTest {
    /** Such as {@code **loses data**: [voters.schedule](voters.schedule)}. Nothing else on these pages is bold. */
    private static final Pattern MARK = Pattern.compile("\\*\\*([^*]+)\\*\\*(?:: \\[[^]]+]\\(([^)]+)\\))?");

    static List<String> folders() throws IOException {
        try (Stream<Path> folders = Files.list(ExampleSchedules.RAFTS)) {
            return folders.map(folder -> folder.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("folders")
    void pageHasGradeOfEachSchedule(String folder) throws IOException {
        String page = Files.readString(ExampleSchedules.RAFTS.resolve(folder).resolve("README.md"));
        List<String> marks = MARK.matcher(page)
                .results()
                .map(mark -> mark.group(2) + " " + mark.group(1))
                .sorted()
                .toList();
        List<String> grades = new ArrayList<>();
        for (Path schedule : ExampleSchedules.in(folder)) {
            String grade = ExampleSchedules.grade(schedule);
            if (!grade.equals("conforms")) {
                grades.add(schedule.getFileName() + " " + grade);
            }
        }
        assertEquals(grades.stream().sorted().toList(), marks);
    }

    @ParameterizedTest
    @MethodSource("folders")
    void tableCountsSchedulesByGrade(String folder) throws IOException {
        List<String> grades = new ArrayList<>();
        for (Path schedule : ExampleSchedules.in(folder)) {
            grades.add(ExampleSchedules.grade(schedule));
        }
        StringBuilder heading = new StringBuilder("|");
        StringBuilder row = new StringBuilder("(../trace-validation/rafts/" + folder + "/README.md) |");
        for (Grade grade : Grade.values()) {
            long count = grades.stream().filter(grade.label()::equals).count();
            heading.append(" ").append(grade.label()).append(" |");
            row.append(count == 0 ? " |" : " " + count + " |");
        }
        String table = Files.readString(ExampleSchedules.RAFTS.resolve("../../docs/FOUND.md"));
        assertTrue(table.contains(heading), heading::toString);
        assertTrue(table.contains(row), row::toString);
    }
}
