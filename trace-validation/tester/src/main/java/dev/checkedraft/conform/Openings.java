package dev.checkedraft.conform;

import static dev.checkedraft.conform.Scene.Request.COMMIT;
import static dev.checkedraft.conform.Scene.Request.VALUE;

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
import java.util.Collections;
import java.util.List;

/** Draws the first scenes of a story together, for situations that take too many choices for independent scenes. */
final class Openings {
    private final Rng rng;
    /** The first leader, then the others from near to far. */
    private final List<Integer> servers;

    Openings(Rng rng, List<Integer> servers) {
        this.rng = rng;
        this.servers = servers;
    }

    /** Returns an opening that fits a cluster of at least three servers. */
    List<Scene> any(Setup setup, boolean hasSnapshots) {
        List<Scene> scenes = new ArrayList<>(situation(setup, hasSnapshots));
        if (rng.chance(scenes.get(0).election() == Election.CONTESTED ? 0.8 : servers.size() == 3 ? 0.4 : 0.1)) {
            // All servers first commit some entries, which they can compact, and to which old messages can refer.
            scenes.add(0, new Scene(servers, Election.NEW, values(1), Near.LAST_COMMIT, Far.EVERYTHING));
        }
        return scenes;
    }

    private List<Scene> situation(Setup setup, boolean hasSnapshots) {
        if (setup.voters() > 0 && rng.chance(0.85)) {
            return setup.voters() % 2 == 0 && rng.chance(0.5) ? rivalChanges() : missedChanges(setup, hasSnapshots);
        } else if (hasSnapshots && rng.chance(setup.nodes() == 5 ? 0.3 : 0.75)) {
            return neededAfterSnapshot();
        }
        return rng.chance(setup.nodes() == 5 ? 0.85 : 0.4) ? returnOfLeader(setup.maxEntries()) : contest();
    }

    /**
     * As in figure 8 of the paper, a leader reaches a minority, a rival may replace these entries, and the first leader
     * returns. Messages of its earlier term then arrive.
     */
    private List<Scene> returnOfLeader(int maxEntries) {
        List<Integer> ofRival = Scene.withFirst(servers.get(servers.size() - 1), servers);
        Near rivalGets = rng.oneOf(Near.NOTHING, Near.MINORITY, Near.MINORITY);
        Near atLast = maxEntries <= 2 && rng.chance(0.5) ? Near.PARTIAL_COMMIT : Near.LAST_COMMIT;
        List<Integer> withOthers = new ArrayList<>(servers);
        Collections.swap(withOthers, 1, servers.size() - 2);
        Far far = atLast == Near.LAST_COMMIT && servers.size() == 3 && rng.chance(0.6) ? Far.UNHEARD : Far.NOTHING;
        return List.of(
                new Scene(servers, Election.NEW, values(2 + rng.below(2)), Near.MINORITY, Far.NOTHING),
                new Scene(ofRival, Election.NEW, values(rng.below(2)), rivalGets, Far.NOTHING),
                new Scene(withOthers, Election.NEW, values(1), atLast, far)
                        .with(new Fault(Kind.REPEATED_MESSAGES, Moment.REQUEST, Target.LEADER))
                        .with(new Fault(Kind.REPEATED_EXCHANGE, Moment.FAR, Target.FARTHEST)));
    }

    /**
     * A leader sends requests of all kinds, many of them with high numbers, and restarts or is deposed. It stands again, and
     * these requests arrive before or after it has won. The others then commit without it, so that it must answer no read.
     */
    List<Scene> leadsAgain(boolean hasSnapshots) {
        Far far = hasSnapshots && rng.chance(0.7) ? Far.SNAPSHOT : rng.oneOf(Far.NOTHING, Far.UNHEARD);
        Scene first = new Scene(servers, Election.NEW, values(2 + rng.below(3)), Near.ANNOUNCED_COMMIT, far);
        Scene end = rng.chance(0.7)
                ? new Scene(servers, Election.RESUMED, List.of(), Near.NOTHING, Far.NOTHING)
                        .with(new Fault(Kind.RESTART, Moment.FAR, Target.LEADER))
                : Scene.plain(Scene.withFirst(servers.get(1), servers), Election.NEW);
        List<Integer> withoutLeader = new ArrayList<>(servers);
        Collections.rotate(withoutLeader, -1);
        Moment arrival = rng.oneOf(Moment.TIMEOUT, Moment.ELECTION, Moment.NEAR, Moment.NEAR, Moment.FAR);
        return List.of(
                first,
                end,
                new Scene(servers, Election.NEW, values(1), Near.LAST_COMMIT, rng.oneOf(Far.NOTHING, Far.UNHEARD))
                        .with(new Fault(Kind.OLD_REQUESTS, arrival, Target.FOLLOWERS)),
                Scene.plain(withoutLeader, Election.NEW));
    }

    /** Two servers stand in one term. The voters compact and restart in between. */
    private List<Scene> contest() {
        return List.of(Scene.plain(Scene.shuffled(rng, servers), Election.CONTESTED)
                .with(new Fault(Kind.COMPACT, Moment.ELECTION, Target.NEAR))
                .with(new Fault(Kind.RESTART, Moment.ELECTION, Target.NEAR)));
    }

    /** Two leaders in a row change the voters in their own favor, as soon as they lead. Only the second commits that. */
    private List<Scene> rivalChanges() {
        Request first = rng.oneOf(Request.ADD_NEAREST, Request.REMOVE_FARTHEST, Request.REMOVE_FARTHEST);
        List<Integer> reversed = new ArrayList<>(servers);
        Collections.reverse(reversed);
        return List.of(
                new Scene(servers, Election.NEW, List.of(first), Near.NOTHING, Far.NOTHING),
                new Scene(
                        reversed,
                        Election.NEW,
                        List.of(Request.REMOVE_FARTHEST, VALUE),
                        Near.LAST_COMMIT,
                        Far.NOTHING));
    }

    /** A server learns of two changes late, with crashes or from a snapshot. The leader then commits without it. */
    private List<Scene> missedChanges(Setup setup, boolean hasSnapshots) {
        Request change = setup.nodes() - setup.voters() >= 2 && rng.chance(0.7)
                ? Request.ADD_NEAREST
                : rng.oneOf(Request.REMOVE_FARTHEST, Request.REPLACE_VOTERS);
        Far far = hasSnapshots && rng.chance(0.4) ? Far.SNAPSHOT : Far.INTERRUPTED;
        return List.of(
                new Scene(servers, Election.NEW, List.of(COMMIT, change, COMMIT, change), Near.LAST_COMMIT, far),
                Scene.plain(servers, Election.RESUMED));
    }

    /** A snapshot at the leader or at the far servers overlaps with their entries. The leader then needs these servers. */
    private List<Scene> neededAfterSnapshot() {
        List<Integer> farFirst = new ArrayList<>(servers);
        Collections.reverse(farFirst.subList(1, servers.size()));
        Scene needed = Scene.plain(farFirst, Election.RESUMED);
        return switch (rng.below(3)) {
            // The delayed responses commit the rest, and the leader's snapshot is then behind the follower's log.
            case 0 ->
                List.of(new Scene(servers, Election.NEW, values(2 + rng.below(3)), Near.PARTIAL_COMMIT, Far.DELAYED)
                        .with(new Fault(Kind.COMPACT, Moment.FAR, Target.LEADER)));
            // The leader's next request begins within the follower's snapshot.
            case 1 ->
                List.of(
                        new Scene(servers, Election.NEW, values(1 + rng.below(2)), Near.LAST_COMMIT, Far.UNHEARD)
                                .with(new Fault(Kind.COMPACT, Moment.FAR, Target.FOLLOWERS)),
                        needed);
            // The snapshot arrives again, after the follower has acknowledged later entries.
            default ->
                List.of(
                        new Scene(servers, Election.NEW, values(1), Near.LAST_COMMIT, Far.SNAPSHOT),
                        needed.with(new Fault(Kind.REPEATED_MESSAGES, Moment.FAR, Target.NEAR)));
        };
    }

    private static List<Request> values(int count) {
        return Collections.nCopies(count, VALUE);
    }
}
