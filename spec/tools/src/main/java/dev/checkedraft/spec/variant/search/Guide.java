package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.Value;

/**
 * Chooses the steps of one walk, without knowing any action by name. It usually delivers the newest message, because
 * uniformly random steps rarely finish an election or a commit. Each walk has its own loss rate and action weights.
 */
final class Guide {
    private static final int ATTEMPTS = 16;

    private final Stepper stepper;
    private final Random random;

    /** Each disjunct occurs as often as its weight says. */
    private final List<Disjunct> weighted = new ArrayList<>();

    private final List<Disjunct> receivers;
    private final List<Value> pending = new ArrayList<>();
    private final double eagerness;
    private final double loss;

    Guide(Stepper stepper, List<Disjunct> disjuncts, Random random) {
        this.stepper = stepper;
        this.random = random;
        for (Disjunct disjunct : disjuncts) {
            weighted.addAll(Collections.nCopies((int) Draws.oneOf(random, 1, 4, 16), disjunct));
        }
        // A disjunction that one step reaches twice may need a different branch each time.
        weighted.add(Disjunct.WHOLE);
        receivers = new ArrayList<>(disjuncts.stream().filter(one -> one.receiver() != null).toList());
        eagerness = Draws.oneOf(random, 0.5, 0.8, 0.95, 1);
        loss = Draws.oneOf(random, 0, 0.1, 0.3);
    }

    /** The run with one more step; null if none is found. */
    @Nullable Run extend(Run run) {
        List<Value> sent = new ArrayList<>(run.sent);
        Collections.shuffle(sent, random);
        sent.removeIf(message -> random.nextDouble() < (run.sent.size() > 1 ? loss : loss / 3));
        pending.addAll(sent);
        Run longer = null;
        if (!pending.isEmpty() && random.nextDouble() < eagerness) {
            Value newest = pending.remove(pending.size() - 1);
            Collections.shuffle(receivers, random);
            for (int k = 0; k < receivers.size() && longer == null; k++) {
                longer = stepper.step(run, new Move(receivers.get(k), newest, List.of()));
            }
        }
        for (int k = 0; k < ATTEMPTS && longer == null; k++) {
            Disjunct disjunct = Draws.any(weighted, random);
            Value message = disjunct.receiver() != null && random.nextBoolean() ? recent(run) : null;
            longer = stepper.step(run, new Move(disjunct, message, List.of()));
        }
        return longer;
    }

    /** A message of the last few steps, whether or not it was delivered. */
    private @Nullable Value recent(Run run) {
        for (Run at = run; at != null; at = at.parent) {
            if (!at.sent.isEmpty() && random.nextInt(4) == 0) {
                return Draws.any(at.sent, random);
            }
        }
        return null;
    }
}
