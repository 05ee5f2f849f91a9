package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcChoices;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.variant.VariantText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import util.UniqueString;

/** Assigns the history variables in the steps of a run, as the user's HistorySpec does. */
final class History {
    private static final List<UniqueString> RECORDED = Stream.of("role", "currentTerm", "commitIndex")
            .map(UniqueString::uniqueStringOf)
            .toList();

    /** The conjuncts that HistorySpec adds to Init and Next. */
    final Behaviors formulas;

    /** Whether those conjuncts are unedited, and the variables that they record still exist. */
    final boolean isOriginal;

    /** The kinds of step that HistorySpec allows, but that this class never records, each with the reason. */
    final Map<String, String> unchecked = new LinkedHashMap<>();

    private final LoadedSpec spec;

    /** The CHOOSE expressions of an edited HistoryInit and HistoryNext. */
    private final TlcChoices choices;

    /** @throws IllegalArgumentException if the history's definitions are missing, or do not fit the variant */
    History(LoadedSpec spec, VariantText text) {
        this.spec = spec;
        isOriginal = spec.ownVariables.containsAll(RECORDED) && text.hasOriginalHistory();
        Optional<ExprNode> written = spec.find("HistorySpec").filter(Nodes::isTemporal);
        Optional<Behaviors> added =
                written.flatMap(formula -> Behaviors.of(formula).besidesInitAndNext());
        if (added.isPresent()) {
            for (String variable : added.get().missingInSubscript(spec.historyVariables())) {
                unchecked.put(
                        "a step that changes only " + variable,
                        "HistorySpec allows any such step: list every history variable in its subscript");
            }
        } else if (written.isPresent()) {
            unchecked.put(
                    "HistorySpec",
                    "expected Init /\\ HistoryInit /\\ [][Next /\\ HistoryNext]_v: edit Raft.tla instead");
        }
        formulas = added.orElseGet(() -> new Behaviors(
                List.of(spec.require("HistoryInit")), List.of(spec.require("HistoryNext")), List.of(), List.of()));
        List<SemanticNode> parts = Stream.concat(formulas.init().stream(), formulas.next().stream())
                .toList();
        for (SemanticNode part : parts) {
            spec.whyDisabled(part).ifPresent(reason -> {
                throw new IllegalArgumentException(reason);
            });
        }
        choices = isOriginal ? new TlcChoices() : new TlcChoices(parts.toArray(SemanticNode[]::new));
    }

    /**
     * Assigns the history variables of a run's last step, at random if HistoryNext leaves a choice, and returns them. If
     * that fails, they stay unchanged, and the run gets a {@code historyError}.
     */
    List<UniqueString> recordAny(Run run, Random random) {
        Sampler sampler = new Sampler(spec, random, Move.ANY, run.length == 0 ? null : run.before(), run.state);
        try {
            if (!sampler.solve(formulas.ofStep(run.length), () -> true)) {
                throw new IllegalStateException("the history forbids a step of Spec");
            }
            sampler.requireAssigned(spec.variables);
            return sampler.assigned;
        } catch (RuntimeException | StackOverflowError e) {
            run.failHistory(sampler.describe(e));
            spec.historyVariables()
                    .forEach(name -> run.state.bind(name, run.before().lookup(name)));
            return List.of();
        }
    }

    /**
     * Assigns the history variables of a {@link Stepper#lastStep}, and notes which variables the step changes. If HistoryNext
     * does not determine those variables, the run gets a {@code historyError}.
     */
    void recordOnly(Run run) {
        TLCState recorded = run.before();
        try {
            recorded = keepsHistory(run)
                    ? recorded
                    : choices.steps(() -> List.of(onlyHistory(run))).get(0);
        } catch (NotEvaluated e) {
            if (run.length == 0) {
                throw e;
            }
            run.failHistory(e.reason());
        }
        for (UniqueString variable : spec.variables) {
            if (!run.state.containsKey(variable)) {
                run.state.bind(variable, recorded.lookup(variable));
            }
            run.setChanged(variable, !Values.same(Values.of(run.before(), variable), Values.of(run.state, variable)));
        }
    }

    /**
     * Whether a step certainly leaves the history variables unchanged. The original HistoryNext changes them only when
     * a role, term or commit index changes.
     */
    private boolean keepsHistory(Run run) {
        return isOriginal
                && run.length > 0
                && Values.of(run.before(), spec.committed).size() > 0
                && RECORDED.stream()
                        .allMatch(name -> Values.same(Values.of(run.before(), name), Values.of(run.state, name)));
    }

    private TLCState onlyHistory(Run run) {
        Enumerator histories = new Enumerator(spec, run.length == 0 ? null : run.before(), run.state.copy());
        List<TLCState> found = new ArrayList<>();
        histories.forEach(formulas.ofStep(run.length), spec.variables, () -> found.add(histories.target.copy()));
        if (found.isEmpty() || !found.stream().skip(1).allMatch(found.get(0)::equals)) {
            throw new NotEvaluated("HistoryInit and HistoryNext must determine the history variables in every step");
        }
        return found.get(0);
    }
}
