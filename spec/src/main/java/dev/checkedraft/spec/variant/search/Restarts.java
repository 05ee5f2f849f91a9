package dev.checkedraft.spec.variant.search;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.Value;

/**
 * Tests what the servers of a variant with {@linkplain FollowUps follow-ups} remember, within one walk. It restarts a server
 * at a {@linkplain CrashPoints crash point}, and then has a rival ask for that server's vote:
 *
 * <ul>
 *   <li>If the restart lost a vote, the rival can win the same term again.
 *   <li>If the restart lost a committed entry, the rival can win the next term without it.
 * </ul>
 *
 * <p>In a variant without follow-ups, this class takes no step and draws no random number.
 */
final class Restarts {
    /** The most election timeouts with which a rival catches up. */
    private static final int MAX_TIMEOUTS = 4;

    private final Stepper stepper;
    private final CrashPoints crashPoints;
    private final Random random;
    private final List<FollowUps.Action> restarts;
    private final List<FollowUps.Action> timeouts;

    Restarts(Stepper stepper, FollowUps actions, CrashPoints crashPoints, Random random) {
        this.stepper = stepper;
        this.crashPoints = crashPoints;
        this.random = random;
        restarts = actions.known().isEmpty() ? List.of() : actions.restarts();
        timeouts = actions.timeouts();
    }

    /** The run with a restart at one of its recent crash points; usually null. */
    @Nullable
    Run extend(Run run) {
        Value victim = restarts.isEmpty() || restarted(run) != null ? null : crashPoints.choose(run, random);
        return victim == null
                ? null
                : stepper.step(run, Draws.any(restarts, random).by(victim));
    }

    /** The server that the last step restarted; null after any other step. */
    @Nullable
    Value restarted(Run run) {
        return restarts.stream().anyMatch(action -> action.disjunct.equals(run.disjunct)) ? run.actor() : null;
    }

    /** The election timeouts that take a rival to the term of a restarted server, or to the next term. */
    List<Move> campaign(Run run, Value rival, Value restarted) {
        int gap = run.outline().server(restarted).term()
                - run.outline().server(rival).term();
        int count = Math.min(MAX_TIMEOUTS, Math.max(1, gap + (random.nextInt(3) == 0 ? 1 : 0)));
        return timeouts.isEmpty()
                ? List.of()
                : Collections.nCopies(count, Draws.any(timeouts, random).by(rival));
    }
}
