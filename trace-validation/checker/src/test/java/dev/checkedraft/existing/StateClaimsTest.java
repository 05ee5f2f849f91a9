package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static dev.checkedraft.existing.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.trace.StateFields;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that harm counts although only the states show it, or a description that excuses too much. */
class StateClaimsTest {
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
    void twoLeadersWithoutStatesThatSendNoEntriesAreUnsafe() {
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
                return new StateFields();
            }
        });
        assertEquals("LeaderRule", worst(report));
    }

    @Test
    void leaderThatStepsDownLateIsNoRival() {
        String steps = "timeout n2\ndeliver n2 n1 RequestVote 1\ndeliver n2 n3 RequestVote 1\ndeliver n3 n2\n";
        ConformReport report = run("nodes 3\n" + ELECTION + steps, () -> new ScriptedServer() {
            @Override
            public void receive(Object message) {
                if (message instanceof RequestVote request && role.equals("Leader")) {
                    enterTerm(request.term(), null);
                } else {
                    super.receive(message);
                }
            }
        });
        assertEquals(Grade.DEVIATES, report.grade(), report::text);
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
}
