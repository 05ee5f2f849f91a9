package dev.checkedraft.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The schedules in this module's folders. The first line of each is the expected verdict on its Raft implementation. */
public final class ExampleSchedules {
    private ExampleSchedules() {}

    /** Returns the schedules in a folder. */
    public static List<Path> in(String folder) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("..", "rafts", folder))) {
            return files.filter(file -> file.toString().endsWith(".schedule"))
                    .sorted()
                    .toList();
        }
    }

    /** Replays a schedule on these servers, and checks that they get the expected verdict. */
    public static void assertVerdict(Path file, Supplier<? extends RaftServer> servers) throws IOException {
        String verdict = Files.readAllLines(file).get(0).substring("# ".length());
        assertEquals(
                verdict,
                Conformance.redrive(servers, ConformOptions.DEFAULT, Schedule.load(file))
                        .text());
    }
}
