package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.Value;

/**
 * The corpus of runs that later walks continue, for one cluster size. A violation needs several unlikely steps in a row, so
 * a walk that gets part of the way saves its progress here, as in coverage-guided fuzzing.
 *
 * <p>The archive keeps one run for each {@linkplain Outline#shape shape} of the logs, each {@link Situation} of a message,
 * each kind of step, each shape in which a lemma fails, and each shape in which a restart {@linkplain Losses loses} state.
 */
final class Archive {
    /** The log lengths whose shapes are kept, each repeated by its share of the walks. Short logs have far fewer shapes. */
    private static final List<Integer> LENGTHS = List.of(1, 1, 2, 2, 2, 2, 2, 2, 3, 3, 3, 4, 5);

    /** How many extra walks continue from a shape in which a committed entry is at risk. */
    private static final int EXTRA_WALKS = 30;

    /** The key of a pool of situations. It separates the few messages that can still change a server from the many others. */
    private record Kind(int ofMessage, boolean hasEffect) {}

    final LateMessages lateMessages = new LateMessages();
    final CrashPoints crashPoints = new CrashPoints();

    private final Map<Integer, Pool> shapesByLength = new HashMap<>();
    private final Map<Kind, Pool> situationsByKind = new LinkedHashMap<>();
    private final Map<Run.Kind, Pool> stepsByEffect = new LinkedHashMap<>();
    private final Map<Property, Pool> failuresByLemma = new LinkedHashMap<>();

    /**
     * The lemmas that failed after a restart {@linkplain WalkNotes#hasLostWork lost work}. A safe variant has many such
     * failures, such as a term that goes back before it was persisted. They must not crowd out the other failures.
     */
    private final Map<Property, Pool> failuresAfterLoss = new LinkedHashMap<>();

    private final Losses losses = new Losses();
    private final Map<Losses.Loss, Pool> restartsByLoss = new LinkedHashMap<>();
    private final List<Run> atRisk = new ArrayList<>();

    void add(Run run) {
        addShape(run);
        addSituations(run);
        addStep(run);
    }

    private void addShape(Run run) {
        Outline outline = run.outline();
        if (!outline.hasSameLogs(run.outlineBefore()) && LENGTHS.contains(outline.longestLog())) {
            boolean isNew = pool(shapesByLength, outline.longestLog()).add(shape(run), run);
            if (isNew && outline.isAtRisk()) {
                atRisk.addAll(Collections.nCopies(EXTRA_WALKS, run));
            }
        }
    }

    /** Adds the situation of each message that the last step sent, or whose situation the last step changed. */
    private void addSituations(Run run) {
        for (Envelope message : run.sent) {
            addSituation(Situation.of(message, run.outline()), run);
        }
        List<Value> changed = run.outline().differingFrom(run.outlineBefore());
        if (run.parent == null || changed.isEmpty()) {
            return;
        }
        for (Envelope message : run.parent.allSent()) {
            if (!message.involvesAny(changed)) {
                continue;
            }
            Situation situation = Situation.of(message, run.outline());
            if (!situation.equals(Situation.of(message, run.outlineBefore()))) {
                addSituation(situation, run);
            }
        }
    }

    private void addSituation(Situation situation, Run run) {
        Kind kind = new Kind(situation.kind(), lateMessages.hadEffect(situation));
        pool(situationsByKind, kind).add(situation, run);
    }

    /** Adds the run under the {@linkplain Run#kind kind} of its last step, and the classes of that step's parameters. */
    private void addStep(Run run) {
        List<Object> parameters = run.step.choices.stream()
                .map(choice -> classify(choice.value(), run.outlineBefore()))
                .toList();
        pool(stepsByEffect, run.kind()).add(parameters, run);
    }

    private static Object classify(Value parameter, Outline outline) {
        if (parameter instanceof RecordValue message) {
            return Situation.of(Envelope.of(message), outline);
        }
        Outline.Server server = outline.server(parameter);
        return List.of(server.role(), server.isBehind());
    }

    void addFailure(Property lemma, Run run) {
        if (run.outline().longestLog() <= Collections.max(LENGTHS)) {
            List<String> election = run.notes.idle().isEmpty()
                    ? List.of()
                    : run.outline().election(server -> server.role() + server.inUse());
            pool(run.notes.hasLostWork() ? failuresAfterLoss : failuresByLemma, lemma)
                    .add(List.of(shape(run), election), run);
        }
    }

    /** Adds a run whose last step restarts a server, under each of its losses. Returns whether there are any. */
    boolean addRestart(Run run, Value server) {
        Set<Losses.Loss> lost = losses.of(run, server);
        if (lost.isEmpty()) {
            return false;
        }
        Outline.Server state = run.outline().server(server);
        List<Object> key = List.of(
                shape(run),
                run.outline().election(Outline.Server::role),
                state.log().size(),
                state.isBehind(),
                run.notes.reportedLosses());
        for (Losses.Loss loss : lost) {
            pool(restartsByLoss, loss).add(key, run);
            if (loss instanceof Losses.Reported reported) {
                run.notes.addLoss(reported);
            }
        }
        return true;
    }

    /** Whether a restart has lost persistent state. */
    boolean hasLosses() {
        return !restartsByLoss.isEmpty();
    }

    private static List<Object> shape(Run run) {
        return List.of(run.outline().shape(), run.setting);
    }

    private static <K> Pool pool(Map<K, Pool> pools, K key) {
        return pools.computeIfAbsent(key, first -> new Pool());
    }

    /** A run to continue; null if there is none yet. */
    @Nullable
    Run pick(Random random) {
        if (!atRisk.isEmpty() && random.nextInt(3) == 0) {
            return atRisk.removeLast();
        } else if (hasLosses() && random.nextInt(3) == 0) {
            return pickRare(restartsByLoss.values(), random);
        } else if (!failuresByLemma.isEmpty() && random.nextInt(4) == 0) {
            return pickRare(failuresByLemma.values(), random);
        } else if (!failuresAfterLoss.isEmpty() && random.nextInt(8) == 0) {
            return pickRare(failuresAfterLoss.values(), random);
        } else if (random.nextInt(3) == 0) {
            Pool shapes = shapesByLength.get(Draws.any(LENGTHS, random));
            return shapes == null ? null : shapes.pick(random);
        }
        return pickRare(random.nextInt(3) == 0 ? stepsByEffect.values() : situationsByKind.values(), random);
    }

    /** Picks a run from one of the pools, preferring a pool to which the walks rarely offer a run. */
    private static @Nullable Run pickRare(Collection<Pool> pools, Random random) {
        return pools.isEmpty()
                ? null
                : Draws.cheapest(List.copyOf(pools), 2, Pool::offers, random).pick(random);
    }
}
