package dev.checkedraft.cluster;

import dev.checkedraft.cluster.server.Member;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The options that were given before a subcommand of {@code raft cluster}, as in {@code cluster --data DIR restore}. */
@Command
final class ParentOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    private final Set<String> used = new HashSet<>();

    /** The value of an option before the subcommand, unless the subcommand's own option {@code overriding} was given. */
    <T> Optional<T> use(String option, Class<T> type, String overriding) {
        ParseResult before = before();
        if (!before.hasMatchedOption(option)
                || command.commandLine().getParseResult().hasMatchedOption(overriding)) {
            return Optional.empty();
        }
        used.add(option);
        return Optional.ofNullable(type.cast(before.matchedOption(option).getValue()));
    }

    /** The names n1, n2 and so on, for the node count in an option before the subcommand; see {@link #use}. */
    Optional<List<String>> useNodes(String option, String overriding) {
        return use(option, Integer.class, overriding).map(count -> {
            if (count < 1 || count > Member.MOST) {
                throw new IllegalArgumentException(option + ": expected 1 to " + Member.MOST + ", found " + count);
            }
            return ClusterCommand.names(count);
        });
    }

    /** Prints a note for each option that the subcommand has not used. */
    void noteUnused(String advice) {
        for (OptionSpec option : before().matchedOptionsSet()) {
            if (!used.contains(option.longestName())) {
                System.err.println(
                        "raft: " + option.longestName() + " has no effect before " + command.name() + advice);
            }
        }
    }

    private ParseResult before() {
        CommandSpec parent = command.parent();
        return parent == null
                ? ParseResult.builder(command).build()
                : parent.commandLine().getParseResult();
    }
}
