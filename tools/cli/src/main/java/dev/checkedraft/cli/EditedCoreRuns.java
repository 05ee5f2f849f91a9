package dev.checkedraft.cli;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ShellCommand;
import dev.checkedraft.report.verify.CheckedRun;
import dev.checkedraft.report.verify.CheckedRun.Failure;
import dev.checkedraft.report.verify.CheckedRuns;
import dev.checkedraft.report.verify.FailingRun;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.ScheduleFile;
import dev.checkedraft.sim.RunChecksum;
import dev.checkedraft.sim.Transcript;
import dev.checkedraft.sim.search.RunPart;
import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.Folders;
import dev.checkedraft.spec.proof.code.CoreSources;
import dev.checkedraft.spec.proof.code.Javac;
import dev.checkedraft.text.PrintableText;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Compiles a user's copy of the core, runs it in the simulator, and validates the runs against a spec. This happens in
 * another JVM, with this class as its main class, where the copy and the spec shadow the built-in ones on the class path.
 *
 * @param core the folder with the sources
 * @param spec the folder with the modules; null for the built-in ones
 */
record EditedCoreRuns(Path core, @Nullable Path spec) {
    /** The workloads of {@code raft verify} that together call every method of the core. */
    private static final List<RunPart> PARTS = List.of(RunPart.FAULTS, RunPart.MEMBERS, RunPart.SNAPSHOTS);

    private static final int RUNS = 200;

    /** Added to the other JVM's exit code, to tell a verdict from a JVM that was killed or did not start. */
    private static final int EXIT_OFFSET = 10;

    private static final String SEARCH = "search";
    private static final String REPLAY = "replay";

    /**
     * Runs random schedules, and prints the shrunk schedule of a failing run. Returns whether a run failed.
     *
     * @param command the command that runs a schedule with the same sources and spec, without the file's name
     */
    boolean findsBug(String command) throws IOException, InterruptedException {
        return inOtherJvm(SEARCH, command) == ExitCode.FAILED;
    }

    /** Runs a saved schedule, prints its steps and the verdict, and returns the exit code. */
    int replay(Path schedule) throws IOException, InterruptedException {
        return inOtherJvm(REPLAY, schedule.toString());
    }

    private int inOtherJvm(String... arguments) throws IOException, InterruptedException {
        Path classes = Cleanup.temporaryDirectory("core");
        Javac.compile(core, classes);
        List<String> missing = missingClasses(classes);
        if (!missing.isEmpty()) {
            String problem = core + ": expected all public classes of dev.checkedraft.core, found no "
                    + String.join(", ", missing)
                    + ": give --core a whole copy of that package, without renaming it or its classes";
            System.err.println("raft: " + PrintableText.of(problem));
            return ExitCode.USAGE;
        }
        Path edited = spec;
        if (edited != null) {
            Path modules = Files.createDirectories(classes.resolve("dev/checkedraft/spec/tla"));
            for (Path file : Folders.list(edited, one -> one.toString().endsWith(".tla") && Files.isRegularFile(one))) {
                Files.copy(file, modules.resolve(edited.relativize(file)));
            }
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes + File.pathSeparator + System.getProperty("java.class.path", ""),
                EditedCoreRuns.class.getName()));
        command.addAll(List.of(arguments));
        Process runs = new ProcessBuilder(command).redirectErrorStream(true).start();
        Cleanup.watch(runs);
        runs.getInputStream().transferTo(System.out);
        System.out.flush();
        int exit = runs.waitFor() - EXIT_OFFSET;
        return exit >= ExitCode.OK && exit <= ExitCode.UNDECIDED ? exit : ExitCode.UNDECIDED;
    }

    /** The core's public classes that the user's copy lacks. The simulator would silently use the built-in ones instead. */
    private static List<String> missingClasses(Path classes) throws IOException {
        List<String> missing = new ArrayList<>();
        try (Stream<Path> files = Files.walk(CoreSources.extractCore())) {
            for (Path source : files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .toList()) {
                String name = String.valueOf(source.getFileName()).replace(".java", "");
                if (Files.readString(source).contains("\npublic ")
                        && !Files.exists(classes.resolve("dev/checkedraft/core/" + name + ".class"))) {
                    missing.add(name);
                }
            }
        }
        return missing;
    }

    /** Runs in the other JVM. */
    public static void main(String[] args) {
        int exit;
        try {
            exit = args[0].equals(SEARCH) ? search(args[1]) : judge(ScheduleFile.load(Path.of(args[1])));
        } catch (IOException | IllegalArgumentException e) {
            System.out.println("raft: " + e.getMessage());
            exit = ExitCode.USAGE;
        } catch (Throwable e) {
            System.out.println("These sources could not be run in the simulator: " + e);
            exit = ExitCode.UNDECIDED;
        }
        System.exit(EXIT_OFFSET + exit);
    }

    private static int search(String command) throws IOException, InterruptedException {
        for (RunPart part : PARTS) {
            Collection<CheckedRun> failed =
                    CheckedRuns.run(part, 1, RUNS, 0, done -> {}).failed().values();
            if (!failed.isEmpty()) {
                FailingRun run = FailingRun.of(failed.iterator().next(), Path.of(""), "raft prove");
                System.out.println("A run of these sources on the JVM shows a bug:");
                System.out.println(
                        run.text(command + " " + ShellCommand.quoted(run.file().toString())));
                return ExitCode.FAILED;
            }
        }
        System.out.println(RUNS * PARTS.size()
                + " random runs of these sources found no bug. A bug may need more servers, terms or"
                + " entries. If the code is correct, see docs/PROVER.md for what the prover supports.");
        return ExitCode.OK;
    }

    private static int judge(ScheduleFile file) {
        Schedule schedule = file.schedule();
        CheckedRun run = CheckedRun.of(schedule);
        Failure failure = run.failure();
        System.out.print(Transcript.of(schedule));
        FailingRun.explanation(run).lines().forEach(System.out::println);
        System.out.println(failure == null ? "passed: the spec allows every step" : "FAILED: " + failure.what());
        String doubt = RunChecksum.doubt(file);
        if (doubt != null) {
            System.out.println(doubt);
        }
        int code = failure != null ? ExitCode.FAILED : doubt == null ? ExitCode.OK : ExitCode.UNDECIDED;
        return EditReport.account(code, EditReport.rootsOf(schedule.setup()));
    }
}
