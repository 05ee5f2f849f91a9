package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static dev.checkedraft.existing.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.core.Voters;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.trace.StateFields;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests servers that answer in the middle of a step, because they wait for their disk. */
class UnfinishedStepsTest {
    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT
            .withNodes(3)
            .withRuns(40, 200)
            .withPatience(Duration.ofSeconds(30), Duration.ofMillis(100));

    /** n3 elects n2, which then appends an entry. n1 receives nothing. */
    private static final String N2_PROPOSES = """
        nodes 3
        timeout n2
        deliver n2 n3 RequestVote 1
        deliver n3 n2 RequestVoteResponse 1
        propose n2 x
        """;

    @Test
    void serverMayWaitAfterEachWrite() {
        Conformance.drive(() -> new BlockingServer(false), OPTIONS).mustConform();
    }

    @Test
    void serverMustWaitForItsLastWrite() {
        ConformReport report = Conformance.drive(() -> new BlockingServer(true), OPTIONS);
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report::toString);
        assertTrue(report.lines().toString().contains(" Restart: "), report::toString);
    }

    /** n1 leads term 1, and is storing term 2 when another thread sends this message. Then it crashes. */
    private static ConformReport sendWhileTermIsStored(Message message) {
        String schedule =
                "nodes 3\n" + ELECTION + "timeout n2\ndeliver n2 n1 RequestVote 1\ntick n1\ncrash n1\nrestart n1\n";
        return run(schedule, () -> new ScriptedServer() {
            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
                super.start(config, with, disk, deeds);
                term = disk.size();
            }

            @Override
            public void receive(Object received) {
                if (received instanceof RequestVote request && request.term() == 2) {
                    role = "Follower";
                    term = 2;
                    did.wrote("term").term(term, null);
                } else {
                    super.receive(received);
                }
            }

            @Override
            public void tick() {
                send(message);
            }
        });
    }

    @Test
    void crashMayLoseTermThatNoMessageHasShown() {
        sendWhileTermIsStored(new AppendEntries(1, "n1", "n3", 0, 0, List.of(), 0))
                .mustConform();
        ConformReport report = sendWhileTermIsStored(new RequestVoteResponse(2, "n1", "n2", false));
        assertTrue(report.text().contains("n1 Restart: currentTerm"), report::toString);
    }

    /**
     * n1 is storing the term of a RequestVote when another thread handles a request of a later term. At each tick, it
     * then responds to one of the earlier requests in their term.
     */
    private static ConformReport respondInOldTerm(String schedule, boolean grants) {
        return run("nodes 3\n" + schedule, () -> new ScriptedServer() {
            private final Deque<RequestVote> waiting = new ArrayDeque<>();
            private String vote;

            @Override
            void enterTerm(long next, String nextVote) {
                vote = nextVote;
                super.enterTerm(next, nextVote);
            }

            @Override
            public void receive(Object message) {
                if (message instanceof RequestVoteResponse response && response.term() < term) {
                    return;
                }
                if (!id.equals("n1") || !(message instanceof RequestVote request)) {
                    super.receive(message);
                } else if (request.term() > term && !waiting.isEmpty()) {
                    enterTerm(request.term(), null);
                    send(new RequestVoteResponse(term, id, request.from(), false));
                } else {
                    vote = request.term() > term ? null : vote;
                    term = request.term();
                    role = "Follower";
                    did.wrote("term").term(term, vote);
                    waiting.add(request);
                }
            }

            @Override
            public void tick() {
                RequestVote request = waiting.remove();
                did.handles(request);
                did.synced();
                send(new RequestVoteResponse(request.term(), id, request.from(), grants));
            }

            @Override
            public StateFields state() {
                return super.state().votedFor(vote);
            }
        });
    }

    private static final String OVERTAKEN = """
        timeout n2
        deliver n2 n1 RequestVote 1
        timeout n2
        deliver n2 n1 RequestVote 2
        tick n1
        """;

    @Test
    void voteAfterAnotherThreadRaisedTheTermOnlyDeviates() {
        ConformReport report = respondInOldTerm(OVERTAKEN + "deliver n1 n2 RequestVoteResponse 2\n", true);
        assertEquals(Grade.DEVIATES, report.grade(), report::text);
    }

    @Test
    void voteMayBeRefusedAfterAnotherThreadRaisedTheTerm() {
        respondInOldTerm(OVERTAKEN + "deliver n1 n2 RequestVoteResponse 2\n", false)
                .mustConform();
    }

    @Test
    void onlyOneVoteMayBeGrantedInAnOldTerm() {
        String once = """
            timeout n2
            timeout n3
            deliver n2 n1 RequestVote 1
            deliver n3 n1 RequestVote 1
            timeout n2
            deliver n2 n1 RequestVote 2
            tick n1
            """;
        assertEquals(Grade.DEVIATES, respondInOldTerm(once, true).grade());
        assertEquals(Grade.UNSAFE, respondInOldTerm(once + "tick n1\n", true).grade());
    }

    @Test
    void candidateMayNotGrantVoteInItsOldTerm() {
        assertVoteIsReported(respondInOldTerm("timeout n1\n" + OVERTAKEN, true));
    }

    @Test
    void voteInOldTermNeedsUpToDateLog() {
        String schedule = ELECTION + """
            propose n1 x
            timeout n2
            deliver n2 n1 RequestVote 1
            timeout n2
            deliver n2 n1 RequestVote 2
            tick n1
            """;
        respondInOldTerm(schedule, false).mustConform();
        assertVoteIsReported(respondInOldTerm(schedule, true));
    }

    private static void assertVoteIsReported(ConformReport report) {
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report::toString);
        assertTrue(report.lines().toString().contains("sent.voteGranted: spec false, trace true"), report::toString);
    }

    /**
     * n1 stores term 1 for one RequestVote, and meanwhile begins to store term 2 for another. When term 1 is on disk, it
     * refuses its vote in the given term. Then it crashes, and loses term 2.
     */
    private static ConformReport refuseAndLoseTerm(long responseTerm, String crash) {
        String schedule = """
            nodes 3
            timeout n2
            deliver n2 n1 RequestVote 1
            timeout n2
            deliver n2 n1 RequestVote 2
            """ + crash + "restart n1\n";
        return run(schedule, () -> new ScriptedServer() {
            private final List<RequestVote> requests = new ArrayList<>();

            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
                super.start(config, with, disk, deeds);
                term = disk.size();
            }

            @Override
            public void receive(Object message) {
                requests.add((RequestVote) message);
                term++;
                did.wrote("term").term(term, null).file("term " + term);
            }

            @Override
            public void tick() {
                did.handles(requests.get((int) responseTerm - 1));
                did.synced("term 1");
                send(new RequestVoteResponse(responseTerm, id, "n2", false));
                did.wrote("other").file("other");
            }

            @Override
            public StateFields state() {
                return super.state().votedFor(role.equals("Follower") ? null : id);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"tick n1\ncrash n1\n", "tick n1 crash-after-deeds 3\n"})
    void lateResponseDoesNotDependOnLaterWrites(String crash) {
        refuseAndLoseTerm(1, crash).mustConform();
        ConformReport report = refuseAndLoseTerm(2, crash);
        assertTrue(report.text().contains("n1 Restart: currentTerm"), report::toString);
    }

    /**
     * n1 stores an entry or a vote in term 1, and meanwhile refuses a request of that term, so that its step is traced.
     * It then begins to store term 2, responds in term 1, and crashes.
     */
    private static ConformReport respondAfterTracedStep(String request, Message response) {
        String schedule = N2_PROPOSES + """
            deliver n2 n1 %s 1
            tick n1
            timeout n3
            deliver n3 n1 RequestVote 1
            tick n1
            crash n1
            restart n1
            """.formatted(request);
        return run(schedule, () -> new ScriptedServer() {
            private Object first;
            private String vote;

            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
                super.start(config, with, disk, deeds);
                term = disk.size();
                vote = disk.isEmpty() || request.equals("AppendEntries") ? null : "n2";
            }

            @Override
            void enterTerm(long next, String nextVote) {
                vote = nextVote;
                super.enterTerm(next, nextVote);
            }

            @Override
            public void receive(Object message) {
                if (!id.equals("n1")) {
                    super.receive(message);
                    return;
                }
                first = first == null ? message : first;
                term++;
                vote = term == 1 && message instanceof RequestVote ? "n2" : null;
                Deeds.Written written = did.wrote("record").term(term, vote).file("term " + term);
                if (message instanceof AppendEntries append) {
                    written.log(1, append.entries());
                }
            }

            @Override
            public void tick() {
                did.handles(first);
                if (term == 1) {
                    send(new AppendEntriesResponse(1, id, "n2", false, 0));
                } else {
                    did.synced("term 1");
                    send(response);
                }
            }

            @Override
            public StateFields state() {
                return super.state().votedFor(vote);
            }
        });
    }

    @Test
    void responseOfTracedTermDoesNotDependOnLaterTerm() {
        respondAfterTracedStep("AppendEntries", new AppendEntriesResponse(1, "n1", "n2", true, 1))
                .mustConform();
        respondAfterTracedStep("RequestVote", new RequestVoteResponse(1, "n1", "n2", true))
                .mustConform();
        ConformReport report = respondAfterTracedStep("RequestVote", new RequestVoteResponse(2, "n1", "n2", false));
        assertTrue(report.text().contains("n1 Restart: currentTerm"), report::toString);
    }

    /**
     * n1 has stored the term of a RequestVote, and is storing its vote when another thread sends this message. Then it
     * crashes.
     *
     * @param atOnce whether it writes the vote in the same answer as the term, or at the next tick
     */
    private static ConformReport sendWhileVoteIsStored(Message message, boolean atOnce) {
        String schedule = N2_PROPOSES + """
            deliver n2 n1 RequestVote 1
            tick n1
            deliver n2 n1 AppendEntries 1
            crash n1
            restart n1
            """;
        return run(schedule, () -> new ScriptedServer() {
            private Object request;
            private String vote;

            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
                super.start(config, with, disk, deeds);
                term = disk.size();
                vote = null;
            }

            @Override
            public void receive(Object received) {
                if (!id.equals("n1")) {
                    super.receive(received);
                } else if (received instanceof AppendEntries) {
                    send(message);
                } else {
                    request = received;
                    enterTerm(1, null);
                    if (atOnce) {
                        writeVote();
                    }
                }
            }

            @Override
            void enterTerm(long next, String nextVote) {
                vote = nextVote;
                super.enterTerm(next, nextVote);
            }

            private void writeVote() {
                vote = "n2";
                did.wrote("vote").term(term, vote).file("vote");
            }

            @Override
            public void tick() {
                if (!atOnce) {
                    did.stepped(state());
                    did.handles(request);
                    writeVote();
                }
            }

            @Override
            public StateFields state() {
                return super.state().votedFor(vote);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crashMayLoseVoteThatNoMessageHasShown(boolean atOnce) {
        sendWhileVoteIsStored(new AppendEntriesResponse(1, "n1", "n2", false, 0), atOnce)
                .mustConform();
        ConformReport report = sendWhileVoteIsStored(new RequestVoteResponse(1, "n1", "n2", true), atOnce);
        assertTrue(report.text().contains("n1 Restart: votedFor"), report::toString);
    }

    /** A leader whose voters change once the entry is stored, if at all. */
    private static ConformReport changeVoters(boolean adopts) {
        String schedule = "nodes 4\nvoters 3\n" + ELECTION + "propose n1 x\n" + Scripts.replication("n2", 1)
                + "change-voters n1 n1 n2 n3 n4\ntick n1\n";
        return run(schedule, () -> new ScriptedServer() {
            @Override
            public boolean changesVotersOnAppend() {
                return true;
            }

            @Override
            public void changeVoters(Voters next) {
                log.add(Entry.of(term, next));
                did.wrote(next).log(log.size(), log.subList(log.size() - 1, log.size()));
            }

            @Override
            public void tick() {
                did.synced();
                voters = adopts ? log.get(log.size() - 1).voters() : voters;
            }
        });
    }

    @Test
    void votersMayChangeOnceTheirEntryIsStored() {
        changeVoters(true).mustConform();
        ConformReport report = changeVoters(false);
        assertTrue(report.text().contains("voters: spec {n1,n2,n3,n4}"), report::toString);
    }

    /** The response to a request of term 1 leaves when the server has begun to store term 2 for its own election. */
    @Test
    void responseMayLeaveAfterNextStepHasBegun() {
        run("nodes 3\ntimeout n2\ndeliver n2 n1 RequestVote 1\n", () -> new ScriptedServer() {
                    private String vote;

                    @Override
                    public void electionTimeout() {
                        vote = id;
                        super.electionTimeout();
                    }

                    @Override
                    public void receive(Object message) {
                        enterTerm(1, null);
                        did.stepped(state());
                        role = "Candidate";
                        term = 2;
                        did.wrote("term").term(term, null);
                        send(new RequestVoteResponse(1, "n1", "n2", false));
                    }

                    @Override
                    public StateFields state() {
                        return super.state().votedFor(vote);
                    }
                })
                .mustConform();
    }
}
