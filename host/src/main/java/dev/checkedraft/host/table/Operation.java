package dev.checkedraft.host.table;

/** What a log entry does to the rows. */
public sealed interface Operation {
    /**
     * Applies a command of the service.
     *
     * @param session 0 for a write without a session
     * @param seq the write's number in its session
     */
    record Write(long session, long seq, String command) implements Operation {}

    /**
     * Opens a session. {@code number} is 0, except in entries of database version 4 or earlier, which chose the
     * session's ID.
     */
    record OpenSession(long number) implements Operation {}

    /** Removes all sessions but the most recently used ones. */
    record ExpireSessions(int keep) implements Operation {}

    /** Sets the cluster ID, unless the cluster already has one. */
    record SetClusterId(long id) implements Operation {
        /** The text of the row {@link NodeRows#CLUSTER_ID}, if this operation is the entry at {@code index}. */
        public String row(long index) {
            return id + " " + index;
        }

        /** The index of the entry that set the cluster ID, parsed from the text that {@link #row} returns. */
        public static long indexIn(String row) {
            return Long.parseLong(row.split(" ", 2)[1]);
        }
    }
}
