package dev.checkedraft.sim.search;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.schedule.Decision.Append;
import dev.checkedraft.schedule.Decision.Compact;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Partition;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.MessageRef;
import java.util.List;

/**
 * Short decision sequences for the nodes of the {@code cluster} module. Followers forward requests while messages are lost or
 * duplicated and leaders change, and nodes restart, possibly with a replaced disk.
 */
final class ForwardingMoves {
    /** The message kind by which schedules refer to a forwarded request. */
    private static final MessageKind FORWARD = MessageKind.APPEND_ENTRIES_RESPONSE;

    private final RandomSchedules run;
    private final Rng rng;
    private final int nodes;

    ForwardingMoves(RandomSchedules run) {
        this.run = run;
        this.rng = run.rng;
        this.nodes = run.cluster.setup().nodes();
    }

    /**
     * Makes a random move.
     *
     * @param leader the current leader; 0 if there is none
     */
    void move(int leader) {
        if (leader == 0 || nodes == 1) {
            request(1 + rng.below(nodes));
            run.rounds(3);
            return;
        }
        int follower = run.anyOther(leader);
        if (run.cluster.setup().options().contains(RunPart.NEW_DISKS) && rng.chance(0.4)) {
            restartAfterCampaign(follower, leader);
            return;
        }
        switch (rng.below(5)) {
            case 0, 1 -> {
                request(follower);
                exchange(rng.below(5));
            }
            case 2 -> repeatRequests(follower, leader);
            default -> changeLeaderDuringRequest(follower, leader);
        }
    }

    private void request(int node) {
        if (rng.chance(0.3)) {
            run.input(new Read(node));
        } else {
            run.propose(node);
        }
    }

    private void exchange(int times) {
        for (int k = 0; k < times; k++) {
            run.deliverAll();
        }
    }

    /**
     * Forwards a burst of writes, so that some may be rejected, and delivers duplicates before and after the writes are applied.
     */
    private void repeatRequests(int follower, int leader) {
        int before = run.cluster.links().count(follower, leader, FORWARD);
        run.step(new Append(follower, "many" + rng.below(8), 2 + rng.below(3)));
        int sent = run.cluster.links().count(follower, leader, FORWARD) - before;
        for (int round = 0; round < 3; round++) {
            for (int k = 0; k < sent; k++) {
                run.input(new Deliver(new MessageRef(follower, leader, FORWARD, before + 1 + rng.below(sent))));
            }
            exchange(rng.below(3));
        }
        if (sent > 0 && rng.chance(0.5)) {
            // The follower's next request lets the leader forget the earlier requests. Then a duplicate of the first
            // one arrives.
            exchange(3);
            run.propose(follower);
            run.deliverLast(follower, leader, FORWARD);
            run.input(new Deliver(new MessageRef(follower, leader, FORWARD, before + 1)));
        }
    }

    /**
     * Forwards a request, partitions the leader or the follower, and starts an election. The follower may then learn the
     * request's outcome only from a snapshot.
     */
    private void changeLeaderDuringRequest(int follower, int leader) {
        request(follower);
        run.deliverLast(follower, leader, FORWARD);
        boolean isAbsent = rng.chance(0.4);
        if (isAbsent) {
            run.step(new Partition(List.of(follower)));
            run.input(new Compact(leader));
        }
        exchange(rng.below(4));
        if (isAbsent) {
            run.dropMessagesTo(follower);
        } else {
            run.step(new Partition(List.of(leader)));
        }
        int next = run.anyOther(leader);
        run.startElection(next);
        exchange(4);
        run.step(new HealAll());
        run.rounds(2 + rng.below(6));
    }

    /**
     * Isolates a follower, usually makes it campaign in a term that no other node sees, and restarts it. If the restart replaced
     * its disk, the leader usually keeps sending heartbeats until the follower has a term again.
     */
    private void restartAfterCampaign(int follower, int leader) {
        run.step(new Partition(List.of(follower)));
        if (rng.chance(0.7)) {
            run.startElection(follower);
            for (int other = 1; other <= nodes; other++) {
                run.dropMessagesTo(other);
            }
        }
        run.step(new Crash(follower));
        run.step(new Restart(follower));
        run.step(new HealAll());
        for (int k = rng.oneOf(3, 25, 25); k > 0 && run.cluster.currentTerm(follower) == 0; k--) {
            run.heartbeat(leader);
            run.input(new Tick(leader));
            exchange(2);
        }
    }
}
