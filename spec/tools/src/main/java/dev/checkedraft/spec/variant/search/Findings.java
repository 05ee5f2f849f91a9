package dev.checkedraft.spec.variant.search;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Evaluates the properties at the end of each run, and keeps the first run for each kind of failure. */
final class Findings {
    /** Errors are slow. But they may follow from an unsafe step, so the first one does not end the search. */
    private static final int MOST_ERRORS = 1000;

    /** The violated properties and lemmas, in the order of their discovery. */
    final Map<Property, Run> violated = new LinkedHashMap<>();

    /** What cannot be evaluated, and why. */
    final Map<String, String> unchecked;

    /** The first run whose last step cannot be evaluated. */
    @Nullable
    Run invalid;

    private final List<Property> properties;
    private final Map<Property, Integer> errors = new HashMap<>();
    private int invalidSteps;
    private boolean isUnsafe;

    Findings(Theorems theorems) {
        properties = theorems.properties;
        unchecked = theorems.unchecked;
    }

    boolean isFinal() {
        return isUnsafe || invalidSteps >= MOST_ERRORS;
    }

    void check(Run run, boolean isThorough) {
        String historyError = run.historyError;
        if (run.error != null) {
            invalid = invalid == null ? run : invalid;
            invalidSteps++;
        } else if (historyError != null) {
            unchecked.putIfAbsent("HistoryNext", historyError);
        }
        for (Property property : properties) {
            if (!isUnsafe
                    && property.isDue(run, isThorough)
                    && !violated.containsKey(property)
                    && violates(run, property)) {
                violated.put(property, run);
                isUnsafe = !property.isLemma;
            }
        }
    }

    /** Checks the proof's lemmas, until one fails. They are slow, but expose a mistake long before it does harm. */
    void checkProof(Run run) {
        for (Property lemma : properties) {
            if (lemma.isSampled && violated.isEmpty() && !errors.containsKey(lemma) && violates(run, lemma)) {
                violated.put(lemma, run);
            }
        }
    }

    boolean hasValue(Property property) {
        return !errors.containsKey(property);
    }

    boolean violates(Run run, Property property) {
        // The history cannot record a commit index beyond the log, which violates StateMachineSafety whatever it holds.
        boolean hasValues =
                run.error == null && (run.historyError == null || property.name.equals("StateMachineSafety"));
        try {
            return hasValues && errors.getOrDefault(property, 0) < MOST_ERRORS && !property.holds(run);
        } catch (RuntimeException | StackOverflowError e) {
            if (!property.isSampled) {
                unchecked.putIfAbsent(property.name, LoadedSpec.reason(e));
            }
            errors.merge(property, 1, Integer::sum);
            return false;
        }
    }
}
