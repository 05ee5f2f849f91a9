package dev.checkedraft.options;

import static dev.checkedraft.options.Servers.among;
import static dev.checkedraft.options.Servers.names;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A caller that does what the comments of {@link ReadRounds} and {@link Lease} say answers no stale read. */
@SuppressWarnings("deprecation") // the deprecated classes must keep working
class StaleReadTest {
    private final Servers servers = new Servers("abc", "abc", 1);
    private final ReadRounds<String> reads = new ReadRounds<>();
    private final Map<String, Lease> leases = new TreeMap<>();

    private RaftNode leaderWithOpenRound() {
        RaftNode a = servers.node("a");
        servers.send(a.startElection(), m -> true);
        reads.add("read", 0);
        assertTrue(reads.begin(a));
        return a;
    }

    @Test
    void laterTermConfirmsNoRound() {
        RaftNode a = leaderWithOpenRound();
        servers.send(servers.node("b").startElection(), m -> true);
        servers.send(a.startElection(), m -> m.type().startsWith("RequestVote"));
        assertTrue(a.isLeader());

        reads.heard("c", reads.number());

        assertEquals(List.of(), reads.takeDone(a.voters()));
        assertEquals(List.of("read"), reads.takeFailed());
        assertFalse(reads.isWaiting());
    }

    /** The old node still says that it leads. */
    @Test
    void roundFailsIfItsNodeIsReplaced() {
        leaderWithOpenRound();
        servers.restart("a");
        RaftNode a = servers.node("a");
        assertFalse(reads.begin(a));
        servers.send(a.startElection(), m -> m.type().startsWith("RequestVote"));

        reads.heard("c", reads.number());

        assertEquals(List.of(), reads.takeDone(a.voters()));
        assertEquals(List.of("read"), reads.takeOlderThan(1));
    }

    @Test
    void onlyResponseOfItsTermConfirmsRound() {
        RaftNode a = leaderWithOpenRound();

        reads.heard(new AppendEntriesResponse(2, "b", "a", false, 1), reads.number());
        assertEquals(List.of(), reads.takeDone(a.voters()));
        assertEquals(List.of(), reads.takeFailed());
        reads.heard(new AppendEntriesResponse(1, "b", "a", true, 1), reads.number());
        assertEquals(List.of("read"), reads.takeDone(a.voters()));
    }

    @Test
    void leaseIgnoresStampFromTheFuture() {
        RaftNode a = leaderWithOpenRound();
        Lease lease = new Lease(a, 2);

        lease.heard("b", lease.stamp() + 1);
        assertFalse(lease.isHeld());
        lease.heard("b", lease.stamp());
        assertTrue(lease.isHeld());
    }

    @Test
    void leaseIgnoresResponseOfAnotherTerm() {
        RaftNode a = leaderWithOpenRound();
        servers.send(servers.node("b").startElection(), m -> true);
        servers.send(a.startElection(), m -> true);
        Lease lease = new Lease(a, 2);

        lease.heard(new AppendEntriesResponse(1, "b", "a", true, 1), lease.stamp());
        assertFalse(lease.isHeld());
        lease.heard(new AppendEntriesResponse(3, "b", "a", true, 1), lease.stamp());
        assertTrue(lease.isHeld());
    }

    /** All clocks have the same speed, and the followers' ticks come just after the leader's. */
    @Test
    void leaseWithoutDriftEndsBeforeThePromises() {
        assertLeaseEndsInTime(10, node -> new Lease(node, 0), 9);
    }

    @ParameterizedTest
    @CsvSource({"30, 2, 7", "15, 2, 7", "30, 0, 9"})
    void leaderWithLongerTimeoutReliesOnTheCommonPromise(int timeout, int drift, int length) {
        assertLeaseEndsInTime(timeout, node -> new Lease(node, drift, 10), length);
    }

    @Test
    void serverMakesNoPromiseThatItsTimerWouldBreak() {
        assertEquals(
                "a may stand for election after 10 ticks, so it cannot keep a promise of 11",
                assertThrows(IllegalArgumentException.class, () -> new Lease(servers.node("a"), 2, 11))
                        .getMessage());
    }

    /** The leader a is cut off just after its election. */
    private void assertLeaseEndsInTime(int leadersTimeout, Function<RaftNode, Lease> leaseOf, int length) {
        for (int seed = 1; seed <= 100; seed++) {
            for (String id : names("abc")) {
                int timeout = id.equals("a") ? leadersTimeout : 10;
                Config config = new Config(id, names("abc"), timeout, 2 * timeout, 3, 16, seed);
                servers.start(RaftNode.restart(config, DurableState.INITIAL));
                leases.put(id, leaseOf.apply(servers.node(id)));
            }
            for (int tick = 0; tick < leadersTimeout; tick++) {
                leases.values().forEach(Lease::tick);
            }
            send(servers.node("a").startElection(), 0, "abc");
            for (int tick = 0; tick < 40; tick++) {
                tick("b");
                tick("c");
                boolean isReplaced =
                        servers.node("b").isLeader() || servers.node("c").isLeader();
                assertFalse(isReplaced && leases.get("a").isHeld(), "seed " + seed);
                assertTrue(tick >= length || leases.get("a").isHeld(), "seed " + seed);
                tick("a");
            }
        }
    }

    private void tick(String id) {
        leases.get(id).tick();
        send(servers.node(id).tick(), 0, "bc");
    }

    private void send(Ready ready, long repeated, String connected) {
        for (Message m : ready.messages()) {
            long stamp = m instanceof AppendEntries ? leases.get(m.from()).stamp() : repeated;
            Lease lease = leases.get(m.to());
            if (among(connected).test(m) && lease.allows(m)) {
                Ready next = servers.node(m.to()).step(m);
                if (m instanceof AppendEntries) {
                    lease.followed(m.from());
                } else if (m instanceof AppendEntriesResponse response) {
                    lease.heard(response, stamp);
                }
                send(next, stamp, connected);
            }
        }
    }
}
