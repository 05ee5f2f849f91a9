package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.crash.Commands;
import dev.checkedraft.host.crash.Harness;
import dev.checkedraft.host.crash.IoErrors;
import dev.checkedraft.host.crash.PowerFailures;
import dev.checkedraft.host.crash.Preloaded;
import dev.checkedraft.host.crash.Recording;
import dev.checkedraft.host.crash.Workload;
import dev.checkedraft.host.disk.DataDirectory;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.host.table.Proposal;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;

/** One node of three has real files. Its votes and acknowledgements are durable before they leave, whatever fails. */
@Tag("disk") // needs a C compiler
@EnabledOnOs(OS.LINUX)
@ExtendWith(Preloaded.class)
class MemberCrashTest {
    private final List<Workload> workloads =
            List.of(workload("all roles", this::takeAllRoles), workload("rejoin", this::rejoin));

    private Recording recording;
    private TestCluster cluster;
    private MemberPromise promise;
    private int commands;

    @Test
    void memberSurvivesPowerFailure() throws IOException {
        for (Workload workload : workloads) {
            PowerFailures.check(workload);
        }
    }

    @Test
    void memberRestartsAfterIoError() throws IOException {
        for (Workload workload : workloads) {
            IoErrors errors = new IoErrors(workload);
            errors.failFsyncs(15);
            errors.failWrites(15);
        }
    }

    private void takeAllRoles() {
        cluster.start();
        writeWith("b", 3);
        voteInKnownTerm();
        writeWith("b", 2);

        // As the leader, it persists entries that its successor truncates.
        cluster.elect("a");
        cluster.isolate("a");
        cluster.burst("a", List.of("900", "901", "902"));
        cluster.crash("a");
        cluster.heal();
        cluster.elect("c");
        cluster.start("a", false);
        writeWith("c", 2);

        cluster.close("a");
        catchUpBySnapshot();
    }

    /** Such a vote changes neither the term nor the log. */
    private void voteInKnownTerm() {
        long term = cluster.status("a").term();
        Predicate<PeerMessage> isVoteRequest = message ->
                message instanceof PeerMessage.RaftPacket raft && raft.type().equals("RequestVote");
        cluster.held.clear();
        cluster.passes = isVoteRequest.negate();
        cluster.ask("a", reply -> new Input.TransferLeadership("b", reply));
        cluster.runUntil(() -> cluster.status("a").term() > term);
        assertNull(cluster.node("a").status().votedFor());
        cluster.heal();
        List.copyOf(cluster.held).forEach(cluster::deliver);
        assertEquals(List.of(term + 1, "b"), List.of(promise.term(), promise.vote()));
    }

    private void rejoin() {
        cluster.start("b", true);
        cluster.start("c", true);
        cluster.elect("c");
        catchUpBySnapshot();
    }

    private void catchUpBySnapshot() {
        cluster.run(60); // The leader keeps entries for a follower that it has just heard from.
        for (int k = 0; k < 12; k++) {
            write();
        }
        cluster.sent.clear();
        cluster.start("a", false);
        cluster.runUntil(() -> promise.matchIndex() == cluster.status("c").lastIndex());
        assertTrue(cluster.sent(PeerMessage.SnapshotPart.class).size() > 1, "no chunk was staged");
        writeWith("c", 2);
        cluster.close("a");
    }

    /** Writes while the node reaches only one peer, so that each reply relies on its disk. */
    private void writeWith(String peer, int count) {
        cluster.isolate("a" + peer);
        for (int k = 0; k < count; k++) {
            Proposal proposal = Proposal.write(Integer.toString(commands++));
            TestCluster.Request request = cluster.ask(
                    cluster.leader(),
                    reply -> new Input.Write(proposal, reply.andThen(result -> note(promise.withCommands(commands)))));
            assertNull(cluster.await(request).reason());
        }
        cluster.heal();
        cluster.run(5);
    }

    private void write() {
        assertNull(cluster.await(cluster.write(cluster.leader(), Integer.toString(commands++)))
                .reason());
    }

    private Workload workload(String name, Runnable script) {
        return new Workload(
                name,
                nothing -> {},
                current -> {
                    recording = current;
                    commands = 0;
                    note(new MemberPromise(0, null, 0, 0));
                    cluster = newCluster();
                    run(script);
                },
                current -> run(this::restart));
    }

    private void restart() {
        cluster.start("a", promise.term() == 0 && cluster.leader() == null);
        cluster.passes = message -> false;
        cluster.run(2);
    }

    private TestCluster newCluster() {
        TestCluster created = new TestCluster("abc", id -> new Commands());
        created.limits = new MemoryLimits(4, 100, 1 << 20, 1 << 24, 16);
        created.openStore = id -> id.equals("a") ? openRealStore() : created.store(id);
        created.afterTurn = id -> created.network.forEach(message -> {
            if (message instanceof PeerMessage.RaftPacket raft && raft.from().equals("a")) {
                note(promise.afterSending(raft.packet()));
            }
        });
        return created;
    }

    private Store openRealStore() {
        try {
            return Harness.openWithShortWal(DataDirectory.check(recording.resolve(Workload.NODE), MemberPromise.OWNER));
        } catch (StoreException e) {
            throw new AssertionError(e);
        }
    }

    private void note(MemberPromise next) {
        promise = next;
        recording.add(next);
    }

    /** A test cluster wraps the failure of a store in an AssertionError. */
    private void run(Runnable script) throws IOException {
        try {
            script.run();
        } catch (AssertionError e) {
            if (e.getCause() instanceof StoreException failure) {
                throw new IOException(failure);
            }
            throw e;
        } finally {
            cluster.crash("a");
        }
    }
}
