package dev.checkedraft.sim.search;

import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.schedule.Decision.ChangeVoters;
import dev.checkedraft.schedule.Decision.Compact;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.Cut;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Partition;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Transfer;
import dev.checkedraft.schedule.Envelope;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.Server.Carrier;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Short scripts that a random run inserts to expose bugs in the optional features: a read from a deposed leader, a
 * follower that returns after the leader has compacted the entries it lacks, leadership transfer while links are cut,
 * membership changes on both sides of a partition, and a leader whose disk has lost keys.
 */
final class OptionMoves {
    // Distinct values, in the form that all generators use.
    private static final String NEWER_VALUE = "w1";
    private static final String MISSED_VALUE = "w2";
    private static final String LOST_VALUE = "w3";
    private static final String DELAYED_VALUE = "w4";

    /** The fault-free ticks that key repair needs: nodes compare keys after 20 ticks under one leader, then repair. */
    private static final int KEY_REPAIR_TICKS = 30;

    private final RandomSchedules run;
    private final Rng rng;
    private final int nodes;

    /** The moves that send requests to followers; null unless the nodes forward requests to the leader. */
    private final @Nullable ForwardingMoves forwarding;

    OptionMoves(RandomSchedules run) {
        this.run = run;
        this.rng = run.rng;
        this.nodes = run.cluster.setup().nodes();
        this.forwarding = run.cluster.setup().options().contains(Setup.NODE) ? new ForwardingMoves(run) : null;
    }

    /** Runs one of the scripts, chosen at random. */
    void move() {
        int leader = oldestLeader();
        if (run.cluster.setup().options().contains(RunPart.LOST_KEYS) && rng.chance(0.3)) {
            compareKeysAfterRestart(leader);
            return;
        }
        if (forwarding != null && rng.chance(0.4)) {
            forwarding.move(leader);
            return;
        }
        if (run.runsServers() && run.profile.slice() > 0 && rng.chance(0.25)) {
            if (rng.chance(0.5)) {
                overtakeSnapshot(leader);
            } else {
                redeliverSnapshot();
            }
            return;
        }
        switch (rng.below(10)) {
            case 0, 1 -> read(leader);
            case 2, 3 -> compact(rng.chance(0.5) ? leader : run.anyUp());
            case 4 -> transfer(leader);
            case 5 -> readFromDeposedLeader(leader);
            case 6, 7 -> returnAfterCompaction(leader);
            case 8 -> changeVotersAroundPartition(leader);
            default -> advanceClock();
        }
    }

    /** The leader of the lowest term, which may have been deposed without knowing it; 0 if there is none. */
    private int oldestLeader() {
        return run.cluster.leaders().stream()
                .min(Comparator.comparingLong(run.cluster::currentTerm))
                .orElse(0);
    }

    private void read(int leader) {
        if (leader > 0) {
            run.input(new Read(leader));
        }
    }

    private void compact(int node) {
        if (node > 0) {
            run.input(new Compact(node));
        }
    }

    private void transfer(int leader) {
        if (leader == 0 || nodes == 1) {
            return;
        }
        int to = run.anyOther(leader);
        run.input(new Transfer(leader, to));
        if (rng.chance(0.3)) {
            run.step(new Partition(List.of(rng.chance(0.5) ? leader : to)));
        }
        for (int k = rng.below(4); k > 0; k--) {
            run.input(new Tick(leader));
            run.deliverLast(leader, to, MessageKind.REQUEST_VOTE);
        }
    }

    /** Isolates the leader, has a new leader commit an entry, and then reads from the old leader. */
    private void readFromDeposedLeader(int leader) {
        if (leader == 0 || nodes < 3) {
            return;
        }
        int next = run.anyOther(leader);
        int ally = run.anyOther(leader);
        boolean hasAlly = nodes > 4 && ally != next && rng.chance(0.5);
        boolean answersLate = rng.chance(0.5);
        if (answersLate) {
            // The servers that confirm this read do not know the next leader yet, and their responses are delayed.
            others(leader).forEach(from -> run.step(new Cut(from, leader)));
            read(leader);
            others(leader).forEach(to -> run.deliverLast(leader, to, MessageKind.APPEND_ENTRIES));
        }
        run.step(new Partition(hasAlly ? List.of(leader, ally) : List.of(leader)));
        elect(next);
        run.input(new Propose(next, NEWER_VALUE));
        replicate(next, 2);
        read(leader);
        if (hasAlly) {
            run.appendEntries(leader, ally);
        }
        if (answersLate || rng.chance(0.5)) {
            run.step(new HealAll());
        }
        if (answersLate) {
            others(leader).forEach(from -> run.deliverLast(from, leader, MessageKind.APPEND_ENTRIES_RESPONSE));
        }
        for (int k = 0; k < 4; k++) {
            run.replay();
        }
        if (rng.chance(0.5)) {
            compact(next);
            replicate(next, 2);
        }
    }

    /** Takes a follower offline while the leader appends and compacts entries, so that it needs a snapshot later. */
    private void returnAfterCompaction(int leader) {
        if (leader == 0 || nodes < 2) {
            return;
        }
        if (nodes > 2 && rng.chance(0.3)) {
            returnAfterLeading(leader);
            return;
        }
        int absent = run.anyOther(leader);
        boolean crashes = rng.chance(0.4);
        run.step(crashes ? new Crash(absent) : new Partition(List.of(absent)));
        if (!crashes && rng.chance(0.3)) {
            // The isolated node may win an election, and then has entries that no other node receives.
            run.startElection(absent);
        }
        for (int k = rng.below(3); k >= 0; k--) {
            run.input(new Propose(leader, MISSED_VALUE));
        }
        if (run.changesVoters() && rng.chance(0.5)) {
            run.changeVoters();
        }
        replicate(leader, 2);
        compact(leader);
        if (rng.chance(0.3)) {
            run.step(new Crash(leader));
            run.step(new Restart(leader));
            elect(rng.chance(0.5) ? leader : run.anyOther(leader));
        }
        loseEntriesFor(absent);
        run.step(crashes ? new Restart(absent) : new HealAll());
        if (run.runsServers() && rng.chance(0.3)) {
            // The leader sends its snapshot after a rejection or two. Make it arrive when the follower's term is newer.
            replicate(leader, 1 + rng.below(2));
            run.startElection(absent);
        }
        replicate(leader, 3);
    }

    /** Isolates the leader with unreplicated entries, and reconnects it after the next leader has compacted its log. */
    private void returnAfterLeading(int leader) {
        int next = run.anyOther(leader);
        run.step(new Partition(List.of(leader)));
        for (int k = rng.below(5); k >= 0; k--) {
            run.input(new Propose(leader, LOST_VALUE));
        }
        elect(next);
        run.input(new Propose(next, NEWER_VALUE));
        replicate(next, 2);
        compact(next);
        loseEntriesFor(leader);
        run.step(new HealAll());
        replicate(next, 3);
    }

    /**
     * A follower receives a snapshot of entries that it already has. Random steps rarely get there, because a leader
     * sends a snapshot only to a follower that has rejected an AppendEntries:
     *
     * <ol>
     *   <li>The entries for a follower are delayed, and the leader compacts some of them.
     *   <li>The follower rejects a heartbeat, so the leader sends its snapshot.
     *   <li>The delayed entries arrive before the snapshot does.
     * </ol>
     */
    private void overtakeSnapshot(int leader) {
        if (leader == 0 || nodes < 3) {
            return;
        }
        int follower = run.anyOther(leader);
        run.step(new HealAll());
        replicate(leader, 2);
        run.step(new Cut(leader, follower));
        run.input(new Propose(leader, DELAYED_VALUE));
        replicate(leader, 1);
        compact(leader);
        for (int k = rng.below(3); k > 0; k--) {
            run.input(new Propose(leader, DELAYED_VALUE));
        }
        List<? extends Envelope<?>> delayed = run.cluster.links().oldestFirst();
        run.step(new HealAll());
        int snapshotsBefore = snapshotsSent().size();
        run.heartbeat(leader);
        for (int k = 0; k < 3 && snapshotsSent().size() == snapshotsBefore; k++) {
            run.deliverLast(leader, follower, MessageKind.APPEND_ENTRIES);
            run.deliverLast(follower, leader, MessageKind.APPEND_ENTRIES_RESPONSE);
        }
        delayed.stream()
                .filter(packet -> packet.from() == leader && packet.to() == follower)
                .forEach(run::deliver);
        if (rng.chance(0.3)) {
            compact(follower);
        }
        if (rng.chance(0.3)) {
            run.step(new Crash(follower));
            run.step(new Restart(follower));
        }
        run.appendEntries(leader, follower);
    }

    /** Delivers any snapshot that was ever sent. Its recipient may have a newer snapshot or a newer term by now. */
    private void redeliverSnapshot() {
        List<Envelope<?>> sent = snapshotsSent();
        if (!sent.isEmpty()) {
            Envelope<?> snapshot = rng.pick(sent);
            if (rng.chance(0.3)) {
                compact(snapshot.to());
            }
            run.deliver(snapshot);
        }
    }

    private List<Envelope<?>> snapshotsSent() {
        return run.cluster.links().remembered().stream()
                .filter(packet ->
                        packet.message() instanceof Carrier carrier && carrier.content() instanceof InstallSnapshot)
                .toList();
    }

    /**
     * Drops the messages in flight to a node. A RaftServer sends each entry at once, so a follower needs a snapshot
     * only if those messages are lost.
     */
    private void loseEntriesFor(int node) {
        if (run.runsServers()) {
            run.dropMessagesTo(node);
        }
    }

    /**
     * Restarts node 1, which loses its snapshot's keys in the lost-keys workload, and may elect it. Then runs without
     * faults until the nodes have compared their keys, which needs a longer-lived leader than random moves usually
     * leave.
     */
    private void compareKeysAfterRestart(int leader) {
        if (leader == 0) {
            return;
        }
        run.step(new HealAll());
        compact(leader);
        replicate(leader, 4);
        run.step(new Crash(1));
        run.step(new Restart(1));
        replicate(leader, 2);
        if (rng.chance(0.7)) {
            elect(1);
        }
        run.rounds(KEY_REPAIR_TICKS);
    }

    /** Makes membership changes on both sides of a partition, or before and after a log compaction. */
    private void changeVotersAroundPartition(int leader) {
        if (!run.changesVoters() || leader == 0 || nodes < 3) {
            return;
        }
        int next = run.anyOther(leader);
        boolean isCutOff = rng.chance(0.5);
        if (run.runsServers()) {
            // An isolated RaftServer starts no membership change, so request the change before the partition.
            run.changeVoters();
        }
        if (isCutOff) {
            run.step(new Partition(List.of(leader)));
        }
        if (!run.runsServers()) {
            run.changeVoters();
        }
        compact(leader);
        if (isCutOff) {
            elect(next);
            run.changeVoters();
            replicate(next, 2);
            run.step(new HealAll());
            replicate(next, 2);
        } else {
            replicate(leader, 2);
            run.input(new ChangeVoters(leader, NodeIds.members(((1 << nodes) - 1) << 1)));
            compact(leader);
            replicate(leader, 2);
        }
    }

    /** The clock of one node advances by two election timeouts while no messages arrive. */
    private void advanceClock() {
        int node = run.anyUp();
        for (int k = 0; node > 0 && k < 2 * run.cluster.setup().minElectionTimeout(); k++) {
            run.input(new Tick(node));
        }
    }

    private void elect(int node) {
        if (!run.cluster.leads(node)) {
            run.startElection(node);
            others(node).forEach(voter -> run.requestVote(node, voter));
        }
    }

    private void replicate(int leader, int rounds) {
        for (int round = 0; round < rounds; round++) {
            if (rng.chance(0.5) || (round == 0 && run.runsServers())) {
                run.heartbeat(leader);
            }
            others(leader).forEach(follower -> run.appendEntries(leader, follower));
        }
    }

    private IntStream others(int node) {
        return IntStream.rangeClosed(1, nodes).filter(other -> other != node);
    }
}
