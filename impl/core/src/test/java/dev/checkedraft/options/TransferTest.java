package dev.checkedraft.options;

import static dev.checkedraft.options.Servers.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import dev.checkedraft.options.Transfer.TimeoutNow;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transfers among five servers, together with leases and changes of the voters. */
@SuppressWarnings("deprecation") // the deprecated classes must keep working
class TransferTest {
    private final Servers servers = new Servers("abcde", "abcde", 1);
    private final RaftNode a = servers.node("a");
    private final RaftNode b = servers.node("b");
    private final Map<String, Lease> leases = new TreeMap<>();

    private boolean isAllowed(Message m) {
        return leases.get(m.to()).allows(m, leases.get(m.from()).isReleased(m));
    }

    /** a leads, and has the promises of all. */
    @BeforeEach
    void elect() {
        servers.send(a.startElection(), m -> true);
        servers.nodes.forEach((id, node) -> leases.put(id, new Lease(node, 2)));
        for (String peer : a.config().peers()) {
            leases.get(peer).followed("a");
            leases.get("a").heard(peer, leases.get("a").stamp());
        }
        assertTrue(leases.get("a").isHeld());
    }

    private Ready handOver() {
        Transfer transfer = new Transfer(a, null, leases.get("a"));
        transfer.begin("b");
        TimeoutNow now = transfer.tick();
        assertFalse(leases.get("a").isHeld());
        return new Transfer(b, null, leases.get("b")).step(now);
    }

    @Test
    void successorLeadsAtOnceDespiteThePromises() {
        servers.send(handOver(), this::isAllowed);

        assertTrue(b.isLeader());
    }

    @Test
    void onlyTheRequestedElectionIsReleased() {
        handOver();

        servers.send(b.startElection(), this::isAllowed);
        servers.send(servers.node("c").startElection(), this::isAllowed);

        assertEquals(1, servers.node("d").currentTerm());
    }

    @Test
    void transferEndsWhenSuccessorLosesItsVote() {
        Transfer transfer = new Transfer(a);
        transfer.begin("b");

        servers.send(Reconfiguration.changeVoters(a, voters("acde")), m -> true);

        assertNull(transfer.tick());
        assertNull(transfer.successor());
    }

    @Test
    void serverWithoutVoteIgnoresLateTimeoutNow() {
        servers.send(Reconfiguration.changeVoters(a, voters("acde")), m -> true);

        assertNull(new Transfer(b).step(new TimeoutNow(1, "a", "b")));
    }
}
