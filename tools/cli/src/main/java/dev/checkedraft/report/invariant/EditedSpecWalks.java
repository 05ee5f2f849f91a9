package dev.checkedraft.report.invariant;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.variant.FormulaWalks;
import dev.checkedraft.spec.variant.VariantCheck;
import dev.checkedraft.spec.variant.VariantVerdict;
import dev.checkedraft.spec.variant.WalkedSpec;
import dev.checkedraft.text.Plurals;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Tests formulas on random walks of an edited spec, which the core does not implement and no TLC model may describe. */
final class EditedSpecWalks {
    /** The steps before the proof attempt. They refute most false formulas sooner than the spec's proof is rechecked. */
    private static final int FIRST_STEPS = VariantCheck.STEPS / 5;

    private static final int ANY_SIZE = 0;

    /**
     * Most deep counterexamples need five servers, so that a new leader can be elected while the old one keeps a follower.
     * The walks of {@code hunt} look for safety violations, for which three usually suffice.
     */
    private static final int DEEP_SIZE = 5;

    private final Formulas formulas;
    private final FormulaAnswers answers;
    private final ProgressLine line;

    /** For each formula, the last search in which it did not fail, by the cluster size of the search. */
    private final Map<String, Map<Integer, VariantVerdict>> passed = new HashMap<>();

    /** The formulas that the walks cannot test, each with the report line that says why. */
    private final Map<String, String> abandoned = new HashMap<>();

    EditedSpecWalks(Formulas formulas, FormulaAnswers answers, ProgressLine line) {
        this.formulas = formulas;
        this.answers = answers;
        this.line = line;
        for (String name : formulas.names()) {
            if (!FormulaWalks.canCheck(formulas, name)) {
                abandoned.put(
                        name, "It was not tested on random walks, which lack termLog if there are membership changes.");
            }
        }
    }

    void walkFirst(List<String> names) {
        walk(names, ANY_SIZE, FIRST_STEPS);
    }

    /** Takes the walks of {@code raft check hunt}, and then as many steps with five servers. */
    void walkAll(List<String> names) {
        for (int servers : List.of(ANY_SIZE, DEEP_SIZE)) {
            VariantVerdict last = walk(names, servers, VariantCheck.STEPS);
            List<String> rest = open(names);
            if (last != null && last.steps() < VariantCheck.STEPS / 2 && rest.size() > 1) {
                // One costly formula may have used up the time limit of the walks.
                rest.forEach(name -> walk(List.of(name), servers, VariantCheck.STEPS));
            }
        }
    }

    /** The report lines about the walks, for a formula that they have not refuted. */
    List<String> summary(String name) {
        String why = abandoned.get(name);
        Collection<VariantVerdict> searches =
                passed.getOrDefault(name, Map.of()).values();
        if (why != null || searches.isEmpty()) {
            return why == null ? List.of() : List.of(why);
        }
        int steps = searches.stream().mapToInt(VariantVerdict::steps).sum();
        String note = String.format(Locale.ROOT, "No violation was found in %,d random steps of the spec.", steps);
        String model = (formulas.isOfMembers() ? WalkedSpec.MEMBERSHIP : WalkedSpec.RAFT).model;
        return searches.stream().anyMatch(search -> search.kind() == VariantVerdict.Kind.INVALID)
                ? List.of(note, "But some steps cannot be evaluated: run `raft check " + model + "` for details.")
                : List.of(note);
    }

    private List<String> open(List<String> names) {
        return names.stream()
                .filter(name ->
                        !abandoned.containsKey(name) && answers.unanswered().contains(name))
                .toList();
    }

    /**
     * Searches for all formulas at once. A search stops at its first failure, so it is repeated for the other formulas.
     *
     * @return the result of the search in which no formula failed; null if there was none
     */
    private @Nullable VariantVerdict walk(List<String> candidates, int servers, int steps) {
        for (List<String> names = open(candidates); !names.isEmpty(); names = open(names)) {
            VariantVerdict verdict;
            try {
                verdict = FormulaWalks.search(
                        formulas, names, servers, steps, made -> line.show("%,d random steps", made));
            } catch (IOException e) {
                String why = formulas.located(String.valueOf(e.getMessage()));
                // The spec's assumptions may exclude one cluster size, which is no reason to give up on the others.
                if (servers == ANY_SIZE) {
                    names.forEach(name -> abandoned.put(name, "It was not tested on random walks: " + why));
                }
                return null;
            }
            String failed = names.stream()
                    .filter(name -> FormulaWalks.goal(name).equals(verdict.property()))
                    .findFirst()
                    .orElse(null);
            if (failed == null) {
                names.forEach(name ->
                        passed.computeIfAbsent(name, _ -> new HashMap<>()).put(servers, verdict));
                return verdict;
            }
            report(failed, verdict);
        }
        return null;
    }

    private void report(String name, VariantVerdict verdict) {
        VariantVerdict.Failure failure = verdict.failure();
        Counterexample run = verdict.run();
        if (failure == null || run == null) {
            throw new IllegalStateException(name + " fails without a run");
        }
        FailingPart part = failure.part();
        if (part != null && part.isOfInfiniteSet()) {
            abandoned.put(name, "It was not tested on random walks, since TLC cannot evaluate " + part.text() + ".");
            return;
        }
        int steps = run.steps().size() - 1;
        List<String> details = new ArrayList<>(List.of("with " + failure.constants()));
        details.addAll(run.format().lines().toList());
        details.addAll(part == null ? List.of() : part.lines());
        if (part == null || part.isFalse()) {
            String by = steps == 0 ? "the initial state" : "a run of the spec, in " + Plurals.of(steps, "steps");
            answers.answer(
                    name, new FormulaAnswer(ExitCode.FAILED, answers.verdict(name, "refuted by " + by), details));
        } else {
            details.add(FormulaAdvice.forTlc(part));
            String where = formulas.located(part.place().toString()) + ": undefined "
                    + (steps == 0 ? "in the initial state" : "after this run");
            answers.answer(name, new FormulaAnswer(ExitCode.USAGE, answers.verdict(name, where), details));
        }
    }
}
