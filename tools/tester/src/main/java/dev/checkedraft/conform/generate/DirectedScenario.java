package dev.checkedraft.conform.generate;

import static dev.checkedraft.conform.generate.Phase.Request.ADD_NEAREST;
import static dev.checkedraft.conform.generate.Phase.Request.COMMIT;
import static dev.checkedraft.conform.generate.Phase.Request.REMOVE_FARTHEST;
import static dev.checkedraft.conform.generate.Phase.Request.REMOVE_LEADER;
import static dev.checkedraft.conform.generate.Phase.Request.VALUE;

import dev.checkedraft.conform.generate.Phase.CatchUp;
import dev.checkedraft.conform.generate.Phase.Election;
import dev.checkedraft.conform.generate.Phase.Fault;
import dev.checkedraft.conform.generate.Phase.Fault.Kind;
import dev.checkedraft.conform.generate.Phase.Fault.Target;
import dev.checkedraft.conform.generate.Phase.Fault.Trigger;
import dev.checkedraft.conform.generate.Phase.Replication;
import dev.checkedraft.conform.generate.Phase.Request;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Scripted scenarios that need a particular cluster. Unlike the {@link ScenarioPrefixes}, one of these is chosen first,
 * and a setup is then generated to fit it. Each list of servers
 * is in {@link Phase} order: the leader, then its peers from "nearest" (contacted first) to "farthest".
 */
public enum DirectedScenario {
    /** A voter crashes while voting. Its previous candidate then campaigns in the same term with an older log. */
    INTERRUPTED_VOTE,

    /** A server receives a snapshot or entries older than its configuration, and misses the next change. */
    STALE_CONFIGURATION,

    /** A deposed leader gets a read, and can reach only learners, or only a minority after removing itself. */
    DEPOSED_LEADER_READS,

    /** The membership changes during a server's campaign, and a delayed leadership transfer then reaches that server. */
    CHANGES_DURING_ELECTION,
    /** A follower with a conflicting log suffix gets an old request, whose rejection makes the leader back up too far. */
    STALE_SUFFIX,
    /** Only some servers learn of a membership change, and then an {@link Outage} begins. */
    UNFINISHED_CHANGE,
    /** An {@link Outage} interrupts a hard case of {@link ScenarioPrefixes}, or follows random phases. */
    OUTAGE;

    /** Draws one of the first four scenarios. */
    public static DirectedScenario drawRare(Rng rng) {
        return rng.oneOf(INTERRUPTED_VOTE, STALE_CONFIGURATION, DEPOSED_LEADER_READS, CHANGES_DURING_ELECTION);
    }

    /** Draws one of the other scenarios. They need more runs, the more they leave to chance. */
    public static DirectedScenario drawFrequent(Rng rng) {
        return rng.chance(0.55) ? OUTAGE : rng.oneOf(UNFINISHED_CHANGE, UNFINISHED_CHANGE, STALE_SUFFIX);
    }

    boolean endsInOutage() {
        return this == UNFINISHED_CHANGE || this == OUTAGE;
    }

    /** Whether the scenario can run in this setup, given the features that the adapter offers. */
    public boolean fits(Setup setup, List<String> offered) {
        return switch (this) {
            // With PreVote, a server with an older log could not campaign at all.
            case INTERRUPTED_VOTE -> setup.nodes() >= 3 && setup.voters() == 0 && !has(setup, Extra.PRE_VOTE);
            case STALE_CONFIGURATION -> setup.nodes() >= 4 && setup.voters() >= 3 && has(setup, Extra.SNAPSHOTS);
            case DEPOSED_LEADER_READS -> has(setup, Extra.READS) && (mayRemoveLeader(setup) || mayHaveLearner(setup));
            // Only during PreVote can a server campaign while still following its leader.
            case CHANGES_DURING_ELECTION ->
                setup.voters() >= 3
                        && setup.nodes() > setup.voters()
                        && has(setup, Extra.TRANSFER)
                        && has(setup, Extra.PRE_VOTE) == offered.contains(Extra.PRE_VOTE.label());
            case STALE_SUFFIX -> setup.nodes() >= 3 && setup.voters() == 0 && setup.maxEntries() == 1;
            // Between three and four voters, the quorum size changes, and one server may still be down.
            case UNFINISHED_CHANGE -> setup.nodes() >= 4 && (setup.voters() == 3 || setup.voters() == 4);
            case OUTAGE -> setup.nodes() >= 3;
        };
    }

    private static boolean has(Setup setup, Extra feature) {
        return setup.options().contains(feature.label());
    }

    /**
     * Whether the setup suits a leader that removes itself. An odd number of voters must remain, so that a minority plus the
     * removed leader looks like a quorum.
     */
    private static boolean mayRemoveLeader(Setup setup) {
        int minVoters = setup.options().contains(PortCapabilities.ONE_VOTER) ? 2 : 4;
        return setup.voters() >= minVoters && setup.voters() % 2 == 0;
    }

    /**
     * Whether the setup can have three voters and a learner. The leader and the learner then look like a quorum, while the other
     * two voters form a real one.
     */
    private static boolean mayHaveLearner(Setup setup) {
        return setup.options().contains(PortCapabilities.LEARNERS) && setup.voters() >= 3 && setup.nodes() > 3;
    }

    List<Phase> phases(Setup setup, Rng rng) {
        List<Integer> servers = Phase.shuffled(rng, Phase.allServers(setup.nodes()));
        servers.sort(Comparator.comparing(node -> setup.voters() > 0 && node > setup.voters())); // the voters first
        return switch (this) {
            case INTERRUPTED_VOTE -> interruptedVote(servers);
            case STALE_CONFIGURATION -> staleConfiguration(nonVotersFirst(servers, setup), setup, rng);
            case DEPOSED_LEADER_READS -> deposedLeaderReads(servers, setup, rng);
            case CHANGES_DURING_ELECTION -> changesDuringElection(nonVotersFirst(servers, setup));
            case STALE_SUFFIX -> staleSuffix(servers, rng);
            case UNFINISHED_CHANGE -> unfinishedChange(nonVotersFirst(servers, setup), setup, rng);
            case OUTAGE -> beforeOutage(servers, setup, rng);
        };
    }

    /** Moves the non-voters next to the leader, so that the farthest server is a voter. */
    private static List<Integer> nonVotersFirst(List<Integer> votersFirst, Setup setup) {
        List<Integer> servers = new ArrayList<>(votersFirst);
        Collections.rotate(servers.subList(1, servers.size()), setup.nodes() - setup.voters());
        return servers;
    }

    private static Phase electionOnly(List<Integer> servers, Election election) {
        return new Phase(servers, election, List.of(), Replication.NOTHING, CatchUp.NOTHING);
    }

    /**
     * The phases of {@link #INTERRUPTED_VOTE}. The middle servers vote for the last server. They miss the leader's election, but
     * receive its entries.
     */
    private static List<Phase> interruptedVote(List<Integer> servers) {
        int rival = servers.getLast();
        return List.of(
                electionOnly(Phase.withFirst(rival, servers), Election.RESPONSES_HELD),
                electionOnly(Phase.reverseFollowers(servers), Election.NEW),
                Phase.commitOneValue(servers, Election.RESUMED),
                electionOnly(servers, Election.INTERRUPTED),
                Phase.commitOneValue(Phase.withFirst(rival, servers), Election.RESUMED));
    }

    private static List<Phase> staleConfiguration(List<Integer> servers, Setup setup, Rng rng) {
        int nonVoters = setup.nodes() - setup.voters();
        List<Request> firstChange = List.of(COMMIT, nonVoters > 0 ? ADD_NEAREST : REMOVE_FARTHEST);
        List<Request> secondChange = List.of(COMMIT, nonVoters > 1 ? ADD_NEAREST : REMOVE_FARTHEST);
        // The farthest server must stay a voter, so it swaps places with its neighbor during removals.
        List<Integer> swapped = new ArrayList<>(servers);
        Collections.swap(swapped, servers.size() - 1, servers.size() - 2);
        List<Request> values = Collections.nCopies(3 + rng.below(2), VALUE);
        Phase stale = electionOnly(servers, Election.RESUMED)
                .with(new Fault(Kind.STALE_REQUESTS, Trigger.CATCH_UP, Target.FARTHEST));
        return List.of(
                new Phase(servers, Election.NEW, values, Replication.FULL_COMMIT, CatchUp.SNAPSHOT),
                new Phase(swapped, Election.RESUMED, firstChange, Replication.FULL_COMMIT, CatchUp.EVERYTHING),
                rng.chance(0.3) ? stale.with(new Fault(Kind.RESTART, Trigger.REPLICATION, Target.FARTHEST)) : stale,
                new Phase(swapped, Election.RESUMED, secondChange, Replication.FULL_COMMIT, CatchUp.NOTHING));
    }

    /**
     * The phases of {@link #DEPOSED_LEADER_READS}. The leader removes itself, or demotes all but three voters. The other servers
     * then commit without it.
     */
    private static List<Phase> deposedLeaderReads(List<Integer> servers, Setup setup, Rng rng) {
        Phase change;
        if (mayRemoveLeader(setup) && (!mayHaveLearner(setup) || rng.chance(0.7))) {
            // Some leaders step down on committing their removal; others switch configuration only then.
            Replication uncommitted = setup.voters() > 2 ? Replication.MINORITY : Replication.NOTHING;
            Replication replication = rng.chance(0.3) ? Replication.ANNOUNCED_COMMIT : uncommitted;
            CatchUp catchUp = replication == Replication.NOTHING ? CatchUp.RESPONSES_HELD : CatchUp.NOTHING;
            change = new Phase(servers, Election.RESUMED, List.of(REMOVE_LEADER), replication, catchUp);
        } else {
            List<Request> demotions = Collections.nCopies(setup.voters() - 3, REMOVE_FARTHEST);
            change = new Phase(servers, Election.RESUMED, demotions, Replication.FULL_COMMIT, CatchUp.EVERYTHING);
        }
        List<Integer> leaderLast = new ArrayList<>(servers);
        Collections.rotate(leaderLast, -1);
        return List.of(
                new Phase(servers, Election.NEW, List.of(VALUE), Replication.FULL_COMMIT, CatchUp.EVERYTHING),
                change,
                Phase.commitOneValue(leaderLast, Election.NEW)
                        .with(new Fault(Kind.ISOLATED_READ, Trigger.CATCH_UP, Target.FARTHEST)));
    }

    /**
     * The phases of {@link #CHANGES_DURING_ELECTION}. A candidate learns of a new voter but not of its removal, and then asks
     * that voter first.
     */
    private static List<Phase> changesDuringElection(List<Integer> servers) {
        int candidate = servers.getLast();
        List<Integer> newVoterLast = new ArrayList<>(servers);
        Collections.rotate(newVoterLast.subList(1, servers.size()), -1);
        List<Request> removal = List.of(COMMIT, REMOVE_FARTHEST, VALUE);
        return List.of(
                new Phase(servers, Election.NEW, List.of(), Replication.FULL_COMMIT, CatchUp.EVERYTHING)
                        .with(new Fault(Kind.LATE_TRANSFER, Trigger.CATCH_UP, Target.FARTHEST)),
                new Phase(servers, Election.RESUMED, List.of(ADD_NEAREST), Replication.FULL_COMMIT, CatchUp.EVERYTHING),
                new Phase(newVoterLast, Election.RESUMED, removal, Replication.FULL_COMMIT, CatchUp.NOTHING),
                Phase.commitOneValue(
                        Phase.reverseFollowers(Phase.withFirst(candidate, newVoterLast)), Election.RESUMED));
    }

    /**
     * The phases of {@link #STALE_SUFFIX}. The farthest server appends entries as leader, and then hears only of the next
     * election. The leader's next request to it may end before those entries, and carry a higher commit index.
     */
    private static List<Phase> staleSuffix(List<Integer> servers, Rng rng) {
        List<Integer> rivalFirst = Phase.withFirst(servers.getLast(), servers);
        Replication replication = rng.oneOf(Replication.NOTHING, Replication.FULL_COMMIT);
        Fault oldRequest = new Fault(Kind.DUPLICATE_EXCHANGE, Trigger.CATCH_UP, Target.FARTHEST);
        return List.of(
                new Phase(servers, Election.NEW, List.of(VALUE), Replication.FULL_COMMIT, CatchUp.EVERYTHING),
                new Phase(rivalFirst, Election.NEW, List.of(VALUE), Replication.NOTHING, CatchUp.NOTHING),
                electionOnly(Phase.reverseFollowers(servers), Election.NEW),
                new Phase(
                        servers,
                        Election.RESUMED,
                        List.of(VALUE),
                        replication,
                        CatchUp.NOTHING,
                        Collections.nCopies(4, oldRequest)));
    }

    /** The phases of {@link #UNFINISHED_CHANGE}. A later entry may give the nearest server the longest log. */
    private static List<Phase> unfinishedChange(List<Integer> servers, Setup setup, Rng rng) {
        Request change = setup.voters() == 3 ? ADD_NEAREST : rng.oneOf(REMOVE_LEADER, REMOVE_LEADER, REMOVE_FARTHEST);
        Replication ofChange = rng.oneOf(Replication.NOTHING, Replication.MINORITY, Replication.FULL_COMMIT);
        Replication ofValue = ofChange == Replication.FULL_COMMIT ? Replication.MINORITY : Replication.NOTHING;
        return List.of(
                new Phase(servers, Election.NEW, List.of(VALUE), Replication.FULL_COMMIT, CatchUp.EVERYTHING),
                new Phase(servers, Election.RESUMED, List.of(change), ofChange, CatchUp.NOTHING),
                new Phase(servers, Election.RESUMED, List.of(VALUE), ofValue, CatchUp.NOTHING));
    }

    private static List<Phase> beforeOutage(List<Integer> servers, Setup setup, Rng rng) {
        if (rng.chance(0.5)) {
            List<Phase> hardCase = new ScenarioPrefixes(rng, servers).choose(setup, has(setup, Extra.SNAPSHOTS));
            return hardCase.subList(0, hardCase.size() - rng.below(2));
        }
        PhaseGenerator generator = new PhaseGenerator(rng, setup, has(setup, Extra.SNAPSHOTS));
        return Stream.iterate(generator.phase(servers), last -> generator.phase(generator.serversAfter(last)))
                .limit(1 + rng.below(3))
                .toList();
    }
}
