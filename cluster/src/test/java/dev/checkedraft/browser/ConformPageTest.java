package dev.checkedraft.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the reports of the README's {@code conform} example. {@code -Draft.rewrite=true} regenerates its picture. */
@Tag("browser") // a browser
class ConformPageTest {
    @TempDir
    private Path dir;

    @Test
    void pageAgreesWithTextReport() throws IOException, InterruptedException {
        Path breaker = Path.of("../trace-validation/ports/python/break.py").toAbsolutePath();
        run("my_raft.py", "python3", breaker.toString(), "vote-twice");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("java.class.path");
        String report = run(
                "report.txt",
                java,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes,
                Main.class.getName(),
                "conform",
                "--html",
                "run.html",
                "--",
                "python3",
                "my_raft.py");
        for (String once :
                List.of("step 14: n1 applied", "cause, step 6", "rule: ", "HandleRequestVote: votedFor: spec")) {
            assertEquals(1, report.lines().filter(line -> line.contains(once)).count(), once + " in\n" + report);
        }

        Browser browser = Browser.open(dir.resolve("run.html").toUri());
        browser.size(1400, 720);
        browser.assertNoProblems();
        assertTrue(report.contains(browser.text("h2.failure")), report);
        assertEquals("The spec does not allow step 6", browser.text("h2.wrong"));
        assertEquals("6", browser.text("li.wrong b"));
        assertEquals("14", browser.text("li:has(em.failure) b"));
        String color = "return getComputedStyle(document.querySelector(arguments[0])).color";
        Object red = browser.run(color, "#decisive");
        assertEquals(red, browser.run(color, "h2.failure"));
        assertNotEquals(red, browser.run(color, "h2.wrong"));
        if (Boolean.getBoolean("raft.rewrite")) {
            browser.screenshot(Path.of("../docs/images/conform.png"));
        }
        browser.dark(true);
        assertEquals(List.of(), browser.accessibilityProblems());
    }

    /** Runs a command, saves its stdout and stderr in a file, and returns them. */
    private String run(String file, String... command) throws IOException, InterruptedException {
        Path output = dir.resolve(file);
        new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();
        return Files.readString(output);
    }
}
