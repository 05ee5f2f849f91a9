package dev.checkedraft.explain;

import static dev.checkedraft.explain.TraceAssertions.assertConforms;
import static dev.checkedraft.explain.TraceAssertions.assertConformsStrictly;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.Verdict.Undecided.Cause;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.trace.NoVerdictError;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses {@code TraceAssertions} as the README shows. */
class TraceAssertionsTest {
    @Test
    void acceptsValidEvents() {
        List<TraceEvent> events = TestRuns.events(7, 3, 2000); // what my Raft did
        assertConforms(TestRuns.header(3), events);
    }

    @Test
    void onlyStrictAssertionDemandsThatSafetyIsCheckedToTheEnd(@TempDir Path dir) throws IOException {
        Path trace = Files.writeString(dir.resolve("t.ndjson"), """
            {"format":"checked-raft-trace","version":1,"servers":["a","b","c"],"observes":["currentTerm","role"]}
            {"event":"StartElection","node":"a","state":{"currentTerm":1,"role":"Candidate"}}
            {"event":"HandleRequestVote","node":"b","state":{"currentTerm":1}}
            {"event":"HandleRequestVoteResponse","node":"a","state":{"role":"Leader"}}
            {"event":"Propose","node":"a","value":"x"}
            {"event":"SendAppendEntries","node":"a","msg":{"to":"b"}}
            {"event":"HandleAppendEntries","node":"b"}
            """);
        Evidence evidence = assertConforms(trace);
        assertEquals(6, evidence.events());
        assertTrue(evidence.safe() < 6, evidence::toString);

        AssertionError failure = assertThrows(NoVerdictError.class, () -> assertConformsStrictly(trace));
        assertTrue(String.valueOf(failure.getMessage()).endsWith("or call assertConforms"), failure::toString);
    }

    /** The wording plays no part, and a cause that is added later fails. */
    @Test
    void passesOnlyTheListedCauses() {
        Evidence evidence = assertConforms(TestRuns.header(3), TestRuns.events(7, 3, 20));
        Set<Cause> listed = Set.of(Cause.UNCHECKED_SAFETY, Cause.UNCHECKED_READ, Cause.UNCHECKED_START);
        for (Cause cause : Cause.values()) {
            Verdict open = new Verdict.Undecided(new TraceLocation("t", 21), "this read may be stale", evidence, cause);
            Judgement judgement = Judgement.undecided(open, Acceptance.NOTHING);
            if (listed.contains(cause)) {
                assertEquals(evidence, TraceAssertions.passedLeniently(judgement));
            } else {
                assertThrows(NoVerdictError.class, () -> TraceAssertions.passedLeniently(judgement), cause.name());
            }
        }
    }

    @Test
    void traceWithoutEventsFails() {
        assertThrows(NoVerdictError.class, () -> assertConforms(TestRuns.header(3), List.of()));
        assertThrows(NoVerdictError.class, () -> assertConformsStrictly(TestRuns.header(3), List.of()));
    }

    @Test
    void assertionErrorContainsExplanation() {
        List<TraceEvent> events = new ArrayList<>(TestRuns.events(7, 3, 200));
        events.add(new TraceEvent(Action.RESTART, "n2", null, null, null, Map.of("currentTerm", 99L)));
        AssertionError failure = assertThrows(AssertionError.class, () -> assertConforms(TestRuns.header(3), events));
        assertEquals(AssertionError.class, failure.getClass());
        String message = String.valueOf(failure.getMessage());
        assertTrue(message.startsWith("trace:202: n2 Restart: currentTerm: spec 1, trace 99"), message);
        assertTrue(message.contains("rule: A crash and the restart after it"), message);
    }
}
