package dev.checkedraft.examples;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.port.PortJson;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.Merger;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks examples/etcd/adapter.py with a state trace that etcd-io/raft wrote. */
class EtcdAdapterTest extends AdapterTest {
    private static final int EVENTS = 157;

    /** The last line gets no wrong value, because no later line could contradict it. */
    private static final int LAST_LINE = 386;

    EtcdAdapterTest() {
        super("etcd");
    }

    @Test
    void logIsAccepted() throws IOException, InterruptedException {
        assertEquals(EVENTS + " events\n", adapt(sample));
        Verdict verdict = validate();
        assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);
        assertEquals(EVENTS, verdict.evidence().events());
        assertEquals(EVENTS, verdict.evidence().safe());
        assertEquals(
                Set.of("a heartbeat without a check of the log", "Restart: a commit index is remembered"),
                verdict.evidence().choices().keySet());
    }

    @Test
    void tracesPerNodeCanBeMerged() throws IOException, InterruptedException {
        adapt(sample, dir, "--per-node");
        List<TraceReader> readers = new ArrayList<>();
        for (String node : List.of("n1", "n2", "n3")) {
            readers.add(TraceReader.open(dir.resolve(node + ".ndjson")));
        }
        try {
            Verdict verdict = Merger.validate(readers, ANY);
            assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);
            assertEquals(EVENTS, verdict.evidence().events());
        } finally {
            for (TraceReader reader : readers) {
                reader.close();
            }
        }
    }

    /** Docker splits long lines, and log rotation compresses files. */
    @Test
    void collectedLogIsRead() throws IOException, InterruptedException {
        adapt(sample);
        byte[] trace = Files.readAllBytes(dir.resolve("trace"));
        StringBuilder docker = new StringBuilder();
        for (String line : Files.readAllLines(sample)) {
            for (String part : (line + "\n").split("(?<=\\G.{300})", -1)) {
                docker.append(PortJson.write(Map.of("log", part))).append('\n');
            }
        }
        Path log = dir.resolve("log.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(log))) {
            out.write(docker.toString().getBytes(StandardCharsets.UTF_8));
        }
        assertEquals(EVENTS + " events\n", adapt(log));
        assertArrayEquals(trace, Files.readAllBytes(dir.resolve("trace")));
    }

    @ParameterizedTest
    @EnumSource
    void wrongValueDiverges(WrongValue wrong) throws IOException, InterruptedException {
        assertTrue(finds(wrong, new Random(1)));
    }

    @Test
    @Tag("long") // an adapter and a verdict for each
    void almostAllWrongValuesAreLocated() throws IOException, InterruptedException {
        List<String> missed = new ArrayList<>();
        for (long seed = 1; seed <= 10; seed++) {
            for (WrongValue wrong : WrongValue.values()) {
                if (!finds(wrong, new Random(seed))) {
                    missed.add(wrong + " of seed " + seed);
                }
            }
        }
        assertTrue(missed.size() <= 3, missed::toString);
    }

    /**
     * Whether the trace diverges at the event that comes from the line with the wrong value: the node's last event up
     * to that line.
     */
    private boolean finds(WrongValue wrong, Random random) throws IOException, InterruptedException {
        List<String> log = Files.readAllLines(sample);
        int line = wrong.plant(log, LAST_LINE, random);
        adapt(Files.write(dir.resolve("log"), log));
        if (!(validate() instanceof Verdict.Diverged verdict)) {
            return false;
        }
        List<String> trace = Files.readAllLines(dir.resolve("trace"));
        String node = "\"node\":\"n" + log.get(line - 1).replaceAll(".*\"nid\":\"(\\d)\".*", "$1") + '"';
        int source = 0;
        for (String pair : Files.readAllLines(dir.resolve("trace.lines"))) {
            String[] lines = pair.split(" ", -1);
            if (Integer.parseInt(lines[1]) <= line
                    && trace.get(Integer.parseInt(lines[0]) - 1).contains(node)) {
                source = Integer.parseInt(lines[1]);
            }
        }
        return Files.readAllLines(dir.resolve("trace.lines"))
                .contains(verdict.divergence().where().line() + " " + source);
    }

    @Test
    void byteOrderMarkAndEmptyLinesAreSkipped() throws IOException, InterruptedException {
        String log = "\uFEFF" + Files.readString(sample).replace("\n", "\r\n\r\n");
        String output = adapt(Files.writeString(dir.resolve("log"), log));
        assertTrue(output.startsWith(EVENTS + " events"), output);
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-16LE, 'expected UTF-8, found UTF-16: iconv -f UTF-16 -t UTF-8 converts it'",
        "ISO-8859-1, 'expected UTF-8, found the byte 0xfc'"
    })
    void otherEncodingIsReported(String encoding, String problem) throws IOException, InterruptedException {
        String text = encoding.startsWith("UTF") ? "\uFEFF{}\n" : "{\"node\":\"f\u00fcnf\"}\n";
        Path log = Files.write(dir.resolve("log"), text.getBytes(Charset.forName(encoding)));
        assertEquals(log + ":1: " + problem + "\n", adapt(log));
    }

    /** Events of extended tracers, which log more than etcd's. */
    @ParameterizedTest
    @ValueSource(
            strings = {"ReceiveReadIndex", "ReadIndexQuorumAck", "SendTimeoutNow", "CompactLog", "ReportSnapshotStatus"
            })
    void eventsWithoutStateChangeAreSkipped(String name) throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>(Files.readAllLines(sample));
        int ready = 0;
        while (!lines.get(ready).contains("\"name\":\"Ready\"")) {
            ready++;
        }
        lines.add(ready + 1, lines.get(ready).replace("\"Ready\"", '"' + name + '"'));
        String output = adapt(Files.write(dir.resolve("log"), lines));
        assertTrue(output.startsWith(EVENTS + " events"), output);
    }

    @Test
    void logWithoutStartIsRefused() throws IOException, InterruptedException {
        List<String> lines = Files.readAllLines(sample);
        Path log = Files.write(dir.resolve("log"), lines.subList(60, lines.size()));
        String output = adapt(log);
        assertTrue(output.startsWith(log + ":") && output.contains("does not start with InitState"), output);
    }

    /** An invalid line, and the message about it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        "name":"Ready"        | "name":"Steady"      | unknown event Steady
        "name":"Ready"        | "name":"Rea\\ndy"    | unknown event Rea\\ndy
        "role":"StateLeader"  | "role":"StateKing"   | unknown role StateKing
        "type":"MsgAppResp"   | "type":"MsgProp"     | expected a message of type MsgAppResp or MsgHeartbeatResp, found MsgProp
        "term":1              | "term":"1"           | expected "term", a number, found "1"
        "term":1              | "term":-1            | expected "term", a number, found -1
        "tag":"trace"}        | "tag":"trace"        | expected a JSON object, found one that is truncated or damaged: {"event":{"name":"InitState","nid":"1","...
        """)
    void invalidLineIsReported(String right, String wrong, String problem) throws IOException, InterruptedException {
        List<String> lines = Files.readAllLines(sample);
        int line = 0;
        while (!lines.get(line).contains(right)) {
            line++;
        }
        lines.set(line, lines.get(line).replace(right, wrong));
        Path log = Files.write(dir.resolve("log"), lines);
        assertEquals(log + ":" + (line + 1) + ": " + problem + "\n", adapt(log));
    }

    /** etcd's ordinary log, as text and as JSON. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        2024/02/17 09:00:01 INFO: 1 is starting a new election at term 1 | : no event found;
        {"level":"info","msg":"1 became leader at term 2"} | : no event found;
        """)
    void ordinaryLogIsRefused(String line, String problem) throws IOException, InterruptedException {
        Path log = Files.writeString(dir.resolve("log"), line + "\n", StandardCharsets.UTF_8);
        String output = adapt(log);
        assertTrue(
                output.startsWith(log + problem) && output.contains("build etcd-io/raft with -tags with_tla"), output);
    }
}
