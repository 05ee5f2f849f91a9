package dev.checkedraft.port;

/** Thrown if a port violates the protocol. The message completes a sentence that begins with the node's name. */
public final class PortException extends Exception {
    private static final long serialVersionUID = 1L;

    private final Failure.Kind kind;

    public PortException(Failure.Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public Failure.Kind kind() {
        return kind;
    }
}
