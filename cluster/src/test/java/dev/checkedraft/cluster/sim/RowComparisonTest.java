package dev.checkedraft.cluster.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.host.table.ReplicatedState;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RowComparisonTest {
    private final RowComparison rows = new RowComparison();

    private static ReplicatedState state(long applied, String value) {
        ReplicatedState state = SimulatedService.newState();
        state.load(applied, Map.of("key a", "1", "key b", value));
        return state;
    }

    @Test
    void namesRowInWhichTwoNodesDiffer() {
        assertEquals("", rows.check("n1", state(7, "2")));
        assertEquals("", rows.check("n2", state(7, "2")));
        assertEquals("", rows.check("n3", state(6, "3")));
        assertEquals("n3 and n1 have applied 7 entries, and differ: key b is 3 and 2", rows.check("n3", state(7, "3")));
    }

    /** Its earlier rows are gone, so no row can be named. */
    @Test
    void reportsNodeThatDiffersFromItsEarlierState() {
        assertEquals("", rows.check("n1", state(7, "2")));
        assertEquals("", rows.check("n1", state(7, "2")));
        assertEquals(
                "n1 has other keys or sessions after 7 entries than it had before: it has applied entries twice,"
                        + " skipped some, or loaded another state",
                rows.check("n1", state(7, "3")));
    }
}
