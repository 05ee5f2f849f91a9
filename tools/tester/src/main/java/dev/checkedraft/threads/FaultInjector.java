package dev.checkedraft.threads;

import java.io.IOException;
import java.util.Random;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Drives a {@link ThreadedRun} with client load, partitions, delays, crashes and leadership transfers, chosen from a
 * seed. Each server is controlled through its environment, {@link Surroundings}.
 */
final class FaultInjector {
    /** The number of rounds between the start and the end of a fault. */
    private static final int FAULT_ROUNDS = 12;

    /** With {@link Faults#FIRST_ENTRY}, the round in which the first leader is reconnected. */
    private static final int FIRST_LEADER_ROUNDS = 20;

    /** How many extra rounds a call of {@link #leaveUncommittedTail} counts as, since it takes longer than a round. */
    private static final int TAIL_ROUNDS = 10;

    // The modes of a network fault.
    private static final int DROP_INBOUND = 0;
    private static final int DROP_OUTBOUND = 1;
    private static final int DELAY_OUTBOUND = 2;
    private static final int DROP_ALL = 3;

    private final ThreadedRun run;
    private final Random random;
    private final ThreadedNetwork network;
    private final int timeout;

    FaultInjector(ThreadedRun run, Random random) {
        this.run = run;
        this.random = random;
        network = run.network;
        timeout = run.timeout;
        if (run.faults == Faults.FIRST_ENTRY) {
            run.decisions.add("the first leader is partitioned before it sends any message");
        }
    }

    /** Runs one round of client load and faults. Returns how many extra rounds to add to the round count, for a long fault. */
    int runRound(int round) throws IOException {
        Faults faults = run.faults;
        if (faults == Faults.TAILS || faults == Faults.LOST_WRITES) {
            leaveUncommittedTail(faults == Faults.LOST_WRITES);
            return TAIL_ROUNDS;
        }
        WallClock.sleep(random.nextInt(2 * timeout / 3));
        run.write(random.nextInt(3));
        if (random.nextInt(4) == 0) {
            run.read();
        }
        if (faults == Faults.FIRST_ENTRY && round == FIRST_LEADER_ROUNDS) {
            heal();
        }
        if (round % FAULT_ROUNDS == 0) {
            injectOrHeal(faults);
        }
        return 0;
    }

    private void injectOrHeal(Faults faults) throws IOException {
        Surroundings randomServer =
                run.server(run.servers().get(random.nextInt(run.servers().size())));
        boolean targetsLeader = random.nextBoolean();
        boolean prefersPartition = random.nextBoolean();
        int mode = random.nextInt(4);
        boolean crashesAtWrite = mode < 2; // A crash has no network mode, so it uses that draw as a coin flip.
        Surroundings leader = run.leader();
        Surroundings victim = targetsLeader && leader != null ? leader : randomServer;
        switch (faults) {
            case PARTITIONS -> partitionOrHeal(victim, mode);
            case CRASHES -> crashOrRestart(victim, crashesAtWrite);
            case SNAPSHOTS -> {
                if (prefersPartition) {
                    partitionOrHeal(victim, mode);
                } else {
                    crashOrRestart(victim, crashesAtWrite);
                }
            }
            case TRANSFERS -> {
                if (leader != null && leader != randomServer) {
                    run.decisions.add(leader.name() + " is asked to transfer leadership to " + randomServer.name());
                    leader.server().transfer(randomServer.name());
                }
            }
            case CALM, TAILS, LOST_WRITES, FIRST_ENTRY -> {}
        }
    }

    private void partitionOrHeal(Surroundings victim, int mode) {
        if (network.isHealed()) {
            disconnect(victim, mode);
        } else {
            heal();
        }
    }

    private void disconnect(Surroundings victim, int mode) {
        String name = victim.name();
        run.decisions.add(name
                + switch (mode) {
                    case DROP_INBOUND -> " receives no messages";
                    case DROP_OUTBOUND -> " can send no messages";
                    case DELAY_OUTBOUND -> " sends with a delay";
                    default -> " is partitioned";
                });
        for (String other : run.servers()) {
            if (!other.equals(name)) {
                if (mode == DELAY_OUTBOUND) {
                    network.stall(name, other, 2 * timeout);
                }
                if (mode == DROP_INBOUND || mode == DROP_ALL) {
                    network.cut(other, name);
                }
                if (mode == DROP_OUTBOUND || mode == DROP_ALL) {
                    network.cut(name, other);
                }
            }
        }
    }

    private void isolate(Surroundings server) {
        disconnect(server, DROP_ALL);
    }

    private void heal() {
        run.decisions.add("all links are restored");
        network.heal();
    }

    /** Restarts a server that is down. If there is none, crashes the victim, at once or at one of its next writes. */
    private void crashOrRestart(Surroundings victim, boolean crashesAtWrite) throws IOException {
        int write = 1 + random.nextInt(5);
        for (Surroundings server : run.allServers()) {
            if (server.start()) {
                run.decisions.add(server.name() + " restarts");
                return;
            }
        }
        if (crashesAtWrite) {
            run.decisions.add(victim.name() + " will crash within its next " + write + " writes");
            victim.crashAt(write);
        } else {
            run.decisions.add(victim.name() + " crashes");
            victim.crash();
        }
    }

    /** Isolates a leader with unreplicated writes, and reconnects it around the time of the next election. */
    private void leaveUncommittedTail(boolean losesWrites) {
        int extraDelay = random.nextInt(timeout);
        WallClock.sleep(timeout / 2);
        Surroundings leader = run.leader();
        if (leader == null) {
            return;
        }
        run.write(1);
        WallClock.sleep(timeout / 4);
        isolate(leader);
        run.write(4);
        WallClock.sleep(timeout + extraDelay);
        heal();
        Surroundings newLeader = waitForNextLeader(leader);
        if (newLeader != null && losesWrites) {
            loseWrites(leader, newLeader);
        }
        WallClock.sleep(timeout);
    }

    /** Waits for another leader; returns null if there is none after some time. */
    private @Nullable Surroundings waitForNextLeader(Surroundings oldLeader) {
        for (int k = 0; k < 40; k++) {
            Surroundings newLeader = run.leader();
            if (newLeader != null && newLeader != oldLeader) {
                return newLeader;
            }
            WallClock.sleep(timeout / 15);
        }
        return null;
    }

    /**
     * Lets the new leader reach only the old one, and then isolates the new leader. If it mistakes the old leader's
     * uncommitted entries for replicas of its own, it acknowledges writes that are then lost.
     */
    private void loseWrites(Surroundings oldLeader, Surroundings newLeader) {
        for (Surroundings third : run.allServers()) {
            if (third != oldLeader && third != newLeader) {
                isolate(third);
            }
        }
        for (int k = 0; k < 3; k++) {
            run.write(1);
            WallClock.sleep(timeout / 8);
        }
        heal();
        isolate(newLeader);
        WallClock.sleep(4L * timeout);
        run.write(3);
        WallClock.sleep(timeout);
        heal();
    }
}
