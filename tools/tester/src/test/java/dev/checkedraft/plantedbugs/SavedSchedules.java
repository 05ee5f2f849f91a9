package dev.checkedraft.plantedbugs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A file with a schedule for each injected bug. Each schedule follows a line {@code # bug NAME}. With
 * {@code -Draft.rewrite=true}, a schedule that is missing or no longer shows its bug is searched for and saved.
 */
public final class SavedSchedules {
    private static final String HEADING = "# bug ";
    private static final String ADVICE = "; to search for another one, run this test with -Draft.rewrite=true";

    /** An implementation with one bug. */
    public interface Planted {
        boolean failsIn(String schedule) throws Exception;

        boolean failsWithoutBugIn(String schedule) throws Exception;

        /** Searches for a failing schedule, and shrinks it. */
        String search() throws Exception;
    }

    private final Path file;
    private final Map<String, String> schedules = new TreeMap<>();

    /** Reads a file, which may have schedules only for these bugs. */
    public SavedSchedules(Path file, List<String> bugs) throws IOException {
        this.file = file;
        for (String block : Files.readString(file).split("(?m)^" + HEADING, -1)) {
            if (!block.isBlank()) {
                int end = block.indexOf('\n');
                schedules.put(block.substring(0, end), block.substring(end).strip() + "\n");
            }
        }
        Set<String> unknown = new TreeSet<>(schedules.keySet());
        unknown.removeAll(bugs);
        assertEquals(Set.of(), unknown, "delete the schedules of these bugs from " + file);
    }

    /** Asserts that the saved schedule fails with the bug, and only with it. */
    public void assertShows(String bug, Planted planted) throws Exception {
        if (Boolean.getBoolean("raft.rewrite") && !shows(bug, planted)) {
            schedules.put(bug, planted.search());
            write();
        }
        assertTrue(shows(bug, planted), () -> file + " has no schedule in which " + bug + " fails" + ADVICE);
        assertFalse(
                planted.failsWithoutBugIn(schedules.get(bug)),
                () -> "the schedule of " + bug + " also fails without it");
    }

    private boolean shows(String bug, Planted planted) throws Exception {
        return schedules.containsKey(bug) && planted.failsIn(schedules.get(bug));
    }

    private void write() throws IOException {
        StringBuilder text = new StringBuilder();
        schedules.forEach((bug, schedule) -> text.append(HEADING + bug + "\n" + schedule + "\n"));
        Files.writeString(file, text.toString().strip() + "\n");
    }
}
