package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.run.CheckOptions;
import dev.checkedraft.spec.run.ModelChecker;
import dev.checkedraft.spec.substitute.Substitutes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The model in which TLC searches for a counterexample to a user's formula. It uses a reduced network (see
 * {@link ReducedNetworks}) only for a state predicate that reads neither messages nor history variables.
 *
 * @param module the built-in module that the model extends
 * @param with the changes to the configuration
 * @param bounds the model's bounds, in words
 */
public record FormulaModel(String module, String config, List<String> with, String bounds) {
    private static final String MODULE = "MCUser";

    /** Far more than the models need. It stops the search if a formula is slow to evaluate. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final FormulaModel OF_SERVERS =
            new FormulaModel("MCRaft", "small.cfg", List.of(), "3 servers, 2 terms and 2 entries");

    /** The model with Raft's own network: with {@code Early = {}}, {@code messages} holds exactly the messages sent. */
    private static final FormulaModel OF_MESSAGES = new FormulaModel(
            "MCHunt", "MCHunt.cfg", List.of("Early = {}", "MaxInputs = 3", "MaxSteps = 7"), "3 servers and 7 steps");

    private static final FormulaModel OF_MEMBERS =
            new FormulaModel("MCMembership", "MCMembership.cfg", List.of(), "2 servers, 2 terms and 3 entries");

    /**
     * The model for a formula; null if none fits. A reduced network has other messages and steps than the spec, and lacks
     * some history, and the only model with membership changes has such a network. After an edit of the spec, a model is
     * used only if it still describes the spec.
     */
    public static @Nullable FormulaModel of(Formulas formulas, String name, Substitutes substitutes) {
        Formula formula = formulas.formula(name);
        boolean fitsReduced = !formula.reads().contains("messages")
                && !formula.isOfSteps()
                && Collections.disjoint(formula.reads(), formulas.history());
        return (formulas.isOfMembers() ? Stream.of(OF_MEMBERS) : Stream.of(OF_SERVERS, OF_MESSAGES))
                .filter(model -> fitsReduced || model.equals(OF_MESSAGES))
                .filter(model -> substitutes.ofModel(model.module).stream().allMatch(substitutes::isValid))
                .findFirst()
                .orElse(null);
    }

    /** Checks the named formulas until one is violated. The counterexample is as short as possible. */
    public CheckResult check(Formulas formulas, List<String> names) throws IOException, InterruptedException {
        StringBuilder text = new StringBuilder(
                "EXTENDS " + module + "\nUser == INSTANCE " + Formulas.MODULE + withoutHistory(formulas) + "\n");
        List<String> invariants = new ArrayList<>();
        List<String> properties = new ArrayList<>();
        for (String name : names) {
            Formula formula = formulas.formula(name);
            text.append(invariant(name) + " == " + formula.claim("User!") + "\n");
            (formula.isOfSteps() ? properties : invariants).add(invariant(name));
        }
        SpecFiles.writeModule(formulas.files().root().resolve("models"), MODULE, text.toString());
        List<String> changes = new ArrayList<>(with);
        changes.add("Narrate = TRUE");
        changes.add(invariants.isEmpty() ? "no INVARIANTS" : "INVARIANTS " + String.join(" ", invariants));
        changes.add(properties.isEmpty() ? "no PROPERTIES" : "PROPERTIES " + String.join(" ", properties));
        CheckOptions options = CheckOptions.defaults().withWorkers(1).withTimeout(TIMEOUT);
        return new ModelChecker(formulas.files(), options)
                .check(Model.of(MODULE, config, changes, Model.Expectation.ok()));
    }

    /**
     * The WITH clause that supplies the history variables in a reduced model, which lacks them. The formulas checked there
     * do not read them, so any value will do.
     */
    private String withoutHistory(Formulas formulas) {
        return equals(OF_MESSAGES) || formulas.history().isEmpty()
                ? ""
                : formulas.history().stream()
                        .map(name -> name + " <- {}")
                        .collect(Collectors.joining(", ", " WITH ", ""));
    }

    /** The name under which TLC checks and reports a formula. */
    public static String invariant(String name) {
        return "User_" + name;
    }
}
