package dev.checkedraft.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

class InvariantTest {
    private static final Invariant MATCH =
            Invariant.of("\\A i, j \\in Server : role[i] = Leader => matchIndex[i][j] <= Len(log[i])");

    /** Reads every variable, and the messages as the spec has them. */
    private static final Invariant TYPES = Invariant.of("""
            Servers == TypeOK
            Messages == messages \\subseteq RequestVotes \\cup RequestVoteResponses \\cup AppendEntriesMessages
                                          \\cup AppendEntriesResponses
            Asked == \\A m \\in messages : m.type = "RequestVoteResponse" =>
                         \\E r \\in messages : r.type = "RequestVote" /\\ r.from = m.to /\\ r.to = m.from
            """);

    /** False only between an election's beginning and its end. */
    private static final Invariant NO_CANDIDATE = Invariant.of("\\A i \\in Server : role[i] # Candidate");

    @Property(tries = 50, shrinking = ShrinkingMode.OFF)
    void matchIndexIsInTheLog(@ForAll long seed) {
        MATCH.mustHoldInRandomRun(seed);
    }

    @Property(tries = 3, shrinking = ShrinkingMode.OFF)
    void runsHaveTheValuesOfTheSpec(@ForAll long seed) {
        TYPES.mustHoldInRandomRun(seed);
    }

    @Example
    void checksAfterEveryStepAndShortensTheRun() {
        Schedule election = Schedule.parse("""
                nodes 3
                tick n2
                timeout n1
                deliver n1 n2 RequestVote 1
                deliver n2 n1 RequestVoteResponse 1
                """);
        String message = assertThrows(AssertionError.class, () -> NO_CANDIDATE.mustHold(election))
                .getMessage();
        assertTrue(message.contains("false: role[i] # Candidate"), message);
        Schedule shortest = Schedule.parse(message.substring(message.lastIndexOf("\n\n")));
        assertEquals(1, shortest.size(), message);
        MATCH.mustHold(election);
    }

    @Example
    void stringsAreServersAndValuesAndPremisesAreWatched() {
        Invariant named = Invariant.of("""
                Clean == \\A k \\in DOMAIN log["n1"] : log["n1"][k].value # "poison"
                Late == \\A i \\in Server : currentTerm[i] > 1000 => FALSE
                """);
        named.mustHold(Schedule.parse("nodes 1\ntimeout n1\npropose n1 food\n"));
        assertEquals(List.of("formula:2:27: currentTerm[i] > 1000 was never true"), named.premisesNeverMet());
        assertThrows(
                AssertionError.class, () -> named.mustHold(Schedule.parse("nodes 1\ntimeout n1\npropose n1 poison\n")));
    }

    @Example
    void randomRunSaysWhatItOmits() throws IOException {
        String text = "Sent == Cardinality(messages) >= 0\nServers == Server # {}";
        Formulas formulas = Formulas.parse(SpecFiles.extract(), text, "formula", false);
        Schedule many = Schedule.parse("nodes 9\n" + "timeout n1\n".repeat(630));
        Plan plan = new Plan(many.setup(), Plan.of(1, 0).profile(), 1, many.size(), many.decisions(), List.of());
        RunSearch.Outcome outcome = new RunSearch(formulas).randomRun(plan, formulas.names(), null);
        assertEquals(Map.of("Sent", "the trace has more than 5000 different messages"), outcome.omitted());
        String message = assertThrows(AssertionError.class, () -> MATCH.mustHold(outcome))
                .getMessage();
        assertTrue(message.startsWith("Sent cannot be checked"), message);
    }

    @Example
    void refusesAScheduleThatBeginsInALaterTerm() {
        assertThrows(IllegalArgumentException.class, () -> MATCH.mustHold(Schedule.parse("nodes 3\nbase-term 5\n")));
    }

    @Example
    void refusesAScheduleInWhichVotersChange() {
        assertThrows(IllegalArgumentException.class, () -> MATCH.mustHold(Schedule.parse("nodes 3\nvoters 2\n")));
    }
}
