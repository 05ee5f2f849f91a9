package dev.checkedraft.port;

/** Thrown for JSON that violates its format, such as that in TEST-A-RAFT.md. The message is one line and says where. */
public final class ProtocolException extends Exception {
    private static final long serialVersionUID = 1L;

    public ProtocolException(String message) {
        super(message);
    }
}
