package dev.checkedraft.cluster.replica;

import dev.checkedraft.core.Guard;
import dev.checkedraft.core.RaftNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The reads that wait at a leader. Those of one turn share a round, which {@link Guard} begins and confirms. */
public class PendingReads {
    /** @param arrival the tick at which the first read arrived */
    private record Batch(Guard.Round round, List<Input.Read> reads, long arrival) {}

    private final List<Batch> rounds = new ArrayList<>();

    /** The reads that are in no round yet, and when the first arrived. */
    private List<Input.Read> fresh = new ArrayList<>();

    private long freshArrival = 0;

    void add(Input.Read read, long tick) {
        freshArrival = fresh.isEmpty() ? tick : freshArrival;
        fresh.add(read);
    }

    boolean hasFresh() {
        return !fresh.isEmpty();
    }

    boolean hasOpenRound() {
        return !rounds.isEmpty();
    }

    /** Begins a round for the new reads; null if there are none, or the node cannot answer reads yet. */
    Guard.@Nullable Round begin(RaftNode core) {
        Guard.Round round = fresh.isEmpty() ? null : Guard.begin(core);
        if (round != null) {
            rounds.add(new Batch(round, fresh, freshArrival));
            fresh = new ArrayList<>();
        }
        return round;
    }

    /** Removes and returns the reads whose rounds are confirmed, and reports each such round. */
    List<Input.Read> takeConfirmed(RaftNode core, Consumer<Guard.Round> confirmed) {
        List<Input.Read> done = new ArrayList<>();
        rounds.removeIf(batch -> {
            boolean isDone = isConfirmed(core, batch.round());
            if (isDone) {
                confirmed.accept(batch.round());
                done.addAll(batch.reads());
            }
            return isDone;
        });
        return done;
    }

    /** Torture runs override this, to plant a fault. */
    protected boolean isConfirmed(RaftNode core, Guard.Round round) {
        return Guard.isConfirmed(core, round);
    }

    /** Removes and returns the reads that arrived before this tick, and those that wait together with them. */
    List<Input.Read> takeOlderThan(long tick) {
        List<Input.Read> old = new ArrayList<>();
        rounds.removeIf(batch -> batch.arrival() < tick && old.addAll(batch.reads()));
        if (freshArrival < tick) {
            old.addAll(fresh);
            fresh.clear();
        }
        return old;
    }
}
