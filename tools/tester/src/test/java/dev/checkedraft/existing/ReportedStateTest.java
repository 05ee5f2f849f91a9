package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static dev.checkedraft.existing.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.trace.StateFields;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that safety violations are found even if only reported states show them, or a description masks them. */
class ReportedStateTest {
    private static final String RIVALS =
            "nodes 3\ntimeout n3\n" + ELECTION + "deliver n3 n2 RequestVote 1\ndeliver n2 n3 RequestVoteResponse 1\n";

    /** Votes once, but is elected by any response. */
    private static class CountsRefusals extends ScriptedServer {
        @Override
        public void receive(Object message) {
            if (message instanceof RequestVote request && request.term() == term) {
                send(new RequestVoteResponse(term, id, request.from(), false));
            } else {
                super.receive(message);
            }
        }
    }

    private static String worst(ConformReport report) {
        return report.findings().isEmpty() ? "" : report.findings().get(0).name();
    }

    @Test
    void twoLeadersThatSendNothingAreUnsafe() {
        assertEquals("LeaderRule", worst(run(RIVALS, CountsRefusals::new)));
    }

    @Test
    void leaderThatOnlyItsStateShowsIsAnElectionThatWasNotChecked() {
        ConformReport report = run("nodes 3\n" + ELECTION, ScriptedServer::new);
        assertTrue(report.lines().toString().contains("0 of 1 election"), report.lines()::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoLeadersWithoutRolesThatSendNoEntriesAreUnsafe(boolean reportsTerm) {
        ConformReport report = run(RIVALS, () -> new CountsRefusals() {
            @Override
            public List<String> abilities() {
                return List.of();
            }

            @Override
            void elected() {
                send(new AppendEntries(term, id, "n2", 0, 0, List.of(), 0));
            }

            @Override
            public StateFields state() {
                return reportsTerm ? new StateFields().currentTerm(term) : new StateFields();
            }
        });
        assertEquals("LeaderRule", worst(report));
    }

    /** n1 grants n2 its vote in term 2, and still reports that it leads. */
    private static final String SUCCESSOR =
            "nodes 3\n" + ELECTION + "timeout n2\ndeliver n2 n1 RequestVote 1\ndeliver n1 n2 RequestVoteResponse 1\n";

    @Test
    void leaderThatStepsDownLateIsNoRival() {
        ConformReport report = run(SUCCESSOR, ScriptedServer::new);
        assertEquals(Grade.DEVIATES, report.grade(), report::text);
    }

    @Test
    void leaderThatGoesOnInTheTermOfItsSuccessorIsARival() {
        assertEquals("LeaderRule", worst(run(SUCCESSOR + "propose n1 x\n", ScriptedServer::new)));
    }

    /** n1 has x at index 1, where n2 commits y. The second request of n2 has y, and n1 must reject the fourth. */
    private static final String CONFLICT = "nodes 3\n" + ELECTION + """
        propose n1 x
        timeout n2
        deliver n2 n3 RequestVote 1
        deliver n3 n2
        propose n2 y
        deliver n2 n3 AppendEntries 1
        deliver n3 n2
        propose n2 z
        propose n2 w
        tick n2
        """;

    /** As n1, it commits when it rejects a request without entries. It has not yet written any entries that came before. */
    private static class CommitsAtRefusal extends ScriptedServer {
        @Override
        public void tick() {
            send(new AppendEntries(term, id, "n1", log.size(), term, List.of(), commitIndex));
        }

        @Override
        public void receive(Object message) {
            if (!id.equals("n1") || !(message instanceof AppendEntries request)) {
                super.receive(message);
                return;
            }
            role = "Follower";
            enterTerm(request.term(), null);
            if (request.entries().isEmpty()) {
                commitIndex = request.leaderCommit();
                send(new AppendEntriesResponse(term, id, request.from(), false, 0));
            }
        }
    }

    @Test
    void commitOfAnEntryWhoseWriteMayBePendingIsNotUnsafe() {
        String steps = "deliver n2 n1 AppendEntries 2\ndeliver n2 n1 AppendEntries 4\n";
        ConformReport report = run(CONFLICT + steps, CommitsAtRefusal::new);
        assertEquals(Grade.DEVIATES, report.grade(), report::text);
    }

    @Test
    void commitOfAnOldEntryIsUnsafeIfNoOtherHasArrived() {
        assertEquals("CommitRule", worst(run(CONFLICT + "deliver n2 n1 AppendEntries 4\n", CommitsAtRefusal::new)));
    }

    @Test
    void twoEntriesThatAreReportedAsCommittedAreUnsafe() {
        String steps = "propose n1 x\ntimeout n2\ndeliver n2 n3 RequestVote 1\ndeliver n3 n2\npropose n2 y\n";
        ConformReport report = run("nodes 3\n" + ELECTION + steps, () -> new ScriptedServer() {
            @Override
            public void propose(String value) {
                store(new Entry(term, value));
                commitIndex = log.size();
            }
        });
        assertEquals("CommitRule", worst(report));
    }

    @Test
    void ownSnapshotDoesNotExcuseValuesThatWereNotApplied() {
        String steps = "propose n1 x\npropose n1 y\ntick n2\n";
        ConformReport report = run("nodes 3\n" + ELECTION + steps, () -> new ScriptedServer() {
            @Override
            public void propose(String value) {
                did.applied(++commitIndex, value);
            }

            @Override
            public void tick() {
                did.wrote("snapshot").snapshot(1, 1);
                did.applied(2, "y");
            }
        });
        assertEquals("SkippedValue", worst(report));
    }

    /** Applies what is proposed, without a log. */
    private static class AppliesAtOnce extends ScriptedServer {
        @Override
        public void propose(String value) {
            did.applied(++commitIndex, value);
        }
    }

    @Test
    void valueThatACrashHasCutOffExcusesNoGapOnceTheStateMachineHasBegunAgain() {
        String steps =
                "propose n1 x\npropose n1 y\npropose n1 z\ntick n2 crash-after-deeds 1\nrestart n2\npropose n2 z\n";
        ConformReport report = run("nodes 3\n" + ELECTION + steps, () -> new AppliesAtOnce() {
            @Override
            public void tick() {
                super.propose("x");
                super.propose("y");
            }

            @Override
            public void propose(String value) {
                if (id.equals("n2")) {
                    super.propose("x");
                    commitIndex++;
                }
                super.propose(value);
            }
        });
        assertEquals("SkippedValue", worst(report));
    }

    @Test
    void preVoteOfAServerWithoutValuesDoesNotMakeAnOwnSnapshotExcuseThem() {
        String steps = "propose n1 x\npropose n1 y\ntick n3\ndeliver n3 n2\ntick n2\n";
        ConformReport report = run("nodes 3\n" + ELECTION + steps, () -> new AppliesAtOnce() {
            @Override
            public void tick() {
                if (id.equals("n3")) {
                    did.sent("PreVote", "n2");
                } else {
                    did.wrote("snapshot").snapshot(1, 1);
                    did.applied(2, "y");
                }
            }
        });
        assertEquals("SkippedValue", worst(report));
    }

    @Test
    void lastRequestOfItsOwnTermMakesNoRivalOfALeaderThatStepsDownLate() {
        ConformReport report = run(SUCCESSOR + "tick n1\n", () -> new ScriptedServer() {
            @Override
            public void tick() {
                send(new AppendEntries(1, id, "n3", 0, 0, List.of(), 0));
            }
        });
        assertEquals(Grade.DEVIATES, report.grade(), report::text);
    }

    /** n1 has a snapshot with y, and z after it, in its memory. It acknowledges nothing before it has written both. */
    @Test
    void commitAfterASnapshotWhoseWriteIsPendingIsNotUnsafe() {
        String steps = "deliver n2 n1 AppendEntries 4\ndeliver n2 n1 AppendEntries 5\n";
        String schedule =
                CONFLICT.replace("propose n2 w", "deliver n2 n3 AppendEntries 2\ndeliver n3 n2\npropose n2 w");
        ConformReport report = run(schedule + steps, () -> new ScriptedServer() {
            @Override
            public void electionTimeout() {
                term = id.equals("n2") ? 1 : term;
                super.electionTimeout();
            }

            @Override
            public void tick() {
                did.sent("snapshot", MessageFields.snapshot(term, id, "n1", 1, term));
                send(new AppendEntries(term, id, "n1", 1, term, log.subList(1, 2), commitIndex));
            }

            @Override
            public void receive(Object message) {
                if (message.equals("snapshot")) {
                    role = "Follower";
                    enterTerm(2, null);
                } else if (id.equals("n1") && message instanceof AppendEntries request) {
                    commitIndex = request.leaderCommit();
                    did.stepped(state().log(new LogChange(2, request.entries())));
                } else {
                    super.receive(message);
                }
            }
        });
        assertEquals(Grade.DEVIATES, report.grade(), report::text);
    }
}
