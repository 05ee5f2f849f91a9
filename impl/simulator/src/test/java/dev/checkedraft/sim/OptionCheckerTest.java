package dev.checkedraft.sim;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.options.PreVoting.PreVote;
import dev.checkedraft.options.PreVoting.PreVoteResponse;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.MessageRef;
import dev.checkedraft.schedule.Setup;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks when a server may refuse or grant a PreVote to a candidate whose log is up to date. */
class OptionCheckerTest {
    private final Setup setup = Setup.of(3, 0);
    private final RaftNode node = RaftNode.restart(setup.config(1), DurableState.INITIAL);
    private final OptionChecker checker = new OptionChecker(setup, 1);

    private void hearLeader() {
        hearLeader(false);
    }

    private void hearLeader(boolean mayBeDropped) {
        Message heartbeat = new AppendEntries(1, "n2", "n1", 0, 0, List.of(), 0);
        Deliver input = new Deliver(new MessageRef(2, 1, MessageKind.APPEND_ENTRIES, 1));
        checker.beforeInput(1, input, heartbeat, heartbeat, mayBeDropped, node);
        node.step(heartbeat);
    }

    private void refusePreVote() {
        long term = node.currentTerm() + 1;
        checker.checkSent(new PreVoteResponse(term, "n1", "n3", false), new PreVote(term, "n3", "n1", 0, 0), node);
    }

    private void assertMustGrant() {
        SafetyViolation violation = assertThrows(SafetyViolation.class, this::refusePreVote);
        assertTrue(violation.getMessage().contains("rejects n3's PreVote"), violation::getMessage);
    }

    @Test
    void serverWithLeaderMayRefuse() {
        hearLeader();
        refusePreVote();
    }

    @Test
    void onlyMessageThatSurelyArrivedForbidsToGrant() {
        PreVoteResponse granted = new PreVoteResponse(2, "n1", "n3", true);
        PreVote request = new PreVote(2, "n3", "n1", 0, 0);
        hearLeader(true);
        refusePreVote();
        checker.checkSent(granted, request, node);
        hearLeader(false);
        assertThrows(SafetyViolation.class, () -> checker.checkSent(granted, request, node));
    }

    @Test
    void restartedServerKnowsNoLeader() {
        hearLeader();
        checker.started();
        assertMustGrant();
    }

    @Test
    void serverInTermZeroKnowsNoLeader() {
        assertMustGrant();
    }
}
