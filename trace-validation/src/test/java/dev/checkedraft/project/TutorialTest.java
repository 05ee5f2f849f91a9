package dev.checkedraft.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.cli.Main;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of TUTORIAL.md in a shell, and compares their output with the page. */
class TutorialTest {
    private static final Path HOME = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern SESSION = Pattern.compile("(?ms)^```console\n(.*?)^```");

    /** Stands for any text in a line, or for any lines. */
    private static final String OMITTED = "...";

    /** Stands in for the launcher, which would build the project again. */
    private static final String LAUNCHER =
            "#!/bin/sh\nexec \"$JAVA\" -XX:TieredStopAtLevel=1 " + Main.class.getName() + " \"$@\"\n";

    /** A command on a page, and the lines that the page shows of its output. */
    private record Command(String line, List<String> shown) {
        int exitCode() {
            return shown.stream().anyMatch(text -> text.startsWith("does not conform")) ? 1 : 0;
        }
    }

    private record Result(int exitCode, String output) {}

    @Test
    @Tag("long") // four JVMs, and a search with processes in Python
    void commandsPrintWhatTutorialShows(@TempDir Path folder) throws IOException, InterruptedException {
        assumeTrue(run("python3 --version", folder).exitCode() == 0, "no python3 here");
        Files.createSymbolicLink(folder.resolve("trace-validation"), HOME.resolve("trace-validation"));
        assertTrue(Files.writeString(folder.resolve("raft"), LAUNCHER).toFile().setExecutable(true));
        for (Command command : commands("docs/TUTORIAL.md")) {
            Result result = run(command.line(), folder);
            assertEquals(command.exitCode(), result.exitCode(), command.line() + "\n" + result.output());
            assertHasInOrder(command.shown(), result.output().lines().toList());
        }
    }

    @Test
    void readmeShowsPartOfTutorial() throws IOException {
        List<Command> tutorial = commands("docs/TUTORIAL.md");
        for (Command command : commands("README.md")) {
            Command same = tutorial.stream()
                    .filter(other -> other.line().equals(command.line()))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("not in the tutorial: " + command.line()));
            assertHasInOrder(command.shown(), same.shown());
        }
    }

    private static void assertHasInOrder(List<String> shown, List<String> lines) {
        Iterator<String> rest = lines.iterator();
        for (String line : shown.stream().filter(text -> !text.equals(OMITTED)).toList()) {
            String pattern = Stream.of(line.split(Pattern.quote(OMITTED), -1))
                    .map(Pattern::quote)
                    .collect(Collectors.joining(".*"));
            boolean found = false;
            while (!found && rest.hasNext()) {
                found = rest.next().matches(pattern);
            }
            assertTrue(found, () -> "the page shows\n" + line + "\nwhich is missing in\n" + String.join("\n", lines));
        }
    }

    private static List<Command> commands(String page) throws IOException {
        List<Command> commands = new ArrayList<>();
        for (MatchResult session :
                SESSION.matcher(Files.readString(HOME.resolve(page))).results().toList()) {
            for (String line : session.group(1).lines().toList()) {
                if (line.startsWith("$ ")) {
                    commands.add(new Command(line.substring(2), new ArrayList<>()));
                } else {
                    commands.get(commands.size() - 1).shown().add(line);
                }
            }
        }
        assertFalse(commands.isEmpty(), page);
        return commands;
    }

    private static Result run(String line, Path folder) throws IOException, InterruptedException {
        ProcessBuilder shell =
                new ProcessBuilder("sh", "-c", line).directory(folder.toFile()).redirectErrorStream(true);
        shell.environment()
                .put(
                        "JAVA",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString());
        shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process process = shell.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }
}
