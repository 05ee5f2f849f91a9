package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import dev.checkedraft.core.Action;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.PortProcess;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.trace.TraceEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the vectors match the Java core, follow the schema, and cover the spec. */
class VectorsTest {
    private static final Path SCENARIOS = PortingKit.VECTORS.resolve("scenarios.txt");

    /** In a separate folder, so that runners of the other vectors ignore them. */
    private static final Path EXTRAS = PortingKit.VECTORS.resolve("extras/scenarios.txt");

    private static final Path SPEC = PortingKit.MODULE.resolve("../spec/Raft.tla");

    /** TLC does not count evaluations inside these two definitions, only those of their calls. */
    private static final List<String> NOT_COUNTED = List.of("BecomeFollower(i) ==", "AdoptTerm(i, term) ==");

    @TempDir
    Path folder;

    /** {@code -Draft.rewrite=true} rewrites the vectors. */
    @Test
    void vectorsMatchJavaCore() throws IOException, InterruptedException {
        compare(SCENARIOS);
        compare(EXTRAS);
    }

    private static void compare(Path scenarios) throws IOException, InterruptedException {
        Path folder = scenarios.resolveSibling("");
        Map<String, String> made = VectorMaker.files(scenarios);
        if (Boolean.getBoolean("raft.rewrite")) {
            for (Map.Entry<String, String> file : made.entrySet()) {
                Files.writeString(folder.resolve(file.getKey()), file.getValue());
            }
        }
        Set<String> names = new HashSet<>();
        try (var files = Files.newDirectoryStream(folder, "*.jsonl")) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                names.add(name);
                assertEquals(made.get(name), Files.readString(file), name + " is not what the scenarios give");
            }
        }
        assertEquals(made.keySet(), names);
    }

    @Test
    void everyActionHasVectors() throws IOException {
        Set<String> files = new HashSet<>();
        VectorMaker.scenarios(SCENARIOS).forEach(scenario -> files.add(scenario.file()));
        Set<String> actions = new HashSet<>();
        for (Action action : Action.OF_RAFT) {
            actions.add(action.label());
        }
        assertEquals(actions, files);
    }

    @Test
    void everyLineFollowsSchema() throws IOException, ProtocolException {
        Schema schema = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                .getSchema(Files.readString(PortingKit.SCHEMA));
        int lines = 0;
        List<Path> all = new ArrayList<>();
        for (Path folder : List.of(PortingKit.VECTORS, PortingKit.VECTORS.resolve("extras"))) {
            try (var files = Files.newDirectoryStream(folder, "*.jsonl")) {
                files.forEach(all::add);
            }
        }
        for (Path file : all) {
            List<String> texts = Files.readAllLines(file);
            for (String text : texts.subList(1, texts.size())) {
                for (JsonFields step : JsonFields.of(PortJson.read(text), "").objects("steps")) {
                    for (String side : List.of("in", "out")) {
                        String line = PortJson.write(step.value(side));
                        assertTrue(schema.validate(line, InputFormat.JSON).isEmpty(), line);
                        lines++;
                    }
                }
            }
        }
        assertTrue(lines > 400, "only " + lines + " lines");
        for (String wrong : List.of(
                "{\"tick\":{},\"heartbeat\":{}}",
                "{\"start\":{}}",
                "{\"state\":{\"leader\":\"n1\"}}",
                "{\"send\":[{\"type\":\"RequestVote\",\"term\":1,\"from\":\"n1\",\"to\":\"n2\",\"voteGranted\":true}]}",
                "{\"state\":{\"currentTerm\":-1}}")) {
            assertFalse(schema.validate(wrong, InputFormat.JSON).isEmpty(), wrong);
        }
    }

    /** Replays the scenarios in TLC, which must evaluate every expression of Raft.tla that it counts. */
    @Test
    @Tag("long") // TLC counts each expression
    void vectorsCoverEveryBranchOfTheSpec() throws IOException, InterruptedException {
        Map<Integer, List<List<TraceEvent>>> traces = new TreeMap<>();
        for (VectorMaker.Scenario scenario : VectorMaker.scenarios(SCENARIOS)) {
            List<TraceEvent> trace = new ArrayList<>();
            VectorMaker.run(scenario, trace::add);
            traces.computeIfAbsent(scenario.schedule().setup().nodes(), nodes -> new ArrayList<>())
                    .add(trace);
        }
        Map<TlcCoverage.Location, Long> counts = new TreeMap<>();
        for (Map.Entry<Integer, List<List<TraceEvent>>> size : traces.entrySet()) {
            TlcCoverage.of(size.getKey(), size.getValue(), SPEC)
                    .forEach((location, count) -> counts.merge(location, count, Long::sum));
        }
        List<String> spec = Files.readAllLines(SPEC);
        List<String> missed = new ArrayList<>();
        counts.forEach((location, count) -> {
            if (count == 0 && !isNotCounted(spec, location.line())) {
                missed.add("line " + location.line() + ", column " + location.column() + ": "
                        + spec.get(location.line() - 1).strip());
            }
        });
        assertEquals(List.of(), missed);
        assertTrue(counts.size() > 250, "TLC counts only " + counts.size() + " expressions of Raft.tla");
        System.out.println("vectors: TLC evaluated all " + counts.size() + " expressions of Raft.tla that it counts");
    }

    /** Whether a line is in one of the definitions in which TLC does not count. */
    private static boolean isNotCounted(List<String> spec, int line) {
        for (int k = line - 1; k >= 0 && !spec.get(k).isBlank(); k--) {
            if (NOT_COUNTED.contains(spec.get(k))) {
                return true;
            }
        }
        return false;
    }

    @Test
    void pythonPortPassesAllVectors() throws IOException, InterruptedException {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
        PortingKit.Output output = PortingKit.run(PortingKit.python(PortingKit.RUN_VECTORS));
        int vectors = VectorMaker.scenarios(SCENARIOS).size();
        assertEquals(List.of(vectors + " of " + vectors + " vectors pass"), output.lines());
        assertEquals(0, output.code());
    }

    @ParameterizedTest
    @EnumSource
    void examplesPassVectorsForOptions(PortingKit.Language language)
            throws IOException, InterruptedException, ProtocolException {
        assumeTrue(language.isHere(), "no interpreter here");
        List<String> port = language.command(language.extras);
        assertEquals(List.of(), Vectors.failing(() -> PortProcess.start(port), EXTRAS.resolveSibling(""), false));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long") // a process for each mistake
    void vectorsFindEveryBugOfASingleNode(PortingKit.Language language)
            throws IOException, InterruptedException, ProtocolException {
        assumeTrue(language.isHere(), "no interpreter here");
        List<String> right = language.command(language.port);
        assertEquals(List.of(), Vectors.failing(() -> PortProcess.start(right), false));
        List<String> survivors = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        try (Interpreter interpreter = new Interpreter(language)) {
            assertEquals(List.of(), Vectors.failing(() -> interpreter.launch(language.port), false));
            for (PortingKit.Bug bug : PortingKit.bugs(language)) {
                if (!bug.vectors()) {
                    expected.add(bug.id());
                }
                Path wrong = PortingKit.broken(language, bug, folder);
                Path vectors = bug.with().isEmpty() ? PortingKit.VECTORS : PortingKit.VECTORS.resolve("extras");
                if (Vectors.failing(() -> interpreter.launch(wrong), vectors, true)
                        .isEmpty()) {
                    survivors.add(bug.id());
                }
            }
        }
        assertEquals(expected, survivors, "those that only conform finds, as broken.json has them");
    }

    /** Checks that run_vectors.py and {@link Vectors} find the same failures. */
    @Test
    @Tag("long") // five broken ports and all vectors
    void runVectorsFindsTheSameBugs() throws IOException, InterruptedException, ProtocolException {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
        for (PortingKit.Bug bug : PortingKit.bugs(PortingKit.Language.PYTHON)) {
            if (bug.example()) {
                List<String> port = PortingKit.python(PortingKit.broken(PortingKit.Language.PYTHON, bug, folder));
                List<String> failing = new ArrayList<>();
                PortingKit.Output output =
                        PortingKit.run(PortingKit.python(PortingKit.RUN_VECTORS, port.toArray(String[]::new)));
                for (String line : output.lines()) {
                    if (line.startsWith("FAILS ")) {
                        failing.add(line.substring(line.indexOf(": ") + 2));
                    }
                }
                assertEquals(1, output.code(), bug.id());
                assertEquals(Vectors.failing(() -> PortProcess.start(port), false), failing, bug.id());
            }
        }
    }
}
