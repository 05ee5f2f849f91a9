package dev.checkedraft.server;

import dev.checkedraft.core.Guard;
import dev.checkedraft.server.Answer.Outcome;
import dev.checkedraft.server.Answer.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The leader's pending linearizable reads (ReadIndex, section 6.4 of the Raft thesis). Reads that arrive between
 * consecutive {@link Output} batches share one ReadIndex round. Only {@link GuardedNode} completes them successfully.
 *
 * <p>Invariants: a read never joins a round that began before it arrived, and all rounds belong to the current term.
 */
final class PendingReads {
    private record Batch(Guard.Round round, List<Long> requests, long deadline) {}

    private final Settings settings;
    private final GuardedNode core;
    private final Outbox outbox;
    private final Deque<Batch> rounds = new ArrayDeque<>();

    /** The reads waiting for the next ReadIndex round. They share the deadline of the oldest. */
    private List<Long> queued = new ArrayList<>();

    private long queuedDeadline = 0;
    /** The total number of reads in {@code queued} and {@code rounds}. */
    private long count = 0;

    PendingReads(Settings settings, GuardedNode core, Outbox outbox) {
        this.settings = settings;
        this.core = core;
        this.outbox = outbox;
    }

    /** Serves a read immediately under a lease, or else queues it for the next ReadIndex round. */
    void add(long request, long tick) {
        if (core.tryLeaseRead(request)) {
            return;
        }
        if ((count + 1) * Command.sizeOf("") > settings.maxWaitingBytes()) {
            outbox.fail(request, Outcome.REFUSED, Reason.BUSY, core.id());
            return;
        }
        if (queued.isEmpty()) {
            queuedDeadline = tick + settings.requestTimeout();
        }
        queued.add(request);
        count++;
    }

    boolean canBeginRound() {
        return !queued.isEmpty() && core.hasCommittedInTerm();
    }

    boolean hasUnconfirmedRound() {
        return !rounds.isEmpty();
    }

    /**
     * Starts a ReadIndex round if reads are queued and the leader has committed an entry in its term. Returns whether
     * it did.
     */
    boolean beginRound() {
        Guard.Round round = queued.isEmpty() ? null : core.beginRound();
        if (round == null) {
            return false;
        }
        rounds.addLast(new Batch(round, queued, queuedDeadline));
        queued = new ArrayList<>();
        completeConfirmed();
        return true;
    }

    void completeConfirmed() {
        while (!rounds.isEmpty()
                && core.tryCompleteRound(
                        rounds.getFirst().round(), rounds.getFirst().requests())) {
            count -= rounds.removeFirst().requests().size();
        }
    }

    void tick(long tick) {
        rejectUpTo(tick, Reason.TIMEOUT, core.id());
    }

    void failAll(@Nullable String leader) {
        rejectUpTo(Long.MAX_VALUE, Reason.NOT_LEADER, leader);
    }

    private void rejectUpTo(long deadline, Reason reason, @Nullable String leader) {
        while (!rounds.isEmpty() && rounds.getFirst().deadline() <= deadline) {
            reject(rounds.removeFirst().requests(), reason, leader);
        }
        if (queuedDeadline <= deadline) {
            reject(queued, reason, leader);
            queued.clear();
        }
    }

    private void reject(List<Long> requests, Reason reason, @Nullable String leader) {
        requests.forEach(request -> outbox.fail(request, Outcome.REFUSED, reason, leader));
        count -= requests.size();
    }
}
