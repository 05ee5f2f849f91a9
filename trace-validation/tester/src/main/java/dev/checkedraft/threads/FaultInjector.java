package dev.checkedraft.threads;

import java.io.IOException;
import java.util.Random;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Injects faults into a cluster of multi-threaded servers: partitions, delays, crashes, transfers and client load,
 * chosen from a seed.
 */
final class FaultInjector {
    /** The number of rounds between the start and the end of a fault. */
    private static final int FAULT_ROUNDS = 12;

    /** The number of rounds after which the first leader is reconnected. */
    private static final int FIRST_LEADER_ROUNDS = 20;

    /** The number of rounds that a step of {@link Faults#TAILS} takes. */
    private static final int TAIL_ROUNDS = 10;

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

    /** Runs a round; returns the number of further rounds that it took. */
    int round(int round) throws IOException {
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
            fault(faults);
        }
        return 0;
    }

    private void fault(Faults faults) throws IOException {
        Surroundings randomServer =
                run.server(run.servers().get(random.nextInt(run.servers().size())));
        boolean targetsLeader = random.nextBoolean();
        boolean prefersPartition = random.nextBoolean();
        int mode = random.nextInt(4);
        Surroundings leader = run.leader();
        Surroundings victim = targetsLeader && leader != null ? leader : randomServer;
        switch (faults) {
            case PARTITIONS -> partition(victim, mode);
            case CRASHES -> crashOrRestart(victim, mode);
            case SNAPSHOTS -> {
                if (prefersPartition) {
                    partition(victim, mode);
                } else {
                    crashOrRestart(victim, mode);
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

    private void partition(Surroundings victim, int mode) {
        if (network.isHealed()) {
            disconnect(victim, mode);
        } else {
            heal();
        }
    }

    /** @param mode 0 drops inbound messages, 1 drops outbound ones, 2 delays outbound ones, and 3 drops all */
    private void disconnect(Surroundings victim, int mode) {
        String name = victim.name();
        run.decisions.add(name
                + switch (mode) {
                    case 0 -> " receives no messages";
                    case 1 -> " can send no messages";
                    case 2 -> " sends with a delay";
                    default -> " is partitioned";
                });
        for (String other : run.servers()) {
            if (!other.equals(name)) {
                if (mode == 2) {
                    network.stall(name, other, 2 * timeout);
                }
                if (mode == 0 || mode == 3) {
                    network.cut(other, name);
                }
                if (mode == 1 || mode == 3) {
                    network.cut(name, other);
                }
            }
        }
    }

    private void isolate(Surroundings server) {
        disconnect(server, 3);
    }

    private void heal() {
        run.decisions.add("all links are restored");
        network.heal();
    }

    /** @param mode 0 or 1: the server crashes at one of its next writes; 2 or 3: it crashes at once */
    private void crashOrRestart(Surroundings victim, int mode) throws IOException {
        int write = 1 + random.nextInt(5);
        for (Surroundings server : run.all()) {
            if (server.start()) {
                run.decisions.add(server.name() + " restarts");
                return;
            }
        }
        if (mode < 2) {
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
        Surroundings next = waitForNextLeader(leader);
        if (next != null && losesWrites) {
            loseWrites(leader, next);
        }
        WallClock.sleep(timeout);
    }

    /** Waits for another leader; returns null if there is none after some time. */
    private @Nullable Surroundings waitForNextLeader(Surroundings before) {
        for (int k = 0; k < 40; k++) {
            Surroundings next = run.leader();
            if (next != null && next != before) {
                return next;
            }
            WallClock.sleep(timeout / 15);
        }
        return null;
    }

    /**
     * Lets the new leader reach only the old one, and then isolates it. If it mistakes the old leader's uncommitted
     * entries for replicas of its own, it acknowledges writes that are then lost.
     */
    private void loseWrites(Surroundings old, Surroundings next) {
        for (Surroundings third : run.all()) {
            if (third != old && third != next) {
                isolate(third);
            }
        }
        for (int k = 0; k < 3; k++) {
            run.write(1);
            WallClock.sleep(timeout / 8);
        }
        heal();
        isolate(next);
        WallClock.sleep(4L * timeout);
        run.write(3);
        WallClock.sleep(timeout);
        heal();
    }
}
