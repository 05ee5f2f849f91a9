package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.TlaValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Constrains a model to the states of one behavior. TLC then checks that behavior again, and every step that leaves it, in
 * seconds, however large the model is.
 */
final class RunConstraint {
    /** The constrained model's module. */
    static final String MODULE = "RunConstraint";

    /** In a printed value: a string, a field name, a Boolean or a number, or else a model value, as group 1. */
    private static final Pattern TOKEN =
            Pattern.compile("\"(?:\\\\.|[^\"\\\\])*+\"|\\w+ \\|->|\\b(?:TRUE|FALSE|\\d+)\\b|(\\w+)");

    /** The prefix of the constant for each model value, which only a configuration can name. */
    private static final String CONSTANT = "ModelValue_";

    private RunConstraint() {}

    /** Writes {@link #MODULE} to a directory that has the model's module, and returns its configuration. */
    static ModelConfig write(Path directory, String module, ModelConfig config, List<Counterexample.Step> steps)
            throws IOException {
        Set<String> modelValues = new TreeSet<>();
        // TLC rejects a constraint that is a constant.
        StringBuilder states = new StringBuilder("IsStateOfRun == (ENABLED FALSE)");
        for (Counterexample.Step step : steps) {
            StringJoiner state = new StringJoiner(" /\\ ", "\n    \\/ (", ")");
            step.state().forEach((variable, value) -> state.add(variable + " = " + literal(value, modelValues)));
            states.append(state);
        }
        StringBuilder constants = new StringBuilder();
        StringBuilder constrained = new StringBuilder(config.text()).append("CONSTRAINT IsStateOfRun\n");
        for (String value : modelValues) {
            constants.append("CONSTANT " + CONSTANT + value + "\n");
            constrained.append("CONSTANT " + CONSTANT + value + " = " + value + "\n");
        }
        // TLC orders strings by when it first reads them, and CHOOSE depends on that. So it reads the states last.
        writeModule(directory, MODULE, "EXTENDS " + module + ", " + MODULE + "States");
        writeModule(directory, MODULE + "States", "EXTENDS " + module + ", Integers, TLC\n" + constants + states);
        return ModelConfig.parse(config.name(), constrained.toString());
    }

    private static String literal(TlaValue value, Set<String> modelValues) {
        return TOKEN.matcher(value.toString()).replaceAll(token -> {
            String name = token.group(1);
            if (name == null) {
                return "$0";
            }
            modelValues.add(name);
            return CONSTANT + name;
        });
    }

    private static void writeModule(Path directory, String name, String body) throws IOException {
        Files.writeString(directory.resolve(name + ".tla"), "---- MODULE " + name + " ----\n" + body + "\n====\n");
    }

    /** Whether TLC found an error in the model. It can also fail on the constraint, as on values of mixed types. */
    static boolean showsError(CheckResult result) {
        return result.outcome() instanceof CheckOutcome.Violation
                || (result.outcome() instanceof CheckOutcome.Failure failure
                        && !failure.isOfReading()
                        && !failure.message().contains(MODULE));
    }
}
