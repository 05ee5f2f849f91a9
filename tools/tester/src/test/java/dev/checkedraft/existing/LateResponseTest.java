package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static dev.checkedraft.existing.Scripts.reported;
import static dev.checkedraft.existing.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a follower that sends an acknowledgement only in a later term, together with the response to another request. */
class LateResponseTest {
    private static final String SCHEDULE = "nodes 3\n" + ELECTION + """
        propose n1 x
        propose n1 y
        deliver n1 n3 AppendEntries 1
        timeout n2
        deliver n2 n3 RequestVote 1
        deliver n1 n3 AppendEntries 2
        """;

    private static final Message ACKNOWLEDGEMENT = new AppendEntriesResponse(1, "n3", "n1", true, 1);

    private enum Sent {
        WITH_VOTE_RESPONSE,
        BEFORE_REJECTION,
        AFTER_REJECTION
    }

    private static final class Delaying extends ScriptedServer {
        private final Sent when;
        private final boolean stores;

        Delaying(Sent when, boolean stores) {
            this.when = when;
            this.stores = stores;
        }

        @Override
        public void receive(Object message) {
            if (!id.equals("n3")) {
                super.receive(message);
            } else if (message instanceof RequestVote) {
                enterTerm(2, null);
                acknowledge(Sent.WITH_VOTE_RESPONSE);
                send(new RequestVoteResponse(2, id, "n2", false));
            } else if (term == 2) {
                acknowledge(Sent.BEFORE_REJECTION);
                send(new AppendEntriesResponse(2, id, "n1", false, 0));
                acknowledge(Sent.AFTER_REJECTION);
            } else if (stores) {
                enterTerm(1, null);
                store(((AppendEntries) message).entries().get(0));
            }
        }

        private void acknowledge(Sent now) {
            if (when == now) {
                send(ACKNOWLEDGEMENT);
            }
        }
    }

    @Test
    void leaderMayCountLateAcknowledgement() {
        for (Sent when : Sent.values()) {
            String delivery = "deliver n3 n1 AppendEntriesResponse " + (when == Sent.AFTER_REJECTION ? 2 : 1);
            ConformReport report = run(SCHEDULE + delivery, () -> new Delaying(when, true));
            assertEquals(List.of(1L), reported(report, "commitIndex"), when.name());
        }
    }

    @Test
    void lateAcknowledgementOfMissingEntryFailsEvenIfNeverDelivered() {
        for (Sent when : Sent.values()) {
            ConformReport report = run(SCHEDULE, () -> new Delaying(when, false));
            assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), when + ": " + report);
        }
    }
}
