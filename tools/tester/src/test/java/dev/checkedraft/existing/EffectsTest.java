package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Effects that few adapters need: messages to the server itself, cleaned entries, display texts and request terms. */
class EffectsTest {
    private static final String ELECTS_AND_COMMITS = """
            nodes 3
            require all
            timeout n1
            deliver n1 n2 RequestVote
            deliver n2 n1 RequestVoteResponse
            propose n1 x
            deliver n1 n2 AppendEntries
            deliver n2 n1 AppendEntriesResponse
            """;

    private static ConformReport replay(Supplier<RaftServer> servers, String schedule) {
        return Conformance.redrive(servers, ConformOptions.DEFAULT, Schedule.parse(schedule));
    }

    /** Becomes leader only after it has received its own vote request. */
    private static final class AsksItself extends ScriptedServer {
        private boolean hasOwnVote = false;

        @Override
        public void electionTimeout() {
            super.electionTimeout();
            did.sent("vote?", MessageFields.requestVote(term, id, id, 0, 0));
        }

        @Override
        public void receive(Object message) {
            if (message.equals("vote?")) {
                hasOwnVote = true;
            } else if (hasOwnVote || !role.equals("Candidate")) {
                super.receive(message);
            }
        }
    }

    @Test
    void messageToItselfArrives() {
        ConformReport report = replay(AsksItself::new, ELECTS_AND_COMMITS).mustConform();
        assertTrue(report.schedule().getFirst().endsWith(" to itself"), report.schedule()::toString);
    }

    @Test
    void endlessMessagesToItselfWaitForTheNextInput() {
        int[] deliveries = {0};
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            public void electionTimeout() {
                did.sent("timer", id);
            }

            @Override
            public void receive(Object message) {
                deliveries[0]++;
                did.sent("timer", id);
            }
        };
        replay(servers, "nodes 3\ntimeout n1\ntick n1\ncrash n1\nrestart n1\ntick n1")
                .mustConform();
        assertTrue(deliveries[0] > 0 && deliveries[0] % 200 == 0, "deliveries: " + deliveries[0]);
    }

    @Test
    void entryThatNoServerHasAppliedCannotBeCleaned() {
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            void counted() {
                did.cleaned(1);
            }
        };
        ConformReport report = replay(servers, ELECTS_AND_COMMITS);
        assertEquals(Grade.LOSES_DATA, report.grade(), report.text());
        assertEquals("SkippedValue", report.findings().getFirst().name());
    }

    @Test
    void replyToValueInsteadOfIdIsInvalid() {
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            void counted() {
                did.committed("x");
            }
        };
        ConformReport report = replay(servers, ELECTS_AND_COMMITS);
        assertEquals(Failure.Kind.MALFORMED, report.kind(), report.text());
        assertThrows(IllegalStateException.class, new Deeds()::proposal);
    }

    /** Leaves the term of its acknowledgements at 0. */
    private static final class UndatedResponses extends ScriptedServer {
        private final boolean givesRequestTerm;

        UndatedResponses(boolean givesRequestTerm) {
            this.givesRequestTerm = givesRequestTerm;
        }

        @Override
        void send(Message message) {
            if (message instanceof AppendEntriesResponse m) {
                did.sent(m, MessageFields.appendEntriesResponse(0, m.from(), m.to(), m.success(), m.matchIndex()));
                did.lastSent().requestTerm(givesRequestTerm ? term : 0).text("call 7");
            } else {
                super.send(message);
            }
        }
    }

    @Test
    void javaAdapterGivesRequestTermAndText() {
        ConformReport report =
                replay(() -> new UndatedResponses(true), ELECTS_AND_COMMITS).mustConform();
        assertTrue(report.schedule().get(4).contains("call 7"), report.schedule()::toString);
        assertEquals(
                ConformReport.Verdict.DOES_NOT_CONFORM,
                replay(() -> new UndatedResponses(false), ELECTS_AND_COMMITS).verdict());
    }

    @Test
    void javaAdapterLearnsThatUndescribedMessageIsLost() {
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            public void tick() {
                did.sentAndAsks("chunk", "n2");
            }

            @Override
            public void lost(Object message) {
                did.wrote(message).text("a note to retry");
            }
        };
        ConformReport report =
                replay(servers, "nodes 3\nrequire all\ntick n1\ndrop n1 n2").mustConform();
        assertTrue(report.schedule().getLast().contains("a note to retry"), report.schedule()::toString);
    }

    @Test
    void javaAdapterReportsSkippedValue() {
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            void counted() {
                did.skipped(1);
            }
        };
        assertEquals(Grade.LOSES_DATA, replay(servers, ELECTS_AND_COMMITS).grade());
    }

    @Test
    void javaAdapterGivesNotes() {
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            public Map<String, String> notes() {
                return Map.of("always", "Leases are off.");
            }
        };
        assertTrue(replay(servers, ELECTS_AND_COMMITS).details().contains("Leases are off."));
    }

    @Test
    void passSaysThatRepliesAreNotChecked() {
        List<String> details =
                replay(ScriptedServer::new, ELECTS_AND_COMMITS).mustConform().details();
        assertTrue(details.contains("committed: 1 of 1 proposals"), details::toString);
        assertTrue(details.stream().anyMatch(line -> line.startsWith("not checked: replies")), details::toString);
    }
}
