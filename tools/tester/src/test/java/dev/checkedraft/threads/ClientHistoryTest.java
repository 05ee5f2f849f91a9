package dev.checkedraft.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ClientHistoryTest {
    private final ClientHistory history = new ClientHistory(List.of("n1", "n2"));
    private final Machine first = new Machine("n1", history);
    private final Machine second = new Machine("n2", history);

    private void write(String server, Machine machine, long index) {
        String value = history.propose();
        machine.apply(index, value);
        history.acknowledged(value);
        history.checkFinalValues(server, machine.values());
    }

    @Test
    void reportsLostWriteIfALaterOneIsApplied() {
        write("n1", first, 1);
        history.checkFinalValues("n2", second.values());
        assertEquals(List.of(), history.violations(), "n2 may be behind");
        write("n2", second, 2);
        assertEquals(
                List.of(
                        "n2 applied v2 at index 2, but skipped v1 at index 1",
                        "n2 has lost writes that were acknowledged: v1"),
                history.violations());
    }

    @Test
    void snapshotReplacesState() {
        write("n1", first, 1);
        write("n1", first, 3);
        second.load(first.save());
        history.checkFinalValues("n2", second.values());
        assertEquals(List.of(), history.violations());
        second.load("1 v2\n");
        assertEquals(List.of("n2 applied v2 at index 1, where n1 applied v1"), history.violations());
    }

    @Test
    void readReflectsAcknowledgedWrites() {
        int before = history.acknowledgedCount();
        write("n1", first, 1);
        history.read("n2", before, second.last());
        assertEquals(List.of(), history.violations());
        history.read("n2", history.acknowledgedCount(), second.last());
        assertEquals(
                List.of(
                        "n2 answered a read with the values up to index 0, after the write at index 1 was acknowledged"),
                history.violations());
    }

    @Test
    void reportsSkippedValueAlsoIfAnotherServerAppliesItOnlyLater() {
        first.apply(1, "x");
        first.apply(3, "z");
        second.apply(1, "x");
        second.apply(2, "y");
        assertEquals(List.of("n2 applied y at index 2, where n1 applied nothing"), history.violations());
    }

    @Test
    void reportsStaleReadIfAWriteIsAcknowledgedBeforeItIsApplied() {
        String value = history.propose();
        history.acknowledged(value);
        history.read("n2", history.acknowledgedCount(), 0);
        assertEquals(
                List.of(
                        "n2 answered a read with the values up to index 0, after the unapplied write v1 was acknowledged"),
                history.violations());
        first.apply(1, value);
        history.read("n1", history.acknowledgedCount(), 1);
        assertEquals(
                List.of(
                        "n2 answered a read with the values up to index 0, after the write at index 1 was acknowledged"),
                history.violations());
    }

    @Test
    void encodedValueIsNotMistakenForAnUnappliedWrite() {
        first.apply(1, "key=" + history.propose());
        history.acknowledged("v1");
        history.read("n1", history.acknowledgedCount(), 1);
        assertEquals(List.of(), history.violations());
    }
}
