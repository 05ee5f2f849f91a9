package dev.checkedraft.host.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Pins the session rows that contain the host's own text. Nodes of earlier releases store the same, so never edit them. */
class StoredTextsTest {
    private static final String TOO_LONG = "x".repeat(65_537);
    private static final String SURROGATE = "x" + Character.MIN_HIGH_SURROGATE;

    private static ReplicatedState withSession(Function<Table, String> command) {
        StateMachine machine = new StateMachine() {
            @Override
            public String apply(String text, Table table) {
                return command.apply(table);
            }

            @Override
            public String query(String question, Table table) {
                return "";
            }
        };
        ReplicatedState state = new ReplicatedState(machine, new Sessions());
        state.apply(1, Proposal.openSession());
        return state;
    }

    private static void assertStored(String rejection, Function<Table, String> command) {
        ReplicatedState state = withSession(command);
        state.apply(2, Proposal.write(1, 1, ""));
        assertEquals("1 2!" + rejection, state.rows().get(NodeRows.SESSION + 1));
    }

    private static Function<Table, String> putting(int rows, String text) {
        return table -> {
            IntStream.range(0, rows).forEach(row -> table.put("", text));
            return "";
        };
    }

    @Test
    void rejectedRows() {
        assertStored("cannot keep a row: expected at most 65536 characters, found 65537", putting(1, TOO_LONG));
        assertStored(
                "cannot keep a row: expected text, found half of a surrogate pair at position 1",
                putting(1, SURROGATE));
        assertStored(
                "expected a command that changes at most 50000 rows and writes at most 16000000 characters: split it",
                putting(300, "x".repeat(60_000)));
    }

    @Test
    void rejectedReplies() {
        String prefix = "cannot send the state machine's reply: ";
        assertStored(prefix + "expected text, found null", table -> null);
        assertStored(prefix + "expected at most 65536 characters, found 65537", table -> TOO_LONG);
        assertStored(prefix + "expected text, found half of a surrogate pair at position 1", table -> SURROGATE);
    }

    @Test
    void sessionOfAnEarlyRelease() {
        assertEquals(
                "0 1 200 {\"index\":1,\"changed\":false}",
                withSession(table -> "").rows().get(NodeRows.SESSION + 1));
    }
}
