package dev.checkedraft.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_DESCRIPTION;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_FOOTER;

import dev.checkedraft.report.ShellCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Formats {@code --help}: groups the commands, and keeps examples quoted and unwrapped for pasting into a shell. */
final class HelpText {
    private HelpText() {}

    /** Installs this formatting in a command and all its subcommands. */
    static void install(CommandLine command) {
        Map<String, IHelpSectionRenderer> sections = new HashMap<>(command.getHelpSectionMap());
        sections.put(SECTION_KEY_DESCRIPTION, help -> render(help, usage(help).description()));
        sections.put(SECTION_KEY_FOOTER, help -> render(help, usage(help).footer()));
        sections.put(
                SECTION_KEY_COMMAND_LIST,
                help -> help.commandSpec().parent() == null ? groupedCommands(command) : help.commandList());
        command.setHelpSectionMap(sections);
    }

    private static String groupedCommands(CommandLine raft) {
        StringBuilder text = new StringBuilder();
        for (CommandGroup group : CommandGroup.values()) {
            List<CommandSpec> commands = group.commandsIn(raft);
            if (!commands.isEmpty()) {
                text.append("%n%s%n".formatted(group.heading()));
            }
            for (CommandSpec command : commands) {
                String summary = command.usageMessage().description()[0];
                text.append("  %-10s %s%n".formatted(command.name(), summary));
            }
        }
        return text.toString();
    }

    private static UsageMessageSpec usage(Help help) {
        return help.commandSpec().usageMessage();
    }

    private static String render(Help help, String[] paragraphs) {
        StringBuilder text = new StringBuilder();
        for (String paragraph : paragraphs) {
            if (paragraph.startsWith("  ")) {
                text.append(paragraph.replace(ShellCommand.launcher(), ShellCommand.raft()))
                        .append(System.lineSeparator());
            } else {
                Help.join(help.ansi(), usage(help).width(), true, new String[] {paragraph}, text);
            }
        }
        return text.toString();
    }
}
