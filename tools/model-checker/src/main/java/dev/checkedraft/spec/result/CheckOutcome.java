package dev.checkedraft.spec.result;

import java.util.List;
import java.util.Locale;

/** The outcome of a run of TLC. */
public sealed interface CheckOutcome {

    /** All properties hold. */
    record Ok() implements CheckOutcome {}

    /**
     * A property is violated.
     *
     * @param candidates the property's name in the model's configuration; several names if TLC does not say which of
     *     them it was; a word or two for something without a name, such as a deadlock
     */
    record Violation(Kind kind, List<String> candidates) implements CheckOutcome {
        public Violation {
            candidates = List.copyOf(candidates);
        }

        /** The property's name, or the names of all candidates joined by " or ". */
        public String property() {
            return String.join(" or ", candidates);
        }
    }

    /**
     * TLC failed.
     *
     * @param message one line, with the location if there is one
     * @param isOfReading whether TLC failed before checking, because it could not read the modules, the configuration
     *     or its JVM's options
     */
    record Failure(String message, boolean isOfReading) implements CheckOutcome {
        public Failure(String message) {
            this(message, false);
        }
    }

    /**
     * TLC was stopped before it had a result, or may have missed a violation.
     *
     * @param reason one line
     * @param isOutOfTime whether TLC was stopped at its time limit
     */
    record Undecided(String reason, boolean isOutOfTime) implements CheckOutcome {
        public static final Undecided OUT_OF_MEMORY = new Undecided("TLC ran out of memory");

        public Undecided(String reason) {
            this(reason, false);
        }
    }

    /** The kinds of property. */
    enum Kind {
        INVARIANT,
        ACTION_PROPERTY,
        TEMPORAL_PROPERTY,
        DEADLOCK,
        ASSERTION;

        /** The kind in words, such as "action property". */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }
}
