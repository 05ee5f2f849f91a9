package dev.checkedraft.conform;

import dev.checkedraft.conform.generate.PortSteps;
import dev.checkedraft.conform.generate.RandomRun;
import dev.checkedraft.drive.Level;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.JavaPort;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.PortLines;
import dev.checkedraft.port.PortProcess;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.Setup;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Shared by tests of the porting kit: the locations of its files, and how to run Python and JavaScript. */
public final class PortingKit {
    /** The folder trace-validation. Maven runs the tests there; others have to set the property. */
    static final Path MODULE = Path.of(System.getProperty("kit.module", "")).toAbsolutePath();

    /** Real-world bugs, as edits of the Python port. */
    static final Path BUGS_IN_USE = MODULE.resolve("../tools/tester/src/test/resources/bugs-in-use.json");

    static final Path PYTHON_PORT = MODULE.resolve("ports/python/raft.py");
    static final Path RUN_VECTORS = MODULE.resolve("ports/python/run_vectors.py");
    static final Path ADAPTER = MODULE.resolve("ports/python/adapter.py");
    static final Path VECTORS = MODULE.resolve("vectors");
    static final Path WRITING = MODULE.resolveSibling("docs/WRITE-A-PORT.md");
    static final Path TRANSCRIPT = MODULE.resolve("ports/transcript.in");
    /** The table of the bugs that are injected into the Python port. */
    static final Path BROKEN = MODULE.resolve("../tools/tester/src/test/resources/broken-python.txt");

    static final Path SCHEMA = MODULE.resolve("port.schema.json");

    /** Long enough even on a busy machine. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    /** The languages of the example ports. */
    enum Language {
        PYTHON("python", "raft.py"),
        JAVASCRIPT("javascript", "raft.mjs");

        final Path folder;
        final Path port;
        /** The port that also supports members and options. */
        final Path extras;
        /** See {@link Interpreter}. */
        final Path host;

        Language(String folder, String port) {
            this.folder = MODULE.resolve("ports").resolve(folder);
            this.port = this.folder.resolve(port);
            this.extras = this.folder.resolve(port.replace("raft", "extras"));
            this.host =
                    MODULE.resolve("../tools/tester/src/test/resources/ports").resolve(port.replace("raft", "host"));
        }

        boolean isHere() {
            return !(this == PYTHON ? PortingKit.PYTHON : NODE).isEmpty();
        }

        /** A command that runs a program. */
        List<String> command(Path program) {
            return this == PYTHON ? python(program) : List.of(NODE, program.toString());
        }
    }

    /** A textual change of the port. */
    record Edit(String find, String replace) {}

    /**
     * A common mistake in implementations of Raft, injected into a port.
     *
     * @param vectors whether the vectors find it, too. They cannot find most bugs that depend on randomness or long
     *     runs
     * @param with the options that must be enabled to find it; empty if it is in the core algorithm
     */
    record Bug(String id, String about, boolean example, boolean vectors, Set<Extra> with, List<Edit> edits) {
        /** The file of the port that has the bug. */
        Path port(Language language) {
            return with.isEmpty() ? language.port : language.extras;
        }

        @Override
        public String toString() {
            return id;
        }
    }

    private PortingKit() {}

    /**
     * The Python interpreter itself, not a wrapper script, which may take longer than the program that it runs; empty
     * if there is none.
     */
    static final String PYTHON = interpreter("python3", "-c", "import sys; print(sys.executable)");

    private static final String NODE = interpreter("node", "-e", "console.log(process.execPath)");

    private static String interpreter(String... command) {
        try {
            Output output = run(List.of(command));
            return output.code() == 0 ? output.lines().get(0) : "";
        } catch (IOException e) {
            return "";
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    public static boolean hasPython() {
        return !PYTHON.isEmpty();
    }

    static List<Bug> bugs(Language language) throws IOException, ProtocolException {
        return bugs(language.folder.resolve("broken.json"));
    }

    static List<Bug> bugs(Path file) throws IOException, ProtocolException {
        List<Bug> bugs = new ArrayList<>();
        Object json = PortJson.read(Files.readString(file));
        for (Object each : (List<?>) json) {
            JsonFields bug = JsonFields.of(each, "bug");
            List<Edit> edits = new ArrayList<>();
            for (JsonFields edit : bug.objects("edits")) {
                edits.add(new Edit(edit.string("find"), edit.string("replace")));
            }
            List<String> with = new ArrayList<>();
            if (((Map<?, ?>) each).get("with") instanceof List<?> named) {
                named.forEach(name -> with.add(String.valueOf(name)));
            }
            String about = (with.isEmpty() ? "" : String.join(", ", with) + ": ") + bug.string("about");
            bugs.add(new Bug(
                    bug.string("id"), about, bug.isTrue("example"), bug.isTrue("vectors"), Extra.named(with), edits));
        }
        return bugs;
    }

    /** Writes a port with a bug injected. */
    static Path broken(Language language, Bug bug, Path folder) throws IOException {
        Path port = bug.port(language);
        String text = Files.readString(port);
        for (Edit edit : bug.edits()) {
            int at = text.indexOf(edit.find());
            if (at < 0 || text.indexOf(edit.find(), at + 1) >= 0) {
                throw new AssertionError(bug.id() + ": not once in " + port + ": " + edit.find());
            }
            text = text.replace(edit.find(), edit.replace());
        }
        if (!port.equals(language.port)) {
            // The file with the options imports the port.
            Files.copy(language.port, folder.resolve(language.port.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
        return Files.writeString(folder.resolve(bug.id() + "-" + port.getFileName()), text);
    }

    static ConformOptions options(int nodes, int runs, Level level) {
        return ConformOptions.DEFAULT
                .withNodes(nodes)
                .withRuns(runs, ConformOptions.DEFAULT.steps())
                .withLevel(level)
                .withPatience(PATIENCE, ConformOptions.DEFAULT.shrinking())
                .withWorkers(2);
    }

    /** Tests a command like {@code raft conform}. */
    static ConformReport check(List<String> command, ConformOptions options) throws InterruptedException {
        return new Conformance(() -> PortProcess.start(command), options).check(totals -> {});
    }

    /** Replays a schedule like {@code raft conform --replay}. */
    static ConformReport replay(List<String> command, ConformOptions options, Schedule schedule)
            throws InterruptedException {
        return new Conformance(() -> PortProcess.start(command), options).replay(schedule);
    }

    /**
     * A command that runs a Python program. With {@code -S}, Python ignores installed packages and starts in half the
     * time.
     */
    public static List<String> python(Path program, String... arguments) {
        return Stream.concat(Stream.of(PYTHON, "-S", program.toString()), Stream.of(arguments))
                .toList();
    }

    /** The Java core as a port, in this JVM. */
    static Pipe.Launcher inProcess() {
        return PortLines.pipes(JavaPort::new);
    }

    /** A cluster of a port with these options. */
    static TestCluster cluster(Pipe.Launcher launcher, Set<Extra> with) {
        return TestCluster.ofPort(
                launcher,
                ConformOptions.DEFAULT.withPatience(PATIENCE, PATIENCE).withExtras(with));
    }

    /** Executes 200 random steps, with the number of the run as their seed. */
    static RunResult randomRun(TestCluster cluster, int run, boolean probes) throws InterruptedException {
        Setup setup = new RandomRun(ConformOptions.DEFAULT.withSeed(0).forGenerators(), run).portSetup();
        Scheduler steps = its -> {
            if (probes) {
                its.checkInvalidInputs();
            }
            new PortSteps(run, setup, 200).decide(its);
        };
        return cluster.execute(setup, steps, () -> false, false);
    }

    static Setup threeNodes() {
        return Setup.of(3, 1);
    }

    /** The exit code of a command, and the lines that it wrote to stdout and stderr. */
    record Output(int code, List<String> lines) {}

    static Output run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        List<String> lines = new ArrayList<>();
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            String line;
            while ((line = out.readLine()) != null) {
                lines.add(line);
            }
        }
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError("not finished after 60 seconds: " + command);
        }
        return new Output(process.exitValue(), lines);
    }
}
