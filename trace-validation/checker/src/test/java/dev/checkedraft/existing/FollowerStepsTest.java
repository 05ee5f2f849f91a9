package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static dev.checkedraft.existing.Scripts.TWO_CHANGES;
import static dev.checkedraft.existing.Scripts.replication;
import static dev.checkedraft.existing.Scripts.reported;
import static dev.checkedraft.existing.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.StateFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests followers and candidates that take several steps of the spec for one input, or one step for several. */
class FollowerStepsTest {
    @Test
    void followerMayApplyVotersLaterButNotStartElectionWithOldOnes() {
        Supplier<RaftServer> late = () -> new ScriptedServer() {
            @Override
            void followerCommitted() {}
        };
        run(TWO_CHANGES, late).mustConform();
        ConformReport report = run(TWO_CHANGES + "timeout n3\n", late);
        assertTrue(report.text().contains("n3 StartElection: voters"), report::toString);
    }

    @Test
    void candidateStepsDownWhileItRefusesVote() {
        ConformReport report =
                run("nodes 3\ntimeout n1\ntimeout n2\ndeliver n2 n1 RequestVote 1\n", () -> new ScriptedServer() {
                    @Override
                    public void receive(Object message) {
                        role = "Follower";
                        send(new RequestVoteResponse(1, "n1", "n2", false));
                    }
                });
        assertEquals(List.of("Candidate", "Follower"), reported(report, "role"));
    }

    @Test
    void electionMaySkipTerms() {
        ConformReport report = run("nodes 3\ntimeout n1\n", () -> new ScriptedServer() {
            @Override
            public void electionTimeout() {
                term += 4;
                super.electionTimeout();
            }
        });
        assertEquals(List.of(4L, 5L), reported(report, "currentTerm"));
    }

    @Test
    void serverAdoptsTermBeforeItHandlesRequest() {
        ConformReport report = run("nodes 3\ntimeout n2\ndeliver n2 n1 RequestVote 1\n", () -> new ScriptedServer() {
            private String vote;

            @Override
            public void electionTimeout() {
                vote = "n2";
                super.electionTimeout();
            }

            @Override
            public void receive(Object message) {
                term = 1;
                did.wrote("term").term(term, null);
                did.stepped(state());
                vote = "n2";
                super.receive(message);
            }

            @Override
            public StateFields state() {
                return super.state().votedFor(vote);
            }
        });
        assertEquals(List.of(Optional.of("n2")), reported(report, "votedFor"));
    }

    /** The first copy stands for a chunk of a snapshot, and arrives while a write is not synced. */
    @Test
    void responseBelongsToCopyOfMessageThatWasStored() {
        String schedule = "nodes 3\n" + ELECTION + "propose n1 x\n" + "deliver n1 n2 AppendEntries 1\n".repeat(2);
        run(schedule, () -> new ScriptedServer() {
                    private int copies = 0;

                    @Override
                    public void receive(Object message) {
                        if (!(message instanceof AppendEntries) || ++copies > 1) {
                            super.receive(message);
                        }
                        if (message instanceof RequestVote) {
                            did.stepped(state());
                            did.wrote("unsynced");
                        }
                    }
                })
                .mustConform();
    }

    /** n3 led term 1. It removes its entry at a message of n1, which no longer leads, and would fetch the next. */
    @Test
    void followerRemovesConflictWithoutResponse() {
        String schedule = """
            nodes 3
            timeout n3
            deliver n3 n2 RequestVote 1
            deliver n2 n3 RequestVoteResponse 1
            propose n3 x
            timeout n1
            timeout n1
            deliver n1 n2 RequestVote 2
            deliver n2 n1 RequestVoteResponse 1
            propose n1 y
            crash n1
            restart n1
            deliver n1 n3 AppendEntries 1
            """;
        run(schedule, () -> new ScriptedServer() {
                    @Override
                    public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
                        super.start(config, with, disk, deeds);
                        term = disk.isEmpty() ? 0 : 2;
                    }

                    @Override
                    public void receive(Object message) {
                        if (message instanceof AppendEntries) {
                            term = 2;
                            role = "Follower";
                            did.wrote("removal").term(2, null).log(1, List.of());
                            did.synced();
                        } else {
                            super.receive(message);
                        }
                    }
                })
                .mustConform();
    }

    @Test
    void snapshotKeepsEntriesThatLogHadNotSynced() {
        String schedule =
                "nodes 3\n" + ELECTION + "propose n1 x\ndeliver n1 n2 AppendEntries 1\ncrash n2\nrestart n2\n";
        run(schedule, () -> new ScriptedServer() {
                    @Override
                    public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
                        super.start(config, with, disk, deeds);
                        term = Math.min(1, disk.size());
                    }

                    @Override
                    public void receive(Object message) {
                        if (message instanceof AppendEntries request) {
                            did.wrote("entries").file("wal").log(1, request.entries());
                            did.wrote("snapshot").file("snapshot").snapshot(1, 1);
                            did.synced("snapshot");
                        } else {
                            super.receive(message);
                        }
                    }
                })
                .mustConform();
    }

    /** Reports as its vote the sender of its last message, and grants all votes. */
    private static final class RecordsSender extends ScriptedServer {
        private String vote;

        @Override
        public void electionTimeout() {
            super.electionTimeout();
            vote = id;
        }

        @Override
        public void receive(Object message) {
            super.receive(message);
            vote = role.equals("Follower") ? ((Message) message).from() : vote;
        }

        @Override
        public StateFields state() {
            return super.state().votedFor(vote);
        }
    }

    @Test
    void followerMayRecordItsLeaderAsItsVoteButNotGrantTwo() {
        String schedule = "nodes 3\ntimeout n3\n" + ELECTION + "propose n1 x\n";
        run("nodes 3\n" + ELECTION + "propose n1 x\n" + replication("n3", 1), RecordsSender::new)
                .mustConform();
        ConformReport report =
                run(schedule + "deliver n1 n2 AppendEntries 1\ndeliver n3 n2 RequestVote 1\n", RecordsSender::new);
        assertEquals("does not conform: unsafe: step 7: n2 votes for n1 and for n3 in term 1", report.text());
        assertTrue(report.details().toString().contains("n2 HandleRequestVote"), report::toString);
    }

    /** A follower that handles its queued messages at a tick, and then writes once, and responds. */
    private static final class BatchServer extends ScriptedServer {
        private final List<AppendEntries> queue = new ArrayList<>();
        private final boolean reportsLog;

        BatchServer(boolean reportsLog) {
            this.reportsLog = reportsLog;
        }

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
            super.start(config, with, disk, deeds);
            term = disk.size();
        }

        @Override
        public void receive(Object message) {
            if (message instanceof AppendEntries request) {
                queue.add(request);
            } else {
                super.receive(message);
            }
        }

        @Override
        public void tick() {
            term = 1;
            role = "Follower";
            for (AppendEntries request : queue) {
                did.handles(request);
                did.stepped(reportsLog ? state().log(new LogChange(1, request.entries())) : state());
            }
            List<Entry> entries = queue.get(queue.size() - 1).entries();
            did.wrote("batch").term(1, null).log(1, entries);
            did.synced();
            did.stepped(state());
            send(new AppendEntriesResponse(1, "n3", "n1", true, entries.size()));
        }
    }

    private static final String BATCH = "nodes 3\n" + ELECTION + """
        propose n1 x
        propose n1 y
        deliver n1 n3 AppendEntries 1
        deliver n1 n3 AppendEntries 2
        """;

    @Test
    void followerHandlesSeveralMessagesAndWritesOnce() {
        String schedule = BATCH + "tick n3\ndeliver n3 n1 AppendEntriesResponse 1\n";
        assertEquals(List.of(2L), reported(run(schedule, () -> new BatchServer(true)), "commitIndex"));
        ConformReport report = run(schedule, () -> new BatchServer(false));
        assertTrue(report.details().toString().contains("report them as log in the state"), report::toString);
    }

    @Test
    void crashDuringBatchMayLoseWhatIsOnlyInMemory() {
        for (int deeds = 0; deeds < 11; deeds++) {
            List<Decision> decisions = new ArrayList<>(Schedule.parse(BATCH).decisions());
            decisions.add(new Decision.CrashWithin(new Decision.Tick(3), deeds, 0));
            decisions.add(new Decision.Restart(3));
            Schedule schedule = new Schedule(Schedule.parse(BATCH).setup(), decisions);
            run(schedule.text(), () -> new BatchServer(true)).mustConform();
        }
    }

    /** The queued AppendEntries must not count as handled just because a write is pending. */
    @Test
    void candidateQueuesMessageWhileWriteIsNotSynced() {
        String schedule = "nodes 3\ntimeout n3\n" + ELECTION
                + "propose n1 x\npropose n3 y\ndeliver n1 n3 AppendEntries 1\ntick n3\n";
        run(schedule, () -> new ScriptedServer() {
                    private Object queued = "";

                    @Override
                    public void tick() {
                        did.handles(queued);
                        role = "Follower";
                        super.receive(queued);
                    }

                    @Override
                    public void propose(String value) {
                        if (role.equals("Leader")) {
                            super.propose(value);
                        } else {
                            did.wrote("unsynced");
                        }
                    }

                    @Override
                    public void receive(Object message) {
                        if (message instanceof AppendEntries) {
                            queued = message;
                        } else {
                            super.receive(message);
                        }
                    }
                })
                .mustConform();
    }

    /** n1 has committed its entry, and n2 raises its commit index at this step. */
    private static ConformReport commitAt(String step) {
        String schedule = "nodes 3\n" + ELECTION + "propose n1 x\n" + replication("n2", 1) + "tick n1\n" + step;
        return run(schedule, () -> new ScriptedServer() {
            @Override
            public void tick() {
                commitIndex = 1;
                did.sent("PreVote", "n2");
            }

            @Override
            public void receive(Object message) {
                if (message.equals("PreVote")) {
                    commitIndex = 1;
                } else {
                    super.receive(message);
                }
            }
        });
    }

    @Test
    void followerMayLearnCommitIndexFromPreVoteButNotAtTick() {
        commitAt("deliver n1 n2 RequestVote 2\n").mustConform();
        ConformReport report = commitAt("tick n2\n");
        assertTrue(report.text().contains("n2 AdvanceCommitIndex"), report::toString);
    }
}
