package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.Value;

/**
 * Takes a server's {@linkplain FollowUps follow-ups} after each of its inputs, within one walk. In a variant without
 * follow-ups, this class takes no step and draws no random number.
 *
 * <p>Many bugs need a follow-up that is late. For example:
 *
 * <ol>
 *   <li>A follower appends an entry and acknowledges it, but its fsync is late.
 *   <li>The leader commits the entry.
 *   <li>The follower restarts without the entry.
 * </ol>
 *
 * <p>So each walk skips each follow-up at a rate of its own, and sometimes stops partway through a queue. The skipped work
 * stays pending until the server's next input.
 */
final class Backlog {
    /** A follow-up that is possible this many times after one input is cut off. */
    private static final int MAX_REPEATS = 10;

    private final Stepper stepper;
    private final Random random;
    private final List<FollowUps.Action> followUps;

    /** For each follow-up, the chance that it is skipped after an input. */
    private final List<Double> skipRates = new ArrayList<>();

    /** The follow-ups to try for the last input. */
    private final List<FollowUps.Action> due = new ArrayList<>();

    /** The follow-ups that were taken since the last input. */
    private final List<FollowUps.Action> taken = new ArrayList<>();

    /** The server that took the last input. */
    private @Nullable Value server;

    Backlog(Stepper stepper, FollowUps actions, Random random) {
        this.stepper = stepper;
        this.random = random;
        followUps = actions.known();
        for (int k = 0; k < followUps.size(); k++) {
            skipRates.add(Draws.oneOf(random, 0, 0, 0, 0.1, 0.3, 0.7));
        }
    }

    /** The run with one more follow-up of its last input; null if there is none left. */
    @Nullable
    Run extend(Run run) {
        if (followUps.isEmpty()) {
            return null;
        } else if (!run.notes.isFollowUp() || server == null) {
            begin(run);
        }
        Value actor = server;
        Collections.shuffle(due, random); // also without an actor: a seed's runs depend on every draw
        if (actor == null) {
            return null;
        }
        for (FollowUps.Action action : due) {
            Run longer = stepper.step(run, action.by(actor));
            if (longer != null) {
                longer.notes.markAsFollowUp();
                noteTaken(action);
                return longer;
            }
        }
        end(run, actor);
        return null;
    }

    /** Cuts off a follow-up that seems endless, and sometimes puts off the rest of its work. */
    private void noteTaken(FollowUps.Action action) {
        taken.add(action);
        if (Collections.frequency(taken, action) == MAX_REPEATS) {
            due.remove(action);
        } else if (random.nextDouble() < skipRates.get(followUps.indexOf(action)) / 2) {
            due.remove(action);
            taken.removeIf(action::equals); // this backlog cannot show whether the action is endless
        }
    }

    private void end(Run run, Value actor) {
        run.notes.setPostponing(run.position(actor), due.size() < followUps.size() && anyFollowUp(run, actor) != null);
        taken.stream().distinct().forEach(action -> action.countBacklog(!due.contains(action)));
        taken.clear();
        due.clear();
    }

    private void begin(Run run) {
        server = run.actor();
        taken.clear();
        due.clear();
        for (int k = 0; k < followUps.size(); k++) {
            if (random.nextDouble() >= skipRates.get(k)) {
                due.add(followUps.get(k));
            }
        }
    }

    /** Whether the last step changes a server for good. A response that only passes through an outbox does not. */
    boolean hasLastingEffect(Run run) {
        Value actor = followUps.isEmpty() ? null : run.actor();
        if (actor == null || !run.changesServers() || !run.canContinue()) {
            return run.changesServers();
        }
        Run end = run;
        for (int k = 0; k < MAX_REPEATS && end != null && end.canContinue(); k++) {
            if (stepper.hasSameServers(run.before(), end.state)) {
                return false;
            }
            end = anyFollowUp(end, actor);
        }
        return true;
    }

    /** The run with a random follow-up of a server; null if the server has none to take. */
    @Nullable
    Run anyFollowUp(Run run, Value actor) {
        List<FollowUps.Action> shuffled = new ArrayList<>(followUps);
        Collections.shuffle(shuffled, random);
        for (FollowUps.Action action : shuffled) {
            Run longer = stepper.step(run, action.by(actor));
            if (longer != null) {
                return longer;
            }
        }
        return null;
    }

    /** Whether the server of the last step had a follow-up to take before that step. */
    boolean interruptsWork(Run run) {
        Run before = run.parent;
        Value actor = followUps.isEmpty() ? null : run.actor();
        return before != null && actor != null && anyFollowUp(before, actor) != null;
    }
}
