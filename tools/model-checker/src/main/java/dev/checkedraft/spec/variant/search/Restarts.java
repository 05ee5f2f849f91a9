package dev.checkedraft.spec.variant.search;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.Value;

/**
 * Tests what the servers of a variant with {@linkplain FollowUps follow-ups} remember, within one walk. At each
 * {@linkplain CrashPoints crash point}, it tries a restart as a side branch, which the walk itself does not follow. The
 * {@link Archive} keeps the branches that lose state. A later walk continues one, and has a rival ask for the restarted
 * server's vote:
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

    /** The most follow-ups that are tried right after a restart, such as the steps of replaying a stored commit index. */
    private static final int RECOVERY_STEPS = 3;

    private final Stepper stepper;
    private final Backlog backlog;
    private final Archive archive;
    private final Random random;
    private final List<FollowUps.Action> restarts;
    private final List<FollowUps.Action> timeouts;

    Restarts(Stepper stepper, FollowUps actions, Backlog backlog, Archive archive, Random random) {
        this.stepper = stepper;
        this.backlog = backlog;
        this.archive = archive;
        this.random = random;
        restarts = actions.known().isEmpty() ? List.of() : actions.restarts();
        timeouts = actions.timeouts();
    }

    /**
     * Tries restarts at the end of a run: of the server that acted, and of any server after an election or a commit. If
     * the last step is itself a restart, only archives the run.
     */
    void branchOff(Run run, Findings findings) {
        Value actor = restarts.isEmpty() ? null : run.actor();
        if (actor == null) {
            return;
        } else if (restarted(run) != null) {
            archive.addRestart(run, actor);
            return;
        }
        Outline before = run.outlineBefore();
        boolean isElected =
                run.outline().server(actor).leads() && !before.server(actor).leads();
        boolean reliesOnOthers = isElected || run.outline().commits > before.commits;
        for (Value server : reliesOnOthers ? run.setting.servers : List.of(actor)) {
            if (archive.crashPoints.choose(run, server, random)) {
                tryRestart(run, server, findings);
            }
        }
    }

    private void tryRestart(Run run, Value server, Findings findings) {
        Run restart = stepper.step(run, Draws.any(restarts, random).by(server));
        if (restart == null || !findings.checkSafety(restart)) {
            return;
        }
        if (archive.addRestart(restart, server) && backlog.interruptsWork(restart)) {
            restart.notes.markLostWork();
        }
        if (restart.outline().isAtRisk()) {
            archive.add(restart);
        }
        Run recovery = restart;
        for (int k = 0; k < RECOVERY_STEPS; k++) {
            recovery = backlog.anyFollowUp(recovery, server);
            if (recovery == null || !findings.checkSafety(recovery)) {
                return;
            }
        }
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
