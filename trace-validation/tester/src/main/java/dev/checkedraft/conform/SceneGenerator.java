package dev.checkedraft.conform;

import dev.checkedraft.conform.Scene.Election;
import dev.checkedraft.conform.Scene.Far;
import dev.checkedraft.conform.Scene.Fault;
import dev.checkedraft.conform.Scene.Fault.Kind;
import dev.checkedraft.conform.Scene.Fault.Moment;
import dev.checkedraft.conform.Scene.Fault.Target;
import dev.checkedraft.conform.Scene.Near;
import dev.checkedraft.conform.Scene.Request;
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
 * Draws the scenes of one story. A story has only some kinds of faults, and mostly one kind of change, since one may undo
 * what another has prepared. Measure a change of the numbers with {@code MutantSearchTest}.
 */
final class SceneGenerator {
    /** Whether most leaders are replaced before they commit, so that the logs differ. */
    final boolean isContended;

    private final Rng rng;
    private final boolean hasMembers;
    private final Request usualChange;
    /** Who compacts in this story; null if that varies. A leader's snapshot hides how a follower treats its own. */
    private final @Nullable Target compacting;

    private final List<Kind> kinds = new ArrayList<>();
    private final List<Integer> formerLeaders = new ArrayList<>();

    @SuppressWarnings("nullness:method.invocation") // change reads only rng, which is set first
    SceneGenerator(Rng rng, Setup setup, boolean hasSnapshots) {
        this.rng = rng;
        // Only with short messages can a leader replicate old entries without its own.
        this.isContended = rng.chance(setup.maxEntries() <= 2 ? 0.5 : 0.2);
        this.hasMembers = setup.voters() > 0;
        this.usualChange = change();
        this.compacting = rng.chance(0.4) ? null : rng.chance(0.6) ? Target.FOLLOWERS : Target.LEADER;
        // The other kinds only matter in an opening that prepares them.
        for (Kind kind : EnumSet.range(Kind.CRASH_WITHIN, Kind.REPEATED_EXCHANGE)) {
            boolean compacts = hasSnapshots && (!isContended || rng.chance(0.4));
            if (kind == Kind.COMPACT ? compacts : rng.chance(isContended ? 0.3 : 0.5)) {
                kinds.add(kind);
            }
        }
    }

    /** @param servers the leader, then the others from near to far */
    Scene scene(List<Integer> servers) {
        List<Fault> faults = new ArrayList<>();
        for (Kind kind : kinds) {
            for (int k = 0; k < 2 && rng.chance(k > 0 ? 0.35 : kind == Kind.COMPACT ? 0.75 : 0.55); k++) {
                faults.add(fault(kind, moment(kind)));
            }
        }
        Election election =
                isContended ? draw(Election.values(), 10, 65, 12, 10, 3) : draw(Election.values(), 30, 35, 20, 8, 7);
        if (election == Election.CONTESTED && rng.chance(0.5)) {
            faults.add(fault(Kind.RESTART, Moment.ELECTION));
        }
        boolean changes = hasMembers && rng.chance(0.6);
        List<Request> requests =
                changes ? changes() : Collections.nCopies(rng.oneOf(0, 1, 1, 1, 2, 3, 4), Request.VALUE);
        Far far = isContended
                ? draw(Far.values(), 80, 12, 3, 3, 1, 1)
                : changes ? draw(Far.values(), 20, 12, 8, 30, 20, 10) : draw(Far.values(), 20, 32, 22, 8, 6, 12);
        return new Scene(servers, election, requests, near(servers.get(0)), far, faults);
    }

    /** Mostly two changes, since only those can lead to quorums that do not overlap, and then a value. */
    private List<Request> changes() {
        Request change = rng.chance(0.7) ? usualChange : change();
        List<Request> requests = new ArrayList<>();
        for (int k = rng.oneOf(1, 2, 2, 2); k > 0; k--) {
            // A refusal does not always show: some Rafts append an empty entry in place of the change.
            requests.addAll(rng.chance(0.7) ? List.of(Request.COMMIT, change) : List.of(change));
        }
        requests.add(Request.VALUE);
        return requests;
    }

    /** A leader commits one more value, often with other servers than before. Faults may then hit those that hold it. */
    Scene lastCommit(Scene last) {
        List<Integer> servers = new ArrayList<>(last.servers());
        if (rng.chance(0.6)) {
            Collections.reverse(servers.subList(1, servers.size()));
        }
        List<Fault> faults = kinds.stream()
                .filter(kind -> kind != Kind.CRASH_WITHIN && rng.chance(0.6))
                .map(kind -> new Fault(kind, Moment.FAR, Target.NEAR))
                .toList();
        return new Scene(servers, Election.RESUMED, List.of(Request.VALUE), Near.LAST_COMMIT, Far.NOTHING, faults);
    }

    private Near near(int leader) {
        if (!isContended) {
            return draw(Near.values(), 9, 9, 19, 46, 17);
        }
        boolean returns = formerLeaders.contains(leader);
        return returns ? draw(Near.values(), 10, 10, 45, 30, 5) : draw(Near.values(), 30, 40, 8, 20, 2);
    }

    /** The servers of the next scene. Their order is often reversed, so that those that have missed most are needed. */
    List<Integer> serversAfter(Scene last) {
        formerLeaders.add(last.leader());
        List<Integer> servers = new ArrayList<>(last.servers());
        List<Integer> followers = servers.subList(1, servers.size());
        if (followers.isEmpty() || rng.chance(isContended ? 0.1 : 0.55)) {
            if (rng.chance(0.45)) {
                Collections.reverse(followers);
            } else if (rng.chance(0.3)) {
                Collections.copy(followers, Scene.shuffled(rng, followers));
            }
            return servers;
        }
        Collections.reverse(servers);
        servers = rng.chance(0.4) ? servers : Scene.shuffled(rng, servers);
        // Former leaders have entries that others lack. One may return, and the others stay far away.
        List<Integer> candidates = new ArrayList<>(rng.chance(0.6) ? Scene.shuffled(rng, formerLeaders) : List.of());
        candidates.addAll(servers);
        candidates.removeIf(node -> node == last.leader());
        if (rng.chance(0.7)) {
            servers.sort(Comparator.comparing(formerLeaders::contains));
        }
        return Scene.withFirst(candidates.get(0), servers);
    }

    private Request change() {
        return draw(Request.values(), 0, 0, 30, 27, 16, 27);
    }

    private Moment moment(Kind kind) {
        return switch (kind) {
            case CRASH_WITHIN -> draw(Moment.values(), 20, 30, 20, 20, 10);
            case COMPACT, RESTART -> draw(Moment.values(), 0, 18, 0, 15, 67);
            default -> draw(Moment.values(), 15, 10, 20, 15, 40);
        };
    }

    /** Before the leader has replicated, old messages matter most for itself, and its restart would end the scene. */
    private Fault fault(Kind kind, Moment moment) {
        boolean isEarly = moment.compareTo(kind == Kind.RESTART ? Moment.FAR : Moment.NEAR) < 0;
        Target[] all = Target.values();
        return new Fault(
                kind,
                moment,
                switch (kind) {
                    case CRASH_WITHIN, COMPACT ->
                        kind == Kind.COMPACT && compacting != null ? compacting : draw(all, 33, 5, 5, 35, 22);
                    case RESTART -> isEarly ? draw(all, 10, 55, 0, 20, 15) : draw(all, 20, 10, 10, 30, 30);
                    default -> isEarly ? draw(all, 70, 10, 5, 10, 5) : draw(all, 15, 30, 20, 20, 15);
                });
    }

    /** @param percent for each of the first constants, in their order */
    private <T> T draw(T[] constants, int... percent) {
        int left = rng.below(Arrays.stream(percent).sum());
        int index = 0;
        while (left >= percent[index]) {
            left -= percent[index++];
        }
        return constants[index];
    }
}
