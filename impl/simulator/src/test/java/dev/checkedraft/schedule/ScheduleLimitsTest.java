package dev.checkedraft.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleLimitsTest {
    /** Checks that the last line is refused, in few words that name the limit. */
    private static void assertRefused(String lines, String limit) {
        String text = "nodes 3\n" + lines.replace("; ", "\n");
        String message = assertThrows(ScheduleFormatException.class, () -> Schedule.parse(text))
                .getMessage();
        assertTrue(message.startsWith(text.lines().count() + ": ") && message.contains(limit), message);
        assertTrue(message.length() < 300, message.length() + " characters");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "base-term 1; base-log 2000000000                   | at most 200,000",
                "base-term 9223372036854775807                      | at most 9,007,194,959,773,696",
                "base-term 9007199254740991                         | at most 9,007,194,959,773,696",
                "election-timeout 10 2000000000                     | at most 10,000",
                "election-timeout 2000000000 2000000000             | at most 10,000",
                "heartbeat-interval 2000000000                      | at most 10,000",
                "append n1 x 2000000000                             | at most 200,000",
                "append n1 x 150000; append n2 x 50001              | at most 200,000",
                "base-term 1; base-log 200000; propose n1 x crash-after-sending 1 | at most 200,000",
                "append n1 sixsix 200000                            | at most 1,000,000",
                "recover 2000000000                                 | at most 500,000",
                "recover 300000; recover 300000                     | at most 500,000",
                "election-timeout 5000 10000; recover 400001        | at most 500,000"
            })
    void refusesLineThatExceedsLimit(String lines, String limit) {
        assertRefused(lines, limit);
    }

    @Test
    void refusesLongWordsWithoutRepeatingThem() {
        assertRefused("propose n1 " + "x".repeat(2 << 20), "at most 100,000");
        assertRefused("propose n1 " + "é".repeat(50_001), "at most 100,000");
        assertRefused("x".repeat(90_000), "unknown decision ");
        assertRefused("with" + " x".repeat(1_000_000), "at most 100");
        assertRefused("partition" + " n1".repeat(1_000_000), "at most 100");
    }

    @Test
    void acceptsSchedulesAtTheLimits() {
        String text = "nodes 3\nelection-timeout 10000 10000\nheartbeat-interval 9999\nbase-term 9007194959773696\n"
                + "base-log 199990\nappend n1 " + "x".repeat(100_000) + " 10\nrecover 400000\n";
        assertEquals(2, Schedule.parse(text).size());
    }
}
