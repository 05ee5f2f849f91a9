package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Delivers delayed and duplicated messages. A server ignores most old messages, so this class prefers a message whose
 * {@link Situation} has rarely been tried.
 */
final class LateMessages {
    private static final int ATTEMPTS = 3;

    /** A delivery that changes no server counts as this many tries. */
    private static final int IGNORED = 8;

    /** Until a situation has had this many tries, a walk also keeps a delivery that only sends a response. */
    private static final int FEW_TRIES = 3 * IGNORED;

    private final Map<Situation, Integer> tries = new HashMap<>();
    private final Set<Situation> effective = new HashSet<>();

    /** Whether a message in this situation has changed a server. */
    boolean hadEffect(Situation situation) {
        return effective.contains(situation);
    }

    /** The run after the delivery of a message of any age, usually one that changes a server; null if none is found. */
    @Nullable
    Run deliver(Run run, Function<Envelope, @Nullable Run> delivery, Predicate<Run> changesServers, Random random) {
        Map<Situation, List<Envelope>> messages = new LinkedHashMap<>();
        for (Envelope message : run.allSent()) {
            messages.computeIfAbsent(Situation.of(message, run.outline()), first -> new ArrayList<>())
                    .add(message);
        }
        List<Situation> rarest = new ArrayList<>(messages.keySet());
        rarest.sort(Comparator.comparingInt(situation -> tries.getOrDefault(situation, 0)));
        for (Situation situation : rarest.subList(0, Math.min(ATTEMPTS, rarest.size()))) {
            Run longer = delivery.apply(Draws.any(messages.getOrDefault(situation, List.of()), random));
            boolean hasEffect = longer != null && (changesServers.test(longer) || !longer.canContinue());
            int count = tries.getOrDefault(situation, 0) + (hasEffect ? 1 : IGNORED);
            tries.put(situation, count);
            if (hasEffect) {
                effective.add(situation);
            }
            if (hasEffect || (longer != null && count <= FEW_TRIES)) {
                return longer;
            }
        }
        return null;
    }
}
