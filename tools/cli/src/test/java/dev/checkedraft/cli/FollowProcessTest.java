package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.delivery.Delivery;
import dev.checkedraft.delivery.Delivery.Kind;
import dev.checkedraft.delivery.Delivery.Layout;
import dev.checkedraft.delivery.Delivery.Step;
import dev.checkedraft.delivery.PlainValidation;
import dev.checkedraft.delivery.PlainValidation.Result;
import dev.checkedraft.delivery.SampleTrace;
import dev.checkedraft.delivery.WritingServer;
import dev.checkedraft.spec.manifest.Cleanup;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterTry;
import net.jqwik.api.lifecycle.BeforeTry;
import tools.jackson.databind.JsonNode;

/** Checks {@code validate --follow} as a process that a signal stops, against plain validation of what was written. */
@Tag("real-time") // processes, signals and polling
class FollowProcessTest {
    private static final List<String> RIGHT = SampleTrace.correct(9, 300);
    private static final Map<String, Integer> EXIT_CODES =
            Map.of("accepted", 0, "diverged", 1, "unsafe", 1, "unreadable", 2, "undecided", 3);

    /** Long enough for a validator to poll and catch up, on a busy machine. */
    private static final long CATCH_UP_MILLIS = 1000;

    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    /** What a trace needs, beyond the precompiled Raft.tla. Each of these loads a spec only once the trace calls for it. */
    enum Need {
        EXPLANATION,
        ANY_RAFT,
        EDITED_ACTION,
        NEW_ACTION
    }

    private Path scratch;
    private Path data;
    private Process raft;
    private BufferedReader out;

    @BeforeTry
    void createDirectories() throws IOException {
        scratch = Cleanup.temporaryDirectory("follow");
        data = Files.createDirectory(scratch.resolve("data"));
    }

    @AfterTry
    void cleanUp() {
        if (raft != null) {
            raft.destroyForcibly();
        }
        Cleanup.delete(scratch);
    }

    @Provide
    Arbitrary<SampleTrace> traces() {
        return SampleTrace.any();
    }

    @Provide
    Arbitrary<Delivery> deliveries() {
        return Delivery.any();
    }

    @Provide
    Arbitrary<String> signals() {
        return Arbitraries.of("TERM", "HUP");
    }

    private void start(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "validate",
                "--follow",
                "--format=json"));
        command.addAll(arguments);
        raft = new ProcessBuilder(command)
                .redirectError(scratch.resolve("stderr").toFile())
                .start();
        out = raft.inputReader(StandardCharsets.UTF_8);
    }

    /** Follows a file, and returns once the process handles signals. The verdict on a short trace in its input shows that. */
    private void follow(Path file, String... options) throws IOException {
        start(Stream.concat(Stream.of(options), Stream.of("-", file.toString())).toList());
        try (OutputStream in = raft.getOutputStream()) {
            in.write((RIGHT.get(0) + "\n" + RIGHT.get(1) + "\n").getBytes(StandardCharsets.UTF_8));
        }
        assertEquals("accepted", nextReport().path("verdict").asString());
    }

    private JsonNode nextReport() throws IOException {
        String line = assertTimeoutPreemptively(
                MAX_WAIT, out::readLine, "expected a report. Do not run this test under nohup, which disables HUP");
        assertNotNull(line, Files.readString(scratch.resolve("stderr")));
        return PlainValidation.parse(line);
    }

    /** The report that the process prints last. Its exit code must be that of the verdict. */
    private JsonNode lastReport() throws IOException, InterruptedException {
        JsonNode report = nextReport();
        assertTrue(raft.waitFor(MAX_WAIT.toSeconds(), TimeUnit.SECONDS));
        assertEquals(EXIT_CODES.get(report.path("verdict").asString()), raft.exitValue(), report::toString);
        return report;
    }

    private JsonNode stop(String signal) throws IOException, InterruptedException {
        if (raft.isAlive()) {
            new ProcessBuilder("sh", "-c", "kill -" + signal + " " + raft.pid())
                    .start()
                    .waitFor();
        }
        return lastReport();
    }

    private void deliver(List<Step> steps, WritingServer server) throws IOException, InterruptedException {
        for (Step step : steps) {
            if (!raft.isAlive()) {
                return;
            }
            server.take(step);
            if (step.kind() == Kind.READ || step.kind() == Kind.POLL) {
                raft.waitFor(CATCH_UP_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    @Property(tries = 15, shrinking = ShrinkingMode.OFF)
    void followedTrace(
            @ForAll("traces") SampleTrace sample,
            @ForAll("deliveries") Delivery delivery,
            @ForAll("signals") String signal)
            throws IOException, InterruptedException {
        WritingServer server = new WritingServer(data, delivery.layout(), sample.lines());
        follow(server.first());
        deliver(delivery.steps(), server);
        new PlainValidation(scratch).assertAgreesWhileWriting(stop(signal), server);
    }

    /** The signal follows the last write at once, so the decisive event is checked after it. */
    @Property(shrinking = ShrinkingMode.OFF)
    void backlogAtTheSignal(@ForAll Need need, @ForAll Layout layout) throws IOException, InterruptedException {
        List<String> trace = new ArrayList<>(List.of(
                "{\"format\":\"checked-raft-trace\",\"version\":2,\"servers\":[\"n1\",\"n2\",\"n3\"]}",
                "{\"event\":\"StartElection\",\"node\":\"n1\"}"));
        String[] options = {};
        switch (need) {
            case EXPLANATION -> trace.add(SampleTrace.IMPOSSIBLE);
            case ANY_RAFT -> trace.add("{\"event\":\"StepDown\",\"node\":\"n1\"}");
            case EDITED_ACTION, NEW_ACTION -> {
                options = new String[] {"--strict", "--spec", editedSpec(need).toString()};
                trace.add(need == Need.NEW_ACTION ? "{\"event\":\"Idle\",\"node\":\"n1\"}" : SampleTrace.IMPOSSIBLE);
            }
        }
        WritingServer server = new WritingServer(data, layout, trace);
        follow(server.first(), options);
        deliver(
                List.of(
                        new Step(Kind.WRITE_LINES, 2),
                        new Step(Kind.ROTATE, 1),
                        new Step(Kind.READ, 1),
                        new Step(Kind.WRITE_LINES, 1)),
                server);
        JsonNode report = stop("TERM");
        boolean isRight = need == Need.ANY_RAFT || need == Need.NEW_ACTION;
        assertEquals(
                isRight ? "accepted" : "diverged", new PlainValidation(scratch, options).assertAgrees(report, server));
        assertEquals(need == Need.ANY_RAFT, report.path("evidence").has("choices"));
    }

    private Path editedSpec(Need need) throws IOException {
        Path spec = Files.createDirectory(scratch.resolve("spec"));
        try (Stream<Path> modules = Files.list(Path.of("../spec"))) {
            for (Path module :
                    modules.filter(file -> file.toString().endsWith(".tla")).toList()) {
                Files.copy(module, spec.resolve(module.getFileName()));
            }
        }
        String text = Files.readString(spec.resolve("Raft.tla"));
        String edited = need == Need.NEW_ACTION
                ? text.replace(
                        "\nNext ==", "\nIdle(i) == UNCHANGED vars\n\nNext ==\n    \\/ \\E i \\in Server : Idle(i)")
                : text.replace("\nRestart(i) ==", "\nRestart(i) ==\n    /\\ currentTerm[i] < 1000");
        assertTrue(!edited.equals(text));
        Files.writeString(spec.resolve("Raft.tla"), edited);
        return spec;
    }

    @Example
    void divergenceEndsTheProcessWithoutASignal() throws IOException, InterruptedException {
        Path file = Files.write(data.resolve("t.ndjson"), RIGHT);
        follow(file);
        Files.writeString(file, SampleTrace.IMPOSSIBLE + "\n", StandardOpenOption.APPEND);
        assertEquals(RIGHT.size() + 1, lastReport().path("line").asInt());
    }

    @Example
    void signalEndsAPipeWhoseWriterGoesOnSlowly() throws IOException, InterruptedException {
        Path pipe = data.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        follow(pipe);
        Process writer = new ProcessBuilder(
                        "sh", "-c", "{ echo \"$0\"; while echo; do sleep 0.2; done; } >pipe", RIGHT.get(0))
                .directory(data.toFile())
                .start();
        try {
            assertEquals(
                    "stopped while more input was arriving",
                    stop("TERM").path("limit").asString());
        } finally {
            writer.destroyForcibly();
        }
    }

    /** The trace of n3 stays silent after its last event, which must not hold up the others. */
    @Example
    void mergesTracesThatAreWrittenInAnyOrder() throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("--merge"));
        for (int k = 1; k <= 3; k++) {
            arguments.add(Files.createFile(data.resolve(k + ".ndjson")).toString());
        }
        start(arguments);
        for (int k = 3; k >= 1; k--) {
            String node = "\"node\":\"n" + k + "\"";
            Stream<String> own = RIGHT.stream().filter(line -> line.contains(node));
            Files.write(
                    Path.of(arguments.get(k)),
                    Stream.concat(RIGHT.stream().limit(1), own).toList(),
                    StandardOpenOption.APPEND);
            assertTrue(!raft.waitFor(CATCH_UP_MILLIS, TimeUnit.MILLISECONDS));
        }
        Files.writeString(Path.of(arguments.get(2)), SampleTrace.IMPOSSIBLE + "\n", StandardOpenOption.APPEND);
        Result result = Result.of(lastReport());
        assertEquals("diverged", result.verdict());
        assertEquals(Files.readAllLines(Path.of(arguments.get(2))).size(), result.line());
    }
}
