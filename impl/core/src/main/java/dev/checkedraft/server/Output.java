package dev.checkedraft.server;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * What a server asks its caller to do. Immutable. Handle Outputs in the order in which they were taken, and the parts of
 * each in this order:
 *
 * <ol>
 *   <li>Begin to write the {@link #save}. Nothing else waits for it.
 *   <li>Send the {@link #packets}.
 *   <li>If there is a snapshot to {@link #restore}, replace the state machine by it.
 *   <li>Apply the {@link #commands}.
 *   <li>Pass on the {@link #answers}. For a read that is done, read the state machine now, or at any later time.
 *   <li>Delete the {@link #unusedSnapshots}.
 * </ol>
 *
 * <p>Later Outputs may be saved and sent while steps 3 to 6 of this one are still under way.
 *
 * <p>A server from {@link ServerBuilder#start} has another first step: make the {@link #record} durable. <b>Do nothing else
 * of this Output before that, and before the records of all earlier Outputs are durable</b>: otherwise a crash can take
 * back a vote or a write that others rely on.
 */
public final class Output {
    private final boolean isOpened;
    private final @Nullable Save save;
    private final List<Packet> packets;
    private final @Nullable String restore;
    private final long restoreIndex;
    private final List<Command> commands;
    private final long appliedIndex;
    private final List<Answer> answers;
    private final List<String> unusedSnapshots;
    private final boolean wantsSnapshot;
    private final @Nullable Status status;

    Output(
            boolean isOpened,
            @Nullable Save save,
            List<Packet> packets,
            @Nullable String restore,
            long restoreIndex,
            List<Command> commands,
            long appliedIndex,
            List<Answer> answers,
            List<String> unusedSnapshots,
            boolean wantsSnapshot,
            @Nullable Status status) {
        this.isOpened = isOpened;
        this.save = save;
        this.packets = packets;
        this.restore = restore;
        this.restoreIndex = restoreIndex;
        this.commands = commands;
        this.appliedIndex = appliedIndex;
        this.answers = answers;
        this.unusedSnapshots = unusedSnapshots;
        this.wantsSnapshot = wantsSnapshot;
        this.status = status;
    }

    /**
     * What to make durable, on any thread; null if nothing. Then call {@link RaftServer#saved}. The next Save comes only
     * after that, with all that has changed meanwhile. If the write fails, drop the server, and open it again from what
     * is durable.
     *
     * @throws UnsupportedOperationException if the server is from {@link ServerBuilder#start}
     */
    public @Nullable Save save() {
        if (!isOpened) {
            throw new UnsupportedOperationException("this server was started, not opened: write its record()");
        }
        return save;
    }

    /**
     * The bytes to append to the records of a server from {@link ServerBuilder#start}, which needs them back one by one;
     * null if there is nothing to save. Each call encodes them anew, on any thread.
     *
     * @throws UnsupportedOperationException for any other server
     */
    public byte @Nullable [] record() {
        if (isOpened) {
            throw new UnsupportedOperationException("this server was opened, not started: write its save()");
        }
        return save == null ? null : save.encode();
    }

    /** Whether all earlier records may be deleted, once this {@link #record} is durable. */
    public boolean replacesEarlierRecords() {
        return !isOpened && save != null && save.base != null;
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

    /**
     * The index that the state machine has reached right after the {@link #restore}; 0 if there is none. If the snapshot
     * answers a {@link #wantsSnapshot}, this may lie after the index that its maker gave, with no command in between.
     */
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

    /**
     * Whether another server waits for a snapshot that this one does not have. Make one after this Output's commands, or
     * at any later index, and give it to {@link RaftServer#offerSnapshot} or {@link RaftServer#compact(long, String)}.
     * Ignoring this delays only the servers that wait now. For them, it is asked again after 100 of the longest election
     * timeouts.
     */
    public boolean wantsSnapshot() {
        return wantsSnapshot;
    }

    /**
     * The server's status if its role, term, leader or voters have changed since the last Output that had one, or the
     * state of a follower at a tick; else null. Like any status, it is a hint: to act as the leader, wait for a read.
     */
    public @Nullable Status status() {
        return status;
    }
}
