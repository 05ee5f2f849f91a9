package dev.checkedraft.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.cli.Main;
import dev.checkedraft.conform.PortingKit;
import dev.checkedraft.words.CaseFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the commands in the pages' blocks marked {@code console}, and compares their output with the page. A block that
 * follows "as `NAME`:" is saved as that file first. {@code mvn -Pwords test} replaces each line that the output lacks by
 * the most similar one.
 */
@Tag("long") // a JVM for each command, and searches with processes in Python
class SessionsTest {
    private static final String SESSION = "```console\n";
    private static final Pattern BLOCK =
            Pattern.compile("(?ms)(?:as `([\\w.-]+)`:\n\n```\\w*\n|^" + SESSION + ")(.*?)^```");

    /** Stands for any text in a line, or for any lines. */
    private static final String OMITTED = "...";

    /** Stands in for the launcher, which would build the project again. */
    private static final String LAUNCHER =
            "#!/bin/sh\nexec \"$JAVA\" -XX:TieredStopAtLevel=1 " + Main.class.getName() + " \"$@\"\n";

    /** The beginnings of the verdicts with exit code 1. */
    private static final Pattern FAILS = Pattern.compile("does not conform|[^:]+:\\d+: |\\w+: refuted");

    /** The beginning of the answer with exit code 3. */
    private static final Pattern IS_OPEN = Pattern.compile("\\w+: neither proved");

    private record Result(int exitCode, List<String> lines) {}

    @TempDir
    Path folder;

    static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>();
        for (Path page : PagesTest.pages()) {
            if (Files.readString(page).contains(SESSION)) {
                pages.add(page);
            }
        }
        return pages;
    }

    @ParameterizedTest
    @MethodSource("pages")
    void commandsPrintWhatPageShows(Path page) throws IOException, InterruptedException {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
        Files.createSymbolicLink(folder.resolve("trace-validation"), PagesTest.HOME.resolve("trace-validation"));
        assertTrue(Files.writeString(folder.resolve("raft"), LAUNCHER).toFile().setExecutable(true));
        String text = Files.readString(page);
        StringBuilder current = new StringBuilder();
        int end = 0;
        for (MatchResult block : BLOCK.matcher(text).results().toList()) {
            if (block.group(1) != null) {
                Files.writeString(folder.resolve(block.group(1)), block.group(2));
            } else {
                current.append(text.substring(end, block.start(2))).append(currentSession(block.group(2)));
                end = block.end(2);
            }
        }
        current.append(text, end, text.length());
        if (CaseFile.REWRITES) {
            Files.writeString(page, current);
        }
        assertEquals(Files.readString(page), current.toString(), "if only the words differ, run mvn -Pwords test");
    }

    /** Runs the commands of a session, and returns it with the lines that they print now. */
    private String currentSession(String session) throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        for (String part : session.substring("$ ".length()).split("(?m)^\\$ ", -1)) {
            String command = part.substring(0, part.indexOf('\n'));
            List<String> shown = part.lines().skip(1).toList();
            Result result = run(command);
            boolean fails = shown.stream().anyMatch(line -> FAILS.matcher(line).lookingAt());
            boolean isOpen =
                    shown.stream().anyMatch(line -> IS_OPEN.matcher(line).lookingAt());
            assertEquals(
                    fails ? 1 : isOpen ? 3 : 0, result.exitCode(), command + "\n" + String.join("\n", result.lines()));
            lines.add("$ " + command);
            lines.addAll(currentLines(shown, result.lines()));
        }
        return String.join("\n", lines) + "\n";
    }

    private static List<String> currentLines(List<String> shown, List<String> printed) {
        List<String> lines = new ArrayList<>();
        List<String> rest = printed;
        for (String line : shown) {
            if (line.strip().equals(OMITTED)) {
                lines.add(line);
            } else if (!rest.isEmpty()) {
                int match = closest(line, rest);
                lines.add(
                        matches(line, rest.get(match))
                                ? line
                                : rest.get(match).replaceAll("[\\d.]+ s\\b", OMITTED + " s"));
                rest = rest.subList(match + 1, rest.size());
            }
        }
        return lines;
    }

    private static boolean matches(String shown, String printed) {
        return printed.matches(Stream.of(shown.split(Pattern.quote(OMITTED), -1))
                .map(Pattern::quote)
                .collect(Collectors.joining(".*")));
    }

    /** The position of the first line that matches, or else of the first with the most words in common. */
    private static int closest(String shown, List<String> printed) {
        Set<String> words = new HashSet<>(List.of(shown.strip().split(" +", -1)));
        return IntStream.range(0, printed.size())
                .boxed()
                .max(Comparator.comparingLong(k -> matches(shown, printed.get(k))
                        ? Long.MAX_VALUE
                        : Stream.of(printed.get(k).split(" +", -1))
                                .distinct()
                                .filter(words::contains)
                                .count()))
                .orElseThrow();
    }

    private Result run(String line) throws IOException, InterruptedException {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", line).directory(folder.toFile());
        shell.redirectError(ProcessBuilder.Redirect.INHERIT);
        shell.environment()
                .put(
                        "JAVA",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString());
        shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process process = shell.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output.lines().toList());
    }
}
