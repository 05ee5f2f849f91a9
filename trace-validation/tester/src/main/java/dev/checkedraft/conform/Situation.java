package dev.checkedraft.conform;

import static dev.checkedraft.conform.Scene.Request.ADD_NEAREST;
import static dev.checkedraft.conform.Scene.Request.COMMIT;
import static dev.checkedraft.conform.Scene.Request.REMOVE_FARTHEST;
import static dev.checkedraft.conform.Scene.Request.REMOVE_LEADER;
import static dev.checkedraft.conform.Scene.Request.VALUE;

import dev.checkedraft.conform.Scene.Election;
import dev.checkedraft.conform.Scene.Far;
import dev.checkedraft.conform.Scene.Fault;
import dev.checkedraft.conform.Scene.Fault.Kind;
import dev.checkedraft.conform.Scene.Fault.Moment;
import dev.checkedraft.conform.Scene.Fault.Target;
import dev.checkedraft.conform.Scene.Near;
import dev.checkedraft.conform.Scene.Request;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The beginning of a {@link Story} that needs a certain kind of cluster. Unlike the {@link Openings}, it is chosen first,
 * and its cluster is then drawn to fit.
 */
enum Situation {
    /** A voter crashes within a vote. The candidate of its previous vote stands in the same term, with an older log. */
    INTERRUPTED_VOTE,

    /** A server gets a snapshot or entries that are older than a change of voters in its log. Another change follows. */
    OLD_VOTERS_ARRIVE,

    /** A deposed leader reaches only servers that are no quorum: learners, or a minority after it has removed itself. */
    DEPOSED_LEADER_READS,

    /** The voters change while a server stands for election, and a request to take over reaches it late. */
    CHANGES_DURING_ELECTION;

    /** @param offered the features that the Raft lists */
    boolean fits(Setup setup, List<String> offered) {
        return switch (this) {
            // A server with an older log does not get past its PreVote.
            case INTERRUPTED_VOTE -> setup.nodes() >= 3 && setup.voters() == 0 && !has(setup, Extra.PRE_VOTE);
            case OLD_VOTERS_ARRIVE -> setup.nodes() >= 4 && setup.voters() >= 3 && has(setup, Extra.SNAPSHOTS);
            case DEPOSED_LEADER_READS -> has(setup, Extra.READS) && (mayRemoveLeader(setup) || mayHaveLearner(setup));
            // Only during its PreVote does a server stand, and still follow its leader.
            case CHANGES_DURING_ELECTION ->
                setup.voters() >= 3
                        && setup.nodes() > setup.voters()
                        && has(setup, Extra.TRANSFER)
                        && has(setup, Extra.PRE_VOTE) == offered.contains(Extra.PRE_VOTE.label());
        };
    }

    private static boolean has(Setup setup, Extra feature) {
        return setup.options().contains(feature.label());
    }

    /** If an odd number of voters remains, a minority of them would be a quorum with the removed leader. */
    private static boolean mayRemoveLeader(Setup setup) {
        int fewest = setup.options().contains(PortCapabilities.ONE_VOTER) ? 2 : 4;
        return setup.voters() >= fewest && setup.voters() % 2 == 0;
    }

    /** With three voters, one learner would be a quorum with the leader, and the other two can go on. */
    private static boolean mayHaveLearner(Setup setup) {
        return setup.options().contains(PortCapabilities.LEARNERS) && setup.voters() >= 3 && setup.nodes() > 3;
    }

    List<Scene> scenes(Setup setup, Rng rng) {
        List<Integer> servers = Scene.shuffled(
                rng, IntStream.rangeClosed(1, setup.nodes()).boxed().toList());
        servers.sort(Comparator.comparing(node -> setup.voters() > 0 && node > setup.voters())); // the voters first
        return switch (this) {
            case INTERRUPTED_VOTE -> interruptedVote(servers);
            case OLD_VOTERS_ARRIVE -> oldVotersArrive(newVotersNear(servers, setup), setup, rng);
            case DEPOSED_LEADER_READS -> deposedLeaderReads(servers, setup, rng);
            case CHANGES_DURING_ELECTION -> changesDuringElection(newVotersNear(servers, setup));
        };
    }

    /** Moves the servers without a vote next to the leader, so that the farthest server is a voter. */
    private static List<Integer> newVotersNear(List<Integer> votersFirst, Setup setup) {
        List<Integer> servers = new ArrayList<>(votersFirst);
        Collections.rotate(servers.subList(1, servers.size()), setup.nodes() - setup.voters());
        return servers;
    }

    private static List<Integer> farFirst(List<Integer> servers) {
        List<Integer> reversed = new ArrayList<>(servers);
        Collections.reverse(reversed.subList(1, servers.size()));
        return reversed;
    }

    private static Scene quiet(List<Integer> servers, Election election) {
        return new Scene(servers, election, List.of(), Near.NOTHING, Far.NOTHING);
    }

    /** The near servers vote for the farthest, and miss the election of the leader, but not its entries. */
    private static List<Scene> interruptedVote(List<Integer> servers) {
        int rival = servers.get(servers.size() - 1);
        return List.of(
                quiet(Scene.withFirst(rival, servers), Election.UNHEARD),
                quiet(farFirst(servers), Election.NEW),
                Scene.plain(servers, Election.RESUMED),
                quiet(servers, Election.INTERRUPTED),
                Scene.plain(Scene.withFirst(rival, servers), Election.RESUMED));
    }

    private static List<Scene> oldVotersArrive(List<Integer> servers, Setup setup, Rng rng) {
        int spare = setup.nodes() - setup.voters();
        List<Request> first = List.of(COMMIT, spare > 0 ? ADD_NEAREST : REMOVE_FARTHEST);
        List<Request> second = List.of(COMMIT, spare > 1 ? ADD_NEAREST : REMOVE_FARTHEST);
        // The farthest server keeps its vote: it changes places with its neighbor while voters are removed.
        List<Integer> swapped = new ArrayList<>(servers);
        Collections.swap(swapped, servers.size() - 1, servers.size() - 2);
        List<Request> values = Collections.nCopies(3 + rng.below(2), VALUE);
        Scene late = quiet(servers, Election.RESUMED).with(new Fault(Kind.OLD_REQUESTS, Moment.FAR, Target.FARTHEST));
        return List.of(
                new Scene(servers, Election.NEW, values, Near.LAST_COMMIT, Far.SNAPSHOT),
                new Scene(swapped, Election.RESUMED, first, Near.LAST_COMMIT, Far.EVERYTHING),
                rng.chance(0.3) ? late.with(new Fault(Kind.RESTART, Moment.NEAR, Target.FARTHEST)) : late,
                new Scene(swapped, Election.RESUMED, second, Near.LAST_COMMIT, Far.NOTHING));
    }

    /** The leader removes itself, or keeps three voters. The nearest servers then go on without it. */
    private static List<Scene> deposedLeaderReads(List<Integer> servers, Setup setup, Rng rng) {
        Scene change;
        if (mayRemoveLeader(setup) && (!mayHaveLearner(setup) || rng.chance(0.7))) {
            // Some leaders step down when they commit their removal, and some count by the new voters only then.
            Near uncommitted = setup.voters() > 2 ? Near.MINORITY : Near.NOTHING;
            Near near = rng.chance(0.3) ? Near.ANNOUNCED_COMMIT : uncommitted;
            Far far = near == Near.NOTHING ? Far.UNHEARD : Far.NOTHING;
            change = new Scene(servers, Election.RESUMED, List.of(REMOVE_LEADER), near, far);
        } else {
            List<Request> demotions = Collections.nCopies(setup.voters() - 3, REMOVE_FARTHEST);
            change = new Scene(servers, Election.RESUMED, demotions, Near.LAST_COMMIT, Far.EVERYTHING);
        }
        List<Integer> leaderLast = new ArrayList<>(servers);
        Collections.rotate(leaderLast, -1);
        return List.of(
                new Scene(servers, Election.NEW, List.of(VALUE), Near.LAST_COMMIT, Far.EVERYTHING),
                change,
                Scene.plain(leaderLast, Election.NEW).with(new Fault(Kind.ISOLATED_READ, Moment.FAR, Target.FARTHEST)));
    }

    /** The farthest server hears of a new voter while it stands, but not of its removal, and then asks that one first. */
    private static List<Scene> changesDuringElection(List<Integer> servers) {
        int candidate = servers.get(servers.size() - 1);
        List<Integer> newVoterLast = new ArrayList<>(servers);
        Collections.rotate(newVoterLast.subList(1, servers.size()), -1);
        List<Request> removal = List.of(COMMIT, REMOVE_FARTHEST, VALUE);
        return List.of(
                new Scene(servers, Election.NEW, List.of(), Near.LAST_COMMIT, Far.EVERYTHING)
                        .with(new Fault(Kind.LATE_TRANSFER, Moment.FAR, Target.FARTHEST)),
                new Scene(servers, Election.RESUMED, List.of(ADD_NEAREST), Near.LAST_COMMIT, Far.EVERYTHING),
                new Scene(newVoterLast, Election.RESUMED, removal, Near.LAST_COMMIT, Far.NOTHING),
                Scene.plain(farFirst(Scene.withFirst(candidate, newVoterLast)), Election.RESUMED));
    }
}
