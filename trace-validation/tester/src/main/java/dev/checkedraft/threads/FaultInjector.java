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
    private static final int CALM_ROUNDS = 12;

    /** The number of rounds after which the first leader is reconnected. */
    private static final int FIRST_ROUNDS = 20;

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
            leaveTail(faults == Faults.LOST_WRITES);
            return TAIL_ROUNDS;
        }
        WallClock.sleep(random.nextInt(2 * timeout / 3));
        run.write(random.nextInt(3));
        if (random.nextInt(4) == 0) {
            run.read();
        }
        if (faults == Faults.FIRST_ENTRY && round == FIRST_ROUNDS) {
            heal();
        }
        if (round % CALM_ROUNDS == 0) {
            fault(faults);
        }
        return 0;
    }

    private void fault(Faults faults) throws IOException {
        Surroundings any =
                run.server(run.servers().get(random.nextInt(run.servers().size())));
        boolean isLeaders = random.nextBoolean();
        boolean isFirst = random.nextBoolean();
        int how = random.nextInt(4);
        Surroundings leader = run.leader();
        Surroundings victim = isLeaders && leader != null ? leader : any;
        switch (faults) {
            case PARTITIONS -> partition(victim, how);
            case CRASHES -> crashOrRestart(victim, how);
            case SNAPSHOTS -> {
                if (isFirst) {
                    partition(victim, how);
                } else {
                    crashOrRestart(victim, how);
                }
            }
            case TRANSFERS -> {
                if (leader != null && leader != any) {
                    run.decisions.add(leader.name() + " is asked to transfer leadership to " + any.name());
                    leader.server().transfer(any.name());
                }
            }
            case CALM, TAILS, LOST_WRITES, FIRST_ENTRY -> {}
        }
    }

    private void partition(Surroundings victim, int how) {
        if (network.isHealed()) {
            disconnect(victim, how);
        } else {
            heal();
        }
    }

    /**
     * @param how 0: the server receives nothing; 1: it can send nothing; 2: its messages are delayed; 3: it is cut off
     */
    private void disconnect(Surroundings victim, int how) {
        String name = victim.name();
        run.decisions.add(name
                + switch (how) {
                    case 0 -> " receives no messages";
                    case 1 -> " can send no messages";
                    case 2 -> " sends with a delay";
                    default -> " is partitioned";
                });
        for (String other : run.servers()) {
            if (!other.equals(name)) {
                if (how == 2) {
                    network.stall(name, other, 2 * timeout);
                }
                if (how == 0 || how == 3) {
                    network.cut(other, name);
                }
                if (how == 1 || how == 3) {
                    network.cut(name, other);
                }
            }
        }
    }

    private void cutOff(Surroundings server) {
        disconnect(server, 3);
    }

    private void heal() {
        run.decisions.add("all links are restored");
        network.heal();
    }

    /** @param how 0 or 1: the server crashes at one of its next writes; 2 or 3: it crashes at once */
    private void crashOrRestart(Surroundings victim, int how) throws IOException {
        int write = 1 + random.nextInt(5);
        for (Surroundings server : run.all()) {
            if (server.start()) {
                run.decisions.add(server.name() + " restarts");
                return;
            }
        }
        if (how < 2) {
            run.decisions.add(victim.name() + " will crash within its next " + write + " writes");
            victim.crashAt(write);
        } else {
            run.decisions.add(victim.name() + " crashes");
            victim.crash();
        }
    }

    /**
     * Cuts off a leader with writes that no other server has, and reconnects it at about the time of the next election.
     */
    private void leaveTail(boolean losesWrites) {
        int late = random.nextInt(timeout);
        WallClock.sleep(timeout / 2);
        Surroundings leader = run.leader();
        if (leader == null) {
            return;
        }
        run.write(1);
        WallClock.sleep(timeout / 4);
        cutOff(leader);
        run.write(4);
        WallClock.sleep(timeout + late);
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
     * Lets the next leader reach only the old one, and then cuts it off. If it wrongly counts the uncommitted
     * entries of the old leader as copies of its own, it acknowledges writes that only it has, and that are then lost.
     */
    private void loseWrites(Surroundings old, Surroundings next) {
        for (Surroundings third : run.all()) {
            if (third != old && third != next) {
                cutOff(third);
            }
        }
        for (int k = 0; k < 3; k++) {
            run.write(1);
            WallClock.sleep(timeout / 8);
        }
        heal();
        cutOff(next);
        WallClock.sleep(4L * timeout);
        run.write(3);
        WallClock.sleep(timeout);
        heal();
    }
}
