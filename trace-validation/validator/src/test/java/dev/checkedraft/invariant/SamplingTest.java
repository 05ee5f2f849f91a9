package dev.checkedraft.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.RunOutcome;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A search for counterexamples may skip evaluations. A check that says that a formula holds never does. */
class SamplingTest {
    private static final Schedule ELECTION = Schedule.parse("""
            nodes 3
            timeout n1
            deliver n1 n2 RequestVote 1
            deliver n2 n1 RequestVoteResponse 1
            """);

    /** Too costly to evaluate more than once in a sampled run this short. */
    private static final String COSTLY = "F == \\A k \\in 1..2000, i \\in Server : k > 0 /\\ ";

    /** False only between the election's beginning and its end. */
    private static final String BRIEFLY_FALSE = COSTLY + "role[i] # Candidate";

    /** False only on the vote, which changes no role. */
    private static final String FALSE_IF_UNTOUCHED = "F == role' # role";

    private static RunSearch search(String text) throws IOException {
        return new RunSearch(Formulas.parse(SpecFiles.extract(), text, "formula", false));
    }

    private static RunSearch.Outcome election(RunSearch search) {
        return search.wholeRun(ELECTION, List.of("F"), new HashSet<>());
    }

    @ParameterizedTest
    @ValueSource(strings = {BRIEFLY_FALSE, FALSE_IF_UNTOUCHED})
    void onlyASamplingSearchMissesAViolation(String text) throws IOException {
        RunSearch search = search(text);
        assertEquals(Map.of(), election(search.sampling()).failing());
        assertEquals(Set.of("F"), election(search).failing().keySet());
        assertThrows(AssertionError.class, () -> Invariant.of(text).mustHold(ELECTION));

        // This is how `validate --invariant` checks a trace.
        FormulaMonitor monitor = search.monitor(List.of("F"), ELECTION.setup().traceHeader(Map.of()), null);
        RunOutcome.of(ELECTION, monitor);
        assertNotNull(monitor.watches().get(0).failure());
    }

    @Test
    void aRunIsSampledOnceItHasUsedUpItsWork() throws IOException {
        RunSearch search = search("F == \\A k \\in 1..200 : \\A i \\in Server : currentTerm[i] + k > 0");
        long whole = search.electionRun(1, 5, List.of("F"), null).work();
        long limited = search.samplingAfter(whole / 10)
                .electionRun(1, 5, List.of("F"), null)
                .work();
        assertTrue(whole / 10 < limited && limited < whole / 2, limited + " of " + whole);
    }

    /** The first three are false after the election, and the last two are true. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            \\A a, b \\in messages : a.type = "RequestVoteResponse" /\\ a.voteGranted => ~(b.to = a.from); true
            ~\\E i \\in Server : \\E m \\in messages : role[i] = Leader /\\ (m.term = 7 \\/ m.to = i); true
            \\A m \\in messages : LET j == m.to IN \\E r \\in messages : r.from = j; true
            \\A a, b \\in messages : a.term = b.term \\/ a.voteGranted; false
            \\A i \\in Server : \\A m \\in messages : m.from = i => \\E j \\in Server : m.to = j; false
            """)
    void samplingFindsTheSameLastingViolationsAmongMessages(String text, boolean isFalse) throws IOException {
        RunSearch search = search("F == " + text);
        assertEquals(isFalse, election(search.sampling()).failing().containsKey("F"));
    }

    @Test
    void samplingSkipsThePairsOfMessagesIfTheConclusionHolds() throws IOException {
        String text = "F == \\A i \\in Server : \\A a, b \\in messages : a.term = b.term => ";
        long unpruned = search(text + "a.term >= b.term")
                .sampling()
                .electionRun(1, 9, List.of("F"), null)
                .work();
        long pruned = search(text + "currentTerm[i] >= 0")
                .sampling()
                .electionRun(1, 9, List.of("F"), null)
                .work();
        assertTrue(5 * pruned < unpruned, pruned + " of " + unpruned);
    }

    @Test
    void samplingChecksTheStepsOfASubscriptThatTheActionDoesNotRead() throws IOException {
        RunSearch search = search("F == [][\\A i \\in Server : currentTerm[i] = 0]_log");
        assertEquals(Set.of("F"), election(search.sampling()).failing().keySet());
    }

    @Test
    void aLastingViolationIsFoundAndTracedToItsFirstStep() throws IOException {
        RunSearch.FailingRun run = election(
                        search(COSTLY + "currentTerm[i] = 0").sampling())
                .failing()
                .get("F");
        assertEquals(1, run.schedule().size());
    }

    @Test
    void pairsOfMessagesTakeATenthOfTheWork() throws IOException {
        RunSearch search = search("F == \\A a, b \\in messages : a.term + b.term > 0");
        long whole = 0;
        long sampled = 0;
        for (int seed = 1; seed <= 5; seed++) {
            whole += search.electionRun(seed, 5, List.of("F"), null).work();
            sampled +=
                    search.sampling().electionRun(seed, 5, List.of("F"), null).work();
        }
        assertTrue(10 * sampled < whole, sampled + " of " + whole);
    }
}
