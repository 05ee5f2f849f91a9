package dev.checkedraft.conform.generate;

import static dev.checkedraft.conform.generate.Phase.Request.COMMIT;
import static dev.checkedraft.conform.generate.Phase.Request.VALUE;

import dev.checkedraft.conform.generate.Phase.CatchUp;
import dev.checkedraft.conform.generate.Phase.Election;
import dev.checkedraft.conform.generate.Phase.Fault;
import dev.checkedraft.conform.generate.Phase.Fault.Kind;
import dev.checkedraft.conform.generate.Phase.Fault.Target;
import dev.checkedraft.conform.generate.Phase.Fault.Trigger;
import dev.checkedraft.conform.generate.Phase.Replication;
import dev.checkedraft.conform.generate.Phase.Request;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Generates the opening phases of a {@link Scenario} for known hard cases, which random phases rarely produce. */
final class ScenarioPrefixes {
    private final Rng rng;
    /** The first leader, followed by the other servers in the order in which it contacts them. */
    private final List<Integer> servers;

    ScenarioPrefixes(Rng rng, List<Integer> servers) {
        this.rng = rng;
        this.servers = servers;
    }

    /** Chooses the opening phases for a cluster of at least three servers. */
    List<Phase> choose(Setup setup, boolean hasSnapshots) {
        List<Phase> phases = new ArrayList<>(hardCase(setup, hasSnapshots));
        double chanceBySize = servers.size() == 3 ? 0.4 : 0.1;
        if (rng.chance(phases.get(0).election() == Election.CONTESTED ? 0.8 : chanceBySize)) {
            // All servers first commit some entries, which they can compact, and to which old messages can refer.
            phases.add(0, new Phase(servers, Election.NEW, proposals(1), Replication.FULL_COMMIT, CatchUp.EVERYTHING));
        }
        return phases;
    }

    private List<Phase> hardCase(Setup setup, boolean hasSnapshots) {
        if (setup.voters() > 0 && rng.chance(0.85)) {
            return setup.voters() % 2 == 0 && rng.chance(0.5) ? competingChanges() : missedChanges(setup, hasSnapshots);
        } else if (hasSnapshots && rng.chance(setup.nodes() == 5 ? 0.3 : 0.75)) {
            return overlappingSnapshot();
        }
        return rng.chance(setup.nodes() == 5 ? 0.85 : 0.4) ? figure8(setup.maxEntries()) : contestedElection();
    }

    /**
     * Figure 8 of the paper: a leader replicates to a minority, a second leader may overwrite those entries, and the
     * first is re-elected. Messages from its earlier term then arrive.
     */
    private List<Phase> figure8(int maxEntries) {
        List<Integer> rivalOrder = Phase.withFirst(servers.getLast(), servers);
        Replication rivalReplication = rng.oneOf(Replication.NOTHING, Replication.MINORITY, Replication.MINORITY);
        Replication finalReplication =
                maxEntries <= 2 && rng.chance(0.5) ? Replication.PARTIAL_COMMIT : Replication.FULL_COMMIT;
        List<Integer> reelectionOrder = new ArrayList<>(servers);
        Collections.swap(reelectionOrder, 1, servers.size() - 2);
        CatchUp catchUp = finalReplication == Replication.FULL_COMMIT && servers.size() == 3 && rng.chance(0.6)
                ? CatchUp.RESPONSES_HELD
                : CatchUp.NOTHING;
        return List.of(
                new Phase(servers, Election.NEW, proposals(2 + rng.below(2)), Replication.MINORITY, CatchUp.NOTHING),
                new Phase(rivalOrder, Election.NEW, proposals(rng.below(2)), rivalReplication, CatchUp.NOTHING),
                new Phase(reelectionOrder, Election.NEW, proposals(1), finalReplication, catchUp)
                        .with(new Fault(Kind.DUPLICATE_MESSAGES, Trigger.REQUEST, Target.LEADER))
                        .with(new Fault(Kind.DUPLICATE_EXCHANGE, Trigger.CATCH_UP, Target.FARTHEST)));
    }

    /**
     * Phases in which a leader sends requests of every type, and then restarts or is deposed. The stale requests arrive
     * around its re-election. The other servers then commit without it, so it must not serve reads.
     */
    List<Phase> staleRequests(boolean hasSnapshots) {
        CatchUp catchUp =
                hasSnapshots && rng.chance(0.7) ? CatchUp.SNAPSHOT : rng.oneOf(CatchUp.NOTHING, CatchUp.RESPONSES_HELD);
        Phase first =
                new Phase(servers, Election.NEW, proposals(2 + rng.below(3)), Replication.ANNOUNCED_COMMIT, catchUp);
        Phase losesLeadership = rng.chance(0.7)
                ? new Phase(servers, Election.RESUMED, List.of(), Replication.NOTHING, CatchUp.NOTHING)
                        .with(new Fault(Kind.RESTART, Trigger.CATCH_UP, Target.LEADER))
                : Phase.commitOneValue(Phase.withFirst(servers.get(1), servers), Election.NEW);
        List<Integer> leaderLast = new ArrayList<>(servers);
        Collections.rotate(leaderLast, -1);
        Trigger arrival = rng.oneOf(
                Trigger.TIMEOUT, Trigger.ELECTION, Trigger.REPLICATION, Trigger.REPLICATION, Trigger.CATCH_UP);
        return List.of(
                first,
                losesLeadership,
                new Phase(
                                servers,
                                Election.NEW,
                                proposals(1),
                                Replication.FULL_COMMIT,
                                rng.oneOf(CatchUp.NOTHING, CatchUp.RESPONSES_HELD))
                        .with(new Fault(Kind.STALE_REQUESTS, arrival, Target.FOLLOWERS)),
                Phase.commitOneValue(leaderLast, Election.NEW));
    }

    /** Two servers campaign in one term. The voters compact their logs and restart between the two vote requests. */
    private List<Phase> contestedElection() {
        return List.of(Phase.commitOneValue(Phase.shuffled(rng, servers), Election.CONTESTED)
                .with(new Fault(Kind.COMPACT, Trigger.ELECTION, Target.QUORUM))
                .with(new Fault(Kind.RESTART, Trigger.ELECTION, Target.QUORUM)));
    }

    /** Two successive leaders each start a membership change as soon as elected. Only the second change commits. */
    private List<Phase> competingChanges() {
        Request firstChange = rng.oneOf(Request.ADD_NEAREST, Request.REMOVE_FARTHEST, Request.REMOVE_FARTHEST);
        return List.of(
                new Phase(servers, Election.NEW, List.of(firstChange), Replication.NOTHING, CatchUp.NOTHING),
                new Phase(
                        List.copyOf(servers.reversed()),
                        Election.NEW,
                        List.of(Request.REMOVE_FARTHEST, VALUE),
                        Replication.FULL_COMMIT,
                        CatchUp.NOTHING));
    }

    /** A server learns of two membership changes late, by snapshot or amid its crashes. It then misses a commit. */
    private List<Phase> missedChanges(Setup setup, boolean hasSnapshots) {
        Request change = setup.nodes() - setup.voters() >= 2 && rng.chance(0.7)
                ? Request.ADD_NEAREST
                : rng.oneOf(Request.REMOVE_FARTHEST, Request.REPLACE_VOTERS);
        CatchUp catchUp = hasSnapshots && rng.chance(0.4) ? CatchUp.SNAPSHOT : CatchUp.INTERRUPTED;
        List<Request> twoChanges = List.of(COMMIT, change, COMMIT, change);
        return List.of(
                new Phase(servers, Election.NEW, twoChanges, Replication.FULL_COMMIT, catchUp),
                Phase.commitOneValue(servers, Election.RESUMED));
    }

    /** Phases in which a snapshot covers part of a lagging follower's log, or of the entries sent to that follower. */
    private List<Phase> overlappingSnapshot() {
        Phase commitWithLaggards = Phase.commitOneValue(Phase.reverseFollowers(servers), Election.RESUMED);
        return switch (rng.below(3)) {
            // The leader compacts after a partial commit. Delayed responses then commit the rest, and the leader's
            // snapshot ends before the follower's log does.
            case 0 ->
                List.of(new Phase(
                                servers,
                                Election.NEW,
                                proposals(2 + rng.below(3)),
                                Replication.PARTIAL_COMMIT,
                                CatchUp.DELAYED)
                        .with(new Fault(Kind.COMPACT, Trigger.CATCH_UP, Target.LEADER)));
            // The followers compact while their responses are held, so the leader's next request starts in a snapshot.
            case 1 ->
                List.of(
                        new Phase(
                                        servers,
                                        Election.NEW,
                                        proposals(1 + rng.below(2)),
                                        Replication.FULL_COMMIT,
                                        CatchUp.RESPONSES_HELD)
                                .with(new Fault(Kind.COMPACT, Trigger.CATCH_UP, Target.FOLLOWERS)),
                        commitWithLaggards);
            // The snapshot arrives again, after the follower has acknowledged later entries.
            default ->
                List.of(
                        new Phase(servers, Election.NEW, proposals(1), Replication.FULL_COMMIT, CatchUp.SNAPSHOT),
                        commitWithLaggards.with(new Fault(Kind.DUPLICATE_MESSAGES, Trigger.CATCH_UP, Target.QUORUM)));
        };
    }

    private static List<Request> proposals(int count) {
        return Collections.nCopies(count, VALUE);
    }
}
