package dev.checkedraft.host.disk;

/** Thrown if a node's data cannot be trusted or written. The message is one line that names the file. */
public class StoreException extends Exception {
    private static final long serialVersionUID = 1;

    public StoreException(String message) {
        super(message);
    }
}
