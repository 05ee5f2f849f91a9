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
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.trace.TraceAction;
import java.util.List;
import java.util.function.Supplier;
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
        public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
            super.start(config, with, disk, deeds);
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

    @Test
    void serverMustNotRestartAsLeaderWithoutVotesOrWithShorterLog() {
        ConformReport report = run("nodes 3\ntimeout n1\ncrash n1\nrestart n1\n", ResumingServer::new);
        assertTrue(report.text().contains("n1 Lead: requires MayLead"), report::toString);
        report = run("nodes 3\n" + ELECTION + "propose n1 x\ncrash n1\nrestart n1\n", () -> new ScriptedServer() {
            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
                super.start(config, with, disk, deeds);
                term = disk.size();
                role = disk.isEmpty() ? "Follower" : "Leader";
            }

            @Override
            public void propose(String value) {
                log.add(new Entry(term, value));
                did.wrote("unsynced").log(1, log);
                send(new AppendEntries(term, id, "n2", 0, 0, log, 0));
            }
        });
        assertTrue(report.text().contains("n1 Ignore: log"), report::toString);
    }

    /** The server stores its voters, but not its commit index. */
    @Test
    void storedVotersAreKnownToBeCommitted() {
        String schedule = "nodes 4\nvoters 3\n" + ELECTION + "change-voters n1 n1 n2 n3 n4\n" + replication("n2", 1)
                + "crash n1\nrestart n1\ntimeout n1\n";
        ConformReport report = run(schedule, () -> new ScriptedServer() {
            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
                super.start(config, with, disk, deeds);
                if (!disk.isEmpty()) {
                    term = 1;
                    log.add((Entry) disk.get(1));
                    voters = log.get(0).voters();
                }
            }
        });
        assertEquals(List.of(1L), reported(report, "commitIndex"));
    }

    /** The server stores its commit index, and applies the committed change of voters again later. */
    @Test
    void serverMayRestartWithFirstVotersButNotStartElectionWithThem() {
        String schedule = "nodes 4\nvoters 3\n" + ELECTION + "change-voters n1 n1 n2 n3 n4\n" + replication("n2", 1)
                + "change-voters n1 n1 n2 n4\ncrash n1\nrestart n1\n";
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
                super.start(config, with, disk, deeds);
                if (!disk.isEmpty()) {
                    term = 1;
                    disk.stream().skip(1).forEach(entry -> log.add((Entry) entry));
                    commitIndex = 1;
                }
            }
        };
        run(schedule, servers).mustConform();
        ConformReport report = run(schedule + "timeout n1\n", servers);
        assertTrue(report.text().contains("n1 StartElection: voters"), report::toString);
    }
}
