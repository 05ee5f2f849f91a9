package dev.checkedraft.cli;

import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The commands of {@code raft}, grouped and ordered as in {@code --help} and the command reference. */
enum CommandGroup {
    SPEC("Verify the specification"),
    IMPLEMENTATION("Test your implementation"),
    TRACES("Work with traces"),
    SIMULATION("Simulate a cluster"),
    /** The {@link Subcommand} services, which the cluster module provides. */
    DEMO("Run the key-value demo");

    private final String heading;

    CommandGroup(String heading) {
        this.heading = heading;
    }

    String heading() {
        return heading;
    }

    /** Returns the command classes of this module. */
    static List<Class<?>> builtInCommands() {
        return Stream.of(values()).flatMap(group -> group.builtIn().stream()).toList();
    }

    /** Returns the subcommands of {@code raft} that belong to this group. */
    List<CommandSpec> commandsIn(CommandLine raft) {
        return raft.getSubcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(command -> contains(command.userObject()))
                .toList();
    }

    private boolean contains(Object command) {
        return this == DEMO ? command instanceof Subcommand : builtIn().contains(command.getClass());
    }

    private List<Class<?>> builtIn() {
        return switch (this) {
            case SPEC -> List.of(VerifyCommand.class, CheckCommand.class, ProveCommand.class, InvariantCommand.class);
            case IMPLEMENTATION -> List.of(ConformCommand.class, LockstepCommand.class, PortCommand.class);
            case TRACES -> List.of(ValidateCommand.class, RenderCommand.class, ExportCommand.class);
            case SIMULATION ->
                List.of(SimulateCommand.class, FuzzCommand.class, ExploreCommand.class, PlayCommand.class);
            case DEMO -> List.of();
        };
    }
}
