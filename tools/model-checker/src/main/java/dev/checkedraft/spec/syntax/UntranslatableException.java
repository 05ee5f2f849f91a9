package dev.checkedraft.spec.syntax;

/** Thrown for an expression of the spec that the prover does not translate exactly. */
public final class UntranslatableException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** Whether the message is complete: it says what is not supported, and where. */
    private final boolean isLocated;

    public UntranslatableException(String message) {
        this(message, false);
    }

    private UntranslatableException(String message, boolean isLocated) {
        super(message);
        this.isLocated = isLocated;
    }

    /** The same error with its place in the spec, such as {@code Raft.tla:67}; unchanged if it has one. */
    public UntranslatableException at(String place) {
        return isLocated ? this : new UntranslatableException("not supported: " + getMessage() + " at " + place, true);
    }

    /** The same error with the action in which it occurred. */
    public UntranslatableException in(String action) {
        return action.isEmpty() ? this : new UntranslatableException(action + ": " + getMessage(), isLocated);
    }
}
