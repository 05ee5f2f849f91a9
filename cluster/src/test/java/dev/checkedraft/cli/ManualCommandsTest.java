package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.report.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Checks the commands that the manual prints, in code blocks and in backquotes: all must parse, and the quick ones must
 * work. The test lives in this module because no other has every command on its class path.
 */
class ManualCommandsTest {
    private static final Path HOME = Path.of("..").toAbsolutePath().normalize();

    /** The arguments of a command, up to the end of its line or backquotes, a comment, a pipe or a redirection. */
    private static final Pattern COMMAND =
            Pattern.compile("(?:\\.|bin)/raft((?: +(?:'[^']*'|\"[^\"]*\"|[^\\s`#|&>]+))+)");

    private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");

    private static final Set<String> QUICK = Set.of("simulate", "validate", "render", "export", "play");

    /** These wait for input, start TLC, or need files that the page has the reader make. */
    private static final Set<String> NOT_QUICK = Set.of("-", "--follow", "--by-the-book", "--spec", "--merge");

    private record Printed(Path page, List<String> words) {}

    private static List<Printed> commands() throws IOException {
        List<Printed> commands = new ArrayList<>();
        try (Stream<Path> files = Files.walk(HOME)) {
            for (Path page : files.map(HOME::relativize)
                    .filter(file -> file.toString().endsWith(".md"))
                    .filter(file -> !file.toString().matches("(.*/)?(target|node_modules)/.*"))
                    .toList()) {
                COMMAND.matcher(Files.readString(HOME.resolve(page)))
                        .results()
                        .map(command -> new Printed(page, words(command.group(1))))
                        // A command without arguments is only named, as in "`./raft validate` checks a trace".
                        .filter(command -> command.words.size() > 1)
                        .forEach(commands::add);
            }
        }
        return commands;
    }

    private static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> word.group().replaceAll("^['\"]|['\"]$", ""))
                .toList();
    }

    @Test
    void everyCommandParses() throws IOException {
        List<Printed> commands = commands();
        assertTrue(commands.size() > 100, commands::toString);
        CommandLine raft = Main.commandLine("").setCaseInsensitiveEnumValuesAllowed(true);
        List<String> wrong = new ArrayList<>();
        for (Printed command : commands) {
            try {
                raft.parseArgs(command.words.toArray(String[]::new));
            } catch (ParameterException e) {
                wrong.add(command + ": " + e.getMessage());
            }
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    @Tag("long") // validates some twenty traces
    void quickCommandsWork(@TempDir Path directory) throws IOException {
        Path trace = directory.resolve("correct.ndjson");
        assertEquals(ExitCode.OK, Main.run("simulate", "--nodes=5", "--steps=100", "-o", trace.toString()));
        List<Printed> quick = commands().stream()
                .filter(command -> QUICK.contains(command.words.get(0)))
                .filter(command -> command.words.stream().noneMatch(NOT_QUICK::contains))
                .toList();
        assertTrue(quick.size() > 15, quick::toString);
        for (Printed command : quick) {
            int exit = Main.run(withFiles(command.words, Files.createTempDirectory(directory, "run"), trace));
            assertTrue(exit != ExitCode.USAGE && exit != ExitCode.FAULT, command + " exits with " + exit);
        }
    }

    /** Moves the files that a command names into a directory, and creates those that it may read. */
    private static String[] withFiles(List<String> words, Path directory, Path trace) throws IOException {
        String[] arguments = words.toArray(String[]::new);
        for (int k = 1; k < arguments.length; k++) {
            if (arguments[k].matches("FILE|[\\w/-]+(\\.[a-z]+|/)")) {
                Path file =
                        directory.resolve(String.valueOf(Path.of(arguments[k]).getFileName()));
                if (arguments[k - 1].equals("--schedule")) {
                    Files.writeString(file, "nodes 3\ntimeout n1\n");
                } else if (arguments[k].endsWith("/")) {
                    Files.copy(trace, Files.createDirectory(file).resolve("run.ndjson"));
                } else if (!arguments[k].endsWith(".json")) {
                    Files.copy(trace, file);
                }
                arguments[k] = file.toString();
            }
        }
        return arguments;
    }
}
