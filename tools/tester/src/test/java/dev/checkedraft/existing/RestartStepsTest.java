package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static dev.checkedraft.existing.Scripts.replication;
import static dev.checkedraft.existing.Scripts.reported;
import static dev.checkedraft.existing.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.trace.TraceAction;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests servers that keep more in a restart than the Raft paper describes. */
class RestartStepsTest {
    /** A leader that restarts as one, without its commit index, and answers reads at once. */
    private static final class ResumingServer extends ScriptedServer {
        @Override
        public List<String> abilities() {
            return List.of("reads");
        }

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
            super.start(config, with, disk, effects);
            if (!disk.isEmpty()) {
                term = 1;
                role = "Leader";
                disk.stream().skip(1).forEach(entry -> log.add((Entry) entry));
            }
        }

        @Override
        public void read(String name) {
            did.read(TraceAction.LEASE_READ, name);
        }
    }

    @Test
    void leaderMayRestartAsLeaderButNotAnswerReadsWithOldCommitIndex() {
        String schedule =
                "nodes 3\nwith reads\n" + ELECTION + "propose n1 x\n" + replication("n2", 1) + "crash n1\nrestart n1\n";
        assertEquals(
                List.of(1L, 2L),
                reported(
                        run(schedule + "propose n1 y\n" + replication("n2", 2) + "read n1\n", ResumingServer::new),
                        "commitIndex"));
        ConformReport report = run(schedule + "read n1\n", ResumingServer::new);
        assertTrue(report.text().endsWith("n1 has commitIndex 0, but had 1 before it restarted"), report::toString);
    }
}
