package dev.checkedraft.host.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.checkedraft.host.crash.FileOperation.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;

/** After a power failure at any moment, a node restarts with everything that it has acknowledged. */
@Tag("disk") // needs a C compiler
@EnabledOnOs(OS.LINUX)
@ExtendWith(Preloaded.class)
class PowerFailureTest {
    @Test
    void survivesPowerFailure() throws IOException {
        for (Workload workload : Workloads.SMALL) {
            PowerFailures.check(workload);
        }
    }

    @Test
    void survivesPowerFailureWithLargeFiles() throws IOException {
        for (Workload workload : List.of(Workloads.DEFAULTS, Workloads.VACUUM)) {
            List<Event> setup = Recording.of(List.of(), workload.setup());
            List<Event> events = Recording.of(setup, workload.body());
            List<Integer> points = Harness.sample(PowerFailures.crashPoints(events, setup.size()), 4);
            PowerFailures.checkAt(events, points, 1, workload.name());
        }
    }

    @Test
    void survivesKillAndThenPowerFailure() throws IOException {
        for (Workload workload : List.of(Workloads.FIRST_START, Workloads.AFTER_KILL, Workloads.UPGRADE)) {
            PowerFailures.checkAfterKill(workload);
        }
    }

    /** SQLite then counts its salts from zero, so the old frames would look newer than the next header. */
    @Test
    void survivesKillAfterWalTruncationAndThenPowerFailure() throws IOException {
        List<Event> first = Recording.of(List.of(), recording -> Workloads.runAndKill(recording, 24));
        List<Event> second = Recording.of(first, Workloads.AFTER_KILL.body());
        int kill = 1
                + IntStream.range(first.size(), second.size())
                        .filter(at -> second.get(at) instanceof FileOperation operation
                                && operation.kind() == Kind.TRUNCATE
                                && operation.path().endsWith("-wal"))
                        .findFirst()
                        .orElseThrow();
        List<Event> third = Recording.of(second.subList(0, kill), Workloads.AFTER_KILL.restart());
        PowerFailures.checkAt(third, PowerFailures.crashPoints(third, kill), 100, "two kills");
    }

    /** The journal's checksum samples few bytes, so only an fsync keeps SQLite from playing back a torn page. */
    @Test
    void survivesTornRollbackJournal() throws IOException {
        String journal = Workloads.DATABASE + "-journal";
        int pageStart = FileModel.SECTOR + Integer.BYTES;
        List<Event> events = Recording.of(List.of(), Workloads.FIRST_START.body());
        for (int point : PowerFailures.crashPoints(events, 0)) {
            DiskModel disk = DiskModel.after(events.subList(0, point));
            if (disk.exists(journal) && disk.durableSize(journal) <= pageStart) {
                Image torn = disk.cached();
                torn.files().get(journal)[pageStart] ^= 1;
                PowerFailures.assertKeeps(new SingleNode.Acknowledged(Workload.NODE, 0), torn, "torn journal");
            }
        }
        assertEquals(2, Harness.COUNTS.get("crash states"), "one at the start, and one at the close");
    }

    /** Tests the harness. */
    @Test
    void noticesMissingFsyncs() throws IOException {
        assertNeedsFsyncs(Workloads.FIRST_START, "", "/data", "/data/a", ".*/raft.db", ".*-wal", ".*new");
        assertNeedsFsyncs(Workloads.BACKUPS, "/backups", "/backups/.*new", "/restored", "/restored/.*/raft.db");
    }

    private static void assertNeedsFsyncs(Workload workload, String... paths) throws IOException {
        List<Event> setup = Recording.of(List.of(), workload.setup());
        List<Event> recorded = Recording.of(setup, workload.body());
        for (String path : paths) {
            List<Event> events = new ArrayList<>(recorded);
            events.removeIf(event -> event instanceof FileOperation operation
                    && operation.kind() == Kind.FSYNC
                    && operation.path().matches(path));
            List<Integer> points = PowerFailures.crashPoints(events, setup.size());
            assertThrows(
                    AssertionError.class,
                    () -> {
                        for (int states : List.of(0, 4, 100)) {
                            PowerFailures.checkAt(events, points, states, path);
                        }
                    },
                    "passes without the fsyncs of " + path);
        }
    }
}
