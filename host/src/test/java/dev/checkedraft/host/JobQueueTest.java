package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A job queue goes through the procedures of OPERATIONS.md under load. Its processes only ever end by {@code kill -9}. */
@Tag("real-time") // nodes in processes
class JobQueueTest {
    /** After a failure, it has the nodes' data and {@code nodes.log}. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final JobLedger ledger = new JobLedger();
    private JobQueueCluster cluster;
    private JobQueueClients clients;

    @BeforeEach
    void start() throws IOException {
        cluster = new JobQueueCluster(directory, List.of("a", "b", "c"));
        clients = new JobQueueClients(cluster, ledger);
        cluster.start(cluster.members());
        cluster.members().forEach(cluster::awaitJoined);
        clients.start();
    }

    @AfterEach
    void stop() {
        clients.close();
        cluster.close();
    }

    @Test
    void losesAndDuplicatesNoJob() throws IOException {
        upgradeService();
        crashAndAudit();

        replaceMachine("a", "d");
        replaceMachine("b", "e");
        replaceMachine("c", "f");
        crashAndAudit();

        replaceDisk("e");
        crashAndAudit();

        restoreAndBootOldMachine();
        crashAndAudit();

        clients.pause();
        clients.drain();
        ledger.audit(List.of());
        System.out.println(ledger.finishedJobs() + " jobs finished, " + cluster.kills() + " processes killed");
    }

    private void upgradeService() throws IOException {
        for (String id : cluster.members()) {
            cluster.deploy(id, 2);
            restart(List.of(id));
            restart(List.of(cluster.leader()));
        }
        assertEquals(0, ledger.receipts());
        assertEquals("ok", clients.write("activate 2"));
        clients.awaitProgress();
        assertTrue(ledger.receipts() > 0);
    }

    private void replaceMachine(String old, String replacement) throws IOException {
        List<String> others = cluster.members();
        cluster.addMember(replacement, 2);
        cluster.start(List.of(replacement));
        for (String id : others) {
            restart(List.of(id));
        }
        String voters = cluster.request("replace", old, replacement);
        cluster.kill(List.of(old));
        cluster.dropMember(old);
        assertEquals(cluster.members().toString(), voters);
        restart(List.of(cluster.leader()));
    }

    /** The node is killed a second time, at about the time when it rejoins. */
    private void replaceDisk(String id) throws IOException {
        cluster.kill(List.of(id));
        cluster.mount(id, Files.createTempDirectory(directory, id));
        cluster.start(List.of(id));
        restart(List.of(id));
    }

    private void restoreAndBootOldMachine() throws IOException {
        Path backup = directory.resolve("backup.db");
        clients.pause();
        clients.audit();
        cluster.backUpLeader(backup);
        // With its higher term, the old machine would win an election in the restored cluster.
        for (int round = 0; round < 3; round++) {
            cluster.members().forEach(cluster::lead);
            clients.write("add after-the-backup");
        }
        cluster.kill(cluster.members());

        Path parent = directory.resolve("restored");
        List<String> restored = List.of("d", "e");
        cluster.restore(backup, parent, 2);
        restored.forEach(id -> cluster.mount(id, parent.resolve(id)));
        cluster.start(restored);
        clients.audit();
        clients.resume();
        clients.awaitProgress();

        cluster.kill(restored);
        cluster.start(List.of("f", "d"));
        Hosts.await(() -> cluster.log().contains("d: ignores f"));
        cluster.start(List.of("e"));
        restored.forEach(cluster::awaitJoined);
        replaceDisk("f");
    }

    /** Kills the leader and then all nodes, and compares each node's rows with the ledger. */
    private void crashAndAudit() throws IOException {
        restart(List.of(cluster.leader()));
        restart(cluster.members());
        clients.pause();
        for (String id : cluster.members()) {
            cluster.lead(id);
            clients.audit();
        }
        clients.resume();
    }

    private void restart(List<String> ids) throws IOException {
        clients.awaitProgress();
        cluster.kill(ids);
        cluster.start(ids);
        ids.forEach(cluster::awaitJoined);
    }
}
