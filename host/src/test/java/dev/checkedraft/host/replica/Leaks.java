package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.replica.MemoryBudget.Use;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds what an idle replica has failed to release. It visits all objects of the host that the replica reaches, so a new
 * queue or cache is checked without a test of its own.
 */
final class Leaks {
    private static final int ANY = Integer.MAX_VALUE;

    /** The collections that need not be empty, with their largest size. */
    private static final Map<String, Integer> LONG_LIVED = Map.ofEntries(
            Map.entry("BootstrapCheck.previousRound", ANY),
            Map.entry("BootstrapCheck.currentRound", ANY),
            Map.entry("ClusterFilter.reported", 100),
            Map.entry("DifferentRows.reported", ANY),
            Map.entry("DifferentRows.rounds", 64),
            Map.entry("DigestRound.voters", ANY),
            Map.entry("DigestRound.digests", ANY),
            Map.entry("LeaderRequests.origins", ANY),
            Map.entry("LeaderRequests.reads", ANY),
            Map.entry("LeadershipTransfers.nodes", ANY),
            Map.entry("MemoryBudget.used", ANY),
            Map.entry("MemoryStore.log", ANY),
            Map.entry("MemoryStore.rows", ANY),
            Map.entry("Metrics.sent", ANY),
            Map.entry("Metrics.refused", ANY),
            Map.entry("NodeRows.rows", ANY),
            Map.entry("OperatorRequests.nodes", ANY),
            Map.entry("Origin.seen", 4),
            Map.entry("OutgoingSnapshots.holds", ANY),
            Map.entry("Reachability.peers", ANY),
            Map.entry("Reachability.heardAt", ANY),
            // A subset of the peers. A former leader keeps it, because followers do not hear from each other.
            Map.entry("Reachability.unreachable", ANY),
            Map.entry("RecentLog.last", 8),
            Map.entry("RecentLog.terms", 100),
            Map.entry("Sessions.numbers", ANY));

    private final String node;
    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());

    private Leaks(String node) {
        this.node = node;
    }

    static void assertNone(String node, Replica replica) {
        for (Use use : Use.values()) {
            assertEquals(0, replica.budget().used(use), node + " leaks " + use);
        }
        assertEquals(0, replica.budget().total());
        assertNoneIn(node, replica);
    }

    static void assertNoneIn(String node, Object part) {
        assertDoesNotThrow(() -> new Leaks(node).visit(part));
    }

    private void visit(Object object) throws IllegalAccessException {
        if (object == null || !isMutablePartOfHost(object.getClass()) || !visited.add(object)) {
            return;
        }
        for (Field field : object.getClass().getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers())) {
                field.setAccessible(true);
                visit(object.getClass().getSimpleName() + "." + field.getName(), field.get(object));
            }
        }
    }

    private void visit(String field, Object value) throws IllegalAccessException {
        if (value instanceof Map<?, ?> map) {
            visit(field, map.values());
        } else if (value instanceof Collection<?> items) {
            assertTrue(
                    items.size() <= LONG_LIVED.getOrDefault(field, 0),
                    node + " keeps " + items.size() + " in " + field);
            for (Object item : items) {
                visit(item);
            }
        } else {
            visit(value);
        }
    }

    private static boolean isMutablePartOfHost(Class<?> type) {
        return !type.isRecord()
                && Objects.equals(
                        type.getProtectionDomain().getCodeSource(),
                        Replica.class.getProtectionDomain().getCodeSource());
    }
}
