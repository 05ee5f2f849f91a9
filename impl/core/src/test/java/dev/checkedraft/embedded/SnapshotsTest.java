package dev.checkedraft.embedded;

import static dev.checkedraft.embedded.Lab.assertAnswer;
import static dev.checkedraft.embedded.Lab.assertDone;
import static dev.checkedraft.server.Answer.Outcome.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Answer.Reason;
import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Compaction, and snapshots for followers. */
class SnapshotsTest {
    private static void write(Lab lab, int ticks) {
        for (int k = 0; k < ticks; k++) {
            lab.propose("a", "x");
            lab.run(1);
        }
    }

    /** c needs a snapshot. */
    private static Lab withFollowerBehindSnapshot() {
        Lab lab = new Lab("abc");
        lab.host("c").crash();
        write(lab, 30);
        lab.host("a").compact();
        assertEquals(31, lab.server("a").status().snapshotIndex());
        lab.host("c").start();
        return lab;
    }

    @Test
    void followerThatLagsGetsEntriesAndLogIsStillCompacted() {
        Lab lab = new Lab("abc", builder -> builder.maxBytesInFlight(17 * 5));
        lab.delay = packet -> packet.to().equals("c") ? 5 : 0;
        for (int k = 0; k < 50; k++) {
            write(lab, 1);
            lab.host("a").compact();
            assertTrue(lab.host("a").snapshots.size() <= 4);
        }
        assertTrue(lab.server("a").status().snapshotIndex() > 35);
        lab.run(20);
        assertEquals(0, lab.snapshotsSent());
        assertEquals(51, lab.server("a").status().snapshotIndex());
        assertEquals(
                Set.of(lab.server("a").status().snapshot()),
                lab.host("a").snapshots.keySet());
        assertEquals(1, lab.host("a").records.size());
    }

    @Test
    void logIsKeptOnlyUpToLimit() {
        Lab lab = new Lab("abc", builder -> builder.maxKeptBytes(17 * 5));
        lab.isolate("c");
        write(lab, 1);
        lab.host("a").compact();
        write(lab, 4);
        assertEquals(0, lab.server("a").status().snapshotIndex());
        write(lab, 1);
        assertEquals(2, lab.server("a").status().snapshotIndex());
    }

    @Test
    void slowSnapshotIsSentOnceAlthoughLeaderCompactsMeanwhile() {
        Lab lab = withFollowerBehindSnapshot();
        lab.delay = packet -> packet.snapshot() == null ? 0 : 600;
        for (int k = 0; k < 13; k++) {
            write(lab, 50);
            lab.host("a").compact();
        }
        lab.run(3);
        assertEquals(1, lab.snapshotsSent());
        assertEquals(lab.host("a").machine, lab.host("c").machine);
        assertEquals(1, lab.host("a").snapshots.size());
    }

    @Test
    void followerThatIsSilentWhileItRestoresNeedsNoSecondSnapshot() {
        Lab lab = withFollowerBehindSnapshot();
        lab.propose("a", "after the snapshot");
        lab.passes =
                packet -> lab.host("c").machine.count() == 0 || !packet.to().equals("c");
        lab.runUntil(() -> lab.host("c").machine.count() > 0);
        lab.heal();
        lab.host("c").crash();
        write(lab, 60);
        lab.host("a").compact();
        lab.host("c").start();
        lab.runUntil(() -> lab.host("c").machine.count() == 91);
        assertEquals(1, lab.snapshotsSent());
        assertEquals(92, lab.server("a").status().snapshotIndex());
    }

    @Test
    void failedSnapshotIsSentAgainAfterElectionTimeout() {
        Lab lab = withFollowerBehindSnapshot();
        lab.passes = packet -> packet.snapshot() == null;
        lab.run(100);
        assertEquals(5, lab.snapshotsSent());
        lab.heal();
        lab.runUntil(() -> lab.host("c").machine.count() == 30);
    }

    @Test
    void snapshotThatIsNeverReportedIsSentAgainLessAndLessOften() {
        Lab lab = withFollowerBehindSnapshot();
        lab.passes = packet -> packet.snapshot() == null;
        lab.reportsSnapshots = false;
        lab.run(1990);
        assertEquals(1, lab.snapshotsSent());
        lab.run(4000);
        assertEquals(2, lab.snapshotsSent());
        lab.run(30);
        assertEquals(3, lab.snapshotsSent());
    }

    @Test
    void restartedLeaderSendsSnapshotBeforeItCanCommit() {
        Lab lab = withFollowerBehindSnapshot();
        lab.host("b").crash();
        lab.host("a").isMachineDurable = true;
        lab.host("a").start();
        lab.runUntil(lab.host("a")::leads);
        assertDone(lab.await("a", lab.propose("a", "x")));
    }

    @Test
    void writeWhoseCommandIsReplacedBySnapshotIsNotDone() {
        Lab lab = new Lab("abc");
        lab.passes = packet -> !packet.to().equals("a");
        long write = lab.propose("a", "x");
        lab.settle();
        lab.host("a").isPaused = true;
        lab.runUntil(() -> lab.leader() != null);
        lab.run(25);
        lab.leader().compact();
        List<Host.Parcel> acknowledgements = lab.held.subList(0, 2).stream().toList();
        Host.Parcel snapshot = snapshotFor(lab, "a");
        acknowledgements.forEach(lab.host("a")::receive);
        lab.host("a").receive(snapshot);
        lab.host("a").turn();
        assertAnswer(UNKNOWN, Reason.NOT_LEADER, lab.answer("a", write));
        assertEquals(1, lab.host("a").machine.count());
    }

    /** Has a second server with that name and an empty log ask for a snapshot, so that the real one hears nothing. */
    private static Host.Parcel snapshotFor(Lab lab, String id) {
        Host host = lab.host(id);
        RaftServer real = host.server;
        List<byte[]> records = List.copyOf(host.records);
        host.machine = Host.Machine.EMPTY;
        host.server = lab.builder(id).start(List.of(), 0);
        host.isPaused = false;
        lab.passes = packet -> packet.snapshot() == null;
        lab.runUntil(() -> lab.snapshotsSent() > 0);
        host.server = real;
        host.records.clear();
        host.records.addAll(records);
        return lab.held.get(lab.held.size() - 1);
    }

    @Test
    void snapshotThatIsNotNeededIsUnusedAtOnce() {
        Lab lab = withFollowerBehindSnapshot();
        lab.run(5);
        RaftServer c = lab.server("c");
        Packet again = lab.sent.stream()
                .filter(packet -> packet.snapshot() != null)
                .findFirst()
                .orElseThrow();
        c.receiveSnapshot(again, "copy");
        c.compact(7, "old");
        c.compact(31, c.status().snapshot());
        Output output = c.takeOutput();
        assertNull(output.restore());
        assertEquals(List.of("copy", "old"), output.unusedSnapshots());
    }
}
