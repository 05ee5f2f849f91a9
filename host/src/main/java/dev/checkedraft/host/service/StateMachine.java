package dev.checkedraft.host.service;

/**
 * The service that a host replicates. Its whole state is in a {@link Table}, which the host saves, copies to other nodes
 * and compares with theirs. So keep no state in fields. One thread calls all methods. It also sends the heartbeats, so
 * return within some milliseconds.
 */
public interface StateMachine {
    /**
     * Applies a committed command, and returns its reply, of at most {@link Table#MAX_LENGTH} characters. Each node does
     * that, and perhaps again after a crash. <b>The reply and the changes must depend only on the command and the table</b>: put
     * times and random numbers into the command.
     *
     * @throws Rejection to undo the changes, and fail the request. Any other exception stops each node that applies the
     *     command, until it is started with fixed code
     */
    String apply(String command, Table table);

    /** Answers a question, in at most as many characters. It cannot change the table. An exception fails this request. */
    String query(String question, Table table);

    /**
     * Whether a command may make the table larger, or has a long reply, which a session would keep. Once the memory is full,
     * only the others are applied. It must depend only on the command.
     */
    default boolean grows(String command) {
        return true;
    }
}
