package dev.checkedraft.options;

import static dev.checkedraft.options.Servers.among;
import static dev.checkedraft.options.Servers.names;
import static dev.checkedraft.options.Servers.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of the voters at a deposed leader, with servers that are down, and under load. At first, a leads a, b, c. */
@SuppressWarnings("deprecation") // the deprecated classes must keep working
class VoterChangeTest {
    private final Servers servers = new Servers("abcde", "abc", 1);
    private final RaftNode a = servers.node("a");
    private final RaftNode b = servers.node("b");
    private final CheckQuorum quorum = new CheckQuorum(a);
    private final VoterChange change = new VoterChange(a, quorum);

    @BeforeEach
    void elect() {
        servers.send(a.startElection(), m -> true);
    }

    /** Ticks a, which reaches only these servers. */
    private void run(int ticks, String up) {
        for (int tick = 0; tick < ticks; tick++) {
            Ready step = change.tick();
            servers.send(step == null ? a.tick() : step, among(up).and(this::heard));
            quorum.tick();
        }
    }

    private boolean heard(Message m) {
        if (m instanceof AppendEntriesResponse) {
            quorum.heard(m.from());
        }
        return true;
    }

    @Test
    void requestForTheCurrentVotersIsDoneOnceItIsCommitted() {
        change.begin(names("abc"));
        assertFalse(change.isDone());

        run(10, "ab");

        assertTrue(change.isDone());
        assertEquals(2, a.lastIndex());
    }

    @Test
    void deposedLeaderConfirmsNoVoters() {
        servers.send(b.startElection(), among("bcd"));
        servers.send(Reconfiguration.changeVoters(b, voters("abcd")), among("bcd"));

        change.begin(names("abc"));
        // Responses that were on their way show nothing about the time since the request.
        for (int tick = 0; tick < 10; tick++) {
            run(1, "a");
            quorum.heard("b");
            assertFalse(change.isDone());
        }

        // Nor does the next leader's entry, at the index of its own.
        servers.send(b.sendHeartbeats(), m -> true);
        servers.send(Reconfiguration.changeVoters(b, voters("abc")), m -> true);
        servers.send(b.sendHeartbeats(), m -> true);
        assertEquals(b.lastIndex(), a.commitIndex());
        assertFalse(change.isDone());
    }

    @Test
    void oldAcknowledgementsCompleteNoLaterRequest() {
        List<Message> late = new ArrayList<>();
        servers.send(Reconfiguration.changeVoters(a, voters("bc")), m -> !(m.to().equals("a") && late.add(m)));
        servers.send(b.startElection(), among("bcd"));
        servers.send(Reconfiguration.changeVoters(b, voters("bcd")), among("bcd"));

        change.begin(names("bc"));
        late.forEach(a::step);

        assertEquals(a.lastIndex(), a.commitIndex());
        assertFalse(change.isDone());
    }

    @Test
    void leaderThatRemovesItselfIsDone() {
        change.begin(names("bc"));

        run(10, "abc");

        assertFalse(a.isLeader());
        assertTrue(change.isDone());
    }

    @Test
    void serversThatRespondedLongAgoCountAsDown() {
        change.begin(names("cde"));
        run(10, "abcd");
        run(100, "ab");

        run(20, "abe");

        assertEquals(voters("abc"), a.voters());
        assertEquals("d does not respond", change.obstacle());
        run(20, "abcde");
        assertTrue(change.isDone());
    }

    /** Each tick, the leader has 40 uncommitted entries and commits 16. d gets them so many ticks after b. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void busyLeaderAddsVoterThatKeepsUp(int delay) {
        List<Long> committed = new ArrayList<>();
        for (int tick = 0; tick < 100 && !change.isDone(); tick++) {
            while (a.lastIndex() < a.commitIndex() + 16 + 40) {
                a.append("x");
            }
            committed.add(a.commitIndex() + 16);
            acknowledge("b", committed.get(tick));
            acknowledge("d", committed.get(Math.max(0, tick - delay)));
            if (tick == 10) {
                change.begin(names("abcd"));
            }
            change.tick();
            quorum.tick();
            if (a.voters().include("d")) {
                acknowledge("c", committed.get(tick));
            }
        }

        assertTrue(change.isDone());
    }

    private void acknowledge(String peer, long index) {
        a.step(new AppendEntriesResponse(1, peer, "a", true, index));
        quorum.heard(peer);
    }
}
