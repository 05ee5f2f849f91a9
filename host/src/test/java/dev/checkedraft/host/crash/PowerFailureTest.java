package dev.checkedraft.host.crash;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.checkedraft.host.crash.FileOperation.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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

    /** Tests the harness. */
    @Test
    void noticesMissingFsyncs() throws IOException {
        assertNeedsFsyncs(Workloads.FIRST_START, "", "/data", "/data/a", ".*/raft.db", ".*-wal", ".*-journal", ".*new");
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
