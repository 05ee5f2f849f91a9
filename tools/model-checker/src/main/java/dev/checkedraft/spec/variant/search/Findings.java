package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Evaluates the properties after each step of a search, and keeps the first run for each kind of failure. Only a violated
 * safety property ends the search at once. After a failed lemma or an evaluation error, the search goes on to look for one.
 */
final class Findings {
    /** Evaluation errors are slow, so this many end the search. The first does not, since an unsafe step may be its cause. */
    private static final int MOST_ERRORS = 1000;

    /** The violated properties and lemmas, in the order of their discovery. */
    final Map<Property, Run> violated = new LinkedHashMap<>();

    /** The names of the properties and other parts of the spec that were not checked, each with the reason. */
    final Map<String, String> unchecked = new LinkedHashMap<>();

    /** The first run whose last step cannot be evaluated. */
    @Nullable
    Run invalid;

    private final List<Property> properties;
    private final Map<Property, Integer> errors = new HashMap<>();
    private int invalidSteps;
    private boolean isUnsafe;

    Findings(List<Property> properties) {
        this.properties = properties;
    }

    /** Whether the search should stop. */
    boolean isFinal() {
        return isUnsafe || invalidSteps >= MOST_ERRORS;
    }

    /** Checks the last step of a run, and returns the properties that fail. A lemma that has failed before is always checked. */
    List<Property> check(Run run, boolean isThorough) {
        noteErrors(run);
        return failing(run, property -> property.isDue(run, isThorough || violated.containsKey(property)));
    }

    /** Checks the last step of a run without the lemmas, and returns whether the run can be extended. */
    boolean checkSafety(Run run) {
        noteErrors(run);
        failing(run, property -> property.isDue(run, false));
        return run.canContinue();
    }

    private void noteErrors(Run run) {
        if (run.error().isPresent()) {
            invalid = invalid == null ? run : invalid;
            invalidSteps++;
        }
        checkHistory(run);
    }

    /** Notes if the history variables cannot record the last step of a run. */
    void checkHistory(Run run) {
        run.historyError().ifPresent(reason -> unchecked.putIfAbsent("HistoryNext", reason));
    }

    /** Returns the proof's lemmas that fail. They are slow, but expose a mistake long before it violates safety. */
    List<Property> checkProof(Run run, boolean isThorough) {
        return failing(run, lemma -> lemma.isSampled && hasValue(lemma) && (isThorough || violated.containsKey(lemma)));
    }

    private List<Property> failing(Run run, Predicate<Property> isDue) {
        List<Property> failed = new ArrayList<>();
        for (Property property : properties) {
            if (!isUnsafe && isDue.test(property) && violates(run, property)) {
                failed.add(property);
                violated.putIfAbsent(property, run);
                isUnsafe = !property.isLemma;
            }
        }
        return failed;
    }

    /** Bisects a run that violates a lemma, for a prefix whose last step breaks it. */
    Run onset(Run run, Property lemma) {
        List<Run> prefixes = run.prefixes();
        int holds = -1;
        int fails = run.length;
        while (fails - holds > 1) {
            int middle = (holds + fails) / 2;
            if (violates(prefixes.get(middle), lemma)) {
                fails = middle;
            } else {
                holds = middle;
            }
        }
        return prefixes.get(fails);
    }

    /** Whether the property could be evaluated in every state so far. */
    boolean hasValue(Property property) {
        return !errors.containsKey(property);
    }

    boolean violates(Run run, Property property) {
        // HistoryNext has no value if a commit index is beyond the log. Such a state still violates StateMachineSafety.
        boolean hasValues =
                run.error().isEmpty() && (run.historyError().isEmpty() || property.name.equals("StateMachineSafety"));
        try {
            return hasValues && errors.getOrDefault(property, 0) < MOST_ERRORS && !property.holds(run);
        } catch (RuntimeException | StackOverflowError e) {
            if (property.isGoal) {
                return true;
            } else if (!property.isSampled) {
                unchecked.putIfAbsent(property.name, LoadedSpec.reason(e));
            }
            errors.merge(property, 1, Integer::sum);
            return false;
        }
    }
}
