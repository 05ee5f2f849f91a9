package dev.checkedraft.cli;

import dev.checkedraft.report.ErrorText;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.LimitReached;
import dev.checkedraft.report.OutputException;
import dev.checkedraft.report.verify.HangReport;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import dev.checkedraft.text.PrintableText;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code raft} command. Results go to standard output, progress and errors to standard error. */
@Command(
        name = "raft",
        description = "Verify the Raft specification, and test implementations against it.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Start with raft verify. Run raft COMMAND --help for a command's options.",
            "The manual begins at docs/README.md.",
            "",
            "Exit codes: 0 all checks passed, 1 a check failed, 2 usage error or unreadable input, 3"
                    + " undecided (a limit was reached, too little was recorded, or a prerequisite is missing), 70"
                    + " internal error or unwritable output."
        })
public final class Main {
    private Main() {}

    /** Runs a command and exits with its exit code. */
    public static void main(String[] args) {
        HangReport.watch();
        System.exit(run(args));
    }

    /** Runs a command and returns its exit code. An aborted command never returns the code for passed or failed. */
    static int run(String... args) {
        int exit;
        try {
            exit = execute(withHelpAsOption(args));
        } catch (Throwable e) { // the JVM would exit with 1, which means that a check failed
            exit = failed(e);
        }
        return checkOutput(exit);
    }

    /**
     * Returns the exit code of a command that has printed its results: {@code exit}, or {@link ExitCode#FAULT} if
     * standard output could not be written. It is no error if the reader closed the pipe, as {@code head} does.
     */
    static int checkOutput(int exit) {
        if (!System.out.checkError() || isReaderGone()) {
            return exit;
        }
        System.err.println("raft: standard output cannot be written");
        return ExitCode.FAULT;
    }

    private static boolean isReaderGone() {
        try {
            // Not closed, because it is the JVM's standard output.
            new FileOutputStream(FileDescriptor.out).write('\n');
            return false;
        } catch (IOException e) {
            return isPipe(Path.of("/dev/stdout"));
        }
    }

    private static boolean isPipe(Path file) {
        try {
            int type = Files.getAttribute(file, "unix:mode") instanceof Integer mode ? mode & 0xF000 : 0;
            return type == 0x1000 || type == 0xC000; // a pipe or a socket
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Builds the parser for the named command, or for all commands if the name is unknown. */
    static CommandLine commandLine(String name) {
        CommandLine command = new CommandLine(new Main());
        commands(name).forEach(command::addSubcommand);
        HelpText.install(command);
        return command;
    }

    /** Rewrites {@code help cluster add} as {@code cluster add --help}. */
    private static String[] withHelpAsOption(String... args) {
        if (args.length == 0 || !args[0].equals("help")) {
            return args;
        }
        Stream<String> command = Stream.of(args).skip(1).takeWhile(word -> !word.startsWith("-"));
        return Stream.concat(command, Stream.of("--help")).toArray(String[]::new);
    }

    private static int execute(String... args) {
        CommandLine command = commandLine(args.length == 0 ? "" : args[0]);
        command.setExpandAtFiles(false); // an argument such as @name is text, not a file with more arguments
        command.setCaseInsensitiveEnumValuesAllowed(true);
        command.setParameterExceptionHandler((e, line) -> reportWrongUsage(e, e.getCommandLine()));
        command.setExecutionExceptionHandler(
                (e, line, parsed) -> e instanceof WrongUsage ? reportWrongUsage(e, line) : failed(e));
        if (args.length == 0) {
            command.usage(System.err);
            return ExitCode.USAGE;
        }
        return command.execute(args);
    }

    private static int reportWrongUsage(Exception e, CommandLine command) {
        List<String> similar =
                e instanceof UnmatchedArgumentException unmatched ? unmatched.getSuggestions() : List.of();
        String suggestion = similar.isEmpty() ? "" : ": did you mean " + String.join(" or ", similar) + "?";
        String help = " (see " + command.getCommandSpec().qualifiedName() + " --help)";
        System.err.println("raft: " + oneLine(String.valueOf(e.getMessage())) + suggestion + help);
        return ExitCode.USAGE;
    }

    /** Returns the command with this name, or all commands if there is none. picocli is slow to set up each command. */
    private static List<Class<?>> commands(String name) {
        List<Class<?>> all = new ArrayList<>(CommandGroup.builtInCommands());
        if (commandsNamed(name, all).isEmpty()) {
            ServiceLoader.load(Subcommand.class).stream().forEach(added -> all.add(added.type()));
        }
        List<Class<?>> found = commandsNamed(name, all);
        return found.isEmpty() ? all : found;
    }

    private static List<Class<?>> commandsNamed(String name, List<Class<?>> commands) {
        return commands.stream()
                .filter(command -> {
                    Command annotation = command.getAnnotation(Command.class);
                    return annotation != null && annotation.name().equals(name);
                })
                .toList();
    }

    /** Reports why a command did not complete; returns the exit code. */
    public static int failed(Throwable e) {
        if (e instanceof LimitReached || e instanceof OutputException) {
            System.err.println("raft: " + e.getMessage());
            return e instanceof LimitReached ? ExitCode.UNDECIDED : ExitCode.FAULT;
        }
        if (e instanceof IOException || e instanceof UncheckedIOException || e instanceof IllegalArgumentException) {
            System.err.println("raft: " + oneLine(SpecFolder.withOriginalPaths(ErrorText.message(e))));
            return ExitCode.USAGE;
        }
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof SpecTree.Unreadable || cause instanceof UntranslatableException) {
                // An error in an edited spec, which another thread has found.
                return failed(cause);
            }
            if (cause instanceof NotEvaluated edit) {
                System.err.println("raft: undecided: " + oneLine(edit.reason()));
                return ExitCode.UNDECIDED;
            }
            if (cause instanceof StackOverflowError && isInFormula(cause)) {
                System.err.println(
                        "raft: no verdict, out of stack space: simplify a deeply nested formula, or increase the stack, as in RAFT_JAVA_OPTS=-Xss64m");
                return ExitCode.UNDECIDED;
            }
            if (cause instanceof OutOfMemoryError) {
                System.err.println("raft: no verdict, out of memory (" + cause.getMessage()
                        + "): increase the heap, as in RAFT_JAVA_OPTS=-Xmx4g");
                return ExitCode.UNDECIDED;
            }
        }
        System.err.println("raft: internal error, please report it:");
        e.printStackTrace();
        return ExitCode.FAULT;
    }

    /** Whether an error was thrown in code that recurses over TLA+ expressions. */
    private static boolean isInFormula(Throwable error) {
        return Stream.of(error.getStackTrace())
                .anyMatch(frame -> frame.getClassName().matches("(tla2sany|tlc2|dev\\.checkedraft\\.spec)\\..*"));
    }

    private static String oneLine(String text) {
        return PrintableText.of(text.replaceAll("[\\s\\p{Cntrl}]+", " "));
    }

    /** The version in the jar's manifest. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            Package jar = Main.class.getPackage();
            String version = jar == null ? null : jar.getImplementationVersion();
            return new String[] {"Checked Raft " + (version == null ? "(not from a jar)" : version)};
        }
    }
}
