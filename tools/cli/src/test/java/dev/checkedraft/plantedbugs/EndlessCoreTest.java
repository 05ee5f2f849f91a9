package dev.checkedraft.plantedbugs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that run a core which hangs on an input must end with a verdict that names the input. */
@Tag("real-time") // waits until the core has hung for ten seconds
class EndlessCoreTest {
    private static final String LEADER = "        Leader leader = Leader.of(peers, log.lastIndex());\n";

    private static final Bug LOOPS = bug("loops", "while (currentTerm > 0) {}\n");
    private static final Bug WAITS = bug(
            "waits",
            "try { Thread.sleep(1L << 40); } catch (InterruptedException e) { throw new AssertionError(e); }\n");
    private static final Bug GROWS = bug(
            "grows",
            "while (currentTerm > 0) outbox.add(new RequestVote(currentTerm, config.id(), peers.get(0), 0, 0));\n");

    @TempDir
    Path dir;

    private static Bug bug(String id, String statement) {
        return new Bug(id, "", "LIVE only", List.of(new Bug.Edit("Raft.java", LEADER, statement + LEADER)));
    }

    @Test
    void verifyReportsInputOnWhichCoreHangs() throws Exception {
        String output = outputOf(LOOPS, "verify", "--part", "faults", "--runs", "2");
        assertTrue(output.contains("FAILED: the core hangs on an input: n"), output);
        assertTrue(output.contains("it is at dev.checkedraft.core.Raft.becomeLeader, line "), output);
        try (Stream<Path> files = Files.list(dir)) {
            Path saved = files.filter(file -> file.toString().endsWith(".schedule"))
                    .findFirst()
                    .orElseThrow();
            assertTrue(output.contains("is saved as " + saved.getFileName()), output);
        }
    }

    @Test
    void otherCommandsReportEveryKindOfHang() throws Exception {
        String explored = outputOf(LOOPS, "explore");
        assertTrue(explored.contains("FAILED: the core hangs on an input: n"), explored);
        String waiting = outputOf(WAITS, "simulate", "-o", "-");
        assertTrue(waiting.contains("FAILED: the core hangs on an input: n"), waiting);
        String growing = outputOf(GROWS, "simulate", "-o", "-");
        assertTrue(growing.contains(" failed: java.lang.OutOfMemoryError"), growing);
    }

    /** Runs a command with a planted core in a separate JVM, and returns its output. */
    private String outputOf(Bug bug, String... command) throws IOException, InterruptedException {
        Path core = PlantedCore.compile(bug).toAbsolutePath();
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx300m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                core + File.pathSeparator + System.getProperty("java.class.path"),
                "dev.checkedraft.cli.Main"));
        line.addAll(List.of(command));
        Path output = dir.resolve("said.txt");
        Process process = new ProcessBuilder(line)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        int exit = process.waitFor();
        String text = Files.readString(output);
        assertEquals(1, exit, text);
        return text;
    }
}
