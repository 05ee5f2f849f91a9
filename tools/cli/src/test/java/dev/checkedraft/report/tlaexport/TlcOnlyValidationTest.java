package dev.checkedraft.report.tlaexport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.AlteredSpec;
import dev.checkedraft.replay.Corruptions;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.TraceStyle;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.report.tlaexport.TlcVerdict.Explained;
import dev.checkedraft.report.tlaexport.TlcVerdict.NoStep;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceWriter;
import dev.checkedraft.validate.TraceValidator;
import dev.checkedraft.validate.Witnesses;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that {@code validate --by-the-book} has the same verdict as the validator, at the same line. */
class TlcOnlyValidationTest {
    @TempDir
    private Path folder;

    @Test
    void explainsWholeRun() throws Exception {
        List<TraceEvent> events = new ArrayList<>(TestRuns.events(7, 3, 80));
        events.add(new TraceEvent(TraceAction.START_READ, "n1", null, null, "r1", Map.of()));
        Path trace = write(TestRuns.header(3), events);
        assertEquals(new Explained(81), validate(trace));
        assertEquals(new Explained(81), new Behavior(TraceModule.read(trace, 81)).verdict());
    }

    @Test
    @Tag("long") // several runs of TLC
    void findsSameDivergenceAsValidator() throws Exception {
        int diverged = 0;
        for (int seed = 1; seed <= 3; seed++) {
            Corruptions.Corrupted corrupted = new Corruptions(seed).corrupt(TestRuns.events(seed, 2, 60));
            Path trace = write(TestRuns.header(2), corrupted.events());
            TlcVerdict verdict = validate(trace);
            assertEquals(verdict, new Behavior(TraceModule.read(trace, 60)).verdict(), corrupted.what());
            if (engine(trace) instanceof Verdict.Diverged found) {
                NoStep missing = assertInstanceOf(NoStep.class, verdict, corrupted.what());
                assertEquals(found.divergence().where().toString(), trace + ":" + missing.line());
                assertEquals(found.evidence().events() + 1, missing.number());
                diverged++;
            } else {
                assertEquals(new Explained(60), verdict, corrupted.what());
            }
        }
        assertTrue(diverged >= 2, diverged + " of the traces diverged");
    }

    @Test
    void explainsWitnessOfDebugLog() throws Exception {
        assertWitnessIsExplained(TraceStyle.ROLES, 3, 1, 80);
    }

    @ParameterizedTest
    @EnumSource(names = {"TYPE_AND_SENDER", "NO_MESSAGES", "ROLES"})
    @Tag("long") // several runs of TLC
    void explainsLongerWitnesses(TraceStyle style) throws Exception {
        assertWitnessIsExplained(style, 3, 2, 400);
        assertWitnessIsExplained(style, 5, 3, 400);
    }

    private void assertWitnessIsExplained(TraceStyle style, int servers, long seed, int count) throws Exception {
        TraceHeader header = style.header(TestRuns.header(servers));
        List<TraceEvent> witness = Witnesses.of(header, List.of(style.events(TestRuns.events(seed, servers, count))));
        assertEquals(new Explained(witness.size()), validate(write(Witnesses.header(header), witness)));
    }

    @Test
    void explainsTraceWithoutEvents() throws Exception {
        assertEquals(new Explained(0), validate(write(TestRuns.header(1), List.of())));
    }

    /** Values may be JSON or text in any language. Different values must stay different. */
    @Test
    @Tag("long") // several runs of TLC
    void acceptsAnyCharactersInValues() throws Exception {
        List<String> values = List.of("{\"op\":\"a\\\\b\"}", "gr\u00fcn", "gr\\u00fcn", "\u65e5\u672c\ud83d\ude00\n\t");
        List<TraceEvent> events = new ArrayList<>();
        events.add(new TraceEvent(Action.START_ELECTION, "n1", null, null, null, Map.of()));
        for (int k = 0; k < values.size(); k++) {
            Entry entry = new Entry(1, values.get(k));
            LogChange log = new LogChange(k + 2L, List.of(entry));
            events.add(new TraceEvent(Action.PROPOSE, "n1", null, null, entry.value(), Map.of("log", log)));
        }
        TraceHeader header = new TraceHeader(List.of("n1"), Set.of(), Map.of());
        assertEquals(new Explained(5), validate(write(header, events)));
        LogChange other = new LogChange(3, List.of(new Entry(1, values.get(2))));
        events.set(2, new TraceEvent(Action.PROPOSE, "n1", null, null, values.get(1), Map.of("log", other)));
        assertEquals(
                3,
                assertInstanceOf(NoStep.class, validate(write(header, events))).number());
    }

    @Test
    void rejectsLongTrace() throws IOException {
        Path trace = write(TestRuns.header(1), TestRuns.events(1, 1, TraceModule.MAX_EVENTS + 1));
        String problem = assertThrows(IllegalArgumentException.class, () -> validate(trace))
                .getMessage();
        assertTrue(problem.contains("expected at most 2000 events"), problem);
    }

    private Verdict engine(Path trace) throws IOException {
        try (TraceReader reader = TraceReader.open(trace)) {
            return TraceValidator.validate(reader, ValidatorOptions.DEFAULT);
        }
    }

    private Path write(TraceHeader header, List<TraceEvent> events) throws IOException {
        Path trace = folder.resolve("trace.ndjson");
        try (OutputStream out = Files.newOutputStream(trace);
                TraceWriter writer = new TraceWriter(out, header)) {
            events.forEach(writer::accept);
        }
        return trace;
    }

    @Test
    @Tag("long") // starts TLC
    void onlyTheEndOfTheTraceCountsAsAccepted() throws Exception {
        String raft = AlteredSpec.original()
                .replace("FiniteSets", "FiniteSets, TLC")
                .replace("IN /\\ role[i] # Leader", "IN /\\ Assert(FALSE, \"no\")");
        Path trace = write(
                TestRuns.header(1), List.of(new TraceEvent(Action.START_ELECTION, "n1", null, null, null, Map.of())));
        assertInstanceOf(
                TlcVerdict.NoVerdict.class, TraceModule.validate(trace, TraceSpec.BUILT_IN.with("Raft", raft)));
    }

    private static TlcVerdict validate(Path trace) throws IOException, InterruptedException {
        return TraceModule.validate(trace, TraceSpec.BUILT_IN);
    }
}
