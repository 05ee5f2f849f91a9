package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that a heap of 300 MB is enough for any trace: there is a verdict, or exit code 3 and a line with the limit
 * and a remedy.
 */
@Timeout(600)
class HeapLimitsTest {
    private static final String HEAP = "as in RAFT_JAVA_OPTS=-Xmx4g";
    private static final String TOO_VAGUE = "the trace says too little to try every step: record log in each event";

    @Test
    void declaredLogTakesNoMemory() throws Exception {
        check(Map.of("any Raft: a declared log", "1 | log: spec 5,000,002 entries, the last"));
    }

    @Test
    @Tag("long") // takes a minute on idle cores
    void hostileTracesEndWithVerdictOrLimit() throws Exception {
        Map<String, String> expected = new LinkedHashMap<>();
        expected.put("many candidates", "3 | each event is a step of Raft.tla, but safety was checked after only");
        expected.put("no witness", "3 | " + TOO_VAGUE);
        expected.put("400 proposals of 1 MB", "3 | " + HEAP);
        expected.put("slices of a megabyte", "1 | no such message was sent");
        expected.put("file: slices of a megabyte", "1 | no such message was sent");
        expected.put("sends without fields", "3 | report its prevLogIndex, entries and leaderCommit");
        expected.put("a long log", "3 | " + HEAP);
        expected.put("any Raft: many candidates", "0 | accepted, 66 events");
        expected.put("any Raft: no witness", "3 | " + TOO_VAGUE);
        expected.put("any Raft: sends without fields", "3 | report its receiver, its prevLogIndex, and its entries");
        check(expected);
    }

    private static void check(Map<String, String> expected) throws Exception {
        ChildJvm child = ChildJvm.run(HostileHeap.class, expected.keySet().toArray(String[]::new));
        assertEquals(0, child.exit(), child.err());
        assertEquals(expected.size(), child.err().lines().count(), child.err());
        child.err().lines().forEach(line -> {
            String[] parts = line.split(" \\| ", -1);
            String[] wanted = String.valueOf(expected.get(parts[0])).split(" \\| ", -1);
            assertEquals(wanted[0], parts[1], line);
            assertEquals("0", parts[2], line);
            assertTrue(parts[3].contains(wanted[1]), line);
        });
    }
}
