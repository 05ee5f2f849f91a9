package dev.checkedraft.cluster.torture;

import dev.checkedraft.cluster.KvClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Injects random faults into a cluster of processes. When the method for a fault returns, the fault is over, and every
 * node runs.
 */
final class ProcessFaults {
    /** The maximum number of polls while waiting for a fault to take effect. */
    private static final int MAX_CHECKS = 1000;

    /** After this many writes, all writing clients know the leader. */
    private static final int FRESH_WRITES = 100;

    /**
     * How long to wait before testing leases. Each election slows down the following ones. After this long without one,
     * the other nodes elect a new leader fast enough to expose a lease that is much too long.
     */
    private static final long STABLE_LEADER_MILLIS = 10_000;

    /** After this many writes, the newest keys have probably changed. */
    private static final int SOME_WRITES = 10;

    private final RandomGenerator random;
    private final ClusterProcesses nodes;
    private final LoadClients clients;
    private final KvClient operator;
    private final DiskFaults disks;
    private final FaultCounts counts;

    /** The faults still to be injected in the current round; {@link #next} picks from them at random. */
    private final List<PlannedFault> remaining = new ArrayList<>();

    private final NodeStateCheck states;

    /** The voters that were last requested. */
    private final Set<String> voters;

    /** A fault and its kind. */
    private record PlannedFault(String kind, Fault fault) {}

    private interface Fault {
        void happen() throws IOException, InterruptedException, Violation, TimeoutException;
    }

    /** Thrown if a node does what it must not do under any fault. */
    static final class Violation extends Exception {
        private static final long serialVersionUID = 1;

        Violation(String message) {
            super(message);
        }
    }

    ProcessFaults(
            RandomGenerator random, ClusterProcesses nodes, LoadClients clients, FaultCounts counts, DiskFaults disks) {
        this.random = random;
        this.nodes = nodes;
        this.clients = clients;
        this.counts = counts;
        this.disks = disks;
        states = new NodeStateCheck(nodes.urls());
        voters = new TreeSet<>(nodes.ids());
        operator = new KvClient(KvClient.http(), nodes.urls(), Torture.RECOVERY);
    }

    /** Returns the leader or a non-leader; any node if there is none of that kind. */
    private String node(boolean leads) {
        List<String> candidates = nodes.ids().stream()
                .filter(id -> leads == id.equals(nodes.leader()))
                .toList();
        List<String> choices = candidates.isEmpty() ? nodes.ids() : candidates;
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns the leader half of the time, since faults on the leader expose the most bugs; else another node. */
    private String anyNode() {
        return node(random.nextBoolean());
    }

    /**
     * Injects the next fault. Each round has a fixed number of faults of each kind, in random order; the first round
     * starts with one of each kind. Afterwards, checks that the leader has the requested voters.
     */
    void next() throws IOException, InterruptedException, Violation, TimeoutException {
        if (remaining.isEmpty()) {
            plan(4, "kill -9", () -> kill(List.of(anyNode()), false));
            plan(4, "power failure", () -> kill(List.of(anyNode()), true));
            plan(1, "kill -9", () -> kill(nodes.ids(), false));
            plan(2, "power failure", () -> kill(nodes.ids(), true));
            plan(1, "partition", () -> partition(true, true, true, false));
            plan(1, "partition", () -> partition(true, true, true, true));
            plan(1, "partition", () -> partition(true, false, true, false));
            plan(1, "partition", () -> partition(false, true, true, true));
            plan(1, "partition", () -> partition(false, true, false, false));
            plan(1, "partition", () -> flap(anyNode()));
            plan(1, "lost packets", () -> losePackets(List.of(anyNode())));
            plan(1, "lost packets", () -> losePackets(nodes.ids()));
            plan(4, "other voters", () -> changeVoters(anyNode()));
            plan(2, "other leader", () -> transferLeadership(anyNode()));
            plan(4, "pause", () -> pause(anyNode()));
            plan(3, "sleeping leader", this::suspendLeader);
            plan(1, "slow disk", () -> disks.slowWrites(anyNode()));
            plan(1, "failing disk", () -> disks.failingDisk(anyNode()));
            plan(1, "full disk", () -> disks.fullDisk(anyNode()));
            plan(2, "new disk", () -> newDisk(anyNode()));
            plan(1, "corrupt data", () -> disks.corruptData(anyNode()));
            plan(1, "wrong data", () -> disks.wrongData(anyNode()));
        }
        List<String> missing = counts.missing();
        List<PlannedFault> first = remaining.stream()
                .filter(planned -> missing.contains(planned.kind))
                .toList();
        List<PlannedFault> candidates = first.isEmpty() ? remaining : first;
        PlannedFault planned = candidates.get(random.nextInt(candidates.size()));
        remaining.remove(planned);
        planned.fault.happen();
        states.checkVoters(voters);
    }

    private void plan(int times, String kind, Fault fault) {
        remaining.addAll(Collections.nCopies(times, new PlannedFault(kind, fault)));
    }

    /**
     * Kills and restarts nodes: by {@code kill -9}, which keeps all written data, or by a power failure, which keeps
     * only synced data.
     */
    private void kill(List<String> ids, boolean power) throws IOException, InterruptedException {
        for (String id : ids) {
            counts.add(power ? "power failure" : "kill -9", (power ? "power failure of " : "kill -9 ") + id);
            nodes.process(id).kill();
            if (power) {
                PageCache.lose(nodes.directory(id));
            }
        }
        Thread.sleep(random.nextInt(500));
        for (String id : ids) {
            nodes.start(id);
        }
    }

    private void pause(String id) throws IOException, InterruptedException {
        counts.add("pause", "pause " + id);
        nodes.process(id).signal("STOP");
        Thread.sleep(200 + random.nextInt(1800));
        nodes.process(id).signal("CONT");
    }

    /**
     * Suspends the leader until a new leader has answered writes, then resumes it and reads from it. It is still
     * partitioned from the others, so only its clock can tell it that its lease has ended.
     */
    private void suspendLeader() throws IOException, InterruptedException {
        if (nodes.hasLeases()) {
            Thread.sleep(STABLE_LEADER_MILLIS);
        }
        awaitWrites(FRESH_WRITES);
        String id = node(true);
        counts.add("sleeping leader", "the leader " + id + " sleeps until another leads, and serves reads afterwards");
        nodes.cutOff(id, true, true);
        nodes.process(id).signal("STOP");
        await(() -> !nodes.leader().equals(id));
        awaitWrites(SOME_WRITES);
        nodes.process(id).signal("CONT");
        clients.readFrom(nodes.url(id));
        nodes.restoreNetwork();
    }

    /** Replaces a node's disk while the others are a majority of the voters, and waits until it has a leader's state. */
    private void newDisk(String id) throws IOException, InterruptedException, Violation, TimeoutException {
        counts.add("new disk", "the disk of " + id + " is replaced");
        if (nodes.ids().size() < 3) {
            return;
        }
        requestVoters(nodes.ids(), List.of());
        nodes.process(id).kill();
        nodes.replaceDisk(id);
        nodes.start(id);
        if (!nodes.awaitEndOr(id, () -> nodes.isRestored(id))) {
            throw new TimeoutException(id + " has not received the cluster's state in " + Torture.RECOVERY.toSeconds()
                    + " s after its disk was replaced");
        }
    }

    /**
     * Isolates a node from its peers, but not from clients, until clients can write again.
     *
     * @param leads whether to isolate the leader
     * @param in whether the node receives nothing
     * @param out whether the node's messages are lost
     * @param kills whether this node, or all, are killed before the partition ends: then recent writes matter
     */
    private void partition(boolean leads, boolean in, boolean out, boolean kills)
            throws IOException, InterruptedException {
        awaitWrites(FRESH_WRITES);
        String id = node(leads);
        String direction = in && out ? "" : in ? ", nothing reaches it" : ", nothing leaves it";
        counts.add("partition", "partition " + id + direction);
        boolean led = nodes.leader().equals(id);
        nodes.cutOff(id, in, out);
        await(() -> led ? !nodes.leader().equals(id) : nodes.lastLine(id).contains(": candidate of "));
        awaitWrites(FRESH_WRITES);
        if (kills) {
            kill(random.nextBoolean() ? nodes.ids() : List.of(id), random.nextBoolean());
        }
        nodes.restoreNetwork();
    }

    /** Waits until the clients have found the leader and made {@code count} more writes, or a time limit passes. */
    private void awaitWrites(int count) throws InterruptedException {
        long enough = clients.written() + count;
        await(() -> clients.written() >= enough);
    }

    /** Waits for a condition, for a limited time. */
    private static void await(BooleanSupplier effect) throws InterruptedException {
        for (int checks = 0; !effect.getAsBoolean() && checks < MAX_CHECKS; checks++) {
            Thread.sleep(10);
        }
    }

    private void flap(String id) throws InterruptedException {
        counts.add("partition", "partition " + id + ", on and off");
        for (int k = 0; k < 5; k++) {
            nodes.cutOff(id, true, true);
            Thread.sleep(random.nextInt(300));
            nodes.restoreNetwork();
            Thread.sleep(random.nextInt(300));
        }
    }

    /** Silently drops these nodes' packets for a while. Their connections stay open but dead, even afterwards. */
    private void losePackets(List<String> ids) throws InterruptedException {
        counts.add("lost packets", "all packets from and to " + String.join(" and ", ids) + " are lost");
        nodes.lose(ids);
        Thread.sleep(500 + random.nextInt(4000));
        nodes.restoreNetwork();
    }

    /**
     * Promotes the non-voters, if there are any. Otherwise removes a voter and, half of the time, adds it again after
     * killing a node. If it does not, a later fault adds the voter, perhaps under another leader.
     */
    private void changeVoters(String id) throws IOException, InterruptedException, Violation {
        List<String> without =
                nodes.ids().stream().filter(other -> !voters.contains(other)).toList();
        if (!without.isEmpty()) {
            counts.add("other voters", "add the voters " + without);
            requestVoters(without, List.of());
        } else if (nodes.ids().size() == 1) {
            counts.add("other voters", "add the only voter " + id);
            requestVoters(List.of(id), List.of());
        } else {
            counts.add("other voters", "remove the voter " + id);
            requestVoters(List.of(), List.of(id));
            if (random.nextBoolean()) {
                kill(List.of(anyNode()), random.nextBoolean());
                requestVoters(List.of(id), List.of());
            }
        }
    }

    private void requestVoters(List<String> add, List<String> remove)
            throws InterruptedException, Violation, KvClient.NoAnswerException {
        checkSucceeded(operator.changeVoters(add, remove));
        voters.addAll(add);
        voters.removeAll(remove);
    }

    private void transferLeadership(String id) throws IOException, InterruptedException, Violation {
        String to = voters.contains(id) ? id : voters.iterator().next();
        counts.add("other leader", "transfer leadership to " + to);
        lead(to);
    }

    /**
     * Transfers leadership to a node. It retries while the leader refuses because it has not heard from that node since
     * a fault.
     */
    private void lead(String to) throws IOException, InterruptedException, Violation {
        KvClient.KvResponse answer = operator.transferLeadership(to);
        for (int checks = 0; answer.status() == 409 && checks < MAX_CHECKS; checks++) {
            Thread.sleep(100);
            answer = operator.transferLeadership(to);
        }
        checkSucceeded(answer);
    }

    private static void checkSucceeded(KvClient.KvResponse answer) throws Violation {
        if (answer.status() != 200) {
            throw new Violation("a request of an operator failed: " + answer);
        }
    }
}
