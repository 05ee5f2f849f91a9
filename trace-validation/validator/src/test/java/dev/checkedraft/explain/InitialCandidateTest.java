package dev.checkedraft.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.Simulation;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A trace may start in the middle of an election, from memory or from a file. */
class InitialCandidateTest {
    private static final List<String> SERVERS = List.of("n1", "n2", "n3", "n4", "n5");

    @TempDir
    Path folder;

    private void assertConforms(TraceHeader header, List<TraceEvent> events) throws IOException {
        TraceAssertions.assertConforms(header, events);
        Path file = folder.resolve("trace.ndjson");
        try (TraceWriter writer = new TraceWriter(Files.newOutputStream(file), header)) {
            events.forEach(writer::accept);
        }
        TraceAssertions.assertConforms(file);
    }

    @Test
    void secondHalfOfARunConforms() throws IOException {
        int withCandidate = 0;
        for (long seed = 1; seed <= 40; seed++) {
            Plan plan = Plan.of(seed, 100);
            Schedule schedule = plan.run(event -> {}).schedule();
            List<TraceEvent> events = new ArrayList<>();
            Map<String, Map<String, Object>> initial = new LinkedHashMap<>();
            try (Simulation cluster = new Simulation(schedule.setup(), events::add)) {
                schedule.decisions().subList(0, 50).forEach(cluster::step);
                for (int number = 1; number <= schedule.setup().nodes(); number++) {
                    RaftNode node = cluster.node(number);
                    if (node != null) {
                        StateFields state = StateFields.of(node, node.config().peers());
                        initial.put(
                                node.id(),
                                state.log(new LogChange(1, List.copyOf(node.log())))
                                        .map());
                    }
                }
                events.clear();
                schedule.decisions().subList(50, schedule.size()).forEach(cluster::step);
            }
            if (initial.size() == schedule.setup().nodes() && schedule.setup().baseTerm() == 0 && !events.isEmpty()) {
                withCandidate += initial.values().stream().anyMatch(state -> state.containsValue("Candidate")) ? 1 : 0;
                Set<String> observes = Set.copyOf(TraceEvent.STATE_FIELDS);
                assertConforms(
                        new TraceHeader(2, List.copyOf(initial.keySet()), observes, Map.of(), Set.of(), null, initial),
                        events);
            }
        }
        assertTrue(withCandidate >= 5, withCandidate + " runs start with a candidate");
    }

    /** n1 is a candidate, for which n2 has voted. */
    private static TraceHeader election(StateFields n1, String voteOfN3) {
        Map<String, Map<String, Object>> initial = Map.of(
                "n1", n1.currentTerm(1).votedFor("n1").role("Candidate").map(),
                "n2", new StateFields().currentTerm(1).votedFor("n1").map(),
                "n3", new StateFields().currentTerm(1).votedFor(voteOfN3).map());
        return new TraceHeader(2, SERVERS, Set.of(), Map.of(), Set.of(), null, initial);
    }

    private static List<TraceEvent> winsWithVoteOfN2() {
        return List.of(TraceEvent.of(Action.HANDLE_REQUEST_VOTE_RESPONSE, "n1", new StateFields().role("Leader"))
                .withMessage(new RequestVoteResponse(1, "n2", "n1", true)));
    }

    private static StateFields counted(String... voters) {
        return new StateFields().votesGranted(List.of(voters));
    }

    @Test
    void candidateWinsWithEarlierVotes() throws IOException {
        assertConforms(election(counted("n1", "n3"), "n1"), winsWithVoteOfN2());
        assertConforms(election(new StateFields(), "n1"), winsWithVoteOfN2());
    }

    @Test
    void candidateCannotWinWithoutQuorum() {
        for (TraceHeader header : List.of(
                election(counted("n1"), "n1"),
                election(counted("n1", "n3"), "n3"),
                election(new StateFields(), "n3"))) {
            AssertionError failure = assertThrows(
                    AssertionError.class, () -> assertConforms(header, winsWithVoteOfN2()), header::toString);
            assertEquals(AssertionError.class, failure.getClass(), failure::toString);
        }
    }

    @Test
    void timeOfAnEventIsIgnored() throws IOException {
        Path trace = Files.writeString(folder.resolve("timed.ndjson"), """
                {"format":"checked-raft-trace","version":1,"servers":["a"],"observes":["currentTerm","role"]}
                {"time":"09:00:01","event":"StartElection","node":"a","state":{"currentTerm":1,"role":"Leader"}}
                {"event":"Propose","node":"a","value":"x","time":1.5}
                """);
        assertEquals(2, TraceAssertions.assertConforms(trace).events());
    }
}
