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
 * The reads that wait at a leader. Those that arrive before an Output share a round, which begins after they have all
 * arrived. Only {@link GuardedNode} answers them as done.
 */
final class Reads {
    private record Batch(Guard.Round round, List<Long> requests, long deadline) {}

    private final Settings settings;
    private final GuardedNode core;
    private final Outbox outbox;
    private final Deque<Batch> rounds = new ArrayDeque<>();

    /** The reads that are in no round yet, and the deadline of the first. */
    private List<Long> fresh = new ArrayList<>();

    private long freshDeadline = 0;
    private long count = 0;

    Reads(Settings settings, GuardedNode core, Outbox outbox) {
        this.settings = settings;
        this.core = core;
        this.outbox = outbox;
    }

    /** Adds a request that is done once this server is known to have led when it arrived. */
    void add(long request, long tick) {
        if (core.readByLease(request)) {
            return;
        }
        if ((count + 1) * Command.sizeOf("") > settings.maxWaitingBytes()) {
            outbox.fail(request, Outcome.REFUSED, Reason.BUSY, core.id());
            return;
        }
        if (fresh.isEmpty()) {
            freshDeadline = tick + settings.requestTimeout();
        }
        fresh.add(request);
        count++;
    }

    boolean canBeginRound() {
        return !fresh.isEmpty() && core.hasCommittedInTerm();
    }

    boolean hasOpenRound() {
        return !rounds.isEmpty();
    }

    /** Begins a round for the new reads, if there are any and it can. Returns whether it did. */
    boolean beginRound() {
        Guard.Round round = fresh.isEmpty() ? null : core.beginRound();
        if (round == null) {
            return false;
        }
        rounds.addLast(new Batch(round, fresh, freshDeadline));
        fresh = new ArrayList<>();
        settle();
        return true;
    }

    void settle() {
        while (!rounds.isEmpty()
                && core.readByRound(rounds.getFirst().round(), rounds.getFirst().requests())) {
            count -= rounds.removeFirst().requests().size();
        }
    }

    void tick(long tick) {
        refuseUpTo(tick, Reason.TIMEOUT, core.id());
    }

    void end(@Nullable String leader) {
        refuseUpTo(Long.MAX_VALUE, Reason.NOT_LEADER, leader);
    }

    private void refuseUpTo(long deadline, Reason reason, @Nullable String leader) {
        while (!rounds.isEmpty() && rounds.getFirst().deadline() <= deadline) {
            refuse(rounds.removeFirst().requests(), reason, leader);
        }
        if (freshDeadline <= deadline) {
            refuse(fresh, reason, leader);
            fresh.clear();
        }
    }

    private void refuse(List<Long> requests, Reason reason, @Nullable String leader) {
        requests.forEach(request -> outbox.fail(request, Outcome.REFUSED, reason, leader));
        count -= requests.size();
    }
}
