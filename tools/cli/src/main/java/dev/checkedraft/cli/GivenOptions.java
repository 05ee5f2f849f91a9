package dev.checkedraft.cli;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** Tells which options are on the command line, so that a command can warn about those that have no effect. */
@Command
public final class GivenOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /** Whether an option is on the command line, even with its default value. */
    public boolean has(String option) {
        return command.commandLine().getParseResult().hasMatchedOption(option);
    }

    /** The options on the command line, in their order there. */
    List<String> all() {
        return command.commandLine().getParseResult().matchedOptions().stream()
                .map(OptionSpec::longestName)
                .toList();
    }

    /**
     * Prints a note for each of these options that was given.
     *
     * @param when completes "has no effect", as in "with --list"
     */
    public void noteIgnored(String when, String... options) {
        for (String option : options) {
            if (has(option)) {
                System.err.println("raft: " + option + " has no effect " + when);
            }
        }
    }

    /** If the option {@code mode} was given, warns about every other given option that is not in {@code used}. */
    public void noteUnusedBy(String mode, String... used) {
        for (OptionSpec option : command.options()) {
            String name = option.longestName();
            if (has(mode) && !name.equals(mode) && !List.of(used).contains(name)) {
                noteIgnored("with " + mode, name);
            }
        }
    }
}
