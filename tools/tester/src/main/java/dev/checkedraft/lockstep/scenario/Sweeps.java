package dev.checkedraft.lockstep.scenario;

import static dev.checkedraft.lockstep.scenario.ScriptedPeers.Response.ACCEPT;
import static dev.checkedraft.lockstep.scenario.ScriptedPeers.Response.REJECT;

import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Tokens;
import dev.checkedraft.server.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Parameter sweeps: scripts that run once for each value of a byte limit, a delay or a candidate's last entry. They
 * test comparisons below, at and above their thresholds, independently of the seed. The server under test is "a", and
 * {@link ScriptedPeers} plays "b" and "c". In most scripts "a" leads, "b" keeps up and "c" lags.
 */
final class Sweeps {
    private static final List<String> VOTERS = List.of(ScriptedPeers.ID, "b", "c");
    private static final List<String> ONLY_B = List.of("b");
    private static final List<String> ONLY_C = List.of("c");

    /** Server names whose insertion order, string order and numeric order all differ. */
    private static final List<String> NUMERIC_NAMES = List.of("9", "x", "10", "2");

    /** Limits near the size of two, three and four entries. A no-op or read counts as 16 bytes, and a command here as 17. */
    private static final List<Integer> BYTE_LIMITS = List.of(32, 33, 34, 35, 47, 48, 50, 51, 52, 67, 68, 69);

    private static final List<Long> WIDE_LIMITS = List.of((1L << 31) - 1, (1L << 32) - 1, 1L << 33, 1L << 59);

    /** The timing settings. All durations differ, so that a port that uses the wrong one is detected. */
    private static final String TIMING = "heartbeatInterval=2 electionTimeout=5:7 requestTimeout=9";

    private static final int TICKS_PAST_TIMEOUTS = 10;
    private static final int BYTE_OVERFLOW_COUNT = 260;

    /** How follower c falls behind. */
    private enum Lag {
        SILENT,
        REJECTS,
        REJOINS
    }

    private final ScriptedPeers peers = new ScriptedPeers(new SeededRandom(0), VOTERS, "status");

    private Sweeps() {}

    /** The sweeps that test this feature. They may also need earlier ones. */
    static List<TestCase> forFeature(Feature feature) {
        List<TestCase> cases = new ArrayList<>();
        switch (feature) {
            case REPLICATION -> {
                sweepLimit(cases, "maxBytesInFlight", Sweeps::reorderAppends);
                for (String limit : List.of("maxBytesInFlight", "maxPacketBytes", "maxWaitingBytes")) {
                    sweepLimit(cases, limit, Sweeps::loseAppends);
                }
                cases.add(play("", Sweeps::overflowAttemptCounter));
            }
            case READS -> {
                sweepLimit(cases, "maxWaitingBytes", Sweeps::queueRequests);
                for (int timeout : List.of(1, 2, 1 << 16, Integer.MAX_VALUE)) {
                    cases.add(play("requestTimeout=" + timeout, Sweeps::queueRequests));
                }
                cases.add(play("", Sweeps::overflowReadRounds));
            }
            case SNAPSHOTS -> {
                sweepLimit(cases, "tailBytes", script -> script.growTail(TICKS_PAST_TIMEOUTS));
                sweepLimit(cases, "tailBytes=0 maxKeptBytes", script -> script.growTail(0));
                sweepLag(cases, TIMING + " tailBytes=0", List.of(Lag.SILENT), Sweeps::sendSnapshot);
                for (int timeout : List.of(8, 9, Integer.MAX_VALUE)) {
                    cases.add(play("electionTimeout=5:7 tailBytes=0 requestTimeout=" + timeout, Sweeps::awaitRestore));
                }
                cases.add(play(TIMING + " tailBytes=0", Sweeps::reuseSnapshot));
                cases.add(play("", Sweeps::releaseSnapshots));
            }
            case TRANSFER -> {
                sweepLag(cases, TIMING, List.of(Lag.SILENT, Lag.REJECTS), Sweeps::transfer);
                sweepCandidates(cases);
            }
            case VOTERS -> {
                sweepLimit(cases, "maxBytesInFlight", Sweeps::throttle);
                sweepLag(cases, TIMING, List.of(Lag.SILENT, Lag.REJECTS), Sweeps::changeVoters);
                cases.add(play(TIMING, Sweeps::replaceAllVoters));
            }
            case REJOIN -> {
                cases.add(play(TIMING + " tailBytes=0", Sweeps::rejoinWithoutQuorum));
                sweepLag(cases, TIMING + " tailBytes=0", List.of(Lag.REJOINS), Sweeps::sendSnapshot);
                sweepLag(cases, TIMING, List.of(Lag.REJOINS), Sweeps::transfer);
            }
            default -> {}
        }
        return cases;
    }

    private static TestCase play(String settings, Consumer<Sweeps> steps) {
        Sweeps script = new Sweeps();
        script.peers.open(settings);
        steps.accept(script);
        return script.peers.testCase();
    }

    private static void sweepLimit(List<TestCase> cases, String setting, Consumer<Sweeps> steps) {
        List<Number> limits = new ArrayList<>(BYTE_LIMITS);
        limits.addAll(WideSettings.INT_LIMITS.contains(setting) ? List.of(1L << 30) : WIDE_LIMITS);
        limits.forEach(limit -> cases.add(play(TIMING + " " + setting + "=" + limit, steps)));
    }

    private static void sweepLag(List<TestCase> cases, String settings, List<Lag> lags, Consumer<Sweeps> then) {
        for (Lag lag : lags) {
            IntStream.range(2, TICKS_PAST_TIMEOUTS)
                    .forEach(ticks -> cases.add(play(settings, script -> {
                        script.becomeLeader();
                        script.commit(lag == Lag.SILENT ? 0 : 1);
                        script.tickWithLag(lag, ticks);
                        then.accept(script);
                    })));
        }
    }

    private static void sweepCandidates(List<TestCase> cases) {
        for (int lastTerm : List.of(1, 2)) {
            for (int lastIndex : List.of(1, 2, 3)) {
                cases.add(play("", script -> script.voteAfterTransfer(lastIndex, lastTerm, List.of("b", "c"))));
                cases.add(play("", script -> script.voteAfterTransfer(lastIndex, lastTerm, List.of("c", "b"))));
            }
        }
    }

    private void becomeLeader() {
        peers.submitAndFlush("campaign");
        acceptRounds(VOTERS, 3); // PreVote, Vote and the no-op
    }

    private void acceptRounds(List<String> servers, int rounds) {
        for (int round = 0; round < rounds; round++) {
            peers.respond(servers, ACCEPT);
        }
    }

    private void propose(int count) {
        for (int k = 0; k < count; k++) {
            peers.submit(
                    "propose " + Tokens.hex(new byte[] {(byte) peers.testCase().size()}));
        }
        peers.flush();
    }

    private void commit(int count) {
        propose(count);
        acceptRounds(ONLY_B, 1);
    }

    private void tickWithLag(Lag lag, int ticks) {
        for (int k = 0; k < ticks; k++) {
            peers.submit("tick");
            if (lag == Lag.REJECTS) {
                peers.respond(ONLY_C, REJECT);
            } else if (lag == Lag.REJOINS) {
                peers.askToRejoin("c", peers.status(Status::commitIndex));
            }
            acceptRounds(ONLY_B, 1);
        }
    }

    /** Calls compact or offerSnapshot at the applied index. */
    private void snapshot(String call, String name) {
        peers.submit(call + " " + peers.status(Status::appliedIndex) + " " + name);
    }

    /** Delivers Appends out of order, by prevLogIndex. They cross index 10, where string and numeric order differ. */
    private void reorderAppends() {
        peers.append("b", /* term= */ 1, /* prevLogIndex= */ 0, /* prevLogTerm= */ 1, /* count= */ 7);
        for (List<Integer> group : List.of(List.of(9, 8, 8, 10, 11, 12, 7), List.of(14, 15, 16, 17, 18, 13))) {
            group.forEach(prevLogIndex -> peers.append("b", 1, prevLogIndex, 1, /* count= */ 1));
            peers.submitAndFlush("status");
            peers.submitAndFlush("tick");
            peers.append("b", 1, /* prevLogIndex= */ 7, 1, /* count= */ 6);
        }
    }

    private void loseAppends() {
        becomeLeader();
        commit(6);
        peers.reject("c", /* index= */ 2, /* attempt= */ 1);
        propose(3);
        acceptRounds(VOTERS, 2);
        for (int length : List.of(19, 18, 17)) { // A single command reaches the smaller limits.
            peers.submit("propose " + "2a".repeat(length));
        }
        acceptRounds(VOTERS, 2);
    }

    private void overflowAttemptCounter() {
        becomeLeader();
        propose(1);
        for (int k = 0; k < BYTE_OVERFLOW_COUNT; k++) {
            peers.reject("c", /* index= */ 2, /* attempt= */ k + 1);
            peers.flush();
        }
    }

    private void overflowReadRounds() {
        becomeLeader();
        for (int k = 0; k < BYTE_OVERFLOW_COUNT; k++) {
            peers.dropRequests();
            peers.submitAndFlush("readIndex");
        }
        acceptRounds(ONLY_B, 1);
    }

    /** Queues more than ten requests in several batches, which wait until they expire or the leader is deposed. */
    private void queueRequests() {
        becomeLeader();
        for (int batch = 0; batch < 3; batch++) {
            peers.submit("tick");
            peers.submit("readIndex");
            peers.submit("readIndex");
            propose(2);
        }
        peers.submit("readIndex");
        peers.submit("tick");
        peers.appendInNextTerm("b", /* after= */ 1, /* count= */ 0);
        peers.flush();
    }

    private void growTail(int silentTicks) {
        becomeLeader();
        tickWithLag(Lag.SILENT, silentTicks);
        for (int count : List.of(3, 2, 1, 1, 1)) {
            commit(count);
            snapshot("compact", "" + peers.testCase().size());
            peers.submitAndFlush("tick");
        }
    }

    private void sendSnapshot() {
        commit(2);
        peers.submitAndFlush("compact " + peers.status(Status::appliedIndex));
        snapshot("offerSnapshot", "9");
        tickWithLag(Lag.REJECTS, 2);
        snapshot("offerSnapshot", "10");
        commit(1);
    }

    private void compactPastFollower() {
        becomeLeader();
        tickWithLag(Lag.SILENT, TICKS_PAST_TIMEOUTS);
        commit(2);
        snapshot("compact", "first");
        tickWithLag(Lag.SILENT, 2);
    }

    /** The leader keeps its log for a follower that is silent while it restores a snapshot. */
    private void awaitRestore() {
        compactPastFollower();
        peers.reject("c", /* index= */ 3, /* attempt= */ 1);
        for (int k = 0; k < TICKS_PAST_TIMEOUTS; k++) {
            commit(1);
            snapshot("compact", "" + k);
            peers.submit("tick");
        }
        commit(1);
    }

    /** The follower has a copy of the snapshot, but rejects Appends until the leader sends its own copy. */
    private void reuseSnapshot() {
        compactPastFollower();
        peers.send("c", /* term= */ 1, "HasSnapshot", /* index */ 3);
        for (int attempt = 1; attempt < TICKS_PAST_TIMEOUTS; attempt++) {
            tickWithLag(Lag.SILENT, 1);
            peers.reject("c", /* index= */ 3, attempt);
            tickWithLag(Lag.SILENT, 1);
        }
    }

    /** A server that asks to rejoin keeps the log from being trimmed, but does not count toward a quorum. */
    private void rejoinWithoutQuorum() {
        becomeLeader();
        commit(1);
        snapshot("compact", "first");
        for (int k = 0; k < 2 * TICKS_PAST_TIMEOUTS; k++) {
            peers.askToRejoin("c", /* barrier= */ 0);
            peers.submitAndFlush("tick");
            acceptRounds(k < TICKS_PAST_TIMEOUTS ? ONLY_B : List.of(), 1);
        }
    }

    private void releaseSnapshots() {
        becomeLeader();
        NUMERIC_NAMES.forEach(name -> snapshot("offerSnapshot", name));
        commit(NUMERIC_NAMES.size());
        NUMERIC_NAMES.forEach(
                name -> peers.submit("compact " + (peers.status(Status::snapshotIndex) + 1) + " " + name));
        peers.flush();
    }

    private void transfer() {
        peers.submitAndFlush("transferLeadership c");
        commit(1);
        tickWithLag(Lag.SILENT, 1);
        acceptRounds(VOTERS, 2);
    }

    /** Transfers leadership to b, with a log that ends at index 2 in term 2. The given candidates then ask for a vote. */
    private void voteAfterTransfer(int lastIndex, int lastTerm, List<String> candidates) {
        peers.appendInNextTerm("b", /* after= */ 0, /* count= */ 1);
        IntStream.range(0, TICKS_PAST_TIMEOUTS).forEach(tick -> peers.submit("tick"));
        becomeLeader();
        peers.submitAndFlush("transferLeadership b");
        acceptRounds(VOTERS, 1);
        for (String candidate : candidates) {
            if (candidate.equals("b")) {
                peers.send("b", /* term= */ 3, "Vote", lastIndex, lastTerm, /* released */ 1);
            } else {
                peers.send("c", /* term= */ 3, "Vote", /* lastLogIndex */ 2, /* lastLogTerm */ 2, /* released */ 0);
            }
            peers.send(candidate, /* term= */ 4, "PreVote", lastIndex, lastTerm);
            peers.submitAndFlush("status");
        }
    }

    /** While a new voter catches up, the other followers' flow control windows are halved. */
    private void throttle() {
        becomeLeader();
        peers.submit("changeVoters a,b,c,d");
        peers.submit("tick");
        commit(5);
    }

    private void changeVoters() {
        peers.submitAndFlush("changeVoters a,c");
        tickWithLag(Lag.SILENT, 1);
        acceptRounds(VOTERS, 2);
    }

    /** Adds and removes several followers at once, so that the leader must break a tie between successors. */
    private void replaceAllVoters() {
        becomeLeader();
        peers.submitAndFlush("setLearners " + Tokens.list(NUMERIC_NAMES));
        peers.submitAndFlush("setLearners x"); // x stays the oldest follower, although its name sorts last.
        tickWithLag(Lag.SILENT, TICKS_PAST_TIMEOUTS);
        peers.submitAndFlush("changeVoters " + Tokens.list(NUMERIC_NAMES));
        for (int round = 0; round < 4; round++) {
            acceptRounds(NUMERIC_NAMES, 1);
            acceptRounds(VOTERS, 1);
        }
    }
}
