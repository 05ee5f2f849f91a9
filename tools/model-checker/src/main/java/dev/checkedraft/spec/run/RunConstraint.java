package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;

/**
 * Constrains a model to the states of one counterexample. TLC then rechecks that behavior, and every step that branches
 * off it, in seconds, however large the model is.
 */
final class RunConstraint {
    /** The constrained model's module. */
    static final String MODULE = "RunConstraint";

    private RunConstraint() {}

    /** Writes {@link #MODULE} to a directory that has the model's module, and returns its configuration. */
    static ModelConfig write(Path directory, String module, ModelConfig config, List<Counterexample.Step> steps)
            throws IOException {
        Literals literals = new Literals();
        // Start with ENABLED FALSE rather than FALSE, because TLC rejects a constraint that is a constant.
        StringBuilder states = new StringBuilder("IsStateOfRun == (ENABLED FALSE)");
        for (Counterexample.Step step : steps) {
            StringJoiner state = new StringJoiner(" /\\ ", "\n    \\/ (", ")");
            step.state().forEach((variable, value) -> state.add(variable + " = " + literals.of(value)));
            states.append(state);
        }
        // CHOOSE depends on the order in which TLC first reads strings, so put the states in a module read last.
        SpecFiles.writeModule(directory, MODULE, "EXTENDS " + module + ", " + MODULE + "States\n");
        SpecFiles.writeModule(
                directory,
                MODULE + "States",
                "EXTENDS " + module + ", Integers, TLC\n" + literals.declarations() + states + "\n");
        return ModelConfig.parse(config.name(), config.text() + "CONSTRAINT IsStateOfRun\n" + literals.assignments());
    }

    /** Whether TLC found an error in the model itself, and not in the generated constraint, such as mixed types. */
    static boolean showsError(CheckResult result) {
        return result.outcome() instanceof CheckOutcome.Violation
                || (result.outcome() instanceof CheckOutcome.Failure failure
                        && !failure.isOfReading()
                        && !failure.message().contains(MODULE));
    }
}
