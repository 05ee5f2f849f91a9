package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.conform.mutants.EditableRaft;
import dev.checkedraft.conform.mutants.EditableRaft.Edit;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Schedule;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A saved schedule claims no kind for a message that the adapter does not describe. */
class UndescribedMessagesTest {
    private static ConformReport replay(boolean describes, Schedule schedule) {
        return Conformance.redrive(
                () -> new EditableRaft(describes, Edit.PRE_VOTES, Edit.THROWS), ConformOptions.DEFAULT, schedule);
    }

    /** Replays a failure that names its messages by their guessed kinds, and returns the deliveries as they are saved. */
    private static List<String> savedDeliveries(boolean describes) {
        ConformReport report = replay(describes, Schedule.parse("""
                nodes 3
                require all
                timeout n1
                deliver n1 n2 RequestVote 1
                deliver n1 n2 RequestVote 2
                deliver n2 n1 RequestVoteResponse 1
                propose n1 recovered
                """));
        Schedule saved = Schedule.parse(report.replayable().text());
        assertEquals(report.lines(), replay(describes, saved).lines());
        return saved.decisions().subList(1, 4).stream().map(Decision::text).toList();
    }

    @Test
    void preVoteIsNotCalledRequestVote() {
        assertEquals(
                List.of(
                        "deliver n1 n2 Message 1",
                        "deliver n1 n2 RequestVote 2",
                        "deliver n2 n1 RequestVoteResponse 1"),
                savedDeliveries(true));
    }

    @Test
    void guessedKindsAreNotSaved() {
        assertEquals(
                List.of("deliver n1 n2 Message 1", "deliver n1 n2 Message 2", "deliver n2 n1 Message 1"),
                savedDeliveries(false));
    }
}
