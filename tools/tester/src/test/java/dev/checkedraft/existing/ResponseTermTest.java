package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static dev.checkedraft.existing.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.emit.MessageFields;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests that the report of a response with a wrong term names only that term, and no state that the server has left. */
class ResponseTermTest {
    private static final String N2_LEADS = "nodes 3\n" + ELECTION + """
        deliver n1 n2 AppendEntries 1
        timeout n2
        deliver n2 n3 RequestVote 1
        deliver n3 n2 RequestVoteResponse 1
        """;

    /** Describes the AppendEntries responses of one server with a term that depends on its term before the request. */
    private static final class Misdating extends StorageServer {
        private final String name;
        private final LongUnaryOperator term;
        private long termBefore;

        Misdating(String name, LongUnaryOperator term) {
            super(Set.of());
            this.name = name;
            this.term = term;
        }

        @Override
        public void receive(Object message) {
            termBefore = node.currentTerm();
            super.receive(message);
        }

        @Override
        MessageFields describe(Message message) {
            return message instanceof AppendEntriesResponse m && m.from().equals(name)
                    ? MessageFields.appendEntriesResponse(
                            term.applyAsLong(termBefore), m.from(), m.to(), m.success(), m.matchIndex())
                    : super.describe(message);
        }
    }

    private static void assertOnlyTermDiffers(String schedule, String name, LongUnaryOperator term) {
        ConformReport report = run(schedule, () -> new Misdating(name, term));
        assertEquals(
                List.of("HandleAppendEntries: sent.term"),
                report.findings().stream().map(ConformReport.Finding::name).toList(),
                report::toString);
        assertEquals(1, report.text().split(": spec ", -1).length - 1, report::text);
    }

    @Test
    void followerRespondsWithItsPreviousTerm() {
        assertOnlyTermDiffers("nodes 3\n" + ELECTION + "deliver n1 n3 AppendEntries 1", "n3", before -> before);
    }

    @Test
    void deposedLeaderRespondsWithItsPreviousTerm() {
        assertOnlyTermDiffers(N2_LEADS + "deliver n2 n1 AppendEntries 1", "n1", before -> before);
    }

    @Test
    void followerRespondsWithThePreviousTermOfTheSameLeader() {
        String schedule = "nodes 3\n" + ELECTION + """
            deliver n1 n3 AppendEntries 1
            crash n1
            restart n1
            timeout n1
            deliver n1 n2 RequestVote 2
            deliver n2 n1 RequestVoteResponse 2
            deliver n1 n3 AppendEntries 2
            """;
        assertOnlyTermDiffers(schedule, "n3", before -> Math.max(before, 1));
    }

    @Test
    void followerRespondsWithoutTerm() {
        assertOnlyTermDiffers("nodes 3\n" + ELECTION + "deliver n1 n2 AppendEntries 1", "n2", before -> 0);
    }
}
