package dev.checkedraft.conform.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.trace.StateField;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Explores the Java core within small bounds, and checks that the explorer's reductions hide no violation. */
class ExplorerTest {
    private static final long NO_LIMIT = Long.MAX_VALUE;

    @ParameterizedTest(name = "{0} servers, {1} terms, {2} entries, {3} restarts: {4} states, {5} transitions")
    @CsvSource({
        "1, 2, 2, 1,     6,      6",
        "2, 2, 2, 0,   198,   3635",
        "2, 2, 2, 1,   742,  15086",
        "3, 1, 2, 1,  2274,  98149",
        "3, 2, 1, 0, 12370, 381604",
    })
    void coreIsSafeAndFollowsSpecWithinBounds(
            int nodes, int maxTerm, int maxLog, int maxRestarts, long states, long transitions) {
        Bounds bounds = new Bounds(nodes, maxTerm, maxLog, maxRestarts);
        Exploration found = new Explorer(bounds).run(NO_LIMIT, (s, t) -> {});
        assertNull(found.violation(), () -> String.join("\n", found.schedule()));
        assertTrue(found.exhausted());
        assertEquals(states, found.states(), "states");
        assertEquals(transitions, found.transitions(), "transitions");
    }

    @Test
    @Tag("long") // raft verify makes this exploration for every commit
    void coreIsSafeAndFollowsSpecInThreeTerms() {
        coreIsSafeAndFollowsSpecWithinBounds(2, 3, 2, 1, 8055, 209962);
    }

    /** Checks each step against {@code spec/RaftMembership.tla}. A log has at most one membership change. */
    @ParameterizedTest(name = "{0} servers, {1} terms, {2} entries, {3} restarts, {4} voters: {5} states")
    @CsvSource({
        "2, 2, 3, 0, 1, 1248, 44596",
        "2, 2, 3, 1, 2, 2076, 107195",
    })
    void coreIsSafeWithOneChangeOfVoters(
            int nodes, int maxTerm, int maxLog, int maxRestarts, int voters, long states, long transitions) {
        Bounds bounds = new Bounds(nodes, maxTerm, maxLog, maxRestarts, voters);
        Exploration found = new Explorer(bounds).run(NO_LIMIT, (s, t) -> {});
        assertNull(found.violation(), () -> String.join("\n", found.schedule()));
        assertTrue(found.exhausted());
        assertEquals(states, found.states(), "states");
        assertEquals(transitions, found.transitions(), "transitions");
    }

    /** If a state lacked a field, the explorer would merge different states, and miss some of their successors. */
    @Test
    void stateHasEveryFieldOfAServer() {
        List<String> fields = Stream.of(NodeState.class.getRecordComponents())
                .map(RecordComponent::getName)
                .toList();
        assertTrue(fields.containsAll(StateField.NAMES), fields::toString);
    }

    /** With two servers, symmetry merges at most pairs of states. */
    @Test
    void symmetryMergesOnlyRenamedStates() {
        Bounds bounds = new Bounds(2, 2, 2, 1);
        long all = states(bounds, false);
        long merged = states(bounds, true);
        assertTrue(merged < all && all <= 2 * merged, merged + " of " + all);
    }

    private static long states(Bounds bounds, boolean symmetry) {
        return new Explorer(bounds, symmetry, ExplorerComparison.NO_CHECK)
                .run(NO_LIMIT, (s, t) -> {})
                .states();
    }

    /**
     * Replacing messages by facts neither loses nor adds behavior: an explorer that keeps every message, and only
     * replies that the core has sent, reaches the same states, and gives each server the same messages in each of them.
     */
    @ParameterizedTest(name = "{0} servers, {1} terms, {2} entries, {3} restarts: {4} plain states, {5} of the servers")
    @CsvSource({
        "2, 2, 1, 1, 10068, 167,  584",
        "2, 2, 2, 0, 54286, 199, 1506",
        "3, 1, 1, 0, 39619, 533,  759",
    })
    void findsTheSameAsPlainExplorer(
            int nodes, int maxTerm, int maxLog, int maxRestarts, int plainStates, int serverStates, int steps) {
        List<Object> found = ExplorerComparison.compare(List.of(nodes, maxTerm, maxLog, maxRestarts));
        assertEquals(Arrays.asList(null, null, plainStates, serverStates, steps, 0L, 0L), found);
    }

    @Test
    void reportsShortestScheduleToAViolation() {
        StepCheck noVotes = new StepCheck() {
            @Override
            public @Nullable String mismatch(
                    RaftNode before, @Nullable String value, @Nullable Message message, RaftNode after, Ready ready) {
                return ready.action() == Action.HANDLE_REQUEST_VOTE_RESPONSE && after.isLeader() ? "no leaders" : null;
            }
        };
        Exploration found = new Explorer(new Bounds(3, 2, 2, 0), true, noVotes).run(NO_LIMIT, (s, t) -> {});
        assertEquals("no leaders", found.violation());
        assertEquals(3, found.schedule().size(), () -> String.join("\n", found.schedule()));
    }

    @Test
    void specRefusesOtherResultOfAStep() {
        List<String> servers = List.of("n1", "n2", "n3");
        RaftNode before = RaftNode.restart(Config.of("n1", servers, 0), DurableState.INITIAL);
        RaftNode after = before.copy();
        Ready ready = after.startElection();
        SpecStepCheck check = new SpecStepCheck(new Bounds(3, 2, 2, 0));
        assertNull(check.mismatch(before, null, null, after, ready));
        RaftNode other = after.copy();
        Ready again = other.startElection();
        String mismatch = check.mismatch(before, null, null, other, again);
        assertTrue(mismatch != null && mismatch.contains("StartElection"), mismatch);
    }

    /** An event of a trace omits the recipient of a vote, so the check compares it separately. */
    @Test
    void refusesVoteSentToWrongServer() {
        List<String> servers = List.of("n1", "n2", "n3");
        RaftNode before = RaftNode.restart(Config.of("n1", servers, 0), DurableState.INITIAL);
        RaftNode after = before.copy();
        Message request = new RequestVote(1, "n2", "n1", 0, 0);
        Ready ready = after.step(request);
        SpecStepCheck check = new SpecStepCheck(new Bounds(3, 2, 2, 0));
        assertNull(check.mismatch(before, null, request, after, ready));
        Ready misaddressed = new Ready(
                ready.action(),
                ready.hardState(),
                null,
                List.of(new RequestVoteResponse(1, "n1", "n3", true)),
                1,
                List.of());
        assertEquals(
                "n1 sends to [n3], but the spec sends to [n2]",
                check.mismatch(before, null, request, after, misaddressed));
    }

    @Test
    void refusesStepThatOmitsChangesOrCommittedEntries() {
        RaftNode before = RaftNode.restart(Config.of("n1", List.of("n1"), 0), DurableState.INITIAL);
        RaftNode after = before.copy();
        Ready ready = after.startElection();
        assertNull(SafetyCheck.ofStep(before, after, ready));
        Ready noVote = new Ready(ready.action(), null, ready.log(), List.of(), 1, ready.committed());
        assertEquals("Persisted", SafetyCheck.ofStep(before, after, noVote));
        Ready noEntry = new Ready(ready.action(), ready.hardState(), null, List.of(), 1, ready.committed());
        assertEquals("Persisted", SafetyCheck.ofStep(before, after, noEntry));
        Ready notApplied = new Ready(ready.action(), ready.hardState(), ready.log(), List.of(), 1, List.of());
        assertEquals("StateMachineSafety", SafetyCheck.ofStep(before, after, notApplied));
    }

    @Test
    void limitOfStatesEndsExplorationWithoutVerdict() {
        Exploration found =
                new Explorer(new Bounds(3, 2, 2, 0), true, ExplorerComparison.NO_CHECK).run(100, (s, t) -> {});
        assertFalse(found.exhausted());
        assertNull(found.violation());
    }
}
