package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.explain.Judge;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.TraceStyle;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceSource;
import dev.checkedraft.trace.TraceWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what {@code raft validate} reports on a trace that has states but no messages. */
class DebugLogTest {
    private static final List<TraceEvent> EVENTS = TraceStyle.NO_MESSAGES.events(TestRuns.events(1, 3, 600));

    private Path trace;

    @BeforeEach
    void write(@TempDir Path dir) throws IOException {
        trace = dir.resolve("t.ndjson");
        try (TraceWriter writer =
                new TraceWriter(Files.newOutputStream(trace), TraceStyle.NO_MESSAGES.header(TestRuns.header(3)))) {
            EVENTS.forEach(writer::accept);
        }
    }

    private CommandRun validateWith(String moreEvents) throws IOException {
        Files.writeString(trace, moreEvents.replace('\'', '"'), StandardOpenOption.APPEND);
        return CommandRun.raft("validate", trace.toString());
    }

    @Test
    void listsGuessedChoiceAsAssumed() throws IOException {
        CommandRun run = validateWith("{'event':'Restart','node':'n1','state':{'role':'Follower','commitIndex':1}}\n");
        assertEquals(ExitCode.OK, run.exit(), run.out());
        assertTrue(run.out().contains("\n  assumed: Restart"), run.out());
        assertFalse(run.out().contains("choice:") || run.out().contains("not of Raft.tla"), run.out());
    }

    @Test
    void unexplainedEventIsUndecidedAndNotCalledDeviation() throws IOException {
        CommandRun run =
                validateWith("{'event':'HandleAppendEntriesResponse','node':'n1','state':{'currentTerm':99}}\n");
        assertEquals(ExitCode.UNDECIDED, run.exit(), run.out());
        assertTrue(run.out().startsWith(trace + ":" + (EVENTS.size() + 2) + ": undecided"), run.out());
        assertTrue(run.out().contains("grade: incomplete"), run.out());
    }

    @Test
    void rulesDecideWithoutWitness() throws IOException {
        CommandRun run = validateWith("""
            {'event':'StartElection','node':'n1','state':{'currentTerm':99,'votedFor':'n1','role':'Leader'}}
            {'event':'StartElection','node':'n2','state':{'currentTerm':99,'votedFor':'n2','role':'Leader'}}
            """);
        assertEquals(ExitCode.FAILED, run.exit(), run.out());
        assertTrue(run.outLines().get(0).contains(": unsafe: "), run.out());
    }

    @Test
    void showsProgressOnTerminal() {
        System.setProperty("raft.terminal", "true");
        try {
            String shown =
                    CommandRun.raft("validate", "--go-on", trace.toString()).err();
            assertTrue(shown.contains("events read") && shown.endsWith(" \r"), shown);
        } finally {
            System.clearProperty("raft.terminal");
        }
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void countsEventsForProgressLine(boolean isMerged, boolean goesOn) throws IOException {
        List<TraceInput> inputs = new ArrayList<>();
        for (String file : isMerged ? RatioBenchmark.split(trace) : List.of(trace.toString())) {
            inputs.add(TraceInput.open(TraceSource.of(file, Files.readAllBytes(Path.of(file)))));
        }
        AtomicLong read = new AtomicLong();
        new Judge(ValidatorOptions.DEFAULT.anyRaft(), Acceptance.NOTHING, goesOn).ofTraces(inputs, Set.of(), read::set);
        assertEquals(EVENTS.size(), read.get());
    }
}
