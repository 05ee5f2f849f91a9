package dev.checkedraft.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.schedule.Schedule;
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
    void refusesAScheduleInWhichVotersChange() {
        assertThrows(IllegalArgumentException.class, () -> MATCH.mustHold(Schedule.parse("nodes 3\nvoters 2\n")));
    }
}
