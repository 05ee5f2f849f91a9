package dev.checkedraft.spec.manifest;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import java.util.List;
import java.util.Optional;

/**
 * A model in the manifest: what TLC checks, and the expected result.
 *
 * @param name the name on the command line
 * @param module the module's name, without extension
 * @param config the name of the configuration file
 * @param with the changes to that file, each as for {@link ModelConfig#with}
 * @param about what the model shows, and its bounds
 * @param reason why these bounds were chosen, if {@code about} and the file's comment do not say so
 * @param build whether the model is quick enough for the build's tests to check it
 * @param arguments additional arguments for TLC
 * @param then the model to check next, under the same name, if this one holds; empty for none
 */
public record Model(
        String name,
        String module,
        String config,
        List<String> with,
        Mode mode,
        Kind kind,
        String about,
        @JsonSetter(nulls = Nulls.AS_EMPTY) String reason,
        boolean build,
        Expectation expect,
        List<String> arguments,
        @JsonSetter(nulls = Nulls.AS_EMPTY) String then) {
    public Model {
        with = List.copyOf(with);
        arguments = List.copyOf(arguments);
    }

    /** Creates a model outside of the manifest, for which TLC explores all states. */
    public static Model of(String module, String config, List<String> with, Expectation expect) {
        return new Model(module, module, config, with, Mode.CHECK, Kind.SAFETY, "", "", true, expect, List.of(), "");
    }

    /** The same model with other arguments for TLC. */
    public Model withArguments(List<String> others) {
        return new Model(name, module, config, with, mode, kind, about, reason, build, expect, others, then);
    }

    /** TLC's mode of operation. */
    public enum Mode {
        /** Explores all states, breadth first. */
        CHECK,
        /** Checks random behaviors, in TLC's simulation mode. */
        SIMULATE,
        /** Explores all states, then checks all infinite behaviors. */
        LIVENESS
    }

    /** The purpose of a model. */
    public enum Kind {
        /** Something bad never happens. */
        SAFETY,
        /** Something good eventually happens. */
        LIVENESS,
        /** Shows that a state is reachable: TLC must find a violation of the claim that it never occurs. */
        WITNESS,
        /** Shows that the state-space reductions used by other models hide no behavior. */
        SOUNDNESS,
        /** Measures the effect of the reductions, by checking the same bounds without them. */
        COMPARISON
    }

    /**
     * The expected result.
     *
     * @param violation whether a property must be violated
     * @param property the property that must be violated; empty for any
     * @param distinct the number of distinct states; 0 if unspecified
     * @param depth the depth reported by TLC; 0 if unspecified
     */
    public record Expectation(
            boolean violation,
            @JsonSetter(nulls = Nulls.AS_EMPTY) String property,
            long distinct,
            long depth) {

        /** Everything holds, with any number of states. */
        public static Expectation ok() {
            return new Expectation(false, "", 0, 0);
        }

        /**
         * The same expectation for any depth, since TLC's search with several workers is not strictly breadth first.
         */
        public Expectation withoutDepth() {
            return new Expectation(violation, property, distinct, 0);
        }

        /** A one-line description of how a result differs from this expectation; empty if it does not. */
        public Optional<String> differenceFrom(CheckResult result) {
            if (result.outcome() instanceof CheckOutcome.Violation found) {
                if (!violation) {
                    return Optional.of("no violation expected, but " + found.property() + " is violated");
                }
                if (!property.isEmpty() && !property.equals(found.property())) {
                    return Optional.of("expected a violation of " + property + ", found " + found.property());
                }
            } else if (result.outcome() instanceof CheckOutcome.Failure failure) {
                return Optional.of(failure.message());
            } else if (result.outcome() instanceof CheckOutcome.Undecided undecided) {
                return Optional.of(undecided.reason());
            } else if (violation) {
                return Optional.of("expected a violation" + (property.isEmpty() ? "" : " of " + property));
            }
            if (distinct > 0 && distinct != result.distinct()) {
                return Optional.of(
                        String.format("expected %,d distinct states, found %,d", distinct, result.distinct()));
            }
            if (depth > 0 && depth != result.depth()) {
                return Optional.of(String.format("expected depth %,d, found %,d", depth, result.depth()));
            }
            return Optional.empty();
        }
    }
}
