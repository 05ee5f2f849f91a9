package dev.checkedraft.report.invariant;

import dev.checkedraft.invariant.ModelSchedule;
import dev.checkedraft.invariant.RunSearch;
import dev.checkedraft.invariant.RunSearch.FailingRun;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.sim.RunOutcome;
import dev.checkedraft.spec.invariant.FormulaModel;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.proof.Diagnosis;
import dev.checkedraft.spec.proof.InductionFailure;
import dev.checkedraft.spec.proof.invariant.FormulaProof;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.text.Plurals;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.validate.TraceValidator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Proves or refutes a user's formulas, trying the cheapest method first: a few random runs, the prover, more runs, the
 * prover's retries, the remaining runs, TLC, and finally a search for a counterexample to induction. Each method gets only
 * the formulas that have no answer yet. On an edited spec, {@link EditedSpecWalks} follow the first and the last runs.
 * Every formula gets as much effort as it would alone, and its proof may also use the
 * other formulas.
 */
public final class InvariantSearch {
    private final Formulas formulas;
    private final @Nullable Integer runCount;
    private final Substitutes substitutes;
    private final boolean isBuiltIn;
    private final RunSearch core;
    private final ProgressLine line = new ProgressLine();
    private final FormulaAnswers answers;
    private final EditedSpecWalks walks;

    /** Whether the spec's actions may differ from those of the core, so that the spec itself is searched by random walks. */
    private final boolean needsWalks;

    private final Map<String, FormulaRuns> runs = new HashMap<>();

    private record Attempt(String name, FormulaProof proof) {}

    private final Map<Attempt, Diagnosis.Finding> counterexamples = new HashMap<>();

    /** For each formula, the report lines about its TLC check, which found no counterexample. */
    private final Map<String, List<String>> tlcNotes = new HashMap<>();

    /**
     * Creates the search.
     *
     * @param runs the number of random runs; null for as many as the budget allows
     * @param isBuiltIn false for the specs of {@code --spec}, whose proofs are always checked, and which have no core
     * @param listener gets each answer as soon as it is known
     * @throws IllegalArgumentException if a formula names a server or a value
     */
    public InvariantSearch(
            Formulas formulas, @Nullable Integer runs, boolean isBuiltIn, Consumer<FormulaAnswer> listener)
            throws IOException {
        this.formulas = formulas;
        this.runCount = isBuiltIn ? runs : Integer.valueOf(0);
        this.isBuiltIn = isBuiltIn;
        this.substitutes = Substitutes.of(formulas.files());
        boolean isEdited = !isBuiltIn || !substitutes.isValid(formulas.spec() + "-proof");
        this.answers = new FormulaAnswers(formulas, isEdited, line, listener);
        this.walks = new EditedSpecWalks(formulas, answers, line);
        this.needsWalks =
                !isBuiltIn || !substitutes.isValid(formulas.isOfMembers() ? "membership-actions" : "raft-actions");
        this.core = new RunSearch(formulas);
    }

    /** The answers, in the order of the formulas. */
    public List<FormulaAnswer> answers() throws IOException, InterruptedException {
        run(FormulaRuns::runFirst);
        walks.walkFirst(walkable());
        Map<String, FormulaProof> alone = new HashMap<>(answers.proveEachAlone(0, this::premisesNeverMet));
        answers.proveTogether(0, this::premisesNeverMet);
        List<String> tried = answers.unanswered();
        run(FormulaRuns::runMore);
        int retries = answers.retries();
        for (int retry = 1; retry <= retries; retry++) {
            alone.putAll(answers.proveEachAlone(retry, this::premisesNeverMet));
            answers.proveTogether(retry, this::premisesNeverMet);
        }
        run(FormulaRuns::runRemaining);
        walks.walkAll(walkable());
        checkModels();
        for (String name : evaluable()) {
            refuteFromInitialState(name, alone.get(name));
        }
        // If some formulas were refuted, prove again: no proof or counterexample to induction may assume them.
        for (int retry = 0; retry <= retries && tried.stream().anyMatch(answers::isWrong); retry++) {
            answers.proveTogether(retry, this::premisesNeverMet);
        }
        for (String name : answers.unanswered()) {
            answers.answer(name, finalAnswer(name));
        }
        return answers.all();
    }

    private List<String> premisesNeverMet(String name) {
        return runs(name).premisesNeverMet();
    }

    private FormulaRuns runs(String name) {
        return runs.computeIfAbsent(name, first -> new FormulaRuns(core, name, 0, runCount, this::isRunOfSpec, line));
    }

    /** Whether trace validation shows that a run of the core is a behavior of the spec. After an edit, it may not be. */
    private boolean isRunOfSpec(FailingRun run) {
        List<TraceEvent> events = new ArrayList<>();
        RunOutcome.of(run.schedule(), events::add);
        try {
            TraceHeader header = run.schedule().setup().traceHeader(Map.of());
            TraceValidator validator =
                    TraceValidator.ofSteps(header, ValidatorOptions.DEFAULT, "trace", SpecEvaluator.of(header));
            return substitutes.isValid("initial-state") && events.stream().allMatch(validator::feed);
        } catch (NotEvaluated | UncheckedIOException e) {
            return false;
        }
    }

    private List<String> evaluable() {
        return answers.unanswered().stream()
                .filter(name -> runs(name).failing() == null)
                .toList();
    }

    private List<String> walkable() {
        return needsWalks ? evaluable() : List.of();
    }

    // ----------------------------------------------------------------------------------------------------------
    // refuting

    /** Runs one stage of random runs. A formula that fails on an infinite set, such as Nat, is left to the prover. */
    private void run(Consumer<FormulaRuns> stage) {
        for (String name : evaluable()) {
            stage.accept(runs(name));
            FailingRun failing = runs(name).failing();
            if (failing != null && failing.failure().isFalse()) {
                answers.answer(name, refuted(failing));
            } else if (failing != null && !failing.failure().isOfInfiniteSet()) {
                answers.answer(name, withoutValue(failing));
            }
        }
    }

    private FormulaAnswer refuted(FailingRun run) {
        int steps = run.schedule().size();
        String servers = Plurals.of(run.schedule().setup().nodes(), "servers");
        List<String> details = new ArrayList<>(run.lines());
        if (steps > 0) {
            details.addAll(List.of("", "the schedule:"));
            run.schedule().text().lines().forEach(text -> details.add("  " + text));
        }
        String by =
                steps == 0 ? "the initial state of " : "a run of the core, in " + Plurals.of(steps, "steps") + " with ";
        return new FormulaAnswer(
                ExitCode.FAILED, answers.verdict(run.formula(), "refuted by " + by + servers), details, run.schedule());
    }

    private void refuteFromInitialState(String name, @Nullable FormulaProof proof) throws IOException {
        if (proof != null
                && proof.unsupported(name) == null
                && !proof.open(name).isEmpty()) {
            InductionFailure state = counterexample(name, proof).counterexample();
            if (state != null && state.refutes()) {
                answers.answer(name, refuted(name, state));
            }
        }
    }

    private Diagnosis.Finding counterexample(String name, FormulaProof proof) throws IOException {
        Diagnosis.Finding finding = counterexamples.get(new Attempt(name, proof));
        if (finding == null) {
            line.show("%s: looking for a counterexample to induction", name);
            finding = proof.counterexample(name);
            counterexamples.put(new Attempt(name, proof), finding);
        }
        return finding;
    }

    private FormulaAnswer refuted(String name, InductionFailure state) {
        String where = state.step() == null ? "the initial state" : "one step from the initial state";
        return new FormulaAnswer(ExitCode.FAILED, answers.verdict(name, "refuted by TLC, in " + where), state.lines());
    }

    private void checkModels() throws IOException, InterruptedException {
        Map<FormulaModel, List<String>> byModel = new LinkedHashMap<>();
        for (String name : evaluable()) {
            FormulaModel model = FormulaModel.of(formulas, name, substitutes);
            if (model != null) {
                byModel.computeIfAbsent(model, first -> new ArrayList<>()).add(name);
            }
        }
        for (Map.Entry<FormulaModel, List<String>> group : byModel.entrySet()) {
            checkModel(group.getKey(), group.getValue());
        }
    }

    /** Checks formulas with TLC. TLC stops at the first violation, so it is run again for the other formulas. */
    private void checkModel(FormulaModel model, List<String> names) throws IOException, InterruptedException {
        line.show("TLC: %s", model.bounds());
        CheckResult result = model.check(formulas, names);
        Counterexample run = result.counterexample();
        if (result.outcome() instanceof CheckOutcome.Violation violation && run != null) {
            List<String> rest = new ArrayList<>();
            for (String name : names) {
                if (FormulaModel.invariant(name).equals(violation.property())) {
                    answers.answer(name, refuted(name, run));
                } else {
                    rest.add(name);
                }
            }
            if (!rest.isEmpty() && rest.size() < names.size()) {
                checkModel(model, rest);
            }
        } else if (!(result.outcome() instanceof CheckOutcome.Ok) && names.size() > 1) {
            // One formula may have caused the error or used up the time limit, so check each formula alone.
            for (String name : names) {
                checkModel(model, List.of(name));
            }
        } else {
            String note = describe(model, result);
            names.forEach(name -> tlcNotes.put(name, List.of(note)));
        }
    }

    private String describe(FormulaModel model, CheckResult result) {
        return switch (result.outcome()) {
            case CheckOutcome.Undecided undecided when !undecided.isOutOfTime() -> undecided.reason() + ".";
            case CheckOutcome.Failure failure -> "TLC cannot check it: " + formulas.located(failure.message());
            case CheckOutcome.Ok _ ->
                String.format(
                        Locale.ROOT, "It holds in all %,d states with %s (TLC).", result.distinct(), model.bounds());
            default ->
                String.format(
                        Locale.ROOT,
                        "It holds in the %,d states that TLC explored before its time limit.",
                        result.distinct());
        };
    }

    private FormulaAnswer refuted(String name, Counterexample run) {
        boolean mayBeOfCore = isBuiltIn && !formulas.isOfMembers();
        FailingRun ofCore = mayBeOfCore ? core.shortest(ModelSchedule.of(run).schedule(), name) : null;
        if (ofCore != null && ofCore.failure().isFalse() && isRunOfSpec(ofCore)) {
            return refuted(ofCore);
        }
        return new FormulaAnswer(
                ExitCode.FAILED,
                answers.verdict(
                        name, "refuted by TLC, in " + Plurals.of(run.steps().size() - 1, "steps") + " of the spec"),
                run.format().lines().toList());
    }

    // -----------------------------------------------------------------------------------------------------------
    // neither

    private FormulaAnswer finalAnswer(String name) throws IOException {
        FailingRun noValue = runs(name).failing();
        if (noValue != null) {
            return withoutValue(noValue);
        }
        List<String> details = new ArrayList<>(runs(name).summary());
        details.addAll(walks.summary(name));
        details.addAll(tlcNotes.getOrDefault(name, List.of()));
        FormulaProof proof = answers.stuck(name);
        if (proof != null) {
            Diagnosis.Finding finding = counterexample(name, proof);
            InductionFailure state = finding.counterexample();
            if (state != null && state.refutes()) {
                return refuted(name, state);
            }
            details.addAll(whyUnproved(name, proof.open(name).get(0), finding));
        }
        return answers.undecided(name, details);
    }

    private FormulaAnswer withoutValue(FailingRun run) {
        List<String> details = new ArrayList<>(run.lines());
        details.add(FormulaAdvice.forTlc(run.failure()));
        String where = run.schedule().size() == 0 ? "in the initial state" : "after this run";
        return new FormulaAnswer(
                ExitCode.USAGE,
                answers.verdict(
                        run.formula(), formulas.located(run.failure().place().toString()) + ": undefined " + where),
                details);
    }

    private List<String> whyUnproved(String name, String action, Diagnosis.Finding finding) {
        List<String> lines = new ArrayList<>();
        InductionFailure state = finding.counterexample();
        if (state == null) {
            lines.add("Could not prove that " + action + " preserves it.");
            lines.addAll(FormulaAdvice.withoutCounterexample(finding));
            lines.add(FormulaAdvice.whatToTry(
                    isBuiltIn && !runs(name).failsOnlyInCore(), runs(name).made()));
            return lines;
        }
        lines.addAll(List.of(
                "Counterexample to induction: the formula and all proved Raft invariants hold in the"
                        + " state below, but the formula is false one step later.",
                "TLC confirms this. If that state is unreachable, add an invariant that excludes it."
                        + " Otherwise, a longer run violates the formula.",
                ""));
        lines.addAll(state.lines());
        return lines;
    }
}
