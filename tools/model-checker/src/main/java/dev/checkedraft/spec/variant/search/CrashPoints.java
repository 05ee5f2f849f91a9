package dev.checkedraft.spec.variant.search;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import tlc2.value.impl.Value;

/**
 * Decides where {@link Restarts} tries a restart. A mistake in what a server persists may show only if the server restarts
 * between two particular writes, while the logs have a particular shape. So this class counts the restarts at each such
 * point, and prefers the points that have had few.
 */
final class CrashPoints {
    /** Longer logs have too many shapes, and add little. */
    private static final int LONGEST_LOG = 4;

    /**
     * A class of moments at which a server can restart.
     *
     * @param input the {@linkplain Run#kind kind} of the last step that was not a follow-up
     * @param followUps the number of follow-ups since that input
     * @param last the action of the last step
     * @param shape the {@linkplain Outline#shape shape} of all logs
     * @param entries the length of the server's log
     * @param inUse the server's variables in use, as in {@link Outline.Server}
     */
    private record CrashPoint(
            Run.Kind input, int followUps, Disjunct last, String shape, int entries, long inUse, boolean isBehind) {}

    private final Map<CrashPoint, Integer> restarts = new HashMap<>();

    /** Decides whether to restart a server at the end of a run, and counts that restart. */
    boolean choose(Run run, Value server, Random random) {
        Outline outline = run.outline();
        if (outline.longestLog() > LONGEST_LOG) {
            return false;
        }
        Run input = run;
        while (input.notes.isFollowUp() && input.parent != null) {
            input = input.parent;
        }
        Outline.Server state = outline.server(server);
        CrashPoint point = new CrashPoint(
                input.kind(),
                run.length - input.length,
                run.disjunct,
                outline.shape(),
                state.log().size(),
                state.inUse(),
                state.isBehind());
        int count = restarts.getOrDefault(point, 0);
        if (random.nextInt(1 + count * count) > 0) {
            return false;
        }
        restarts.put(point, count + 1);
        return true;
    }
}
