package dev.checkedraft.options;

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
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Checks that a leader with a lease is the newest leader, in random runs whose clocks differ by no more than the drift.
 */
@SuppressWarnings("deprecation") // the deprecated classes must keep working
class LeaseTest {
    private static final List<String> SERVERS = List.of("a", "b", "c");
    private static final int DRIFT = 2;
    private static final int STEPS = 2_000;
    private static final int SEEDS = 20;

    private record InFlight(Message message, long stamp, long arrives) {}

    private static final class Cluster {
        final Random random;
        final boolean usesPromises;
        final List<RaftNode> nodes = new ArrayList<>();
        final List<Lease> leases = new ArrayList<>();
        List<InFlight> network = new ArrayList<>();
        int held = 0;
        int outdated = 0;

        Cluster(int seed, boolean usesPromises) {
            random = new Random(seed);
            this.usesPromises = usesPromises;
            for (String id : SERVERS) {
                nodes.add(RaftNode.restart(Config.of(id, SERVERS, seed), DurableState.INITIAL));
                leases.add(new Lease(nodes.get(nodes.size() - 1), DRIFT));
            }
        }

        void run() {
            int slow = random.nextInt(3);
            int between = -1;
            for (int now = 0; now < STEPS; now++) {
                if (now % 100 == 0) {
                    between = random.nextInt(4) - 1;
                }
                if (random.nextInt(100) == 0) {
                    restart(random.nextInt(3));
                }
                List<InFlight> all = network;
                network = new ArrayList<>();
                for (InFlight packet : all) {
                    if (packet.arrives > now) {
                        network.add(packet);
                    } else {
                        arrive(packet, now);
                    }
                }
                for (int k = 0; k < 3; k++) {
                    // One clock loses a tick in five: two within the shortest election timeout.
                    if (k != slow || now % 5 != 0) {
                        leases.get(k).tick();
                        send(nodes.get(k).tick(), k, leases.get(k).stamp(), now);
                    }
                }
                // Two servers are disconnected from each other, but not from the third, which both need for a quorum.
                String connected = between < 0 ? "" : SERVERS.get(between);
                network.removeIf(packet -> !connected.isEmpty()
                        && !connected.equals(packet.message.from())
                        && !connected.equals(packet.message.to()));
                check();
            }
        }

        void restart(int k) {
            nodes.set(k, RaftNode.restart(nodes.get(k).config(), nodes.get(k).durableState()));
            leases.set(k, new Lease(nodes.get(k), DRIFT));
        }

        void arrive(InFlight packet, long now) {
            int k = SERVERS.indexOf(packet.message.to());
            RaftNode node = nodes.get(k);
            Lease lease = leases.get(k);
            if (usesPromises && !lease.allows(packet.message)) {
                return;
            }
            Ready ready = node.step(packet.message);
            boolean sameTerm = packet.message.term() == node.currentTerm();
            if (packet.message instanceof AppendEntries) {
                lease.followed(packet.message.from());
            } else if (packet.message instanceof AppendEntriesResponse && sameTerm && node.isLeader()) {
                lease.heard(packet.message.from(), packet.stamp);
            }
            boolean answers = packet.message instanceof AppendEntries && sameTerm;
            send(ready, k, answers ? packet.stamp : lease.stamp(), now);
        }

        /** Sends the messages of a Ready. A response copies the request's stamp; other messages carry the sender's. */
        void send(Ready ready, int from, long stamp, long now) {
            for (Message message : ready.messages()) {
                long messageStamp = message instanceof AppendEntriesResponse
                        ? stamp
                        : leases.get(from).stamp();
                network.add(new InFlight(message, messageStamp, now + 1 + random.nextInt(6)));
            }
        }

        void check() {
            for (int k = 0; k < 3; k++) {
                if (leases.get(k).isHeld()) {
                    held++;
                    long term = nodes.get(k).currentTerm();
                    outdated += nodes.stream().anyMatch(node -> node.isLeader() && node.currentTerm() > term) ? 1 : 0;
                }
            }
        }
    }

    private static int outdated(boolean usesPromises) {
        int outdated = 0;
        int held = 0;
        for (int seed = 1; seed <= SEEDS; seed++) {
            Cluster cluster = new Cluster(seed, usesPromises);
            cluster.run();
            outdated += cluster.outdated;
            held += cluster.held;
        }
        assertTrue(held > SEEDS * STEPS / 4, held + " times held");
        return outdated;
    }

    @Test
    void leaseHolderIsNewestLeader() {
        assertEquals(0, outdated(true));
        assertTrue(outdated(false) > 0, "if servers ignore leases, some lease holder must be outdated");
    }

    /** The server may have responded to a leader with a lease just before the restart. */
    @Test
    void restartedServerGrantsNoVoteAtFirst() {
        Lease lease = new Lease(RaftNode.restart(Config.of("a", SERVERS, 1), DurableState.INITIAL), DRIFT);
        Message requestVote = new Message.RequestVote(1, "b", "a", 0, 0);
        for (int tick = 0; tick < 10; tick++) {
            assertFalse(lease.allows(requestVote), "tick " + tick);
            lease.tick();
        }
        assertTrue(lease.allows(requestVote));
    }

    @Test
    void leaseEndsWhenGivenUp() {
        RaftNode node = RaftNode.restart(Config.of("a", SERVERS, 1), DurableState.INITIAL);
        Lease lease = new Lease(node, DRIFT);
        node.startElection();
        node.step(new Message.RequestVoteResponse(1, "b", "a", true));
        node.step(new AppendEntriesResponse(1, "b", "a", true, 1));
        assertFalse(lease.isHeld());
        lease.heard("b", lease.stamp());
        assertTrue(lease.isHeld());
        lease.giveUp();
        assertFalse(lease.isHeld());
        assertThrows(IllegalArgumentException.class, () -> new Lease(node, 10));
    }
}
