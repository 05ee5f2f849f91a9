package dev.checkedraft.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.checkedraft.cli.CommandRun;
import dev.checkedraft.delivery.Delivery;
import dev.checkedraft.delivery.Delivery.Kind;
import dev.checkedraft.delivery.Delivery.Layout;
import dev.checkedraft.delivery.Delivery.Step;
import dev.checkedraft.delivery.PlainValidation;
import dev.checkedraft.delivery.PlainValidation.Result;
import dev.checkedraft.delivery.SampleTrace;
import dev.checkedraft.delivery.WritingServer;
import dev.checkedraft.explain.Judge;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceSource;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.lifecycle.AfterTry;
import net.jqwik.api.lifecycle.BeforeTry;
import net.jqwik.api.statistics.Statistics;
import tools.jackson.databind.JsonNode;

/**
 * Checks that how a trace arrives does not change its verdict. The server writes while the validator would wait, in the same
 * thread, so every try is deterministic. {@code FollowProcessTest} does the same with processes and signals.
 */
class DeliveryTest {
    private static final Judge JUDGE = new Judge(ValidatorOptions.DEFAULT.anyRaft(), Acceptance.NOTHING, false);

    private Path scratch;
    private Path data;
    private PlainValidation plain;
    private FollowedTrace followed;

    @BeforeTry
    void createDirectories() throws IOException {
        scratch = Cleanup.temporaryDirectory("delivery");
        data = Files.createDirectory(scratch.resolve("data"));
        plain = new PlainValidation(scratch);
    }

    @AfterTry
    void deleteDirectories() {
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
    Arbitrary<Delivery> inParts() {
        return Delivery.any().filter(delivery -> delivery.layout() != Layout.LOG);
    }

    @Property(tries = 240)
    void followedTrace(@ForAll("traces") SampleTrace sample, @ForAll("deliveries") Delivery delivery)
            throws IOException {
        WritingServer server = new WritingServer(data, delivery.layout(), sample.lines());
        Iterator<Step> steps = delivery.steps().iterator();
        followed = new FollowedTrace(server.first(), () -> takeStepsUntilRead(steps, server));
        try (FollowedTrace source = followed) {
            TraceReport report = new RunValidation(List.of(source), JUDGE, Set.of()).reportLive();
            String outcome = plain.assertAgrees(PlainValidation.parse(report.json()), server);
            Statistics.collect(outcome);
            Statistics.coverage(coverage -> Stream.of("accepted", "diverged", "half a line", "lost lines")
                    .forEach(each -> coverage.check(each).count(count -> count > 0)));
        }
    }

    private void takeStepsUntilRead(Iterator<Step> steps, WritingServer server) {
        try {
            while (steps.hasNext()) {
                Step step = steps.next();
                server.take(step);
                if (step.kind() == Kind.POLL) {
                    followed.poll();
                } else if (step.kind() == Kind.READ) {
                    return;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        followed.stop();
    }

    /** A reader that searched the line backwards byte by byte would not finish. */
    @Example
    void nodesPartThatEndsWithAnEndlessLine() throws IOException {
        assertRejectsUnendedLine(60 << 20);
    }

    @Example
    void nodesPartThatEndsWithALineJustOverTheLimit() throws IOException {
        assertRejectsUnendedLine(TraceLimits.DEFAULT.lineBytes() + 100);
    }

    private void assertRejectsUnendedLine(int length) throws IOException {
        WritingServer server = new WritingServer(
                data, Layout.NODE, SampleTrace.any().sample().lines().subList(0, 1));
        server.take(new Step(Kind.WRITE_LINES, 1));
        try (RandomAccessFile part = new RandomAccessFile(server.first().toFile(), "rw")) {
            part.setLength(part.length() + length);
        }
        try (FollowedTrace source = new FollowedTrace(server.first(), () -> fail("waits for the line to end"))) {
            TraceReport report = new RunValidation(List.of(source), JUDGE, Set.of()).reportLive();
            JsonNode expected = plain.reports(server.first().toString()).get(0);
            assertEquals(TraceReport.Kind.UNREADABLE, report.kind());
            assertEquals(expected.path("problem").asString(), report.line());
        }
    }

    @Example
    void namesStandardInputAsEarlierVersionsDid() throws IOException {
        String header = SampleTrace.any().sample().lines().get(0) + "\n";
        String file = Files.writeString(data.resolve("n1.ndjson"), header).toString();
        Path xml = scratch.resolve("report.xml");
        assertEquals("-", reportedName("junk", "--junit-xml=" + xml, "-"));
        assertTrue(Files.readString(xml).contains(" name=\"-\""));
        assertEquals("standard input", reportedName(header, "-"));
        assertEquals(file + " + -", reportedName(header, "--merge", file, "-"));
    }

    private static String reportedName(String input, String... arguments) {
        String[] command = Stream.concat(Stream.of("validate", "--format=json"), Stream.of(arguments))
                .toArray(String[]::new);
        return PlainValidation.parse(CommandRun.withInput(input, command).out())
                .path("file")
                .asString();
    }

    /** Whether the user names the first part or the directory, and whatever other files are there. */
    @Property(tries = 40)
    void completeParts(@ForAll("traces") SampleTrace sample, @ForAll("inParts") Delivery delivery) throws IOException {
        WritingServer server = new WritingServer(data, delivery.layout(), sample.lines());
        for (Step step : delivery.steps()) {
            server.take(step);
        }
        server.take(new Step(Kind.WRITE_LINES, 1));
        Result expected = plain.of(server.written());
        assertEquals(
                expected,
                PlainValidation.of(plain.reports(server.first().toString()).get(0), server));
        List<JsonNode> all = plain.reports(data.toString());
        assertTrue(
                all.stream()
                        .anyMatch(report -> PlainValidation.of(report, server).equals(expected)),
                () -> expected + " is not in " + all);
    }

    /** Only {@code --fail-on unsafe} reads a pipe to its end, which a grade needs. */
    @Property(tries = 15)
    void pipe(@ForAll("traces") SampleTrace sample) throws IOException {
        String text = String.join("\n", sample.lines());
        CommandRun run = CommandRun.withInput(text, "validate", "--format=json", "--fail-on=unsafe", "-");
        assertEquals(
                new PlainValidation(scratch, "--fail-on=unsafe").of(text), Result.of(PlainValidation.parse(run.out())));
    }

    /** The stop cuts each server's trace off at another point. Plain validation would blame a message that is not sent yet. */
    @Property(tries = 30)
    void mergedTraces(
            @ForAll("traces") SampleTrace sample,
            @ForAll @Size(3) List<@IntRange(max = 20) Integer> missing,
            @ForAll boolean isComplete)
            throws IOException {
        List<String> trace = sample.lines();
        List<String> files = new ArrayList<>(List.of("--merge"));
        List<TraceSource> sources = new ArrayList<>();
        for (int k = 0; k < 3; k++) {
            String node = "\"node\":\"n" + (k + 1) + "\"";
            List<String> own = Stream.concat(
                            trace.stream().limit(1), trace.stream().filter(line -> line.contains(node)))
                    .toList();
            int written = Math.max(1, own.size() - (isComplete ? 0 : missing.get(k)));
            Path file = Files.write(data.resolve(k + ".ndjson"), own.subList(0, written));
            files.add(file.toString());
            sources.add(new FollowedTrace(file, Thread::yield));
        }
        sources.forEach(TraceSource::stop);
        JsonNode report = PlainValidation.parse(
                new RunValidation(sources, JUDGE, Set.of()).reportLive().json());
        for (TraceSource source : sources) {
            ((FollowedTrace) source).close();
        }
        JsonNode expected = plain.reports(files.toArray(String[]::new)).get(0);
        if (report.path("limit").asString().contains("waiting for another server")) {
            assertEquals("diverged", expected.path("verdict").asString());
        } else {
            assertEquals(Result.of(expected), Result.of(report));
        }
    }
}
