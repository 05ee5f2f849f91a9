package dev.checkedraft.examples;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.conform.PortingKit;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.TraceValidator;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests an example's log converter, adapter.py, by validating the trace that it produces. */
abstract class AdapterTest {
    static final ValidatorOptions ANY = ValidatorOptions.DEFAULT.anyRaft();

    final Path sample;
    private final Path adapter;

    @TempDir
    Path dir;

    AdapterTest(String example) {
        sample = Path.of("examples", example, "sample.ndjson");
        adapter = Path.of("examples", example, "adapter.py");
    }

    @BeforeAll
    static void assumePython() {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
    }

    /** Converts a log to the file "trace", and returns the adapter's standard error. */
    final String adapt(Path log) throws IOException, InterruptedException {
        return adapt(log, dir.resolve("trace"), "--lines");
    }

    final String adapt(Path log, Path out, String option) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(PortingKit.python(adapter, option, log.toString(), out.toString())).start();
        String text = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return text;
    }

    @Test
    void logIsReadFromAPipe() throws IOException, InterruptedException {
        adapt(sample);
        Path piped = dir.resolve("piped");
        Process process = new ProcessBuilder(PortingKit.python(adapter, "/dev/stdin", piped.toString())).start();
        try (OutputStream in = process.getOutputStream()) {
            Files.copy(sample, in);
        }
        assertEquals(0, process.waitFor());
        assertEquals(Files.readString(dir.resolve("trace")), Files.readString(piped));
    }

    /** The adapter must report any damage in one line, without a stack trace. */
    @Test
    void damagedLogIsReportedInOneLine() throws IOException, InterruptedException {
        for (long seed = 1; seed <= 12; seed++) {
            Random random = new Random(seed);
            byte[] log = Files.readAllBytes(sample);
            for (int k = 0; k < 3; k++) {
                log[random.nextInt(log.length)] = (byte) "0123456789-\"{}[]:,\n ".charAt(random.nextInt(20));
            }
            String output = adapt(Files.write(dir.resolve("log"), log));
            assertEquals(1, output.lines().count(), "seed " + seed + ": " + output);
        }
    }

    /** How loggers and collectors write a line of the log. The last line may lack its end, as while the log is written. */
    enum Collector {
        TEXT_BEFORE_OBJECT("[INFO] 2026-12-22 %s"),
        OTHER_LINES_BETWEEN("starting {3 servers}\n%s\n{\"level\":\"info\",\"event\":\"elected\"}"),
        DOCKER("{\"log\":%s,\"stream\":\"stdout\"}"),
        FILEBEAT("{\"event\":{\"dataset\":\"raft\"},\"message\":%s}\n{\"message\":\"starting\"}"),
        JOURNAL("{\"MESSAGE\":%s,\"_PID\":\"7\"}\n{\"MESSAGE\":\"starting\"}"),
        JOURNAL_OF_BYTES("{\"MESSAGE\":%s}");

        private final String form;

        Collector(String form) {
            this.form = form;
        }

        String write(String line) {
            return form.replace(
                    "%s",
                    switch (this) {
                        case TEXT_BEFORE_OBJECT, OTHER_LINES_BETWEEN -> line;
                        case JOURNAL_OF_BYTES -> Arrays.toString(line.getBytes(StandardCharsets.UTF_8));
                        default -> PortJson.write(line);
                    });
        }
    }

    @ParameterizedTest
    @EnumSource
    void logOfCollectorGivesSameTrace(Collector collector) throws IOException, InterruptedException {
        String output = adapt(sample);
        byte[] trace = Files.readAllBytes(dir.resolve("trace"));
        List<String> log =
                Files.readAllLines(sample).stream().map(collector::write).toList();
        assertEquals(output, adapt(Files.write(dir.resolve("log"), log)));
        assertArrayEquals(trace, Files.readAllBytes(dir.resolve("trace")));
    }

    /** Docker splits long lines, and the parts of standard output and standard error may alternate. */
    @Test
    void partsOfTwoStreamsAreJoined() throws IOException, InterruptedException {
        String output = adapt(sample);
        List<String> log = new ArrayList<>();
        for (String line : Files.readAllLines(sample)) {
            log.add(PortJson.write(Map.of("log", line.substring(0, 40), "stream", "stdout")));
            log.add(PortJson.write(Map.of("log", "{\"level\":\"info\"}\n", "stream", "stderr")));
            log.add(PortJson.write(Map.of("log", line.substring(40) + "\n", "stream", "stdout")));
        }
        assertEquals(output, adapt(Files.write(dir.resolve("log"), log)));
    }

    /** What stands in the tenth line instead of its event, and the message about it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"MESSAGE":null}              | journalctl has left out a long message: call it with --all
        {"MESSAGE":["a","b"]}         | expected "MESSAGE", a text, found ["a", "b"]
        {"log":"{\\"event\\":{\\"na"}   | expected a JSON object, found one that is truncated or damaged: {"event":{"na
        [INFO] {"event":{"name":"Rea  | expected a JSON object, found one that is truncated or damaged: [INFO] {"event":{"name":"Rea
        {"event":{"name":"Ready"}}    | expected "tag":"trace" beside the event
        [                             | expected a JSON object, found an array: jq -c '.[]' writes its elements as lines
        {"event":{}} {"event":{}}     | expected a JSON object, found several on one line: jq -c . writes one per line
        {                             | expected a JSON object, found one that continues on the next line: jq -c . writes one per line
        """)
    void eventIsNeverDroppedSilently(String line, String problem) throws IOException, InterruptedException {
        List<String> lines = Files.readAllLines(sample);
        lines.set(9, line);
        Path log = Files.write(dir.resolve("log"), lines);
        assertEquals(log + ":10: " + problem + "\n", adapt(log));
        Path cut = Files.write(dir.resolve("cut"), lines.subList(0, 10));
        assertEquals(cut + ":10: " + problem + "\n", adapt(cut));
    }

    @Test
    void secondRunIsRefused() throws IOException, InterruptedException {
        List<String> lines = Files.readAllLines(sample);
        int first = lines.size();
        lines.addAll(List.copyOf(lines));
        Path twice = Files.write(dir.resolve("twice"), lines);
        assertEquals(
                twice + ":" + (first + 1) + ": a second run begins here: the adapter needs a file for each\n",
                adapt(twice));
    }

    final Verdict validate() throws IOException {
        try (TraceReader reader = TraceReader.open(dir.resolve("trace"))) {
            return TraceValidator.validate(reader, ANY);
        }
    }

    /**
     * Puts a wrong value into a line of the sample, and checks where the trace diverges.
     *
     * @param source the line of the log from which the divergent event must come
     */
    final void checkWrongValue(int line, String right, String wrong, int source)
            throws IOException, InterruptedException {
        List<String> lines = Files.readAllLines(sample);
        assertTrue(lines.get(line - 1).contains(right), lines.get(line - 1));
        lines.set(line - 1, lines.get(line - 1).replace(right, wrong));
        adapt(Files.write(dir.resolve("log"), lines));
        Verdict.Diverged verdict = assertInstanceOf(Verdict.Diverged.class, validate());
        long diverged = verdict.divergence().where().line();
        assertTrue(
                Files.readAllLines(dir.resolve("trace.lines")).contains(diverged + " " + source),
                verdict.divergence().where() + " " + verdict.divergence().event());
    }
}
