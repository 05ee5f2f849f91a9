package dev.checkedraft.drive;

import dev.checkedraft.port.Failure;

/**
 * Thrown to end a run with a complete {@link Failure}. In contrast, a {@link RunAborted} does not yet name the node and the step.
 */
public final class NonConformance extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Failure failure;

    public NonConformance(Failure failure) {
        super(failure.text());
        this.failure = failure;
    }

    public Failure failure() {
        return failure;
    }
}
