package dev.checkedraft.replay.tlc;

import dev.checkedraft.spec.substitute.NotEvaluated;

/** Thrown if an edit does not fit the way in which this package replays events. A replay against the spec's own Next may. */
public final class Unreplayable extends NotEvaluated {
    private static final long serialVersionUID = 1L;

    Unreplayable(String reason) {
        super(reason);
    }

    Unreplayable(String reason, Throwable cause) {
        super(reason, cause);
    }
}
