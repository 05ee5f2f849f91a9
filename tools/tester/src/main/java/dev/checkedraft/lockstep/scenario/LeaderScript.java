package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Tokens;
import dev.checkedraft.lockstep.scenario.ScriptedPeers.Response;
import dev.checkedraft.server.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Generates a test case that elects a server, enters joint consensus if supported, and performs a few random actions.
 * Usually only some peers respond, such as the old or new voters, which tests each quorum calculation. Other actions
 * change the log during a pending Save, which exposes shared buffers.
 */
final class LeaderScript {
    private static final int MAX_ELECTION_TIMEOUT = 5;
    private static final int LEASE_NANOS = 1000;

    private final SeededRandom random;
    private final Set<Feature> features;
    private final List<String> servers = new ArrayList<>(List.of(ScriptedPeers.ID));
    private final List<String> oldVoters;
    private final List<String> newVoters;
    private final ScriptedPeers peers;
    private final boolean hasLeases;
    private long clock = 0;

    private LeaderScript(SeededRandom random, Set<Feature> features) {
        this.random = random;
        this.features = features;
        boolean changesVoters = features.contains(Feature.VOTERS);
        // Large clusters overflow bit sets and fixed arrays, and expose sorts that are stable only for short inputs.
        int voterCount = random.oneIn(scriptsPerLargeCluster(features))
                ? random.oneOf(9, 14, 17, 34, 66)
                : random.oneOf(2, 3, 3, 3, 4, 5);
        IntStream.range(1, voterCount + (changesVoters ? 3 : 0)).forEach(k -> servers.add("p" + k));
        oldVoters = servers.subList(0, voterCount);
        newVoters = changesVoters ? random.shuffled(servers).subList(0, 2 + random.below(3)) : oldVoters;
        hasLeases = features.contains(Feature.LEASES) && !random.oneIn(4);
        peers = new ScriptedPeers(random, oldVoters, features.contains(Feature.REPLICATION) ? "status" : "role");
    }

    private static int scriptsPerLargeCluster(Set<Feature> features) {
        if (features.contains(Feature.VOTERS)) {
            return 100;
        }
        return features.contains(Feature.REPLICATION) ? 16 : 4;
    }

    static TestCase play(SeededRandom random, Set<Feature> features) {
        LeaderScript script = new LeaderScript(random, features);
        script.open();
        if (!features.contains(Feature.REPLICATION)) {
            script.campaign();
        }
        script.becomeLeader();
        if (features.contains(Feature.VOTERS)) {
            script.enterJointConsensus();
        }
        for (int actions = 0; actions < 3 && features.contains(Feature.REPLICATION); actions++) {
            script.randomAction();
        }
        return script.peers.testCase();
    }

    private void open() {
        String settings = "electionTimeout=4:" + MAX_ELECTION_TIMEOUT + " heartbeatInterval=2";
        long hugeTail = 1L << random.oneOf(31, 32);
        settings += features.contains(Feature.SNAPSHOTS) ? " tailBytes=" + random.oneOf(0L, 0L, hugeTail) : "";
        peers.open(settings + (hasLeases ? " leases=" + LEASE_NANOS + ":100" : ""));
    }

    private void becomeLeader() {
        peers.submitAndFlush("campaign");
        // A voter that never responds keeps the match index 0, far from the others' once indexes are large.
        List<String> responding =
                oldVoters.size() > 2 && random.oneIn(2) ? oldVoters.subList(0, oldVoters.size() - 1) : oldVoters;
        for (int round = 0; round < 4; round++) {
            peers.respond(responding, Response.ACCEPT);
        }
    }

    private void enterJointConsensus() {
        if (random.oneIn(3)) { // Only a majority responds, so the change may have to wait for the rest.
            tick(random.shuffled(oldVoters).subList(0, oldVoters.size() / 2 + 1), MAX_ELECTION_TIMEOUT + 1);
        }
        peers.submitAndFlush("changeVoters " + Tokens.list(newVoters));
        List<String> nonVoters = servers.subList(oldVoters.size(), servers.size()); // The new voters catch up first.
        for (int round = 0; round < 4 && !peers.hasEnteredJointConsensus(); round++) {
            peers.respond(round < 2 ? nonVoters : servers, Response.STAY_JOINT);
        }
    }

    private List<String> someServers() {
        return random.oneOf(
                oldVoters,
                newVoters,
                random.shuffled(servers).subList(0, 1 + servers.size() / 2),
                random.nonEmptySubset(servers));
    }

    private void randomAction() {
        List<Runnable> actions = peers.leads()
                ? List.of(
                        this::read,
                        this::read,
                        this::commit,
                        this::checkQuorum,
                        this::transfer,
                        this::compactUnderPendingSave,
                        this::followAndCampaign,
                        this::truncateUnderPendingSave,
                        this::transfer)
                : List.of(this::followAndCampaign, this::truncateUnderPendingSave);
        random.pick(actions).run();
    }

    private void checkQuorum() {
        tick(someServers(), MAX_ELECTION_TIMEOUT + 2);
    }

    private void followAndCampaign() {
        peers.appendInNextTerm(servers.get(1), peers.status(Status::lastIndex), /* count= */ 0);
        campaign();
    }

    private void expireLeases() {
        if (hasLeases) {
            clock += 2 * LEASE_NANOS;
            peers.submit("clock " + clock);
        }
    }

    private void read() {
        if (!features.contains(Feature.READS)) {
            commit();
            return;
        }
        expireLeases();
        for (int reads = 0; reads < 2; reads++) { // The second read may use the lease.
            peers.submitAndFlush("readIndex");
            peers.respond(someServers(), Response.STAY_JOINT);
        }
    }

    private void propose() {
        int count = servers.size() <= 3 && random.oneIn(12) ? 260 : 1 + random.below(3); // 260 overflows a byte.
        for (int left = count; left > 0; left--) {
            peers.submit("propose "
                    + Tokens.hex(
                            new byte[] {(byte) left, (byte) peers.testCase().size()}));
        }
        peers.flush();
    }

    private void commit() {
        propose();
        peers.respond(someServers(), Response.ACCEPT);
        peers.respond(someServers(), Response.ACCEPT);
    }

    private void tick(List<String> responding, int ticks) {
        for (int k = 0; k < ticks; k++) {
            peers.submit("tick");
            peers.respond(responding, Response.STAY_JOINT);
        }
        peers.dropRequests();
    }

    /** Transfers leadership while some voters are still bound by an earlier leader's lease. */
    private void transfer() {
        if (!features.contains(Feature.TRANSFER)) {
            commit();
            return;
        }
        String successor = random.pick(someServers());
        expireLeases();
        peers.submitAndFlush("transferLeadership " + successor);
        peers.respond(List.of(successor), Response.ACCEPT);
        peers.respond(someServers(), Response.STAY_JOINT);
        peers.respond(servers, Response.REJECT);
        propose();
    }

    private void campaign() {
        expireLeases();
        peers.dropRequests();
        peers.submitAndFlush("campaign");
        long term = peers.status(Status::term);
        peers.respond(someServers(), random.oneIn(4) ? Response.REJECT : Response.STAY_JOINT);
        if (peers.status(Status::term) == term) {
            peers.respond(servers, Response.STAY_JOINT);
        }
        peers.respond(someServers(), random.oneOf(Response.STAY_JOINT, Response.REJECT));
        tick(List.of(), random.oneOf(0, MAX_ELECTION_TIMEOUT));
    }

    private void truncateUnderPendingSave() {
        long last = peers.status(Status::lastIndex);
        peers.isDiskStalled = true;
        if (peers.leads()) {
            propose();
        } else {
            peers.appendInNextTerm(servers.get(1), last, 1 + random.below(3));
            peers.flush();
        }
        peers.appendInNextTerm(
                servers.get(1),
                random.oneOf(last, peers.status(Status::lastIndex) - 1, peers.status(Status::commitIndex)),
                1 + random.below(3));
        peers.isDiskStalled = false;
        peers.flush();
    }

    private void compactUnderPendingSave() {
        propose();
        peers.respond(servers, Response.ACCEPT);
        peers.isDiskStalled = true;
        propose();
        if (features.contains(Feature.SNAPSHOTS)) {
            peers.submit("compact " + peers.status(Status::appliedIndex) + " s"
                    + peers.testCase().size());
        }
        propose();
        peers.isDiskStalled = false;
        peers.flush();
    }
}
