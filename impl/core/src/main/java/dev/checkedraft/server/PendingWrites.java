package dev.checkedraft.server;

import dev.checkedraft.server.Answer.Outcome;
import dev.checkedraft.server.Answer.Reason;
import java.util.ArrayDeque;
import java.util.Deque;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Tracks the writes that a leader has appended in its term, until they commit.
 *
 * <p>Invariants between inputs: every tracked write is in the log above the durable commit index. Their sizes add up to
 * {@code bytes}, which never exceeds {@code maxWaitingBytes}.
 */
final class PendingWrites {
    private record Write(long request, long term, long index, long bytes, long deadline) {}

    private final Settings settings;
    private final GuardedNode core;
    private final Outbox outbox;
    private final Deque<Write> pending = new ArrayDeque<>();

    /**
     * Writes that have timed out. Their uncommitted entries are still in the log, so they count toward the size limit.
     */
    private final Deque<Write> timedOut = new ArrayDeque<>();

    private long bytes = 0;

    PendingWrites(Settings settings, GuardedNode core, Outbox outbox) {
        this.settings = settings;
        this.core = core;
        this.outbox = outbox;
    }

    void add(long request, String value, long tick) {
        long size = Command.sizeOf(value);
        if (bytes + size > settings.maxWaitingBytes()) {
            Reason reason = size > settings.maxWaitingBytes() ? Reason.TOO_LARGE : Reason.BUSY;
            outbox.fail(request, Outcome.REFUSED, reason, core.id());
            return;
        }
        core.append(value);
        bytes += size;
        pending.addLast(new Write(request, core.term(), core.lastIndex(), size, tick + settings.requestTimeout()));
    }

    /**
     * Completes the committed writes. Must run whenever the commit index advances, before their entries can be
     * compacted.
     */
    void completeCommitted() {
        while (!timedOut.isEmpty() && timedOut.getFirst().index() <= core.durableCommitIndex()) {
            bytes -= timedOut.removeFirst().bytes();
        }
        while (!pending.isEmpty() && isCommitted(pending.getFirst())) {
            Write write = pending.removeFirst();
            bytes -= write.bytes();
            outbox.completeWrite(write.request(), write.index(), core.id());
        }
    }

    private boolean isCommitted(Write write) {
        return core.isCommitted(write.term(), write.index());
    }

    void tick(long tick) {
        while (!pending.isEmpty() && pending.getFirst().deadline() <= tick) {
            Write write = pending.removeFirst();
            timedOut.addLast(write);
            outbox.fail(write.request(), Outcome.UNKNOWN, Reason.TIMEOUT, core.id());
        }
    }

    void failAll(@Nullable String leader) {
        pending.forEach(write -> outbox.fail(write.request(), Outcome.UNKNOWN, Reason.NOT_LEADER, leader));
    }
}
