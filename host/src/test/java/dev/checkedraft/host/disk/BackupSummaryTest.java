package dev.checkedraft.host.disk;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.server.Save;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Compares all pairs of nodes of a small cluster, whose committed log the test knows. A log is written as its terms. */
class BackupSummaryTest {
    private static final NodeIdentity OWNER = new NodeIdentity("c", "a", List.of("a"));

    /** The logs of four leaders. Each node has a prefix of one. */
    static final List<String> LEADERS = List.of("1111", "1222", "1133", "1224");

    private record Node(String log, int compacted, int applied) {
        BackupSummary summary() {
            List<Entry> entries =
                    log.chars().mapToObj(term -> new Entry(term - '0', "")).toList();
            HardState hardState = new HardState(4, null);
            DurableState durable = new DurableState(hardState, entries);
            if (compacted > 0) {
                Snapshot snapshot =
                        new Snapshot(compacted, entries.get(compacted - 1).term(), Voters.of(OWNER.members()));
                durable = new DurableState(hardState, snapshot, entries.subList(compacted, entries.size()));
            }
            Save state = OWNER.stateOf(durable);
            NodeData data = new NodeData(
                    OWNER, state, applied, 0, Set.of("a"), HardStateRow.INITIAL, new LogChecksums(0, 0), false);
            return new BackupSummary(data, state, "7 1", null, true);
        }
    }

    @ParameterizedTest
    @FieldSource("LEADERS")
    void logCoversAnotherOnlyIfItHasAllItsCommittedEntries(String committed) {
        Set<Node> nodes = nodes(committed);
        for (Node one : nodes) {
            for (Node other : nodes) {
                String pair = one + " and " + other;
                assertFalse(one.summary().contradicts(other.summary()), pair);
                if (one.summary().covers(other.summary())) {
                    assertTrue(commonLength(one.log, committed) >= commonLength(other.log, committed), pair);
                } else {
                    assertFalse(one.log.startsWith(other.log) || one.applied > other.log.length(), pair);
                }
            }
        }
    }

    private static Set<Node> nodes(String committed) {
        Set<Node> nodes = new LinkedHashSet<>();
        for (String leader : LEADERS) {
            for (int length = 1; length <= leader.length(); length++) {
                String log = leader.substring(0, length);
                for (int applied = 0; applied <= commonLength(log, committed); applied++) {
                    nodes.add(new Node(log, 0, applied));
                    nodes.add(new Node(log, applied, applied));
                }
            }
        }
        return nodes;
    }

    private static int commonLength(String one, String other) {
        int mismatch = Arrays.mismatch(one.toCharArray(), other.toCharArray());
        return mismatch < 0 ? one.length() : mismatch;
    }
}
