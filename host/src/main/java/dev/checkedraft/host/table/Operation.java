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

    /** Opens a session. Only entries of database version 4 or earlier choose its number; otherwise that is 0. */
    record OpenSession(long number) implements Operation {}

    /** Removes all sessions but the most recently used ones. */
    record ExpireSessions(int keep) implements Operation {}

    /** Gives the cluster its ID, unless it has one. */
    record SetClusterId(long id) implements Operation {
        /** The row {@link NodeRows#CLUSTER_ID} that the entry of this index writes. */
        public String row(long index) {
            return id + " " + index;
        }
    }
}
