package dev.checkedraft.server;

import dev.checkedraft.core.Config;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The settings of a {@link RaftServer}, from {@link RaftServer#builder}. Each has a default. All but the cluster's
 * name may differ between servers, and change at a restart. Only {@link #leases} affects safety.
 *
 * <p>Timeouts are counted in calls of {@link RaftServer#tick}. Choose a tick so that a round trip, with a write to disk
 * on each side, takes well under the shortest election timeout: 50 to 100 ms suit the defaults in one data center.
 * Limits count each command with its bytes, and 16 more. A value out of range throws an {@link
 * IllegalArgumentException}.
 */
public final class ServerBuilder {
    private static final int MIB = 1 << 20;
    private static final Duration LONGEST_LEASE = Duration.ofHours(1);

    private final String id;
    private final Set<String> firstVoters;
    private String clusterName = "";
    private boolean waitsForOvertaken = true;
    private int heartbeatInterval = 3;
    private int minElectionTimeout = 10;
    private int maxElectionTimeout = 20;
    private long requestTimeout = 0;
    private long seed = 0;
    private int maxPacketBytes = MIB;
    private long maxBytesInFlight = 8L * MIB;
    private long maxWaitingBytes = 16L * MIB;
    private long maxKeptBytes = 64L * MIB;
    private Settings.@Nullable Leases leases = null;
    private StepObserver observer = StepObserver.NONE;

    ServerBuilder(String id, Collection<String> firstVoters) {
        this.id = Names.checked(id);
        this.firstVoters = Names.voters(firstVoters);
    }

    /**
     * A name that all servers of the cluster share, and keep for ever; by default none. With it, they notice the packets
     * and records of another cluster whose servers have the same names.
     */
    public ServerBuilder clusterName(String name) {
        clusterName = Names.checked(name);
        return this;
    }

    /** The ticks between a leader's heartbeats: well below every server's shortest election timeout, and 3 by default. */
    public ServerBuilder heartbeatInterval(int ticks) {
        heartbeatInterval = (int) checked("heartbeatInterval", ticks, 1, MIB);
        return this;
    }

    /**
     * For how many ticks a server hears from no leader before it tries to be elected: a random number in this range, by
     * default from 10 to 20. The range is needed, since servers with the same timeout split their votes for ever. A
     * leader steps down if no quorum has responded for the longest timeout.
     */
    public ServerBuilder electionTimeout(int shortest, int longest) {
        checked("the shortest electionTimeout", shortest, 2, MIB);
        maxElectionTimeout = (int) checked("the longest electionTimeout", longest, shortest + 1L, 2L * MIB);
        minElectionTimeout = shortest;
        return this;
    }

    /**
     * The ticks after which a write, a read or a change of the voters is answered even if it is not decided. By default,
     * 50 times the longest election timeout: a new voter may need that long to catch up. A leader also keeps its log for
     * so long for a follower that has fallen silent after it was sent a snapshot.
     */
    public ServerBuilder requestTimeout(int ticks) {
        requestTimeout = checked("requestTimeout", ticks, 1, Integer.MAX_VALUE);
        return this;
    }

    /** The seed of the election timeouts, which also depend on the server's name. It may be the same everywhere. */
    public ServerBuilder seed(long seed) {
        this.seed = seed;
        return this;
    }

    /** How many bytes of commands one packet carries, 1 MiB by default. A larger command travels alone. */
    public ServerBuilder maxPacketBytes(int bytes) {
        maxPacketBytes = (int) checked("maxPacketBytes", bytes, 1, 1024L * MIB);
        return this;
    }

    /**
     * How many bytes a leader sends to one follower before it waits for an acknowledgement, 8 MiB by default. A follower
     * gets no more in one round trip, so it never catches up if clients write more.
     */
    public ServerBuilder maxBytesInFlight(long bytes) {
        maxBytesInFlight = checked("maxBytesInFlight", bytes, 1, Decoder.LIMIT);
        return this;
    }

    /**
     * How many bytes of writes may wait for their commit, 16 MiB by default. Further writes are refused as busy. The
     * same limit holds for waiting reads, each of which counts like an empty command.
     */
    public ServerBuilder maxWaitingBytes(int bytes) {
        maxWaitingBytes = checked("maxWaitingBytes", bytes, 32, 1024L * MIB);
        return this;
    }

    /**
     * By how many bytes the log may grow while a leader puts off a compaction for a follower that responds but lags, 64
     * MiB by default. Beyond that, the follower gets a snapshot. Allow for all that is written while a snapshot is
     * copied and restored: otherwise the follower needs the next one as soon as it has one.
     */
    public ServerBuilder maxKeptBytes(long bytes) {
        maxKeptBytes = checked("maxKeptBytes", bytes, 0, Decoder.LIMIT);
        return this;
    }

    /**
     * Lets a leader answer reads at once, without asking a quorum. With each heartbeat, its followers promise to vote
     * for no one for a while. Servers without leases promise nothing, so a quorum needs them.
     *
     * <p><b>Reads are then only as good as the clocks.</b> The clock must run on while the process is paused, and while
     * the machine sleeps or is migrated. {@code System::nanoTime} does the first, but on Linux stops during a suspend;
     * {@code CLOCK_BOOTTIME} does not. Wall clocks jump, and are not fit for this.
     *
     * <p>A promise outlives a restart, so the server then needs a clock. To turn leases off, first run each server with
     * a duration of zero for as long as the old duration.
     *
     * @param nanoClock a clock in nanoseconds that never goes back; its origin may be any, and another after a restart
     * @param duration the length of a promise, up to an hour. No new leader is elected before it ends, so take the time
     *     of the shortest election timeout
     * @param drift by how much this clock may fall behind any other server's during {@code duration}, including the
     *     steps of coarse clocks; less than {@code duration}. A tenth of it is a cautious choice
     */
    public ServerBuilder leases(LongSupplier nanoClock, Duration duration, Duration drift) {
        boolean leavesLease = drift.compareTo(duration) < 0 || (duration.isZero() && drift.isZero());
        if (drift.isNegative() || !leavesLease || duration.compareTo(LONGEST_LEASE) > 0) {
            throw new IllegalArgumentException(
                    "expected 0 <= drift < duration <= one hour, or both zero; found the drift " + drift
                            + " and the duration " + duration);
        }
        leases = new Settings.Leases(Objects.requireNonNull(nanoClock), duration.toNanos(), drift.toNanos());
        return this;
    }

    /** See {@link ServerInternals#builder}. */
    ServerBuilder timing(Config config) {
        heartbeatInterval = config.heartbeatInterval();
        minElectionTimeout = config.minElectionTimeout();
        maxElectionTimeout = config.maxElectionTimeout();
        waitsForOvertaken = false;
        return seed(config.seed());
    }

    /** Internal: {@code trace.ServerTracer.attach} calls it. */
    public ServerBuilder observer(StepObserver steps) {
        observer = steps;
        return this;
    }

    /**
     * Starts a new server, or restarts one after it has stopped or crashed.
     *
     * <p>Give no records only the first time. A server that has lost its records has forgotten its votes and
     * acknowledgements: remove it from the voters, and add a server with a new name.
     *
     * @param records the {@link Output#record}s that were saved and not replaced, in their order. Leave out a tail
     *     that a crash left incomplete
     * @param appliedIndex the index up to which the state machine has applied the log: 0 if it starts empty, as one in
     *     memory does. One on disk saves the index of each command together with its effect, and {@link
     *     Output#restoreIndex} together with a snapshot that it restores
     * @throws IllegalArgumentException if the records are damaged, incomplete, of another server or of other first
     *     voters, or if the settings contradict each other or the records
     */
    public RaftServer start(Iterable<byte[]> records, long appliedIndex) {
        checked("heartbeatInterval", heartbeatInterval, 1, minElectionTimeout - 1L);
        SavedState saved = SavedState.read(id, clusterName, firstVoters, records);
        long lastIndex = saved.base().snapshot().index() + saved.durable().log().size();
        if (appliedIndex < 0 || appliedIndex > lastIndex) {
            throw new IllegalArgumentException("the state machine of " + id + " is at index " + appliedIndex
                    + ", but its records end at " + lastIndex + ": give all of them, or 0 for an empty state machine");
        }
        if (saved.promise() > 0 && leases == null) {
            throw new IllegalArgumentException(
                    id + " has run with leases, and needs a clock to keep its promises: run it for "
                            + Duration.ofNanos(saved.promise()) + " with leases of duration zero, and then without");
        }
        Settings settings = new Settings(
                id,
                clusterName,
                firstVoters,
                heartbeatInterval,
                minElectionTimeout,
                maxElectionTimeout,
                requestTimeout == 0 ? 50L * maxElectionTimeout : requestTimeout,
                waitsForOvertaken ? Math.max(1, Math.min(heartbeatInterval, minElectionTimeout / 3)) : 0,
                seed,
                maxPacketBytes,
                maxBytesInFlight,
                maxWaitingBytes,
                maxKeptBytes,
                leases,
                observer);
        return new RaftServer(settings, saved, appliedIndex);
    }

    private static long checked(String name, long value, long least, long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    "expected " + name + " from " + least + " to " + most + ", found " + value);
        }
        return value;
    }
}
