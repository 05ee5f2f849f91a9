package dev.checkedraft.sim.search;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.Restart;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Short scripts of decisions, called moves, that a random run inserts to get to states in which bugs tend to show:
 * elections that reach only some nodes, leaders with entries that no other node has, lagging nodes, late messages. At
 * any time only some of the nodes communicate, so that the others fall behind or keep leading an old term. This needs
 * no link cuts, which keeps schedules short.
 */
final class BugSeekingMoves {
    private final RandomSchedules run;
    private final Rng rng;
    private final int nodes;

    /** The moves to draw from, each repeated according to its weight. Weights are drawn for each run and may be 0. */
    private final List<Runnable> moves = new ArrayList<>();

    /** Whether nodes may crash, which they do only if they can restart. */
    private final boolean crashes;

    /** The bit set of nodes that currently communicate. */
    private int connected;

    BugSeekingMoves(RandomSchedules run) {
        this.run = run;
        this.rng = run.rng;
        this.nodes = run.cluster.setup().nodes();
        this.crashes = run.profile.restart() > 0;
        add(this::campaign, rng.oneOf(2, 4, 8));
        add(this::replicate, rng.oneOf(2, 4, 8));
        add(this::propose, rng.oneOf(1, 2, 4));
        add(this::crashAndRestart, rng.oneOf(0, 1, 3));
        add(this::deliverInFlight, rng.oneOf(0, 1, 4));
        add(this::deliverOld, rng.oneOf(0, 1, 4));
        add(this::dropIncoming, rng.oneOf(0, 0, 1));
        add(this::chooseConnected, 1);
        chooseConnected();
    }

    private void add(Runnable move, int frequency) {
        moves.addAll(Collections.nCopies(frequency, move));
    }

    /** Makes a random move. */
    void move() {
        if (run.changesVoters() && rng.chance(0.15)) {
            run.changeVoters();
        } else {
            rng.pick(moves).run();
        }
    }

    private void chooseConnected() {
        connected = 0;
        for (int node = 1; node <= nodes; node++) {
            connected |= rng.chance(0.7) ? 1 << node : 0;
        }
        if (connected == 0 || rng.chance(0.2)) {
            connected = -1;
        }
    }

    private boolean isConnected(int node) {
        return (connected & 1 << node) != 0 && run.cluster.isUp(node);
    }

    /** Starts an election that reaches some voters, most of whose responses arrive. */
    private void campaign() {
        int candidate = run.pick(node -> isConnected(node) && !run.cluster.leads(node));
        if (candidate == 0) {
            crashAndRestart();
            return;
        }
        run.startElection(candidate);
        boolean more = rng.chance(0.3);
        for (int voter : others(candidate)) {
            if (run.cluster.leads(candidate) && !more) {
                return;
            }
            run.deliverLast(candidate, voter, MessageKind.REQUEST_VOTE);
            if (rng.chance(0.9)) {
                run.deliverLast(voter, candidate, MessageKind.REQUEST_VOTE_RESPONSE);
            }
        }
    }

    /** Delivers a leader's entries to some followers, and most of their responses to the leader. */
    private void replicate() {
        int leader = run.pick(node -> isConnected(node) && run.cluster.leads(node));
        if (leader == 0) {
            campaign();
            return;
        }
        if (rng.chance(0.3)) {
            run.heartbeat(leader);
        }
        int rounds = 1 + rng.below(3);
        for (int follower : others(leader)) {
            for (int round = 0; round < rounds && rng.chance(0.9); round++) {
                run.appendEntries(leader, follower);
            }
        }
    }

    /** Proposes values to any leader, even one that does not communicate. */
    private void propose() {
        int leader = run.anyLeader();
        for (int k = rng.below(3); k >= 0; k--) {
            run.propose(leader > 0 && run.cluster.leads(leader) ? leader : 0);
        }
    }

    /** Crashes a node, and usually restarts it at once; or restarts one that was down. */
    private void crashAndRestart() {
        if (!crashes) {
            return;
        }
        if (rng.chance(0.3)) {
            run.restartOne();
            return;
        }
        int leader = run.anyLeader();
        int node = leader > 0 && rng.chance(0.5) ? leader : run.anyUp();
        if (node == 0) {
            run.restartOne();
            return;
        }
        run.step(new Crash(node));
        if (rng.chance(0.8)) {
            run.step(new Restart(node));
        }
    }

    private void deliverInFlight() {
        for (int k = rng.below(4); k >= 0; k--) {
            run.arrive();
        }
    }

    private void deliverOld() {
        for (int k = rng.below(3); k >= 0; k--) {
            run.replay();
        }
    }

    private void dropIncoming() {
        run.dropMessagesTo(1 + rng.below(nodes));
    }

    /** The other nodes that communicate, shuffled. */
    private List<Integer> others(int node) {
        List<Integer> others = new ArrayList<>();
        for (int other = 1; other <= nodes; other++) {
            if (other != node && isConnected(other)) {
                others.add(rng.below(others.size() + 1), other);
            }
        }
        return others;
    }
}
