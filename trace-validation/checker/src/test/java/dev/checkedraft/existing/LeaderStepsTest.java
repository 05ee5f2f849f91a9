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
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Voters;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests leaders that take several steps of the spec for one input, and report no state between them. */
class LeaderStepsTest {
    @Test
    void leaderCommitsMoreByVotersThatItHasJustCommitted() {
        assertEquals(List.of(1L, 2L, 3L), reported(run(TWO_CHANGES, ScriptedServer::new), "commitIndex"));
    }

    @Test
    void leaderMustNotCommitByVotersThatAreOnlyAppended() {
        ConformReport report = run(TWO_CHANGES, () -> new ScriptedServer() {
            @Override
            boolean isHeldByQuorum(long index) {
                return matchIndex.get("n2") >= index;
            }
        });
        assertTrue(report.text().contains("n1 HandleAppendEntriesResponse: commitIndex: spec 1"), report::toString);
    }

    @Test
    void leaderAppendsAfterResponse() {
        ConformReport report =
                run("nodes 3\n" + ELECTION + "propose n1 x\n" + replication("n2", 1), () -> new ScriptedServer() {
                    @Override
                    void counted() {
                        propose("y");
                    }
                });
        assertEquals(2, reported(report, "log").size());
    }

    /** The response of n2 commits one change, and the leader appends the next, which removes n2. */
    @Test
    void leaderRemovesServerWhoseResponseItHasCounted() {
        String schedule = "nodes 4\nvoters 3\n" + ELECTION + "propose n1 x\n" + replication("n2", 1)
                + "change-voters n1 n1 n2 n3 n4\ndeliver n1 n2 AppendEntries 2\ndeliver n2 n1 AppendEntriesResponse 2";
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            void counted() {
                if (commitIndex == 2) {
                    changeVoters(Voters.of(List.of("n1", "n3", "n4")));
                    matchIndex.remove("n2");
                }
            }
        };
        assertEquals(List.of(1L, 2L), reported(run(schedule, servers), "commitIndex"));
        assertEquals(List.of(1L, 2L), reported(run(schedule + " crash-after-deeds 2", servers), "commitIndex"));
    }

    @Test
    void leaderSendsChangeOfVotersBeforeItWritesIt() {
        ConformReport report =
                run("nodes 4\nvoters 3\n" + ELECTION + "change-voters n1 n1 n2 n3 n4", () -> new ScriptedServer() {
                    @Override
                    public void changeVoters(Voters next) {
                        send(new AppendEntries(term, id, "n2", 0, 0, List.of(Entry.of(term, next)), 0));
                        super.changeVoters(next);
                    }
                });
        assertEquals(1, reported(report, "log").size());
    }

    @Test
    void soleVoterCommitsOneChangeAndAppendsTheNext() {
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
                super.start(config, with, disk, deeds);
                voters = config.voters();
            }

            @Override
            public void electionTimeout() {
                super.electionTimeout();
                role = "Leader";
            }

            @Override
            public void changeVoters(Voters next) {
                super.changeVoters(voters);
                commitIndex = 1;
                super.changeVoters(next);
            }
        };
        String schedule = "nodes 2\nvoters 1\ntimeout n1\nchange-voters n1 n1 n2";
        assertEquals(List.of(1L), reported(run(schedule, servers), "commitIndex"));
        for (int deeds = 0; deeds < 7; deeds++) {
            run(schedule + " crash-after-deeds " + deeds, servers).mustConform();
        }
    }

    @Test
    void newLeaderAppendsSeveralEntries() {
        ConformReport report = run("nodes 3\n" + ELECTION, () -> new ScriptedServer() {
            @Override
            void elected() {
                propose(Entry.NO_OP);
                propose("x");
            }
        });
        assertEquals(2, reported(report, "log").size());
    }

    /** The leader needs both followers of four servers to commit, and then reconnects to the first. */
    @Test
    void leaderLowersMatchIndexAfterItHasCounted() {
        String schedule = "nodes 4\n" + ELECTION + """
            deliver n1 n3 RequestVote 1
            deliver n3 n1 RequestVoteResponse 1
            propose n1 x
            """ + replication("n2", 1) + replication("n3", 1);
        ConformReport report = run(schedule, () -> new ScriptedServer() {
            private int votes = 1;

            @Override
            void elected() {
                role = ++votes < 3 ? "Candidate" : "Leader";
                voters = Voters.of(List.of("n1", "n2", "n3", "n4"));
            }

            @Override
            void counted() {
                matchIndex.merge("n2", 0L, (now, none) -> commitIndex > 0 ? none : now);
            }
        });
        assertEquals(List.of(1L), reported(report, "commitIndex"));
    }

    @Test
    void lateResponseMayLowerMatchIndex() {
        String schedule = "nodes 3\n" + ELECTION + """
            propose n1 x
            propose n1 y
            deliver n1 n2 AppendEntries 1
            deliver n1 n2 AppendEntries 2
            deliver n2 n1 AppendEntriesResponse 2
            deliver n2 n1 AppendEntriesResponse 1
            """;
        List<Object> matches = reported(run(schedule, ScriptedServer::new), "matchIndex");
        assertEquals(Map.of("n2", 1L), matches.get(matches.size() - 1));
    }

    @Test
    void leaderStepsDownAtRefusalOfItsTerm() {
        String schedule = "nodes 3\n" + ELECTION + "propose n1 x\n" + replication("n2", 1);
        ConformReport report = run(schedule, () -> new ScriptedServer() {
            @Override
            public void receive(Object message) {
                if (message instanceof AppendEntries) {
                    send(new AppendEntriesResponse(1, "n2", "n1", false, 0));
                } else if (message instanceof AppendEntriesResponse) {
                    role = "Follower";
                } else {
                    super.receive(message);
                }
            }
        });
        assertEquals(List.of("Candidate", "Leader", "Follower"), reported(report, "role"));
    }

    /** The leader steps down when its last message is answered, after all servers have committed the proposal. */
    @Test
    void leaderMayStepDownAtEndOfRecovery() {
        run("nodes 2\n" + ELECTION + "recover 60\n", () -> new ScriptedServer() {
                    @Override
                    boolean isHeldByQuorum(long index) {
                        return true;
                    }

                    @Override
                    public void receive(Object message) {
                        if (message instanceof AppendEntriesResponse && commitIndex > 0) {
                            role = "Follower";
                            matchIndex.put("n2", 0L);
                        } else {
                            super.receive(message);
                        }
                    }

                    @Override
                    void counted() {
                        send(new AppendEntries(1, "n1", "n2", 0, 0, log, commitIndex));
                    }
                })
                .mustConform();
    }

    @Test
    void votersShrinkToOneOnlyIfThePortAllowsIt() {
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            public List<String> abilities() {
                return List.of("members", "one-voter");
            }
        };
        String steps = ELECTION + "change-voters n1 n1\n";
        assertEquals(List.of(), reported(run("nodes 3\nvoters 3\n" + steps, servers), "log"));
        assertEquals(
                1,
                reported(run("nodes 3\nvoters 3\nwith one-voter\n" + steps, servers), "log")
                        .size());
    }
}
