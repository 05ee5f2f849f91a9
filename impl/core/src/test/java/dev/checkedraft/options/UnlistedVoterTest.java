package dev.checkedraft.options;

import static dev.checkedraft.options.Servers.names;
import static dev.checkedraft.options.Servers.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.InvalidInputException;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The voters are a, b, c and d. The leader c has not been restarted with a list of servers that has d. */
@SuppressWarnings("deprecation") // the deprecated classes must keep working
class UnlistedVoterTest {
    private final Servers servers = new Servers("abcde", "abc", 1);
    private final RaftNode c =
            RaftNode.restart(new Config("c", names("abce"), 10, 20, 3, 16, 1, voters("abc")), DurableState.INITIAL);

    @BeforeEach
    void elect() {
        servers.start(c);
        servers.send(servers.node("a").startElection(), m -> true);
        servers.send(Reconfiguration.changeVoters(servers.node("a"), voters("abcd")), m -> true);
        servers.send(c.startElection(), m -> true);
    }

    @Test
    void countsAsDown() {
        assertTrue(c.isLeader());
        assertEquals(3, c.commitIndex());
        assertEquals(0, c.matchIndex("d"));

        servers.send(c.propose("x"), Servers.among("acd"));
        assertEquals(3, c.commitIndex());
        servers.send(c.sendHeartbeats(), m -> true);
        assertEquals(4, c.commitIndex());
    }

    @Test
    void keepsItsVoteButGetsNoNewOne() {
        servers.send(Reconfiguration.changeVoters(c, voters("abcde")), m -> true);
        servers.send(Reconfiguration.changeVoters(c, voters("abce")), m -> true);

        assertEquals(c.lastIndex(), c.commitIndex());
        assertThrows(InvalidInputException.class, () -> Reconfiguration.changeVoters(c, voters("abcde")));
    }

    /** The step through joint consensus names d. */
    @Test
    void isReplaced() {
        VoterChange change = new VoterChange(c);
        change.begin(names("ce"));
        for (int tick = 0; tick < 10; tick++) {
            Ready step = change.tick();
            servers.send(step == null ? c.tick() : step, m -> true);
        }

        assertTrue(change.isDone());
    }

    @Test
    void isNoPartOfTheQuorumThatAChangeNeeds() {
        VoterChange change = new VoterChange(c);
        change.begin(names("cd"));

        assertNull(change.tick());
        assertEquals("too few of the voters {c,d} respond", change.obstacle());
    }

    @Test
    void isNoSuccessor() {
        assertThrows(IllegalStateException.class, () -> new Transfer(c).begin("d"));
    }
}
