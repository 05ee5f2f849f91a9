package dev.checkedraft.cluster.disk;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Snapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A node's durable storage. After a crash, it has all changes that were passed to {@link #save}, except perhaps those
 * of a call that failed.
 */
public interface Store extends AutoCloseable {
    /** The state that earlier runs of the node saved. */
    DurableState state();

    /** The state machine that was saved last. */
    Machine machine() throws StoreException;

    /** The end of the trace at the last save; null if the last saved turn was not traced. */
    @Nullable
    TraceTail traceTail();

    /**
     * Makes the changes of one turn of the node's loop durable, in one transaction.
     *
     * @throws StoreException if the changes may not be durable: the node must stop
     */
    void save(Changes changes) throws StoreException;

    @Override
    void close() throws StoreException;

    /**
     * The changes of one turn.
     *
     * @param hardState term and vote; null if unchanged
     * @param log the changes of the log, in order
     * @param traceTail the turn's lines in the trace; null if the turn is not traced, which leaves a gap in the trace
     * @param checkpoint the state machine that replaces old entries, before the log changes; null if it is not saved
     *     now
     */
    record Changes(
            @Nullable HardState hardState,
            List<LogChange> log,
            @Nullable TraceTail traceTail,
            @Nullable Checkpoint checkpoint) {
        public Changes {
            log = List.copyOf(log);
        }

        /** Changes without a checkpoint of the state machine. */
        public Changes(@Nullable HardState hardState, List<LogChange> log, @Nullable TraceTail traceTail) {
            this(hardState, log, traceTail, null);
        }
    }

    /**
     * A state machine as a table of strings.
     *
     * @param applied the index of the last entry that it has applied, 0 for none
     * @param rows its rows by name
     */
    record Machine(long applied, Map<String, String> rows) {
        /** The state machine of a new node. */
        public static final Machine INITIAL = new Machine(0, Map.of());
    }

    /**
     * The changes of the state machine since it was last saved.
     *
     * @param snapshot the snapshot that precedes the log from now on; the log drops its entries up to there
     * @param isInstalled whether the state machine comes from another node, and replaces the saved state machine and
     *     log
     * @param applied the index of the last entry that it has applied, at least the snapshot's
     * @param rows the changed rows by name; null for a deleted one
     * @param size the number of rows after the change
     */
    record Checkpoint(
            Snapshot snapshot, boolean isInstalled, long applied, Map<String, @Nullable String> rows, int size) {
        /** This checkpoint with the changes of an earlier one that was not saved; null if there is none. */
        public Checkpoint after(@Nullable Checkpoint earlier) {
            if (earlier == null || isInstalled) {
                return this;
            }
            Map<String, @Nullable String> all = new HashMap<>(earlier.rows);
            all.putAll(rows);
            return new Checkpoint(snapshot, earlier.isInstalled, applied, all, size);
        }
    }

    /**
     * The position in the trace of the lines that belong to the last save. {@link NodeTrace} keeps a copy of these
     * lines in a separate file, so that a node can complete its trace after a crash.
     *
     * @param part the file's number, from 1
     * @param position the offset of the lines in the file, in bytes
     * @param length the length of the lines, in bytes
     * @param checksum their CRC-32C
     */
    record TraceTail(int part, long position, int length, long checksum) {
        /** The offset of their end in the file. */
        long end() {
            return position + length;
        }
    }
}
