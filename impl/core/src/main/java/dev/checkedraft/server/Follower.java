package dev.checkedraft.server;

import dev.checkedraft.core.Message.AppendEntriesResponse;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * What a leader sends to one follower, and how well that keeps up. Each entry is sent once, without waiting for earlier
 * ones to be acknowledged. A heartbeat continues after the last entry sent, so that a refusal reveals any loss. The
 * leader then begins a new attempt: it probes with empty messages until it knows where the logs match, and sends from
 * there.
 */
final class Follower {
    /** Entries that were sent in one packet: the index of the last, and their size. */
    private record Batch(long last, long bytes) {}

    private final String name;
    private final Settings settings;
    private final Core core;

    /** Counts from 1. A refusal of an earlier attempt tells nothing new. */
    private long attempt = 1;

    /** The core's, which changes only with a response. */
    private long matchIndex;

    /** The last index sent in this attempt. */
    private long sent;

    private final Deque<Batch> inFlight = new ArrayDeque<>();
    private long bytesInFlight = 0;

    /** The limit of bytes in flight. It is halved by a loss, after which all of them are sent again, and then regrows. */
    private long window;

    /** The index of the snapshot that the follower was sent; 0 once it has caught up. */
    private long snapshotSent = 0;

    private boolean isProbing = false;
    private boolean needsSnapshot = false;
    private boolean isHeartbeatDue = true;

    /** The tick of the last response; before the first, that at which the leader began to send. */
    private long heardAt;

    private boolean hasResponded = false;

    // Catching up, in rounds (section 4.2.1 of Ongaro's thesis): a round ends when the follower has all entries that
    // the
    // leader had when it began. Under load, that says more than the number of entries that it lacks.
    private long roundGoal;
    private long roundBegan;
    private boolean wasRoundQuick = false;

    Follower(String name, Settings settings, Core core, long tick) {
        core.meet(name);
        this.name = name;
        this.settings = settings;
        this.core = core;
        sent = core.nextIndex(name) - 1;
        matchIndex = core.matchIndex(name);
        window = settings.maxBytesInFlight();
        heardAt = tick;
        roundGoal = core.lastIndex();
        roundBegan = tick;
    }

    String name() {
        return name;
    }

    long matchIndex() {
        return matchIndex;
    }

    long heardAt() {
        return heardAt;
    }

    /** Whether a response has come at this tick or later. */
    boolean hasRespondedSince(long tick) {
        return hasResponded && heardAt >= tick;
    }

    /** Whether the follower would delay a commit by less than an election timeout, if it had a vote. */
    boolean keepsUp(long tick) {
        return matchIndex >= core.commitIndex()
                || (wasRoundQuick && tick - roundBegan <= settings.minElectionTimeout());
    }

    void sentSnapshot() {
        snapshotSent = core.snapshotIndex();
    }

    /**
     * Whether compaction should wait for this follower. One that was sent the snapshot may be silent for long while it
     * restores that, and would then need the next.
     */
    boolean isAwaited(long tick) {
        boolean mayRestore = snapshotSent > 0 && snapshotSent == core.snapshotIndex();
        long silence = tick - heardAt;
        return silence <= settings.maxElectionTimeout() || (mayRestore && silence <= settings.requestTimeout());
    }

    void heartbeat() {
        isHeartbeatDue = true;
    }

    /** Called after the core has handled a response of this term. */
    void responded(AppendEntriesResponse m, long ofAttempt, long tick) {
        heardAt = tick;
        hasResponded = true;
        matchIndex = core.matchIndex(name);
        if (m.success()) {
            while (!inFlight.isEmpty() && inFlight.getFirst().last() <= matchIndex) {
                long bytes = inFlight.removeFirst().bytes();
                bytesInFlight -= bytes;
                window = Math.min(window + bytes, settings.maxBytesInFlight());
            }
            snapshotSent = matchIndex >= core.commitIndex() ? 0 : snapshotSent;
            if (matchIndex >= roundGoal) {
                wasRoundQuick = tick - roundBegan <= settings.minElectionTimeout();
                roundGoal = core.lastIndex();
                roundBegan = tick;
            }
        } else if (ofAttempt == attempt && m.matchIndex() > matchIndex) {
            window = Math.min(window, Math.max(bytesInFlight / 2, settings.maxPacketBytes()));
            beginAttempt();
            needsSnapshot = m.matchIndex() <= core.snapshotIndex();
            isHeartbeatDue = !needsSnapshot;
        }
    }

    private void beginAttempt() {
        attempt++;
        isProbing = true;
        inFlight.clear();
        bytesInFlight = 0;
    }

    /** Returns whether the follower has just refused entries that were compacted, and forgets that. */
    boolean takeNeedsSnapshot() {
        boolean needs = needsSnapshot;
        needsSnapshot = false;
        return needs;
    }

    /** Where a probe asks whether the logs match. The core goes further back after each refusal. */
    private long probeIndex() {
        return Math.max(core.nextIndex(name) - 1, core.snapshotIndex());
    }

    private boolean hasRoom() {
        return sent < core.lastIndex() && bytesInFlight < window;
    }

    boolean hasOutput() {
        return isHeartbeatDue || needsSnapshot || (isProbing ? matchIndex >= probeIndex() : hasRoom());
    }

    void send() {
        if (!isProbing && sent < core.snapshotIndex()) {
            beginAttempt();
            isHeartbeatDue = true;
        }
        if (isProbing && matchIndex >= probeIndex()) {
            isProbing = false;
            sent = matchIndex;
        }
        boolean isDue = isHeartbeatDue;
        isHeartbeatDue = false;
        if (!isProbing) {
            // A late acknowledgement of an earlier attempt may be ahead of this one.
            sent = Math.max(sent, matchIndex);
            while (hasRoom()) {
                sendBatch();
                isDue = false;
            }
        }
        if (isDue) {
            long after = isProbing ? probeIndex() : sent;
            core.sendEntries(name, after, after, attempt, matchIndex);
        }
    }

    /** Sends as many entries as the limits allow, but at least one. */
    private void sendBatch() {
        long limit = Math.min(settings.maxPacketBytes(), window - bytesInFlight);
        long last = sent + 1;
        long bytes = core.sizeAt(last);
        for (; last < core.lastIndex(); last++) {
            long withNext = bytes + core.sizeAt(last + 1);
            if (withNext > limit) {
                break;
            }
            bytes = withNext;
        }
        core.sendEntries(name, sent, last, attempt, matchIndex);
        inFlight.addLast(new Batch(last, bytes));
        bytesInFlight += bytes;
        sent = last;
    }
}
