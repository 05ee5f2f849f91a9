package dev.checkedraft.core;

/**
 * Thrown for an input that no correct cluster produces, or that the server cannot accept in its current state. The
 * server's state is unchanged.
 */
public final class InvalidInputException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvalidInputException(String message) {
        super(message);
    }
}
