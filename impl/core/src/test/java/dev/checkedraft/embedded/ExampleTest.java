package dev.checkedraft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Save;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The examples on the module's page. */
class ExampleTest {
    @Test
    void printsTheCounter() {
        PrintStream out = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            Counters.main(new String[0]);
        } finally {
            System.setOut(out);
        }
        assertEquals("50", printed.toString(StandardCharsets.UTF_8).strip());
        assertTrue(Counters.UP.get("c").server.status().snapshotIndex() > 25);
    }

    @Test
    void rescueAppliesEachCommandOnce() {
        Counters.Node node = new Counters.Node("b");
        Lab lab = new Lab(Caller.OPENS_RECORDS, "a", builder -> builder.tailBytes(1000));
        lab.host("a").snapshots.put("at 3", null);
        node.snapshots.put("at 3", 2L);
        for (int k = 0; k < 5; k++) {
            lab.await("a", lab.server("a").propose(new byte[] {1}));
        }
        assertEquals(5, rescued(lab, node, 0, 0));
        // The state machine is ahead of the index that it stands for, and then behind a snapshot with a name.
        lab.server("a").compact(2);
        assertEquals(5, rescued(lab, node, 3, 4));
        lab.server("a").compact(3, "at 3");
        assertEquals(5, rescued(lab, node, 1, 2));
    }

    private static long rescued(Lab lab, Counters.Node node, long counter, long index) {
        lab.settle();
        Save left = lab.host("a").disk.state();
        assertEquals(1, left.lastTerm());
        return node.snapshots.get(Rescue.firstState(left, counter, index, node).snapshot());
    }
}
