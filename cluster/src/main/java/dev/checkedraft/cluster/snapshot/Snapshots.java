package dev.checkedraft.cluster.snapshot;

import dev.checkedraft.cluster.disk.NodeTrace;
import dev.checkedraft.cluster.disk.Store.Checkpoint;
import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.cluster.snapshot.SnapshotMessage.SnapshotPart;
import dev.checkedraft.cluster.snapshot.SnapshotMessage.StateRequest;
import dev.checkedraft.core.Compaction;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Keeps a replica's log short: a snapshot of the state machine replaces old entries, on the node's disk and for its
 * followers.
 */
public final class Snapshots {
    /** The memory that an entry takes in addition to its characters, in bytes. */
    private static final int ENTRY_OVERHEAD = 100;

    private final RaftNode core;
    private final KvStore machine;
    private final @Nullable NodeTrace trace;
    private final MemoryLimits limits;

    /** The applied index from which on it is worthwhile to check again whether entries can be compacted. */
    private long nextCheck = 0;

    private final OutgoingSnapshots outgoing;
    private final IncomingSnapshot incoming = new IncomingSnapshot();
    private final DigestCheck digests;
    private final StateRequests requests;

    private final Consumer<String> notices;

    /** @param notices receives a line for each event that an operator should know */
    public Snapshots(
            RaftNode core, KvStore machine, @Nullable NodeTrace trace, MemoryLimits limits, Consumer<String> notices) {
        this.core = core;
        this.machine = machine;
        this.trace = trace;
        this.limits = limits;
        this.notices = notices;
        outgoing = new OutgoingSnapshots(limits.partRows());
        digests = new DigestCheck(core, machine);
        requests = new StateRequests(core);
    }

    /**
     * Compacts the log once it has many old entries. Returns the state machine to be saved in their place; null if
     * nothing was compacted.
     *
     * @param isHeard whether a peer was heard recently
     */
    public @Nullable Checkpoint compact(Predicate<String> isHeard) {
        int kept = limits.kept();
        long applied = machine.applied();
        long first = core.snapshot().index();
        // A restarted core does not know yet that all applied entries are committed.
        if (core.commitIndex() < applied || applied - kept - first < kept || applied < nextCheck) {
            return null;
        }
        long index = Math.min(applied - kept, lastUnneeded(isHeard));
        if (index - first < kept) {
            nextCheck = applied + Math.max(1, kept / 8);
            return null;
        }
        Compaction.compact(core, index);
        return checkpoint();
    }

    /** The changes of the state machine since it was last saved. */
    private Checkpoint checkpoint() {
        return new Checkpoint(core.snapshot(), false, machine.applied(), machine.takeChanges(), machine.size());
    }

    /**
     * Returns the index up to which no follower needs entries. Sending a large snapshot takes a while, and the entries
     * after it must still be there once it has arrived: otherwise, the follower would need another snapshot, and so on.
     * A follower that would need too many entries gets another snapshot instead.
     */
    private long lastUnneeded(Predicate<String> isHeard) {
        long index = core.lastIndex();
        for (String peer : core.config().peers()) {
            long has = outgoing.isSending(peer, core.currentTerm(), core.matchIndex(peer))
                    ? outgoing.index(peer)
                    : isHeard.test(peer) ? core.matchIndex(peer) : index;
            if (core.isLeader() && has >= core.snapshot().index() && has < index) {
                if (bytesAfter(has) <= limits.keptBytes()) {
                    index = has;
                } else {
                    outgoing.end(peer);
                }
            }
        }
        return index;
    }

    private long bytesAfter(long index) {
        List<Entry> log = core.log();
        long bytes = 0;
        for (Entry entry : log.subList(Math.toIntExact(index - core.snapshot().index()), log.size())) {
            bytes += entry.value().length() + ENTRY_OVERHEAD;
        }
        return bytes;
    }

    /** Whether a node's disk is empty: it needs this leader's state, and acknowledges nothing. */
    public boolean isEmpty(String peer, long tick) {
        return requests.get(peer, tick) != null;
    }

    /** Whether a request for this leader's state was accepted before. */
    public boolean isAccepted(StateRequest request, long tick) {
        return requests.isAccepted(request, tick);
    }

    /**
     * Accepts a request for this leader's state.
     *
     * @param index the index of an entry that was appended after the request arrived
     */
    public void accept(StateRequest request, long index, long tick) {
        requests.accept(request, index, tick);
        notices.accept("sends its state to " + request.from() + ", whose disk is empty");
    }

    /**
     * Returns the message for a reachable follower that needs compacted entries, other rows or the whole state; null if
     * there is nothing to send.
     */
    public @Nullable SnapshotMessage offer(String peer, long tick) {
        StateRequests.Accepted request = requests.get(peer, tick);
        if (request != null) {
            return answer(request, peer, tick);
        }
        if (outgoing.isSending(peer, core.currentTerm(), core.matchIndex(peer))) {
            return outgoing.resend(peer, tick);
        }
        if (!core.isLeader() || core.nextIndex(peer) > core.snapshot().index()) {
            outgoing.end(peer);
            return digests.isOutvoted(peer) ? repair(peer, tick) : null;
        }
        // Others should not get rows that a majority does not have.
        return betterLeader() == null ? begin(appliedState(peer), 0, false, tick) : null;
    }

    private @Nullable SnapshotMessage answer(StateRequests.Accepted request, String peer, long tick) {
        if (outgoing.isAnswering(peer, request.start())) {
            return outgoing.resend(peer, tick);
        }
        InstallSnapshot state = machine.applied() < request.index() ? null : currentState(peer);
        return state == null ? null : begin(state, request.start(), false, tick);
    }

    private SnapshotMessage begin(InstallSnapshot snapshot, long start, boolean isRepair, long tick) {
        if (trace != null) {
            trace.tracer().sends(snapshot);
        }
        return outgoing.begin(snapshot, start, machine.rows(), isRepair, tick);
    }

    /** Updates the digests after an entry was applied. */
    public void applied() {
        digests.applied();
    }

    /** Returns the digest of this node's rows to send to the leader; null if it is not due. Call this once per tick. */
    public @Nullable SnapshotMessage tick() {
        return digests.tick();
    }

    /** Handles a message about snapshots. Returns the response; null if there is none. */
    public @Nullable SnapshotMessage answer(SnapshotMessage message, long tick) {
        if (message instanceof SnapshotMessage.StateDigest digest) {
            if (digests.isDifferent(digest)) {
                notices.accept(
                        digest.from() + " has other keys or sessions than this leader: a disk or an earlier version"
                                + " has changed them; what a majority of the voters has will replace the others");
            }
            return null;
        }
        if (message instanceof SnapshotPart part) {
            return incoming.add(part);
        }
        return message instanceof SnapshotMessage.SnapshotTaken taken ? outgoing.next(taken, tick) : null;
    }

    /**
     * Starts to send this leader's state machine to a follower that has all entries, but other rows. Returns the first
     * message; null if the voters are changing.
     */
    private @Nullable SnapshotMessage repair(String peer, long tick) {
        InstallSnapshot state = currentState(peer);
        if (state == null) {
            return null;
        }
        digests.forget(peer);
        notices.accept("sends its keys and sessions to " + peer + ", which has others than a majority of the voters");
        return begin(state, 0, true, tick);
    }

    /** A snapshot of all applied entries; null if the voters are changing. */
    private @Nullable InstallSnapshot currentState(String peer) {
        return Reconfiguration.votersIndex(core) > machine.applied() ? null : appliedState(peer);
    }

    /**
     * A snapshot of all applied entries. {@link Compaction#snapshotFor} would refuse it after a restart: the saved state
     * machine may be ahead of what the core knows to be committed, and the leader may need this follower to commit.
     */
    private InstallSnapshot appliedState(String peer) {
        long index = machine.applied();
        Voters voters = core.snapshot().voters();
        for (Entry entry : entries(core.snapshot().index(), index)) {
            voters = Objects.requireNonNullElse(entry.voters(), voters);
        }
        Snapshot snapshot = new Snapshot(index, core.termAt(index), voters);
        return new InstallSnapshot(core.currentTerm(), core.id(), peer, snapshot, core.commitIndex());
    }

    /**
     * Returns the node that should lead instead of this one, whose rows differ from those of a majority; null if there is
     * no reason to change the leader.
     */
    public @Nullable String betterLeader() {
        return digests.betterLeader();
    }

    /** Installs the snapshot that a message has completed. Returns null if the message has completed none. */
    public @Nullable Installed install(SnapshotMessage message) {
        Map<String, String> rows = message instanceof SnapshotPart part ? incoming.complete(part) : null;
        if (rows == null) {
            return null;
        }
        InstallSnapshot install = ((SnapshotPart) message).snapshot();
        Ready ready = Compaction.install(core, install);
        if (trace != null) {
            trace.tracer().installed(core, install, ready);
        }
        Snapshot snapshot = ready.snapshot();
        if (snapshot == null) {
            long index = install.snapshot().index();
            if (install.term() == core.currentTerm()
                    && index >= core.snapshot().index()
                    && index <= machine.applied()) {
                // Changes nothing, unless a row here differs from the leader's.
                int replaced = machine.replace(index, rows, entries(index, machine.applied()));
                digests.reset();
                if (replaced > 0) {
                    notices.accept("replaced " + replaced + " keys and sessions that differed from those of "
                            + install.from() + " and a majority of the voters");
                    return new Installed(ready, checkpoint());
                }
            }
            return new Installed(ready, null);
        }
        machine.load(snapshot.index(), rows);
        digests.reset();
        return new Installed(
                ready, new Checkpoint(snapshot, true, snapshot.index(), new HashMap<>(rows), machine.size()));
    }

    private List<Entry> entries(long after, long last) {
        long first = core.snapshot().index();
        return core.log().subList(Math.toIntExact(after - first), Math.toIntExact(last - first));
    }

    /**
     * The result of a snapshot that the core has handled.
     *
     * @param machine the state machine to be saved, which replaces all saved state, or only rows that differed; null if
     *     the snapshot was not needed
     */
    public record Installed(Ready ready, @Nullable Checkpoint machine) {}
}
