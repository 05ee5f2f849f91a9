package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.port.ProtocolException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnswerBudgetTest {
    private static final int MANY = 2_000;

    /** How many equal answers are accepted, up to {@link #MANY}. */
    private static int accepted(List<String> disk, int bytes, int actions, Deed effect) {
        AnswerBudget budget = new AnswerBudget(disk);
        String answer = "x".repeat(bytes);
        for (int k = 0; k < MANY; k++) {
            try {
                budget.spend("{}", answer, Collections.nCopies(actions, effect));
            } catch (ProtocolException e) {
                assertTrue(String.valueOf(e.getMessage()).contains("too many writes or sends"), e.getMessage());
                return k;
            }
        }
        return MANY;
    }

    @Test
    void acceptsBusyServerForAnyTime() {
        assertEquals(MANY, accepted(List.of(), 4_000, 32, new Deeds.Synced(null)));
        assertEquals(MANY, accepted(List.of(), 4_000, 100, new Deeds.Applied(1, "v", null)));
    }

    @Test
    void refusesAnswersThatAddUp() {
        assertEquals(5, accepted(List.of(), 100, 1_900, new Deeds.Synced(null)));
        assertEquals(18, accepted(List.of(), 900_000, 1, new Deeds.Synced(null)));
        assertEquals(8, accepted(Collections.nCopies(10, "x".repeat(900_000)), 900_000, 1, new Deeds.Synced(null)));
    }
}
