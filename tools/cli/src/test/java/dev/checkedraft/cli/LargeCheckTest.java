package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code raft check} with the options and failures of large models. */
class LargeCheckTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"witness-two-leaders", "witness-split-vote", "witness-older-term", "witness-truncation"})
    @Tag("real-time") // JVMs that talk over sockets
    void distributedCounterexampleIsAValidTrace(String model) {
        String trace = directory.resolve("run.ndjson").toString();
        CommandRun check = CommandRun.raft("check", model, "--distributed", "--workers", "2", "--trace", trace);
        assertEquals(ExitCode.OK, check.exit(), check::toString);
        assertEquals("", check.err(), "the search must not be repeated");
        CommandRun validate = CommandRun.raft("validate", "--strict", trace);
        assertEquals(ExitCode.OK, validate.exit(), validate::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "small --heap 8m, 3, increase --heap",
        "small --heap 8m --distributed, 3, increase --heap",
        "plain --heap 4, 2, --heap 4g",
        "plain --recover nowhere, 2, no checkpoint"
    })
    @Tag("long") // TLC runs until its heap is full
    void resourceProblemIsNoViolation(String arguments, int exit, String advice) {
        CommandRun check = CommandRun.raft(("check " + arguments).split(" ", -1));
        assertEquals(exit, check.exit(), check::toString);
        assertTrue((check.out() + check.err()).contains(advice), check::toString);
    }

    @Test
    @Tag("long") // parses a huge module
    void deeplyNestedFormulaIsNoInternalError() throws IOException {
        Path spec = SpecFiles.extract().root();
        Path raft = spec.resolve("Raft.tla");
        Files.writeString(
                raft, Files.readString(raft).replace("IF a > b THEN a", "IF a > b THEN a" + " + 0".repeat(20_000)));
        CommandRun check = CommandRun.raft("check", "hunt", "--steps=1", "--spec=" + spec);
        assertEquals(ExitCode.UNDECIDED, check.exit(), check::toString);
        assertTrue(check.err().contains("-Xss"), check::toString);
    }

    @Test
    @Tag("long") // starts a JVM
    void tlcThatCannotStartIsNoViolation() throws IOException {
        Path jar = directory.resolve("damaged.jar");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            zip.putNextEntry(new ZipEntry("tlc2/TLC.class"));
        }
        CommandRun check = CommandRun.raft("check", "plain", "--tla2tools=" + jar);
        assertEquals(ExitCode.UNDECIDED, check.exit(), check::toString);
    }
}
