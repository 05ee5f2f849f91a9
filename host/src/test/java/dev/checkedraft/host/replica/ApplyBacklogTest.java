package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.replica.TestCluster.Request;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.service.Table;
import dev.checkedraft.host.table.Result;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Leadership goes to a node whose state machine has caught up. */
class ApplyBacklogTest {
    /** The nodes that apply one command per turn. */
    private final Set<String> slow = new HashSet<>();

    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = new TestCluster("abc", id -> new Appender() {
            @Override
            public String apply(String command, Table table) {
                cluster.now += slow.contains(id) ? NodeSettings.TICK.toNanos() / 3 : 0;
                return "";
            }
        });
        cluster.start();
    }

    private void giveBacklogTo(String... nodes) {
        slow.addAll(List.of(nodes));
        cluster.burst("a", Collections.nCopies(2000, "x"));
        cluster.runUntil(() -> slow.stream().allMatch(id -> cluster.status(id).commitIndex() > 2000));
        slow.forEach(id -> assertTrue(cluster.node(id).state().applied() < 1000));
    }

    private Request transferTo(@Nullable String successor) {
        return cluster.ask("a", reply -> new Input.TransferLeadership(successor, reply));
    }

    private void assertServes(String node) {
        assertEquals(node, cluster.leader());
        assertEquals(Result.done(""), cluster.write(node, "x").result);
    }

    @ParameterizedTest
    @CsvSource({"b, c", "c, b"})
    void closingLeaderPrefersTheFollowerThatHasApplied(String behind, String ready) {
        giveBacklogTo(behind);
        assertEquals(Result.done(ready), cluster.await(transferTo(null)));
        assertServes(ready);
    }

    @Test
    void closingLeaderServesForAWhileIfNoFollowerIsReady() {
        giveBacklogTo("b", "c");
        Request transfer = transferTo(null);
        long timeout = cluster.now + NodeSettings.SUCCESSOR_TIMEOUT * NodeSettings.TICK.toNanos();
        long closeGivesUp = cluster.now + NodeSettings.MAX_TRANSFER.toNanos();
        cluster.runUntil(
                () -> { // The slow nodes make each tick longer.
                    if (cluster.now < timeout) {
                        assertServes("a");
                    }
                    return transfer.result != null;
                });
        assertNull(transfer.result.reason());
        assertTrue(cluster.now < closeGivesUp);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laterRequestsDoNotCancelTheTransferOfAClosingLeader(boolean hasChosenSuccessor) {
        giveBacklogTo("c");
        cluster.passes = message -> hasChosenSuccessor && !(message instanceof PeerMessage.RaftPacket);
        Request first = transferTo(null);
        assertEquals(hasChosenSuccessor, cluster.status("a").successor() != null);
        Request second = transferTo(null);
        Request transfer = transferTo("a");
        Request change = cluster.ask("a", reply -> new Input.ChangeVoters(List.of(), List.of("b"), reply));
        cluster.heal();
        cluster.held.forEach(cluster::deliver);
        assertEquals(Result.done("b"), cluster.await(first));
        assertEquals(Result.done("b"), second.result);
        assertEquals(Reason.BUSY, transfer.result.reason());
        assertEquals(Reason.BUSY, change.result.reason());
    }

    @Test
    void explicitTransferIsRefusedWhileTheLeaderKeepsServing() {
        giveBacklogTo("b");
        Request transfer = transferTo("b");
        cluster.runUntil(() -> {
            assertServes("a");
            return transfer.result != null;
        });
        assertEquals(Reason.BUSY, transfer.result.reason());
        slow.clear();
        cluster.assertAllIsReleased();
    }

    @Test
    void explicitTransferWaitsForTheSuccessor() {
        giveBacklogTo("b");
        Request transfer = transferTo("b");
        cluster.run(20);
        assertServes("a");
        slow.clear();
        assertEquals(Result.done("b"), cluster.await(transfer));
        assertServes("b");
    }

    @Test
    void waitingTransferEndsIfItIsReplacedOrItsSuccessorStops() {
        giveBacklogTo("b");
        Request first = transferTo("b");
        Request second = transferTo("b");
        assertEquals(Reason.BUSY, first.result.reason());
        cluster.crash("b");
        assertEquals(Reason.CONFLICT, cluster.await(second).reason());
    }

    @Test
    void nodeThatIsElectedWithABacklogPassesLeadershipOn() {
        giveBacklogTo("b");
        cluster.crash("a");
        cluster.passes =
                message -> !(message.from().equals("c") && message.type().equals("PreVote"));
        cluster.runUntil(() -> Objects.equals(cluster.leader(), "b"));
        cluster.run(NodeSettings.MAX_ELECTION_TIMEOUT);
        assertServes("c");
    }

    @ParameterizedTest
    @CsvSource({"b, c", "c, b"})
    void removedLeaderIsSucceededByTheFollowerThatHasApplied(String behind, String ready) {
        giveBacklogTo(behind);
        cluster.await(cluster.ask("a", reply -> new Input.ChangeVoters(List.of(), List.of("a"), reply)));
        cluster.run(NodeSettings.MAX_ELECTION_TIMEOUT);
        assertServes(ready);
    }
}
