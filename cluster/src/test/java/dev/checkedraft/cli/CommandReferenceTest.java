package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.sim.search.RunPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Checks that docs/COMMANDS.md matches the picocli annotations; {@code -Draft.rewrite=true} regenerates it. The test
 * lives in this module because no other has every command on its class path.
 */
class CommandReferenceTest {
    private static final Path PAGE = Path.of("../docs/COMMANDS.md");
    private static final String MARKER =
            "<!-- The rest of this page is generated: run CommandReferenceTest with -Draft.rewrite=true. -->\n";
    private static final CommandLine RAFT = Main.commandLine("");

    @Test
    void pageMatchesHelp() throws IOException {
        String page = Files.readString(PAGE);
        assertTrue(page.contains(MARKER), MARKER);
        String generated = page.substring(0, page.indexOf(MARKER)) + MARKER + reference();
        if (Boolean.getBoolean("raft.rewrite")) {
            Files.writeString(PAGE, generated);
        }
        assertEquals(generated, Files.readString(PAGE), "regenerate the page with -Draft.rewrite=true");
    }

    @Test
    void helpListsEachCommandOnceWithinEightyColumns() {
        List<String> lines = RAFT.getUsageMessage(Ansi.OFF).lines().toList();
        List<String> listed = lines.stream()
                .filter(line -> line.matches("  [a-z]+ .*"))
                .map(line -> line.strip().split(" ", 2)[0])
                .toList();
        assertEquals(List.copyOf(RAFT.getSubcommands().keySet()), listed);
        lines.forEach(line -> assertTrue(line.length() <= 80, line));
    }

    @Test
    void verifyExplainsEachWorkload() {
        String help = RAFT.getSubcommands().get("verify").getUsageMessage(Ansi.OFF);
        for (RunPart part : RunPart.values()) {
            assertTrue(help.contains("\n  " + part.label() + " "), part.label());
        }
    }

    private static String reference() {
        StringBuilder index = new StringBuilder("\n## Commands by task\n\n");
        StringBuilder sections = new StringBuilder();
        for (CommandGroup group : CommandGroup.values()) {
            List<CommandSpec> commands = group.commandsIn(RAFT);
            sections.append("\n## ").append(group.heading()).append('\n');
            if (group == CommandGroup.DEMO) {
                sections.append(summaries(commands));
            } else {
                index.append(commands.stream()
                        .map(command -> "[`%1$s`](#raft-%1$s)".formatted(command.name()))
                        .collect(Collectors.joining(", ", "- " + group.heading() + ": ", "\n")));
                commands.forEach(command -> sections.append(section(command)));
            }
        }
        return index.append(sections).toString();
    }

    /** Lists commands without their options, which only {@code --help} shows. */
    private static String summaries(List<CommandSpec> commands) {
        return commands.stream()
                .map(command -> "- `%s`: %s\n"
                        .formatted(
                                command.qualifiedName(),
                                markdown(command.usageMessage().description()[0])))
                .collect(Collectors.joining(
                        "", "\nRun each of these with `--help` for its options and exit codes.\n\n", ""));
    }

    private static String section(CommandSpec command) {
        return "\n### " + command.qualifiedName() + "\n"
                + paragraphs(command.usageMessage().description())
                + arguments(command)
                + paragraphs(command.usageMessage().footer());
    }

    /** Consecutive indented lines become one code block. */
    private static String paragraphs(String[] lines) {
        return Stream.of(lines)
                .filter(line -> !line.isEmpty())
                .map(line ->
                        line.startsWith("  ") ? "\n```\n" + line.strip() + "\n```\n" : "\n" + markdown(line) + "\n")
                .collect(Collectors.joining())
                .replace("```\n\n```\n", "");
    }

    private static String arguments(CommandSpec command) {
        Stream<OptionSpec> options = command.options().stream()
                .filter(option ->
                        !option.hidden() && !option.inherited() && !option.usageHelp() && !option.versionHelp());
        return Stream.<ArgSpec>concat(command.positionalParameters().stream(), options)
                .map(CommandReferenceTest::row)
                .collect(Collectors.joining("", "\n| Argument | Description |\n| --- | --- |\n", ""));
    }

    private static String row(ArgSpec argument) {
        String syntax = argument.paramLabel();
        String note = "";
        if (argument instanceof OptionSpec option) {
            String value = option.splitRegex().isEmpty() ? syntax : syntax + ",...";
            syntax = String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + value);
            note = option.required() ? " (required)" : "";
        } else if (argument.isMultiValue()) {
            syntax += "...";
        }
        return "| `" + syntax + "`" + note + " | " + markdown(String.join(" ", argument.description())) + " |\n";
    }

    /** Escapes markup, and turns page names into links, which PagesTest then checks. */
    private static String markdown(String text) {
        return text.replaceAll("[*<|]", "\\\\$0")
                .replaceAll("--[a-z][a-z-]*", "`$0`")
                .replaceAll("[a-z]+/([A-Z-]+\\.md)", "[$1](../$0)")
                .replace("(../docs/", "(");
    }
}
