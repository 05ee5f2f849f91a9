package dev.checkedraft.report.invariant;

import dev.checkedraft.invariant.ModelSchedule;
import dev.checkedraft.invariant.RunSearch;
import dev.checkedraft.invariant.RunSearch.Extent;
import dev.checkedraft.invariant.RunSearch.FailingRun;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.spec.invariant.FormulaModel;
import dev.checkedraft.spec.invariant.FormulaProof;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.invariant.Literal;
import dev.checkedraft.spec.proof.Diagnosis;
import dev.checkedraft.spec.proof.InductionFailure;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.text.Plurals;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Decides formulas by the cheapest means first: a few random runs, the prover, more runs, TLC, and at last the search for
 * a counterexample to induction. Each gets only the formulas that have no answer yet.
 */
public final class InvariantSearch {
    /** The runs before the proof. They refute most false formulas, on which the prover would spend longer. */
    private static final int FIRST_RUNS = 200;

    /** After the first runs, one in so many has all faults. The others go through more terms, and refute more. */
    private static final int ONE_IN = 8;

    /** The processor time for random runs, unless their number is given. */
    private static final Duration FIRST_TIME = Duration.ofSeconds(3);

    private static final Duration RUN_TIME = Duration.ofSeconds(27);

    private final Formulas formulas;
    private final @Nullable Integer runs;
    private final boolean isEdited;
    private final RunSearch core;
    private final ProgressLine line = new ProgressLine();
    private final Map<String, FormulaAnswer> answers = new HashMap<>();

    /** The formulas that TLC cannot evaluate because of an infinite set, such as Nat. They may yet be proved. */
    private final Map<String, FailingRun> withoutValue = new HashMap<>();

    /** For each formula, where it was found to hold. */
    private final Map<String, List<String>> holds = new HashMap<>();

    /** For each formula, the number of runs that omit what it reads in some state. */
    private final Map<String, Integer> incomplete = new HashMap<>();

    /** The premises that the first runs have met. */
    private final Set<Place> met = new HashSet<>();

    private int runsMade;
    private Extent extent = Extent.NONE;

    /** Why nothing can be proved; null if the prover can be used. */
    private @Nullable String noProof;

    /**
     * @param runs the number of random runs; null for as many as there is time for
     * @param isEdited whether the specs may differ from those that are known to be proved
     * @throws IllegalArgumentException if a formula names a server or a value
     */
    public InvariantSearch(Formulas formulas, @Nullable Integer runs, boolean isEdited) throws IOException {
        if (!formulas.literals().isEmpty()) {
            Literal literal = formulas.literals().get(0);
            throw new IllegalArgumentException(formulas.located(literal.place().toString()) + ": the spec has no \""
                    + literal.string() + "\": its " + (literal.isServer() ? "servers" : "values")
                    + " have no names, except on a trace. Quantify over " + (literal.isServer() ? "Server" : "Value")
                    + ", or write " + (literal.isServer() ? "Nil" : "NoOp") + " without quotation marks");
        }
        this.formulas = formulas;
        this.runs = runs;
        this.isEdited = isEdited;
        this.core = new RunSearch(formulas);
    }

    /** The answers, in the order of the formulas. */
    public List<FormulaAnswer> answers() throws IOException, InterruptedException {
        run(FIRST_RUNS, FIRST_TIME);
        FormulaProof proof = prove();
        List<String> tried = unanswered();
        run(Integer.MAX_VALUE, RUN_TIME);
        checkModels();
        if (proof != null && !unanswered().isEmpty() && !unanswered().equals(tried)) {
            // A counterexample to induction must not depend on formulas that are false.
            proof = FormulaProof.of(
                    formulas,
                    formulas.names().stream().filter(name -> !isWrong(name)).toList());
        }
        for (String name : unanswered()) {
            line.show("%s: looking for a counterexample to induction", name);
            answers.put(name, undecided(name, proof));
        }
        line.clear();
        List<FormulaAnswer> inOrder = new ArrayList<>();
        for (String name : formulas.names()) {
            FormulaAnswer answer = answers.get(name);
            if (answer != null) {
                inOrder.add(answer);
            }
        }
        return inOrder;
    }

    private List<String> unanswered() {
        return formulas.names().stream()
                .filter(name -> !answers.containsKey(name))
                .toList();
    }

    private boolean isWrong(String name) {
        FormulaAnswer answer = answers.get(name);
        return answer != null && answer.exit() != ExitCode.OK;
    }

    private List<String> evaluable() {
        return unanswered().stream()
                .filter(name -> !withoutValue.containsKey(name))
                .toList();
    }

    // ----------------------------------------------------------------------------------------------------------
    // refuting

    private void run(int most, Duration time) {
        Integer given = runs;
        long end = processorTime() + time.toNanos();
        while (runsMade < (given == null ? most : Math.min(most, given))
                && (given != null || processorTime() < end)
                && !evaluable().isEmpty()) {
            line.show("%,d random runs", runsMade);
            boolean isFirst = ++runsMade <= FIRST_RUNS;
            Set<Place> premises = isFirst ? met : null;
            RunSearch.Outcome outcome = runsMade % (isFirst ? 2 : ONE_IN) == 1
                    ? core.randomRun(runsMade, evaluable(), premises)
                    : core.electionRun(runsMade, evaluable(), premises);
            extent = extent.max(outcome.extent());
            outcome.omitted().keySet().forEach(name -> incomplete.put(name, incomplete.getOrDefault(name, 0) + 1));
            outcome.failing().forEach((name, failing) -> {
                if (failing.failure().isFalse()) {
                    answers.put(name, refuted(failing));
                } else if (failing.failure().isOfInfiniteSet()) {
                    withoutValue.put(name, failing);
                } else {
                    answers.put(name, withoutValue(failing));
                }
            });
        }
    }

    /** Not the time on the clock, so that a busy machine makes as many runs as an idle one. */
    private static long processorTime() {
        long time = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        return time < 0 ? System.nanoTime() : time;
    }

    /** The first line of an answer, which names the spec. */
    private String verdict(String name, String words) {
        return name + ": " + words + " (" + formulas.spec() + ".tla)";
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
                ExitCode.FAILED, verdict(run.formula(), "refuted by " + by + servers), details, run.schedule());
    }

    private void checkModels() throws IOException, InterruptedException {
        Map<FormulaModel, List<String>> byModel = new LinkedHashMap<>();
        for (String name : evaluable()) {
            FormulaModel model = FormulaModel.of(formulas, name);
            if (model != null) {
                byModel.computeIfAbsent(model, first -> new ArrayList<>()).add(name);
            }
        }
        for (Map.Entry<FormulaModel, List<String>> group : byModel.entrySet()) {
            checkModel(group.getKey(), group.getValue());
        }
    }

    /** TLC stops at the first violation, so it is run again for the other formulas. */
    private void checkModel(FormulaModel model, List<String> names) throws IOException, InterruptedException {
        line.show("TLC: %s", model.bounds());
        CheckResult result = model.check(formulas, names);
        Counterexample run = result.counterexample();
        if (result.outcome() instanceof CheckOutcome.Violation violation && run != null) {
            List<String> rest = new ArrayList<>();
            for (String name : names) {
                if (FormulaModel.invariant(name).equals(violation.property())) {
                    answers.put(name, refuted(name, run));
                } else {
                    rest.add(name);
                }
            }
            if (!rest.isEmpty() && rest.size() < names.size()) {
                checkModel(model, rest);
            }
        } else if (result.outcome() instanceof CheckOutcome.Failure && names.size() > 1) {
            for (String name : names) {
                checkModel(model, List.of(name));
            }
        } else {
            String said = said(model, result);
            names.forEach(name -> holds.put(name, List.of(said)));
        }
    }

    private String said(FormulaModel model, CheckResult result) {
        if (result.outcome() instanceof CheckOutcome.Failure failure) {
            return "TLC cannot check it: " + formulas.located(failure.message());
        }
        return result.outcome() instanceof CheckOutcome.Ok
                ? String.format(
                        Locale.ROOT, "It holds in all %,d states with %s (TLC).", result.distinct(), model.bounds())
                : String.format(Locale.ROOT, "It holds in the %,d states that TLC had time for.", result.distinct());
    }

    private FormulaAnswer refuted(String name, Counterexample run) {
        boolean mayBeOfCore = !isEdited && !formulas.isOfMembers();
        FailingRun ofCore = mayBeOfCore ? core.shortest(ModelSchedule.of(run), name) : null;
        if (ofCore != null && ofCore.failure().isFalse()) {
            return refuted(ofCore);
        }
        return new FormulaAnswer(
                ExitCode.FAILED,
                verdict(name, "refuted by TLC, in " + Plurals.of(run.steps().size() - 1, "steps") + " of the spec"),
                run.format().lines().toList());
    }

    // -----------------------------------------------------------------------------------------------------------
    // proving

    /** Null if there is nothing to prove, or no way to. */
    private @Nullable FormulaProof prove() throws IOException, InterruptedException {
        List<String> names = unanswered();
        if (names.isEmpty()) {
            return null;
        }
        line.show("proving");
        noProof = Prover.missing();
        if (noProof == null && isEdited) {
            noProof = FormulaProof.gapInBase(formulas);
        }
        if (noProof != null) {
            return null;
        }
        FormulaProof proof = FormulaProof.of(formulas, names);
        for (String name : names) {
            if (proof.isProved(name)) {
                List<String> uses = proof.uses(name);
                String how = (proof.isInductive(name) ? "by induction, from " : "from ")
                        + (uses.isEmpty() ? "the definitions alone" : String.join(", ", uses));
                List<String> details = new ArrayList<>(List.of(how));
                details.addAll(premisesNeverMet(name));
                String headline = verdict(name, "proved for any number of servers, terms and entries");
                answers.put(name, new FormulaAnswer(ExitCode.OK, headline, details));
            }
        }
        return proof;
    }

    private List<String> premisesNeverMet(String name) {
        if (runsMade == 0 || withoutValue.containsKey(name)) {
            return List.of();
        }
        String where = " in " + Plurals.of(Math.min(runsMade, FIRST_RUNS), "random runs");
        return core.premisesBesides(name, met).stream()
                .map(premise -> "but " + premise + where + ": check that it says what you mean")
                .toList();
    }

    // -----------------------------------------------------------------------------------------------------------
    // neither

    private FormulaAnswer undecided(String name, @Nullable FormulaProof proof) throws IOException {
        FailingRun noValue = withoutValue.get(name);
        if (noValue != null) {
            return withoutValue(noValue);
        }
        List<String> details = new ArrayList<>();
        int complete = runsMade - incomplete.getOrDefault(name, 0);
        if (complete > 0) {
            details.add(String.format(
                    Locale.ROOT,
                    "It holds after each step of %,d random runs of the core, with up to %d servers, %d terms and %d entries.",
                    complete,
                    extent.servers(),
                    extent.terms(),
                    extent.entries()));
            details.addAll(premisesNeverMet(name));
        }
        details.addAll(holds.getOrDefault(name, List.of()));
        String unsupported = proof == null ? null : proof.unsupported(name);
        if (unsupported != null) {
            details.add(0, FormulaAdvice.forProver(unsupported));
            return new FormulaAnswer(ExitCode.USAGE, verdict(name, unsupported), details);
        }
        details.addAll(proof == null ? List.of("No proof was tried: " + noProof) : whyUnproved(name, proof));
        return new FormulaAnswer(ExitCode.UNDECIDED, verdict(name, "neither proved nor refuted"), details);
    }

    private FormulaAnswer withoutValue(FailingRun run) {
        List<String> details = new ArrayList<>(run.lines());
        details.add(FormulaAdvice.forTlc(run.failure()));
        String where = run.schedule().size() == 0 ? "in the initial state" : "after this run";
        return new FormulaAnswer(
                ExitCode.USAGE,
                verdict(run.formula(), formulas.located(run.failure().place().toString()) + ": no value " + where),
                details);
    }

    private static List<String> whyUnproved(String name, FormulaProof proof) throws IOException {
        Obligation failed = proof.failed(name);
        if (failed != null) {
            return List.of(FormulaAdvice.forObligation(failed));
        } else if (proof.open(name).isEmpty()) {
            return List.of("It is proved as soon as " + String.join(" and ", proof.awaits(name)) + " is.");
        }
        List<String> lines = new ArrayList<>();
        Diagnosis.Finding finding = proof.counterexample(name);
        InductionFailure state = finding.counterexample();
        if (state == null) {
            lines.add("It is not shown that " + proof.open(name).get(0) + " preserves it.");
            lines.addAll(FormulaAdvice.withoutCounterexample(finding));
            lines.add("State a step of your argument as another formula in the same file, before this one.");
            return lines;
        }
        lines.addAll(List.of(
                "In the state below, it holds, and so does all that is proved of Raft. One step later, it is false.",
                "TLC confirms this. Either a longer run leads there, or none does: then add a formula that says why not.",
                ""));
        lines.addAll(state.lines());
        return lines;
    }
}
