package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.port.Answer;
import dev.checkedraft.port.JavaPort;
import dev.checkedraft.port.PortException;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.PortLines;
import dev.checkedraft.port.PortProcess;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.TraceValidator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the transcript in WRITE-A-PORT.md and the example adapter in TEST-A-RAFT.md. */
class PortingTest {
    @TempDir
    Path folder;

    /** {@code -Draft.rewrite=true} rewrites the answers. */
    @Test
    void transcriptMatchesPythonPort() throws IOException, InterruptedException, PortException, ProtocolException {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
        StringBuilder real = new StringBuilder();
        List<String> inputs = new ArrayList<>();
        List<String> answers = new ArrayList<>();
        try (PortProcess port = PortProcess.start(PortingKit.python(PortingKit.PYTHON_PORT))) {
            String answer = "";
            for (String line : Files.readAllLines(PortingKit.WRITING)) {
                if (line.startsWith("> {")) {
                    answer = port.ask(line.substring(2), Duration.ofSeconds(30));
                    inputs.add(line.substring(2));
                    answers.add(PortJson.write(PortJson.read(answer)));
                }
                real.append(line.startsWith("< {") ? "< " + PortJson.write(PortJson.read(answer)) : line)
                        .append('\n');
            }
        }
        if (Boolean.getBoolean("raft.rewrite")) {
            Files.writeString(PortingKit.WRITING, real);
            Files.write(PortingKit.TRANSCRIPT, inputs);
            Files.write(PortingKit.TRANSCRIPT.resolveSibling("transcript.out"), answers);
        }
        assertEquals(real.toString(), Files.readString(PortingKit.WRITING));
        assertEquals(inputs, Files.readAllLines(PortingKit.TRANSCRIPT));
        assertEquals(answers, Files.readAllLines(PortingKit.TRANSCRIPT.resolveSibling("transcript.out")));
        assertTrue(inputs.size() >= 8, inputs::toString);
    }

    @Test
    void transcriptMatchesJavaCore() throws IOException, ProtocolException {
        PortLines port = new PortLines(JavaPort::new);
        Answer answer = null;
        List<String> servers = List.of("n1", "n2", "n3");
        for (String line : Files.readAllLines(PortingKit.WRITING)) {
            if (line.startsWith("> {")) {
                answer = Answer.read(port.answer(line.substring(2)), servers);
            } else if (line.startsWith("< {") && answer != null) {
                Answer python = Answer.read(line.substring(2), servers);
                assertEquals(python.state(), answer.state(), line);
                assertEquals(python.persist(), answer.persist(), line);
                assertEquals(python.error() == null, answer.error() == null, line);
            }
        }
    }

    @Test
    void specAcceptsTracesOfAdapter() throws IOException, InterruptedException {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
        assertTrue(validate(adapted("")) instanceof Verdict.Accepted);
    }

    @Test
    void specRejectsEditedLogs() throws IOException, InterruptedException {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
        assertTrue(validate(adapted("/reply=0/reply=1/")) instanceof Verdict.Diverged, "an answer turned round");
        assertTrue(validate(adapted("/commit=2/commit=3/")) instanceof Verdict.Diverged, "a commit index too high");
        assertTrue(validate(adapted("/wal=1:1/wal=1:2/")) instanceof Verdict.Diverged, "an entry of another term");
    }

    /** Converts the example logs to traces, after one edit /find/replace/ in each log. */
    private List<Path> adapted(String edit) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(PortingKit.python(PortingKit.ADAPTER, folder.toString()));
        for (String node : List.of("a", "b", "c")) {
            String log = Files.readString(PortingKit.ADAPTER.resolveSibling("other-logs/" + node + ".log"));
            String[] parts = edit.split("/", -1);
            Path copy = folder.resolve(node + ".log");
            Files.writeString(copy, edit.isEmpty() ? log : log.replaceFirst(parts[1], parts[2]));
            command.add(copy.toString());
        }
        PortingKit.Output output = PortingKit.run(command);
        assertEquals(0, output.code(), output.lines().toString());
        return List.of(folder.resolve("a.ndjson"), folder.resolve("b.ndjson"), folder.resolve("c.ndjson"));
    }

    /** Validates the events in the order of their times, since the example logs use a common clock. */
    private static Verdict validate(List<Path> traces) throws IOException {
        record Timed(int clock, int file, int line, TraceEvent event) {}
        List<Timed> events = new ArrayList<>();
        TraceValidator validator = null;
        for (int file = 0; file < traces.size(); file++) {
            Path trace = traces.get(file);
            List<String> log = Files.readAllLines(Path.of(trace.toString().replace(".ndjson", ".log")));
            try (TraceReader reader = TraceReader.open(trace)) {
                validator = validator == null ? TraceValidator.open(reader.header()) : validator;
                for (int line = 0; line < log.size(); line++) {
                    TraceEvent event = reader.next();
                    int clock = Integer.parseInt(log.get(line).strip().split(" ", 2)[0]);
                    events.add(new Timed(clock, file, line, event));
                }
            }
        }
        events.sort(Comparator.comparingInt(Timed::clock)
                .thenComparingInt(Timed::file)
                .thenComparingInt(Timed::line));
        for (Timed timed : events) {
            if (!validator.feed(timed.event())) {
                break;
            }
        }
        return validator.verdict();
    }
}
