package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests servers that take several steps of the spec for one input, and report no state between them. */
class SeveralStepsTest {
    private static final String ELECTION = """
        timeout n1
        deliver n1 n2 RequestVote 1
        deliver n2 n1 RequestVoteResponse 1
        """;

    private static final Voters THREE = Voters.of(List.of("n1", "n2", "n3"));

    /** n1 adds n4 at index 1, removes it at index 2, and appends x. Then n2 has all entries, and n3 only two. */
    private static final String TWO_CHANGES = "nodes 4\nvoters 3\n" + ELECTION + """
        change-voters n1 n1 n2 n3 n4
        """ + replication("n2", 1) + """
        change-voters n1 n1 n2 n3
        propose n1 x
        """
            + replication("n2", 3) + replication("n3", 2);

    /** A Raft without conflicts or crashes. Changes of voters take effect when they are committed. */
    private static class Server implements RaftServer {
        final List<Entry> log = new ArrayList<>();
        final Map<String, Long> matchIndex = new HashMap<>();
        Voters voters = THREE;
        long commitIndex = 0;
        String role = "Follower";
        long term = 0;
        String id = "";
        private List<String> peers = List.of();
        Deeds did = new Deeds();

        @Override
        public List<String> abilities() {
            return List.of("members");
        }

        @Override
        public boolean changesVotersOnAppend() {
            return false;
        }

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
            id = config.id();
            peers = config.peers();
            did = deeds;
            peers.forEach(peer -> matchIndex.put(peer, 0L));
        }

        @Override
        public void tick() {}

        @Override
        public void electionTimeout() {
            role = "Candidate";
            enterTerm(term + 1, id);
            long lastTerm = log.isEmpty() ? 0 : 1;
            peers.forEach(peer -> send(new RequestVote(term, id, peer, log.size(), lastTerm)));
        }

        @Override
        public void propose(String value) {
            append(new Entry(term, value));
        }

        @Override
        public void changeVoters(Voters next) {
            append(Entry.of(term, next));
        }

        @Override
        public void receive(Object message) {
            if (message instanceof RequestVote request) {
                enterTerm(request.term(), request.from());
                send(new RequestVoteResponse(term, id, request.from(), true));
            } else if (message instanceof RequestVoteResponse) {
                role = "Leader";
                elected();
            } else if (message instanceof AppendEntries request) {
                if (term == 0) {
                    enterTerm(1, null);
                }
                request.entries().stream().skip(log.size()).toList().forEach(this::store);
                commitIndex = request.leaderCommit();
                followerCommitted();
                send(new AppendEntriesResponse(term, id, request.from(), true, log.size()));
            } else if (message instanceof AppendEntriesResponse response) {
                matchIndex.put(response.from(), response.matchIndex());
                while (commitIndex < log.size() && isHeldByQuorum(commitIndex + 1)) {
                    commitIndex++;
                    applyVoters();
                }
                counted();
            }
        }

        boolean isHeldByQuorum(long index) {
            return voters.quorumIndex(server -> server.equals(id) ? log.size() : matchIndex.get(server)) >= index;
        }

        void elected() {}

        void counted() {}

        void followerCommitted() {
            applyVoters();
        }

        private void applyVoters() {
            log.stream()
                    .limit(commitIndex)
                    .filter(entry -> entry.voters() != null)
                    .forEach(entry -> voters = entry.voters());
        }

        private void enterTerm(long next, String vote) {
            term = next;
            did.wrote("term").term(term, vote);
            did.synced();
        }

        private void store(Entry entry) {
            log.add(entry);
            did.wrote(entry).log(log.size(), List.of(entry));
            did.synced();
        }

        private void append(Entry entry) {
            store(entry);
            peers.forEach(peer -> send(new AppendEntries(term, id, peer, 0, 0, log, commitIndex)));
        }

        void send(Message message) {
            did.sent(message, MessageFields.of(message));
        }

        @Override
        public StateFields state() {
            return new StateFields()
                    .currentTerm(term)
                    .role(role)
                    .commitIndex(commitIndex)
                    .matchIndex(matchIndex)
                    .voters(voters);
        }
    }

    /** The decisions by which a follower gets the leader's AppendEntries of this number, and responds. */
    private static String replication(String follower, int number) {
        int response = follower.equals("n2") && number > 1 ? 2 : 1;
        return "deliver n1 %1$s AppendEntries %2$d\ndeliver %1$s n1 AppendEntriesResponse %3$d\n"
                .formatted(follower, number, response);
    }

    private static ConformReport run(String schedule, Supplier<RaftServer> servers) {
        return Conformance.redrive(servers, ConformOptions.DEFAULT, Schedule.parse(schedule));
    }

    /** The values that the events of n1 report for a field, in order. */
    private static List<Object> reported(ConformReport report, String field) {
        return report.mustConform().events().stream()
                .filter(event -> event.node().equals("n1") && event.state().containsKey(field))
                .map(event -> event.state().get(field))
                .toList();
    }

    @Test
    void leaderCommitsMoreByVotersThatItHasJustCommitted() {
        assertEquals(List.of(1L, 2L, 3L), reported(run(TWO_CHANGES, Server::new), "commitIndex"));
    }

    @Test
    void leaderMustNotCommitByVotersThatAreOnlyAppended() {
        ConformReport report = run(TWO_CHANGES, () -> new Server() {
            @Override
            boolean isHeldByQuorum(long index) {
                return matchIndex.get("n2") >= index;
            }
        });
        assertTrue(report.text().contains("n1 HandleAppendEntriesResponse: commitIndex: spec 1"), report::toString);
    }

    @Test
    void followerMayApplyVotersLaterButNotStartElectionWithOldOnes() {
        Supplier<RaftServer> late = () -> new Server() {
            @Override
            void followerCommitted() {}
        };
        run(TWO_CHANGES, late).mustConform();
        ConformReport report = run(TWO_CHANGES + "timeout n3\n", late);
        assertTrue(report.text().contains("n3 StartElection: voters"), report::toString);
    }

    @Test
    void leaderAppendsAfterResponse() {
        ConformReport report =
                run("nodes 3\n" + ELECTION + "propose n1 x\n" + replication("n2", 1), () -> new Server() {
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
        Supplier<RaftServer> servers = () -> new Server() {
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
                run("nodes 4\nvoters 3\n" + ELECTION + "change-voters n1 n1 n2 n3 n4", () -> new Server() {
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
        Supplier<RaftServer> servers = () -> new Server() {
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
        ConformReport report = run("nodes 3\n" + ELECTION, () -> new Server() {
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
        ConformReport report = run(schedule, () -> new Server() {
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
        List<Object> matches = reported(run(schedule, Server::new), "matchIndex");
        assertEquals(Map.of("n2", 1L), matches.get(matches.size() - 1));
    }

    @Test
    void candidateStepsDownWhileItRefusesVote() {
        ConformReport report =
                run("nodes 3\ntimeout n1\ntimeout n2\ndeliver n2 n1 RequestVote 1\n", () -> new Server() {
                    @Override
                    public void receive(Object message) {
                        role = "Follower";
                        send(new RequestVoteResponse(1, "n1", "n2", false));
                    }
                });
        assertEquals(List.of("Candidate", "Follower"), reported(report, "role"));
    }

    @Test
    void leaderStepsDownAtRefusalOfItsTerm() {
        String schedule = "nodes 3\n" + ELECTION + "propose n1 x\n" + replication("n2", 1);
        ConformReport report = run(schedule, () -> new Server() {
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

    @Test
    void electionMaySkipTerms() {
        ConformReport report = run("nodes 3\ntimeout n1\n", () -> new Server() {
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
        ConformReport report = run("nodes 3\ntimeout n2\ndeliver n2 n1 RequestVote 1\n", () -> new Server() {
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
        run(schedule, () -> new Server() {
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
        run(schedule, () -> new Server() {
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
        run(schedule, () -> new Server() {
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
    private static final class RecordsSender extends Server {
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
        assertTrue(report.text().contains("n2 HandleRequestVote"), report::toString);
    }

    /** A leader that restarts as one, without its commit index, and answers reads at once. */
    private static final class ResumingServer extends Server {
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
        report = run("nodes 3\n" + ELECTION + "propose n1 x\ncrash n1\nrestart n1\n", () -> new Server() {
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
        ConformReport report = run(schedule, () -> new Server() {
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

    /** A follower that handles its queued messages at a tick, and then writes once, and responds. */
    private static final class BatchServer extends Server {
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
        run(schedule, () -> new Server() {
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

    /** The leader steps down when its last message is answered, after all servers have committed the proposal. */
    @Test
    void leaderMayStepDownAtEndOfRecovery() {
        run("nodes 2\n" + ELECTION + "recover 60\n", () -> new Server() {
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
}
