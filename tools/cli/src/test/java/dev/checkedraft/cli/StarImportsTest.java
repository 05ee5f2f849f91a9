package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.*;
import dev.checkedraft.replay.*;
import dev.checkedraft.schedule.*;
import dev.checkedraft.sim.*;
import dev.checkedraft.trace.*;
import dev.checkedraft.validate.*;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that a program can import whole packages: no documented class name may be in two of them. */
class StarImportsTest {
    @Test
    void documentedNamesAreUnambiguous() {
        TraceHeader header = new TraceHeader(List.of("a", "b", "c"), Set.of(), Map.of());
        TraceValidator validator = TraceValidator.open(header, ValidatorOptions.DEFAULT, "t");
        assertTrue(validator.feed(
                new TraceEvent(Action.START_ELECTION, "a", null, null, null, Map.of("currentTerm", 1L))));
        assertEquals(1, validator.verdict().evidence().events());
        Merger merger = new Merger(TraceValidator.open(header), 2);
        merger.end(0);
        merger.end(1);
        merger.drain();
        assertTrue(merger.verdict() instanceof Verdict.Accepted);

        Schedule schedule = Schedule.parse("nodes 3\ntimeout n1\ndeliver n1 n2 RequestVote\n");
        Simulation simulation = new Simulation(schedule.setup());
        for (Decision decision : schedule.decisions()) {
            assertTrue(simulation.step(decision), decision.text());
        }
    }
}
