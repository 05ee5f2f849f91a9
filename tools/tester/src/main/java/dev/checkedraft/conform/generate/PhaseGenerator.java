package dev.checkedraft.conform.generate;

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
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Generates the random phases of one scenario. Each scenario uses a subset of the fault kinds and mostly one kind of
 * membership change, since they can mask each other. Measure new weights with {@code MutantSearchTest}.
 */
final class PhaseGenerator {
    /** Whether most leaders are replaced before they commit, so that the logs differ. */
    final boolean isContended;

    private final Rng rng;
    private final boolean changesMembership;
    private final Request preferredChange;
    /** Which servers compact their logs; null to draw per fault. A leader's snapshot masks follower compaction bugs. */
    private final @Nullable Target compactionTarget;

    private final List<Kind> faultKinds = new ArrayList<>();
    private final List<Integer> formerLeaders = new ArrayList<>();

    @SuppressWarnings("nullness:method.invocation") // randomChange reads only rng, which is set first
    PhaseGenerator(Rng rng, Setup setup, boolean hasSnapshots) {
        this.rng = rng;
        // A leader can replicate entries of earlier terms without an entry of its own term only if batches are small.
        this.isContended = rng.chance(setup.maxEntries() <= 2 ? 0.5 : 0.2);
        this.changesMembership = setup.voters() > 0;
        this.preferredChange = randomChange();
        this.compactionTarget = rng.chance(0.4) ? null : rng.chance(0.6) ? Target.FOLLOWERS : Target.LEADER;
        for (Kind kind : EnumSet.range(Kind.CRASH_WITHIN, Kind.DUPLICATE_EXCHANGE)) {
            boolean compacts = hasSnapshots && (!isContended || rng.chance(0.4));
            if (kind == Kind.COMPACT ? compacts : rng.chance(isContended ? 0.3 : 0.5)) {
                faultKinds.add(kind);
            }
        }
    }

    /**
     * Generates a random phase.
     *
     * @param servers the leader, then its peers in contact order
     */
    Phase phase(List<Integer> servers) {
        List<Fault> faults = new ArrayList<>();
        for (Kind kind : faultKinds) {
            double firstChance = kind == Kind.COMPACT ? 0.75 : 0.55;
            for (int k = 0; k < 2 && rng.chance(k == 0 ? firstChance : 0.35); k++) {
                faults.add(fault(kind, trigger(kind)));
            }
        }
        Election election =
                isContended ? draw(Election.values(), 10, 65, 12, 10, 3) : draw(Election.values(), 30, 35, 20, 8, 7);
        if (election == Election.CONTESTED && rng.chance(0.5)) {
            faults.add(fault(Kind.RESTART, Trigger.ELECTION));
        }
        boolean hasChanges = changesMembership && rng.chance(0.6);
        List<Request> requests =
                hasChanges ? changeRequests() : Collections.nCopies(rng.oneOf(0, 1, 1, 1, 2, 3, 4), Request.VALUE);
        CatchUp catchUp = catchUp(hasChanges);
        return new Phase(servers, election, requests, replication(servers.get(0)), catchUp, faults);
    }

    private CatchUp catchUp(boolean hasChanges) {
        if (isContended) {
            return draw(CatchUp.values(), 80, 12, 3, 3, 1, 1);
        }
        return hasChanges
                ? draw(CatchUp.values(), 20, 12, 8, 30, 20, 10)
                : draw(CatchUp.values(), 20, 32, 22, 8, 6, 12);
    }

    /** One or usually two membership changes, since it takes two to get disjoint quorums, and then a proposal. */
    private List<Request> changeRequests() {
        Request change = rng.chance(0.7) ? preferredChange : randomChange();
        List<Request> requests = new ArrayList<>();
        for (int k = rng.oneOf(1, 2, 2, 2); k > 0; k--) {
            // Usually commit first, since a rejection may be invisible: some leaders append an empty entry instead.
            requests.addAll(rng.chance(0.7) ? List.of(Request.COMMIT, change) : List.of(change));
        }
        requests.add(Request.VALUE);
        return requests;
    }

    /** A final phase in which the last leader commits one more value, often with another quorum and with faults. */
    Phase lastCommit(Phase last) {
        List<Integer> servers = rng.chance(0.6) ? Phase.reverseFollowers(last.servers()) : last.servers();
        List<Fault> faults = faultKinds.stream()
                .filter(kind -> kind != Kind.CRASH_WITHIN && rng.chance(0.6))
                .map(kind -> new Fault(kind, Trigger.CATCH_UP, Target.QUORUM))
                .toList();
        return new Phase(
                servers, Election.RESUMED, List.of(Request.VALUE), Replication.FULL_COMMIT, CatchUp.NOTHING, faults);
    }

    private Replication replication(int leader) {
        if (!isContended) {
            return draw(Replication.values(), 9, 9, 19, 46, 17);
        }
        return formerLeaders.contains(leader)
                ? draw(Replication.values(), 10, 10, 45, 30, 5)
                : draw(Replication.values(), 30, 40, 8, 20, 2);
    }

    /** The server order for the next phase. It is often reversed, so that the quorum needs the lagging servers. */
    List<Integer> serversAfter(Phase last) {
        formerLeaders.add(last.leader());
        List<Integer> servers = new ArrayList<>(last.servers());
        List<Integer> followers = servers.subList(1, servers.size());
        if (followers.isEmpty() || rng.chance(isContended ? 0.1 : 0.55)) {
            if (rng.chance(0.45)) {
                Collections.reverse(followers);
            } else if (rng.chance(0.3)) {
                Collections.copy(followers, Phase.shuffled(rng, followers));
            }
            return servers;
        }
        Collections.reverse(servers);
        servers = rng.chance(0.4) ? servers : Phase.shuffled(rng, servers);
        // Former leaders have entries that others lack. One may be re-elected, and the rest are contacted last.
        List<Integer> candidates = new ArrayList<>(rng.chance(0.6) ? Phase.shuffled(rng, formerLeaders) : List.of());
        candidates.addAll(servers);
        candidates.removeIf(node -> node == last.leader());
        if (rng.chance(0.7)) {
            servers.sort(Comparator.comparing(formerLeaders::contains));
        }
        return Phase.withFirst(candidates.get(0), servers);
    }

    private Request randomChange() {
        return draw(Request.values(), 0, 0, 30, 27, 16, 27);
    }

    private Trigger trigger(Kind kind) {
        return switch (kind) {
            case CRASH_WITHIN -> draw(Trigger.values(), 20, 30, 20, 20, 10);
            case COMPACT, RESTART -> draw(Trigger.values(), 0, 18, 0, 15, 67);
            default -> draw(Trigger.values(), 15, 10, 20, 15, 40);
        };
    }

    /** Draws the target of a fault. Early in a phase, stale messages mostly target the leader, and restarts mostly spare it. */
    private Fault fault(Kind kind, Trigger trigger) {
        boolean isEarly = trigger.compareTo(kind == Kind.RESTART ? Trigger.CATCH_UP : Trigger.REPLICATION) < 0;
        Target[] targets = Target.values();
        return new Fault(
                kind,
                trigger,
                switch (kind) {
                    case CRASH_WITHIN, COMPACT ->
                        kind == Kind.COMPACT && compactionTarget != null
                                ? compactionTarget
                                : draw(targets, 33, 5, 5, 35, 22);
                    case RESTART -> isEarly ? draw(targets, 10, 55, 0, 20, 15) : draw(targets, 20, 10, 10, 30, 30);
                    default -> isEarly ? draw(targets, 70, 10, 5, 10, 5) : draw(targets, 15, 30, 20, 20, 15);
                });
    }

    /** Draws an enum constant. The weights are percentages in declaration order; constants without one get 0. */
    private <T> T draw(T[] constants, int... weights) {
        int remaining = rng.below(Arrays.stream(weights).sum());
        int index = 0;
        while (remaining >= weights[index]) {
            remaining -= weights[index++];
        }
        return constants[index];
    }
}
