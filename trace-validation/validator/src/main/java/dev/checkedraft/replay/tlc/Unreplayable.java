package dev.checkedraft.replay.tlc;

import dev.checkedraft.spec.substitute.NotEvaluated;

/**
 * Thrown if an edit of the spec goes beyond what the compiled replay supports. A replay against the edited spec's own Next
 * may still work.
 */
public final class Unreplayable extends NotEvaluated {
    private static final long serialVersionUID = 1L;

    private boolean isAboutValue;

    Unreplayable(String reason) {
        super(reason);
    }

    Unreplayable(String reason, Throwable cause) {
        super(reason, cause);
    }

    /** The exception for a value or server of the trace to which the spec's literals or assumptions give a meaning. */
    public static Unreplayable ofValue(String reason) {
        Unreplayable stop = new Unreplayable(reason);
        stop.isAboutValue = true;
        return stop;
    }

    /** Whether the cause is a value or server of the trace, so that other traces may still work with the compiled replay. */
    public boolean isAboutValue() {
        return isAboutValue;
    }
}
