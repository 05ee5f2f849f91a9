package dev.checkedraft.spec.variant.search;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Predicate;
import tlc2.value.impl.Value;

/** Shrinks a failing run by leaving out steps and replaying the rest. */
final class Shrinker {
    private Shrinker() {}

    static Run shrink(Run failing, Stepper stepper, Predicate<Run> fails) {
        // Lemmas are not checked after every step, so a prefix of the run may already fail.
        Run best = failing.prefixes().stream().filter(fails).findFirst().orElse(failing);
        int before;
        do {
            before = best.length;
            for (int width : new int[] {8, 4, 3, 2, 1}) {
                for (int kept = best.length - width - 1; kept >= 0; kept = Math.min(kept, best.length - width) - 1) {
                    best = without(best, kept, width, stepper, fails);
                }
            }
        } while (best.length < before);
        return best;
    }

    /** Drops {@code width} steps after the first {@code kept}. Returns the shorter run if it fails, or else the original. */
    private static Run without(Run run, int kept, int width, Stepper stepper, Predicate<Run> fails) {
        List<Run> prefixes = run.prefixes();
        // A replayed step may send other messages, which are then received in place of the old ones.
        IdentityHashMap<Value, Value> replaced = new IdentityHashMap<>();
        Run at = prefixes.get(kept);
        for (Run old : prefixes.subList(kept + width + 1, prefixes.size())) {
            List<Solver.Choice> choices = old.step.choices.stream()
                    .map(one -> new Solver.Choice(one.site(), replaced.getOrDefault(one.value(), one.value())))
                    .toList();
            Run next = stepper.step(at, new Move(old.disjunct, null, List.of(), choices));
            if (next != null && fails.test(next)) {
                return next;
            } else if (next != null && next.canContinue()) {
                for (Envelope message : old.sent) {
                    next.sent.stream()
                            .filter(other -> receiver(other).equals(receiver(message)))
                            .forEach(other -> replaced.put(message.message(), other.message()));
                }
                at = next;
            }
        }
        return run;
    }

    private static String receiver(Envelope message) {
        return String.valueOf(message.to());
    }
}
