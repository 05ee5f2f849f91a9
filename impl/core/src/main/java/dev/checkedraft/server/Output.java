package dev.checkedraft.server;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * What a server asks its caller to do. Immutable. Handle Outputs in the order in which they were taken, and the parts of
 * each in this order:
 *
 * <ol>
 *   <li>Make the {@link #record} durable. <b>Do nothing else of this Output before that, and before the records of all
 *       earlier Outputs are durable</b>: otherwise a crash can take back a vote or a write that others rely on.
 *   <li>Send the {@link #packets}.
 *   <li>If there is a snapshot to {@link #restore}, replace the state machine by it.
 *   <li>Apply the {@link #commands}.
 *   <li>Pass on the {@link #answers}. For a read that is done, read the state machine now, or at any later time.
 *   <li>Delete the {@link #unusedSnapshots}.
 * </ol>
 *
 * <p>Later Outputs may be saved and sent while steps 3 to 6 of this one are still under way.
 */
public final class Output {
    private final @Nullable SavedRecord record;
    private final List<Packet> packets;
    private final @Nullable String restore;
    private final long restoreIndex;
    private final List<Command> commands;
    private final long appliedIndex;
    private final List<Answer> answers;
    private final List<String> unusedSnapshots;

    Output(
            @Nullable SavedRecord record,
            List<Packet> packets,
            @Nullable String restore,
            long restoreIndex,
            List<Command> commands,
            long appliedIndex,
            List<Answer> answers,
            List<String> unusedSnapshots) {
        this.record = record;
        this.packets = packets;
        this.restore = restore;
        this.restoreIndex = restoreIndex;
        this.commands = commands;
        this.appliedIndex = appliedIndex;
        this.answers = answers;
        this.unusedSnapshots = unusedSnapshots;
    }

    /**
     * The bytes to append to the server's saved records; null if there is nothing to save. Each call encodes them anew,
     * on any thread. {@link ServerBuilder#start} needs the records back, one by one.
     */
    public byte @Nullable [] record() {
        return record == null ? null : RecordCodec.encode(record);
    }

    /** Whether all earlier records may be deleted, once this one is durable. That is how compaction frees the disk. */
    public boolean replacesEarlierRecords() {
        return record != null && record.base() != null;
    }

    /** The packets to send. The network may lose, repeat, delay and reorder them. */
    public List<Packet> packets() {
        return packets;
    }

    /**
     * The name of the snapshot that replaces the state machine; null if it stays. There is one after a snapshot has come
     * from the leader, and after a start with a state machine that is behind the last snapshot.
     */
    public @Nullable String restore() {
        return restore;
    }

    /** The index that the state machine has reached right after the {@link #restore}; 0 if there is none. */
    public long restoreIndex() {
        return restoreIndex;
    }

    /** The commands to apply, in order. */
    public List<Command> commands() {
        return commands;
    }

    /** The index that the state machine has reached after this Output, for {@link RaftServer#compact}. */
    public long appliedIndex() {
        return appliedIndex;
    }

    public List<Answer> answers() {
        return answers;
    }

    /** The names of the snapshots that the server no longer needs. Each is reported once. */
    public List<String> unusedSnapshots() {
        return unusedSnapshots;
    }
}
