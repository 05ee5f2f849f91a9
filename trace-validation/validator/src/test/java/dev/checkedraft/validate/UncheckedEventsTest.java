package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that no verdict on a whole trace accepts it without having checked its events. */
class UncheckedEventsTest {
    private static TraceReader reader(List<TraceEvent> events) throws IOException {
        byte[] text = VariantValidator.lines(TestRuns.header(3), events);
        return TraceReader.open(new ByteArrayInputStream(text), "t", TraceLimits.DEFAULT);
    }

    private static void assertNothingChecked(Verdict verdict) {
        assertEquals(
                SingleRun.NO_EVENTS,
                assertInstanceOf(Verdict.Undecided.class, verdict).limit());
    }

    @Test
    void traceWithoutEventsIsUndecided() throws IOException {
        ValidatorOptions options = ValidatorOptions.DEFAULT;
        assertNothingChecked(TraceValidator.validate(reader(List.of()), options));
        assertNothingChecked(TraceValidator.validateReadingAhead(reader(List.of()), options, events -> {}));
        assertNothingChecked(Merger.validate(List.of(reader(List.of()), reader(List.of())), options));
    }

    @Test
    void readerAtItsEndIsUndecided() throws IOException {
        TraceReader reader = reader(TestRuns.events(1, 3, 10));
        assertInstanceOf(Verdict.Accepted.class, TraceValidator.validate(reader, ValidatorOptions.DEFAULT));
        assertNothingChecked(TraceValidator.validate(reader, ValidatorOptions.DEFAULT));
    }

    @Test
    void mergerChecksWaitingEventsOnceAllTracesHaveEnded() {
        Merger merger = new Merger(TraceValidator.open(TestRuns.header(3)), 2);
        TestRuns.events(1, 3, 100).stream()
                .filter(event -> event.node().equals("n1"))
                .forEach(event -> merger.add(0, event, new TraceLocation("t", 2)));
        merger.drain();
        merger.end(0);
        merger.end(1);
        assertInstanceOf(Verdict.Diverged.class, merger.verdict());
    }
}
