package dev.checkedraft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Compares {@link Voters} with the definitions of {@code spec/RaftMembership.tla}, for all configurations of four
 * servers.
 */
class VotersTest {
    private static final List<String> SERVERS = List.of("a", "b", "c", "d");
    private static final int ALL = (1 << SERVERS.size()) - 1;

    private static List<String> members(int set) {
        return SERVERS.stream()
                .filter(server -> (set & 1 << SERVERS.indexOf(server)) != 0)
                .toList();
    }

    /** Every configuration, including joint ones. */
    private static List<Voters> all() {
        List<Voters> all = new ArrayList<>();
        for (int a = 1; a <= ALL; a++) {
            for (int b = a; b <= ALL; b++) {
                all.add(new Voters(List.of(members(a), members(b))));
            }
        }
        return all;
    }

    private static boolean isQuorum(Voters voters, int servers) {
        return voters.sets().stream()
                .allMatch(set ->
                        2 * set.stream().filter(members(servers)::contains).count() > set.size());
    }

    @Test
    void quorumHasMajorityOfEachSet() {
        for (Voters voters : all()) {
            for (int servers = 0; servers <= ALL; servers++) {
                assertEquals(isQuorum(voters, servers), voters.isQuorum(members(servers)));
            }
        }
    }

    /** Exact for two simple configurations. If one is joint, a positive result is always correct. */
    @Test
    void configurationsOverlapIfAnyTwoQuorumsDo() {
        for (Voters a : all()) {
            for (Voters b : all()) {
                boolean overlap = true;
                for (int side = 0; side <= ALL; side++) {
                    overlap &= !(isQuorum(a, side) && isQuorum(b, ALL & ~side));
                }
                boolean single = a.sets().size() + b.sets().size() == 2;
                assertTrue(single ? a.overlap(b) == overlap : overlap || !a.overlap(b), () -> a + " and " + b);
            }
        }
    }

    @Test
    void quorumIndexIsHighestIndexOfQuorum() {
        Map<String, Long> held = Map.of("a", 5L, "b", 3L, "c", 4L, "d", 1L);
        for (Voters voters : all()) {
            long highest = 0;
            for (long index = 1; index <= 5; index++) {
                long at = index;
                List<String> holders = SERVERS.stream()
                        .filter(server -> held.getOrDefault(server, 0L) >= at)
                        .toList();
                highest = voters.isQuorum(holders) ? index : highest;
            }
            assertEquals(highest, voters.quorumIndex(server -> held.getOrDefault(server, 0L)), voters::toString);
        }
    }

    @Test
    void everyTargetIsReachedInTwoSteps() {
        for (Voters voters : all()) {
            for (int target = 1; target <= ALL; target++) {
                Voters first = voters.next(members(target));
                Voters second = first.next(members(target));
                assertTrue(voters.overlap(first) && first.overlap(second));
                assertEquals(Voters.of(members(target)), second);
            }
        }
    }

    @Test
    void orderDoesNotMatter() {
        assertEquals(
                new Voters(List.of(List.of("b", "a"), List.of("c"))),
                new Voters(List.of(List.of("c"), List.of("a", "b"))));
        assertEquals("{a,b}{c}", new Voters(List.of(List.of("c"), List.of("b", "a"))).toString());
        assertEquals("{a}", new Voters(List.of(List.of("a"), List.of("a"))).toString());
    }

    @Test
    void rejectsInvalidSets() {
        for (List<List<String>> sets : List.of(
                List.<List<String>>of(),
                List.of(List.<String>of()),
                List.of(List.of("a", "a")),
                List.of(List.of("a"), List.of("b"), List.of("c")))) {
            assertThrows(IllegalArgumentException.class, () -> new Voters(sets));
        }
        assertThrows(IllegalArgumentException.class, () -> new Entry(1, "x", Voters.of(List.of("a"))));
    }
}
