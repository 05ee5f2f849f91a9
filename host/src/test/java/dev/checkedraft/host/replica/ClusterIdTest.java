package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.Backup;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.message.PeerMessage.HasState;
import dev.checkedraft.host.message.PeerMessage.RaftPacket;
import dev.checkedraft.host.message.PeerMessage.SnapshotPart;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.host.table.Sessions;
import dev.checkedraft.server.Status.Role;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes of different clusters ignore each other, and that never splits or blocks a healthy cluster. */
class ClusterIdTest {
    private final TestCluster cluster = new TestCluster("abc", id -> new Appender());

    private void write(String id, String command) {
        assertNull(cluster.await(cluster.write(id, command)).reason());
    }

    private String read(String id) {
        return cluster.await(cluster.read(id, "")).text();
    }

    private boolean hasLogged(String start) {
        return cluster.notices.stream().anyMatch(line -> line.startsWith(start));
    }

    private NodeIdentity identity(String id) {
        return new NodeIdentity("test", id, cluster.firstVoters);
    }

    private Backup backupWithX() throws StoreException {
        cluster.start();
        write("a", "x");
        return Backup.of(identity("a"), cluster.store("a"), new ReplicatedState(new Appender(), new Sessions()));
    }

    /** Empties all disks, and starts these nodes from a backup. */
    private void restore(Backup backup, String... ids) throws StoreException {
        cluster.names.forEach(cluster::loseDisk);
        for (String id : ids) {
            backup.restore(cluster.store(id), identity(id));
            cluster.start(id, false);
        }
    }

    /** Gives c a higher term and a longer log than a restored node has. Returns its disk. */
    private Store advancedDiskOfC() {
        List.of("b", "c", "a", "b", "c").forEach(cluster::elect);
        write("c", "old");
        return cluster.store("c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oldMachineCannotUndoARestore(boolean isFromSameBackup) throws StoreException {
        Backup backup = backupWithX();
        if (isFromSameBackup) {
            restore(backup, "a", "b", "c");
        }
        Store old = advancedDiskOfC();
        restore(backup, "a", "b");
        write("a", "new");
        cluster.run(2);
        cluster.crash("b");
        cluster.putStore("c", old);
        cluster.start("c", false);
        cluster.start("a", false);
        cluster.run(100);
        assertNull(cluster.leader());
        cluster.start("b", false);
        assertEquals("xnew", read("b"));
        assertEquals(
                1,
                cluster.notices.stream()
                        .filter(line -> line.startsWith("a: ignores c"))
                        .count());

        cluster.loseDisk("c");
        cluster.start("c", false);
        assertEquals("xnew", read("c"));
    }

    /** Neither side has an ID yet, so only the origin tells the two backups apart. */
    @Test
    void nodesFromDifferentBackupsFormNoCluster() throws StoreException {
        Backup first = backupWithX();
        cluster.names.forEach(cluster::loseDisk);
        restore(backupWithX(), "a");
        first.restore(cluster.store("b"), identity("b"));
        cluster.start("b", false);
        cluster.run(100);
        assertNull(cluster.leader());
    }

    @Test
    void restoredNodeSeedsNodesThatHaveNeverRun() throws StoreException {
        restore(backupWithX(), "a");
        cluster.passes = message -> !message.from().equals("a") || message instanceof HasState;
        cluster.start("b", true);
        cluster.start("c", true);
        cluster.run(100);
        assertNull(cluster.leader());
        cluster.heal();
        assertEquals("x", read("b"));
        cluster.run(40);
        cluster.crash("a");
        assertEquals("x", read("c"));
    }

    /** The directory may be older than writes that c has acknowledged since. */
    @Test
    void memberWithoutEntriesRejoinsARestoredCluster() throws StoreException {
        restore(backupWithX(), "a", "b");
        cluster.crash("b");
        cluster.store("c").save(new Store.Changes(identity("c").server().create(), null, null));
        cluster.start("c", false);
        cluster.run(100);
        assertNull(cluster.leader());
        assertEquals(Role.REJOINING, cluster.status("c").role());
        cluster.start("b", false);
        assertEquals("x", read("c"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newClusterGoesOnWhenAStrayRestoredNodeIsRemoved(boolean isNewCluster) throws StoreException {
        restore(backupWithX(), "a");
        cluster.passes = message -> !(message instanceof RaftPacket);
        for (String id : List.of("b", "c")) {
            cluster.store(id).save(new Store.Changes(identity(id).server().create(), null, null));
            cluster.start(id, isNewCluster);
        }
        cluster.run(10);
        cluster.crash("a");
        cluster.heal();
        assertEquals("", read("b"));
    }

    @Test
    void emptyNodeTurnsToAnotherClusterAndForgetsTheFirst() throws StoreException {
        cluster.limits = new MemoryLimits(100, 0, 1 << 20, Long.MAX_VALUE, 1);
        Backup backup = backupWithX();
        write("a", "old");
        cluster.passes = message -> !(message instanceof SnapshotPart part && part.isLast());
        cluster.loseDisk("c");
        cluster.start("c", false);
        cluster.runUntil(() -> !cluster.held.isEmpty());
        PeerMessage lastPartOfOld = cluster.held.get(0);
        for (String id : List.of("a", "b")) {
            cluster.loseDisk(id);
            backup.restore(cluster.store(id), identity(id));
            cluster.start(id, false);
        }
        write("a", "new");
        long beforeAdmission = cluster.status(cluster.leader()).lastIndex();
        cluster.run(80);
        assertTrue(cluster.status("a").lastIndex() > beforeAdmission, "no new barrier");
        cluster.deliver(lastPartOfOld);
        assertEquals(Role.REJOINING, cluster.status("c").role());
        cluster.heal();
        cluster.runUntil(() -> cluster.status("c").role() == Role.FOLLOWER);
        assertEquals("xnew", cluster.node("c").state().query("").text());
        cluster.assertAllIsReleased();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeWithOtherFirstVotersOnlyDelaysTheBootstrap(boolean leadsTrialCluster) {
        cluster.firstVoters = List.of("c");
        cluster.start("c", leadsTrialCluster);
        cluster.firstVoters = cluster.names;
        cluster.start("a", false);
        cluster.start("b", false);
        cluster.run(100);
        assertEquals(leadsTrialCluster ? "c" : null, cluster.leader());
        assertTrue(hasLogged("a: ignores c"), cluster.notices::toString);
        cluster.loseDisk("c");
        cluster.start("c", false);
        write("a", "x");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void misspelledFirstVoterIsNamed(boolean isNewCluster) {
        cluster.firstVoters = List.of("C", "a", "b");
        cluster.names.forEach(id -> cluster.start(id, isNewCluster));
        cluster.run(100);
        assertNull(cluster.store("a").state());
        assertTrue(cluster.notices.get(0).contains("the first voters [C] are not among"), cluster.notices::toString);
    }

    @Test
    void unreachablePeerAndLostQuorumAreLogged() {
        cluster.start().run(100);
        assertEquals(List.of(), cluster.notices);
        cluster.crash("c");
        cluster.run(100);
        assertEquals(List.of("a: c is unreachable: check that it runs, and its address"), cluster.notices);
        cluster.crash("b");
        cluster.run(100);
        assertTrue(
                hasLogged("a: has no leader") && cluster.notices.get(1).endsWith("unreachable: b, c"),
                cluster.notices::toString);
        cluster.start("c", false);
        cluster.run(100);
        assertTrue(
                hasLogged("a: c is reachable again") && hasLogged("a: has a quorum again"), cluster.notices::toString);
    }

    @Test
    void returningLeaderLogsASecondOutage() {
        cluster.start().run(100);
        cluster.crash("c");
        cluster.run(100);
        cluster.await(cluster.ask("a", reply -> new Input.TransferLeadership("b", reply)));
        cluster.start("c", false);
        cluster.run(100);
        cluster.crash("c");
        cluster.notices.clear();
        cluster.await(cluster.ask("b", reply -> new Input.TransferLeadership("a", reply)));
        cluster.run(100);
        assertTrue(hasLogged("a: c is unreachable"), cluster.notices::toString);
    }

    @Test
    void idIsProposedOnceAndCheckpointedAtOnce() throws StoreException {
        cluster.diskNanos = id -> NodeSettings.TICK.toNanos();
        cluster.names.forEach(id -> cluster.start(id, true));
        cluster.runUntil(() -> cluster.node("b").state().clusterId() != 0);
        cluster.run(4);
        assertNotNull(cluster.store("b").machine().rows().get(NodeRows.CLUSTER_ID));
        assertEquals(2, cluster.status("b").lastIndex());
    }

    @Test
    void shortOutagesAreNotLogged() {
        cluster.start().run(50);
        for (int round = 0; round < 8; round++) {
            cluster.isolate("c");
            cluster.run(25);
            cluster.heal();
            cluster.run(10);
        }
        assertEquals(List.of(), cluster.notices);
    }

    @Test
    void memberStaysWithARestoredClusterWhileItsSnapshotProgresses() throws StoreException {
        cluster.limits = new MemoryLimits(100, 0, 1 << 20, Long.MAX_VALUE, 1);
        restore(backupWithX(), "a", "b");
        cluster.store("c").save(new Store.Changes(identity("c").server().create(), null, null));
        write("a", "");
        cluster.passes = message -> !(message instanceof SnapshotPart);
        cluster.start("c", false);
        cluster.runUntil(() -> !cluster.sent(SnapshotPart.class).isEmpty());
        cluster.passes = message -> !(message instanceof SnapshotPart || message instanceof HasState);
        for (int part = 0; part < 3; part++) {
            cluster.run(30);
            List<SnapshotPart> parts = cluster.sent(SnapshotPart.class);
            cluster.deliver(parts.get(parts.size() - 1));
        }
        assertEquals("x", cluster.node("c").state().query("").text());
    }
}
