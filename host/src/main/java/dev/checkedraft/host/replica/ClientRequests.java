package dev.checkedraft.host.replica;

import dev.checkedraft.host.message.PeerMessage.Forward;
import dev.checkedraft.host.message.PeerMessage.Reply;
import dev.checkedraft.host.replica.MemoryBudget.Use;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.table.RequestId;
import dev.checkedraft.host.table.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Tracks the writes and reads that clients have submitted to this node. It forwards each request to the leader, which
 * may be this node, and retries until the request is answered or times out.
 *
 * <p>A write takes effect at most once, however often it is forwarded:
 *
 * <ol>
 *   <li>Each <i>attempt</i> names a term, whose leader appends the write at most once ({@link LeaderRequests}).
 *   <li>The next attempt begins only after this node has applied an entry of a later term without coming across the
 *       write.
 *   <li>Terms never decrease along the log, so the earlier attempt can then never be committed.
 * </ol>
 *
 * <p>{@code spec/Forwarding.tla} models this.
 */
final class ClientRequests {
    /** The wait before a request is first resent within an attempt. Each further wait is twice as long. */
    private static final int RESEND_TICKS = 10;

    /** The most request text to forward to the leader in one tick, so that Raft's own packets still get through. */
    private static final int MAX_CHARACTERS_PER_TICK = 1 << 20;

    private static final class Request {
        final RequestId id;
        final boolean isWrite;
        final String text;
        final Consumer<Result> reply;
        final long deadline;
        long firstTick = 0;

        /** The term of the current attempt; 0 if no attempt is under way. */
        long term = 0;

        long resendAt = 0;
        long resendTicks = 0;

        /**
         * Whether this node has restored a snapshot during the attempt. The snapshot may contain the write, so no new
         * attempt is safe.
         */
        boolean mayBeInSnapshot = false;

        Request(RequestId id, boolean isWrite, String text, Consumer<Result> reply, long deadline) {
            this.deadline = deadline;
            this.id = id;
            this.isWrite = isWrite;
            this.text = text;
            this.reply = reply;
        }
    }

    private final NodeSettings settings;
    private final MemoryBudget budget;
    private final Consumer<Forward> forwards;

    /** The unanswered requests by number, oldest first. */
    private final Map<Long, Request> open = new LinkedHashMap<>();

    /** The requests that may have to be forwarded in this turn. */
    private List<Request> due = new ArrayList<>();

    private long lastNumber = 0;
    private long answeredWrites = 0;
    private long tick = 0;
    private int forwardedCharacters = 0;

    ClientRequests(NodeSettings settings, MemoryBudget budget, Consumer<Forward> forwards) {
        this.budget = budget;
        this.settings = settings;
        this.forwards = forwards;
    }

    void add(Input.Write write, long since) {
        RequestId id = new RequestId(settings.start(), ++lastNumber);
        add(new Request(
                id,
                true,
                write.proposal().entry(id, settings.limits().rowBytes()),
                write.reply(),
                since + settings.timeoutNanos()));
    }

    void add(Input.Read read, long since) {
        add(new Request(
                new RequestId(settings.start(), ++lastNumber),
                false,
                read.question(),
                read.reply(),
                since + settings.timeoutNanos()));
    }

    private void add(Request request) {
        request.firstTick = tick;
        open.put(request.id.number(), request);
        due.add(request);
    }

    void tick() {
        tick++;
        forwardedCharacters = 0;
        due = new ArrayList<>(open.values());
    }

    /**
     * Fails the requests that have timed out, by tick count or by the clock. Ticks alone are not enough, since they get
     * longer while a node has no leader.
     */
    void expire(long now) {
        while (!open.isEmpty()) {
            Request oldest = open.values().iterator().next();
            if (tick - oldest.firstTick <= settings.timeoutTicks() && now - oldest.deadline <= 0) {
                return;
            }
            finish(oldest, timedOut(oldest));
        }
    }

    private static Result timedOut(Request request) {
        return request.isWrite && request.term != 0
                ? Result.failed(Reason.UNKNOWN, "the write timed out before its result was known")
                : Result.failed(Reason.BUSY, "no leader has answered in time, try again");
    }

    long takeAnsweredWrites() {
        long taken = answeredWrites;
        answeredWrites = 0;
        return taken;
    }

    boolean hasDue() {
        return !due.isEmpty();
    }

    /**
     * Starts a new attempt for each request whose attempt is over, and resends those whose reply is overdue.
     *
     * @param leader the current leader; null if it is unknown, and nothing can be sent
     * @param appliedTerm a lower bound on the term of the last entry that this node has applied
     */
    void forward(@Nullable String leader, long term, long appliedTerm, long now) {
        List<Request> requests = due;
        due = new ArrayList<>();
        for (Request request : requests) {
            boolean isLost =
                    request.isWrite ? request.term < appliedTerm && !request.mayBeInSnapshot : request.term != term;
            if (isLost) {
                request.term = 0;
            }
            boolean isDue = request.term == 0 || (request.term == term && tick >= request.resendAt);
            boolean hasRoom = forwardedCharacters < MAX_CHARACTERS_PER_TICK
                    || settings.id().equals(leader);
            if (leader != null && isDue && hasRoom && open.containsKey(request.id.number())) {
                forward(request, leader, term, now);
            }
        }
    }

    private void forward(Request request, String leader, long term, long now) {
        request.resendTicks = request.term == 0 ? RESEND_TICKS : 2 * request.resendTicks;
        request.resendAt = tick + request.resendTicks;
        request.term = term;
        forwardedCharacters += leader.equals(settings.id()) ? 0 : request.text.length();
        long oldestOpen = open.keySet().iterator().next();
        long millisLeft = TimeUnit.NANOSECONDS.toMillis(request.deadline - now);
        int timeout = (int) Math.max(0, Math.min(Integer.MAX_VALUE, millisLeft));
        forwards.accept(new Forward(
                settings.id(), leader, term, request.id, oldestOpen, timeout, request.isWrite, request.text));
    }

    /**
     * Handles the leader's reply. A reply to an earlier attempt is ignored, since its refusal says nothing about the
     * current attempt.
     */
    void handle(Reply reply) {
        Request request = openRequest(reply.id());
        if (request == null || request.term != reply.term()) {
            return;
        }
        // A long result of a write can be dropped if memory is short: this node gets it again by applying the write.
        boolean canWait = request.isWrite && reply.result().text().length() > MemoryBudget.SHORT_REPLY;
        if (!canWait || budget.hasRoom(Use.REPLIES)) {
            finish(request, reply.result());
        }
    }

    /** Answers a write that this node has just applied, if one of its own clients submitted it. */
    void applied(RequestId id, Result result) {
        Request request = openRequest(id);
        if (request != null) {
            finish(request, result);
        }
    }

    /**
     * Notes that a snapshot may contain any write under way. Only the leader that took such a write can now report its
     * result.
     */
    void snapshotRestored() {
        open.values().forEach(request -> request.mayBeInSnapshot |= request.term != 0);
    }

    private @Nullable Request openRequest(RequestId id) {
        return id.start() == settings.start() ? open.get(id.number()) : null;
    }

    private void finish(Request request, Result result) {
        open.remove(request.id.number());
        answeredWrites += request.isWrite ? 1 : 0;
        if (result.text().length() > MemoryBudget.SHORT_REPLY && budget.isOverdrawn(Use.REPLIES)) {
            Reason reason = request.isWrite ? Reason.UNKNOWN : Reason.BUSY;
            request.reply.accept(Result.failed(
                    reason, "no memory for the reply: earlier replies are queued behind slow or blocked callbacks"));
        } else {
            request.reply.accept(result);
        }
    }
}
