package dev.checkedraft.port;

/** Thrown for JSON that violates the protocol. The one-line message gives the location of the error. */
public final class ProtocolException extends Exception {
    private static final long serialVersionUID = 1L;

    public ProtocolException(String message) {
        super(message);
    }
}
