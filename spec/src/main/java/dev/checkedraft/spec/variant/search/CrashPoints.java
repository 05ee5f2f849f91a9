package dev.checkedraft.spec.variant.search;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.Value;

/**
 * Chooses when to restart a server in a variant with {@linkplain FollowUps follow-ups}. A mistake in what a server
 * persists shows only if it restarts soon after one particular kind of step, which a random restart rarely does. So this
 * class counts the restarts after each kind of step, and prefers the kinds that have had few.
 */
final class CrashPoints {
    /** After this many restarts at a crash point, half of its occurrences get another. */
    private static final int FEW_RESTARTS = 4;

    /** A kind of input, and the follow-ups that the server took after it. */
    private record CrashPoint(List<Object> input, Set<Disjunct> followUps) {}

    private final Map<CrashPoint, Integer> restarts = new HashMap<>();

    /**
     * A server to restart; usually null. The candidates are the server of the last action that received no message, and
     * the servers that have handled a message since. So an election or a commit can finish before the restart.
     */
    @Nullable
    Value choose(Run run, Random random) {
        CrashPoint rarest = null;
        Value server = null;
        Set<Disjunct> followUps = new HashSet<>();
        for (Run at = run; at != null && at.length > 0; at = at.parent) {
            if (at.isFollowUp) {
                followUps.add(at.disjunct);
                continue;
            }
            CrashPoint point = new CrashPoint(at.kind(), Set.copyOf(followUps));
            followUps.clear();
            if (rarest == null || count(point) < count(rarest)) {
                rarest = point;
                server = at.actor();
            }
            if (at.disjunct.receiver() == null) {
                break;
            }
        }
        if (rarest == null || random.nextInt(FEW_RESTARTS + count(rarest)) >= FEW_RESTARTS) {
            return null;
        }
        restarts.merge(rarest, 1, Integer::sum);
        return server;
    }

    private int count(CrashPoint point) {
        return restarts.getOrDefault(point, 0);
    }
}
