package dev.checkedraft.explain;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceFormatException;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.TraceValidator;
import dev.checkedraft.words.CaseFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One of the traces that are written out in the tests' resources. Its event number k is in line k + 2. */
record SampleTrace(String name, TraceHeader header, List<TraceEvent> events, boolean isStrict) {
    static final Path RESOURCES = Path.of("validator/src/test/resources");

    static SampleTrace of(String name, String text, boolean isStrict) throws IOException {
        try (TraceReader reader =
                TraceReader.open(new ByteArrayInputStream(text.getBytes(UTF_8)), name, TraceLimits.DEFAULT)) {
            List<TraceEvent> events = new ArrayList<>();
            for (TraceEvent event = reader.next(); event != null; event = reader.next()) {
                events.add(event);
            }
            return new SampleTrace(name, reader.header(), events, isStrict);
        }
    }

    /** The traces of bugs and habits that were reported in public. */
    static List<SampleTrace> reported() throws IOException {
        List<SampleTrace> traces = new ArrayList<>();
        try (Stream<Path> files = Files.list(RESOURCES.resolve("reported"))) {
            for (Path file : files.sorted().toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith(".ndjson")) {
                    traces.add(of(name.replace(".ndjson", ""), Files.readString(file), false));
                }
            }
        }
        return traces;
    }

    /** The reported traces, those of known-bugs.txt that can be read, and those of divergences.txt. */
    static List<SampleTrace> all() throws IOException {
        List<SampleTrace> traces = reported();
        CaseFile known = CaseFile.named("known-bugs");
        for (String title : known.titles()) {
            try {
                traces.add(of(title, ExplainedTracesTest.trace(known, title), false));
            } catch (TraceFormatException e) {
                // ExplainedTracesTest expects this error.
            }
        }
        for (Map.Entry<String, String> planted : PlantedDivergencesTest.traces().entrySet()) {
            traces.add(of(planted.getKey(), planted.getValue(), true));
        }
        return traces;
    }

    SampleTrace with(List<TraceEvent> others) {
        return new SampleTrace(name, header, others, isStrict);
    }

    Verdict validate() {
        TraceValidator validator = TraceValidator.open(
                header, isStrict ? ValidatorOptions.DEFAULT : ValidatorOptions.DEFAULT.anyRaft(), "t");
        for (TraceEvent event : events) {
            if (!validator.feed(event)) {
                break;
            }
        }
        return validator.verdict();
    }
}
