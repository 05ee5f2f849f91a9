package dev.checkedraft.report.invariant;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.invariant.FormulaProof;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.spec.walk.Violation;
import dev.checkedraft.spec.walk.WalkModel;
import dev.checkedraft.spec.walk.WalkSearch;
import dev.checkedraft.text.Plurals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Proves or refutes formulas about Cluster.tla, cheapest method first: a few random walks, the prover, more walks. */
public final class ClusterSearch {
    private static final int FIRST_WALKS = 120;
    private static final int ALL_WALKS = 4000;

    private final Formulas formulas;
    private final int walkCount;
    private final boolean isEdited;
    private final WalkModel model;
    private final FormulaAnswers answers;
    private final ProgressLine line = new ProgressLine();
    private final Map<String, WalkSearch> searches = new HashMap<>();

    /** For each formula that TLC cannot evaluate because of an infinite set, the subformula with that set. */
    private final Map<String, FailingPart> untested = new HashMap<>();

    /**
     * Creates the search.
     *
     * @param walks the number of walks for each formula; null for the default
     * @param listener gets each answer as soon as it is known
     */
    public ClusterSearch(Formulas formulas, @Nullable Integer walks, Consumer<FormulaAnswer> listener)
            throws IOException {
        Path folder = formulas.files().root();
        this.formulas = formulas;
        this.walkCount = walks == null ? ALL_WALKS : walks;
        this.isEdited = !Substitutes.of(formulas.files()).isValid("Cluster-proof");
        this.answers = new FormulaAnswers(formulas, isEdited, line, listener);
        this.model = WalkModel.load(folder, Formulas.MODULE, formulas.constants(), formulas.names());
    }

    /** The answers, in the order of the formulas. */
    public List<FormulaAnswer> answers() throws IOException, InterruptedException {
        // Rechecking the proof of an edited spec takes longer than all walks, so in that case do all walks first.
        walk(isEdited ? walkCount : Math.min(FIRST_WALKS, walkCount));
        answers.proveEachAlone(0, this::premisesNeverMet);
        walk(walkCount);
        answers.proveTogether(0, this::premisesNeverMet);
        for (String name : answers.unanswered()) {
            List<String> details = new ArrayList<>(summary(name));
            FormulaProof proof = answers.stuck(name);
            if (proof != null) {
                details.addAll(whereStuck(name, proof));
            }
            answers.answer(name, answers.undecided(name, details));
        }
        return answers.all();
    }

    private WalkSearch search(String name) {
        return searches.computeIfAbsent(name, first -> new WalkSearch(model, formulas.formula(name)));
    }

    private void walk(int count) {
        for (String name : answers.unanswered()) {
            line.show("%s: random walks", name);
            Violation found = untested.containsKey(name) ? null : search(name).search(count);
            if (found != null && found.part().isOfInfiniteSet()) {
                untested.put(name, found.part());
            } else if (found != null) {
                answers.answer(name, answer(name, found));
            }
        }
    }

    private FormulaAnswer answer(String name, Violation found) {
        String size = Plurals.of(found.steps(), "steps") + " with " + Plurals.of(found.servers(), "servers");
        if (found.part().isFalse()) {
            List<String> lines = new ArrayList<>(formulas.definition(name));
            lines.add("");
            lines.addAll(found.lines());
            return new FormulaAnswer(ExitCode.FAILED, answers.verdict(name, "refuted in " + size), lines);
        }
        return new FormulaAnswer(
                ExitCode.USAGE,
                answers.verdict(name, formulas.located(found.part().place().toString()) + ": undefined after " + size),
                Lists.join(found.lines(), List.of(FormulaAdvice.forTlc(found.part()))));
    }

    private List<String> premisesNeverMet(String name) {
        String where = " in " + Plurals.of(search(name).made(), "random walks");
        return untested.containsKey(name)
                ? List.of()
                : search(name).premisesNeverMet().stream()
                        .map(premise -> "but " + premise.neverMet() + where + ": the formula may be vacuously true")
                        .toList();
    }

    private List<String> summary(String name) {
        FailingPart part = untested.get(name);
        if (part != null) {
            return List.of(
                    "It was not tested, since TLC cannot evaluate " + part.text() + ".",
                    "Use a finite set or a single number, such as HasLease(i, 0).");
        }
        WalkSearch search = search(name);
        List<String> lines =
                new ArrayList<>(List.of("No violation was found in " + Plurals.of(search.made(), "random walks")
                        + " with up to 5 servers, using " + WalkModel.NUMBERS + " in place of Nat in \\A."));
        lines.addAll(premisesNeverMet(name));
        if (search.made() > 0 && !search.actionsNeverTaken().isEmpty()) {
            lines.add("No walk executed " + String.join(", ", search.actionsNeverTaken()) + ".");
        }
        return Collections.unmodifiableList(lines);
    }

    private List<String> whereStuck(String name, FormulaProof proof) {
        line.show("%s: trying each action", name);
        List<String> lines = new ArrayList<>(List.of(
                "The inductive step could not be proved for these actions. All others preserve" + " the formula."));
        for (Obligation open : proof.openSteps(name)) {
            lines.add("  " + open.action()
                    + (open.qualifiers().isEmpty() ? "" : ", where " + String.join(" and ", open.qualifiers())));
        }
        List<String> facts = proof.relatedFacts(name);
        if (!facts.isEmpty()) {
            lines.add("These proved invariants are not sufficient: " + String.join(", ", facts) + ".");
        }
        lines.add("It may be false: raise --runs to search further. If it is true, try its conjuncts as separate"
                + " formulas, to find the one that is stuck.");
        return lines;
    }
}
