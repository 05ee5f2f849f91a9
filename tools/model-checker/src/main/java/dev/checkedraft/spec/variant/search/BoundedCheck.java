package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcConversion;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.run.CheckOptions;
import dev.checkedraft.spec.run.ModelChecker;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.variant.VariantCheck;
import dev.checkedraft.spec.variant.search.BoundedModel.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.function.ToIntFunction;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * {@code raft check bounded}: runs TLC on a {@link BoundedModel} for each cluster size and setting of the constants.
 *
 * <p>TLC only searches. If it stops, its run is replayed on the variant's own network, and {@link Findings} judges that
 * run as it does a walk's. If it finishes, its states show whether the search covered an election, a commit and each action.
 */
final class BoundedCheck {
    /** The size of one search. The terms and log entries are in addition to those of the initial state. */
    private record Bounds(int servers, int terms, int entries) {}

    private static final List<Bounds> BOUNDS = List.of(new Bounds(2, 2, 2), new Bounds(3, 1, 1));

    /** How many values of the variant's own constants are tried for each number of servers. */
    private static final int SETTINGS = 3;

    /** The most states to read after an unfinished search, and the fewest whose steps {@link DeadEdits} gets to see. */
    private static final int SAMPLE = 1000;

    private static final String REST = "the rest of the state space";

    private static final String NO_RUN =
            "a step within the bounds violates it, but TLC found no run to that step: check the model hunt";

    private final Variant variant;
    private final LoadedSpec spec;
    private final Stepper stepper;
    private final Findings findings;
    private final Path folder;
    private final Duration limit;
    private final long started = System.nanoTime();
    private final IntConsumer progress;
    private final List<String> searched = new ArrayList<>(
            List.of("Searched all runs of Raft.tla in which the network holds one message at a time, with"));
    private int distinctStates;

    /** The most entries that a state has committed, besides those of the initial states. */
    private int mostCommitted;

    /** @param folder a temporary copy of the spec */
    BoundedCheck(Variant variant, Path folder, Duration limit, IntConsumer progress) {
        this.variant = variant;
        this.folder = folder;
        this.limit = limit;
        this.progress = progress;
        spec = variant.spec();
        stepper = variant.stepper();
        findings = variant.findings();
    }

    /** @throws NotEvaluated if this network does not fit the spec, or a step has too many alternatives */
    Report.Extent search() throws IOException, InterruptedException {
        MessageUses.other(stepper, variant.properties()).ifPresent(use -> {
            throw new NotEvaluated(
                    Nodes.place(use)
                            + " uses `messages` other than to send, or to receive one, but this model loses messages: check the model hunt");
        });
        for (Bounds bounds : BOUNDS) {
            List<Constants.Setting> settings = variant.settings().bySize.getOrDefault(bounds.servers, List.of());
            for (Constants.Setting setting : settings.subList(0, Math.min(SETTINGS, settings.size()))) {
                if (!isOver()) {
                    check(bounds, setting);
                }
            }
            if (settings.isEmpty() || settings.size() > SETTINGS) {
                searched.add("  but not " + bounds.servers + " servers"
                        + (settings.isEmpty() ? ", which the assumptions exclude" : " with other constants"));
            }
        }
        return new Report.Extent(true, distinctStates, mostCommitted, List.of(), searched);
    }

    private boolean isOver() {
        return findings.isFinal() || findings.invalid != null;
    }

    private void check(Bounds bounds, Constants.Setting setting) throws IOException, InterruptedException {
        variant.constants().use(setting);
        stepper.start(setting);
        List<Run> initial = successors(null, setting);
        for (Run run : initial) {
            spec.requireMessageSet(run.state);
            findings.check(run, true);
        }
        int maxTerm = highest(initial, Outline.Server::term) + bounds.terms;
        int maxLog = highest(initial, server -> server.log().size()) + bounds.entries;
        Scope scope = new Scope(setting, maxTerm, maxLog);
        // TLC stops at the first failure. If that does not decide the verdict, TLC starts again without the property.
        while (!isOver()) {
            List<Property> properties = openProperties();
            CheckResult result = runTlc(BoundedModel.checking(variant, folder, scope, properties));
            if (!isFinished(result)) {
                // If TLC has failed, a step from the end of its run has no value.
                replay(result, setting, result.outcome() instanceof CheckOutcome.Failure);
            }
            if (!isOver() && openProperties().equals(properties)) {
                examine(result, scope, properties, initial);
                return;
            }
        }
    }

    private static boolean isFinished(CheckResult result) {
        return result.outcome() instanceof CheckOutcome.Ok;
    }

    /** Checks the states of a search in which TLC has found nothing new, and notes how much the search covers. */
    private void examine(CheckResult result, Scope scope, List<Property> properties, List<Run> initial)
            throws IOException, InterruptedException {
        boolean isFinished = isFinished(result);
        if (!isFinished) {
            findings.unchecked.putIfAbsent(REST, whyUnfinished(result));
        }
        List<String> states = readStates(folder.resolve(BoundedModel.STATES), isFinished);
        List<Property> leftOut = properties.stream()
                .filter(one -> BoundedModel.leavesOut(variant, one))
                .toList();
        for (Map.Entry<Property, String> violation :
                checkSteps(states, isFinished, scope.setting(), leftOut).entrySet()) {
            findRun(violation.getKey(), violation.getValue(), scope);
        }
        String setting = Report.setting(scope.setting());
        if (!coversElection(states, scope.setting(), initial) && isFinished) {
            findings.unchecked.put(setting, "no leader is elected within the bounds: check the model hunt");
        }
        distinctStates += (int) result.distinct();
        searched.add(String.format(
                Locale.ROOT,
                "  terms up to %d, logs up to %d, %s%s: %,d states%s",
                scope.maxTerm(),
                scope.maxLog(),
                spec.find(VariantCheck.CONSTRAINT).isPresent() ? VariantCheck.CONSTRAINT + ", " : "",
                setting,
                result.distinct(),
                isFinished ? "" : ", unfinished"));
    }

    /** Has TLC, which cannot check this property, find a run to the state from which a step violates it. */
    private void findRun(Property violated, String state, Scope scope) throws IOException, InterruptedException {
        if (!isOver()) {
            Model model = BoundedModel.reaching(variant, folder, scope, Counterexample.Printed.variables(state));
            replay(runTlc(model), scope.setting(), true);
            Files.deleteIfExists(folder.resolve(BoundedModel.STATES));
        }
        if (!findings.violated.containsKey(violated)) {
            findings.unchecked.putIfAbsent(violated.name, NO_RUN);
        }
    }

    private static int highest(List<Run> runs, ToIntFunction<Outline.Server> measure) {
        return runs.stream()
                .flatMap(run -> run.setting.servers.stream().map(run.outline()::server))
                .mapToInt(measure)
                .max()
                .orElse(0);
    }

    /** The properties that can still change the verdict. After one lemma has failed, the others cannot. */
    private List<Property> openProperties() {
        return variant.properties().stream()
                .filter(property -> findings.hasValue(property) && (!property.isLemma || findings.violated.isEmpty()))
                .toList();
    }

    private CheckResult runTlc(Model model) throws IOException, InterruptedException {
        // With one worker, the counterexample is always the same, and a shortest one.
        CheckOptions options = CheckOptions.defaults()
                .withWorkers(1)
                .forBriefRun()
                .withTimeout(limit.minusNanos(System.nanoTime() - started));
        return new ModelChecker(SpecFiles.in(folder), options)
                .check(model, far -> progress.accept(distinctStates + (int) far.distinct()));
    }

    private boolean isLate() {
        return System.nanoTime() - started > limit.toNanos();
    }

    private String outOfTime() {
        return "the search stopped after " + limit.toSeconds() + " seconds";
    }

    private String whyUnfinished(CheckResult result) {
        if (result.outcome() instanceof CheckOutcome.Failure failure) {
            return "TLC failed: " + failure.message();
        } else if (result.outcome() instanceof CheckOutcome.Undecided undecided) {
            return (undecided.isOutOfTime() ? outOfTime() : undecided.reason())
                    + ". If a new variable can grow forever, bound it in a definition named " + VariantCheck.CONSTRAINT;
        }
        return "TLC stopped at a run that breaks no property on the variant's own network: check the model hunt";
    }

    /**
     * Checks the run at which TLC stopped.
     *
     * @param checksNextSteps whether to check every step from the end of the run as well
     */
    private void replay(CheckResult result, Constants.Setting setting, boolean checksNextSteps) {
        Counterexample found = result.runToError() != null ? result.runToError() : result.counterexample();
        Run run = null;
        for (Counterexample.Step step : found == null ? List.<Counterexample.Step>of() : found.steps()) {
            // Skip TLC's steps that only lose messages, since the variant's own network has no such step.
            if (run != null && matches(run, step.state())) {
                continue;
            }
            run = successors(run, setting).stream()
                    .filter(next -> next.error().isPresent() || matches(next, step.state()))
                    .findFirst()
                    .orElse(null);
            if (run == null) {
                return;
            }
            findings.check(run, true);
            if (isOver() || !run.canContinue()) {
                return;
            }
        }
        if (run != null && checksNextSteps) {
            successors(run, setting).forEach(next -> findings.check(next, true));
        }
    }

    /** Whether a run ends in a state that TLC printed, except that it may have more messages. */
    private boolean matches(Run run, Map<String, TlaValue> printed) {
        return spec.ownVariables.stream().allMatch(variable -> {
            TlaValue wanted = printed.get(variable.toString());
            Value value = Values.of(run.state, variable);
            return wanted == null
                    || (variable.equals(MessageUses.MESSAGES)
                            ? Values.elements(TlcConversion.of(wanted)).stream().allMatch(value::member)
                            : Values.same(value, TlcConversion.of(wanted)));
        });
    }

    /**
     * Extends a run by each possible step, and stops after the first step that cannot be evaluated. If {@code from} is
     * null, returns the initial states.
     */
    private List<Run> successors(@Nullable Run from, Constants.Setting setting) {
        TLCState before = from == null ? null : from.state;
        Enumerator steps = new Enumerator(spec, before, TLCState.Empty.createEmpty());
        List<Run> runs = new ArrayList<>();
        try {
            steps.forEach(from == null ? stepper.raft.init() : stepper.raft.next(), spec.ownVariables, () -> {
                if (stepper.violatedConstraint(stepper.lastStep(before, setting, steps)) == null) {
                    runs.add(stepper.repeat(from, setting, List.copyOf(steps.choices)));
                }
            });
        } catch (NotEvaluated e) {
            Run failed = e.getCause() == null ? null : stepper.repeat(from, setting, List.copyOf(steps.choices));
            if (failed == null || failed.error().isEmpty()) {
                throw e;
            }
            runs.add(failed);
        }
        return runs;
    }

    /** The states that TLC has listed, in random order; only a sample if it did not finish. */
    private static List<String> readStates(Path file, boolean isFinished) throws IOException {
        String text = Files.exists(file) ? Files.readString(file) : "";
        Files.deleteIfExists(file);
        // An empty line ends each state. If TLC was stopped, the last one may be incomplete.
        List<String> states = new ArrayList<>(List.of(text.split("\\R\\R", -1)));
        states.removeLast();
        Collections.shuffle(states, new Random(1));
        return states.subList(0, isFinished ? states.size() : Math.min(SAMPLE, states.size()));
    }

    /** A run that consists of one state that TLC has listed. */
    private Run startingAt(String text, Constants.Setting setting) {
        TLCState state = TLCState.Empty.createEmpty();
        Counterexample.Printed.variables(text)
                .forEach((name, value) -> state.bind(UniqueString.uniqueStringOf(name), TlcConversion.of(value)));
        return stepper.lastStep(null, setting, new Enumerator(spec, null, state));
    }

    /**
     * Checks what TLC cannot, on every step from its states: the properties that the model leaves out, and that an edited
     * HistoryNext allows the step. TLC silently drops a step that HistoryNext does not allow.
     *
     * @param isFinished false if the states are only a sample, which is checked even after the time limit
     * @return for each left-out property that a step violates, the state before that step
     */
    private Map<Property, String> checkSteps(
            List<String> states, boolean isFinished, Constants.Setting setting, List<Property> leftOut) {
        Map<Property, String> violations = new LinkedHashMap<>();
        if (stepper.history.isOriginal && leftOut.isEmpty()) {
            return violations;
        }
        for (String text : states) {
            if (isFinished && isLate()) {
                findings.unchecked.putIfAbsent(REST, outOfTime());
                break;
            }
            for (Run step : successors(startingAt(text, setting), setting)) {
                findings.checkHistory(step);
                for (Property property : leftOut) {
                    if (!violations.containsKey(property) && findings.violates(step, property)) {
                        violations.put(property, text);
                    }
                }
            }
        }
        return violations;
    }

    /** Whether a state has a leader of a later term. Also notes the commits and actions that {@link Report} asks for. */
    private boolean coversElection(List<String> states, Constants.Setting setting, List<Run> initial) {
        int firstTerm = highest(initial, Outline.Server::term);
        int firstCommits =
                initial.stream().mapToInt(run -> run.outline().commits).max().orElse(0);
        boolean hasElection = false;
        boolean hasAllActions = false;
        for (int k = 0; k < states.size(); k++) {
            Run run = startingAt(states.get(k), setting);
            hasElection |= highest(List.of(run), server -> server.leads() ? server.term() : firstTerm) > firstTerm;
            mostCommitted = Math.max(mostCommitted, run.outline().commits - firstCommits);
            hasAllActions = hasAllActions
                    || (k >= SAMPLE && NeverTaken.in(variant, List.of()).isEmpty());
            if (!hasAllActions) {
                successors(run, setting);
            } else if (hasElection && mostCommitted > 0) {
                break;
            }
        }
        return hasElection;
    }
}
