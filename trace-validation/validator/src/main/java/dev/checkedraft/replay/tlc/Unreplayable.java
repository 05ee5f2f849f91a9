package dev.checkedraft.replay.tlc;

import dev.checkedraft.spec.substitute.NotEvaluated;

/**
 * Thrown if an edit of the spec breaks the assumptions of the ordinary replay. A replay against the edited spec's own Next
 * may still work.
 */
public final class Unreplayable extends NotEvaluated {
    private static final long serialVersionUID = 1L;

    Unreplayable(String reason) {
        super(reason);
    }

    Unreplayable(String reason, Throwable cause) {
        super(reason, cause);
    }
}
