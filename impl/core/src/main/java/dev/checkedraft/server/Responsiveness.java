package dev.checkedraft.server;

/** When a leader has last heard from one follower, how fast that catches up, and whether it could vote now. */
final class Responsiveness {
    private final Settings settings;
    private final GuardedNode core;

    /** The tick of the last response to an Append; before the first, that at which the leader began to send. */
    private long heardAt;

    /** The same, but a Rejoin counts, too. */
    private long aliveAt;

    /** Whether an Append, and a Confirm, has got a response since {@link #forgetResponses}. */
    private boolean hasResponded = false;

    private boolean hasConfirmed = false;

    /** Once it has declined to promise: the time at which an earlier promise of the leader's length ends. Else 0. */
    private long boundUntil = 0;

    // Catching up, in rounds (section 4.2.1 of Ongaro's thesis). A round ends when the follower has all entries that
    // the leader had when it began. Under load, that says more than the number of entries that it lacks.
    private long roundGoal;
    private long roundBegan;
    private boolean wasRoundQuick = false;

    Responsiveness(Settings settings, GuardedNode core, long tick) {
        this.settings = settings;
        this.core = core;
        heardAt = tick;
        aliveAt = tick;
        roundGoal = core.lastIndex();
        roundBegan = tick;
    }

    void responded(long matchIndex, long tick) {
        heardAt = tick;
        aliveAt = tick;
        hasResponded = true;
        if (matchIndex >= roundGoal) {
            wasRoundQuick = tick - roundBegan <= settings.minElectionTimeout();
            roundGoal = core.lastIndex();
            roundBegan = tick;
        }
    }

    void askedToRejoin(long tick) {
        aliveAt = tick;
    }

    /** @param promise for how long it will not vote. It promises nothing while one from before its restart is running */
    void confirmed(long promise) {
        hasConfirmed = true;
        if (promise > 0) {
            boundUntil = 0;
        } else if (boundUntil == 0 && core.hasLeases()) {
            boundUntil = core.endOfPromises();
        }
    }

    /** Earlier responses do not count for a request, since their sender may have crashed just before it. */
    void forgetResponses() {
        hasResponded = false;
        hasConfirmed = false;
    }

    /** The ticks since it has last responded as a follower. */
    long silence(long tick) {
        return tick - heardAt;
    }

    /** Whether nothing at all has come from it for the longest election timeout. */
    boolean isSilent(long tick) {
        return tick - aliveAt > settings.maxElectionTimeout();
    }

    /** Whether it has responded since {@link #forgetResponses}, and within the shortest election timeout. */
    boolean responds(long tick) {
        return hasResponded && silence(tick) <= settings.minElectionTimeout();
    }

    boolean wasRoundQuick(long tick) {
        return wasRoundQuick && tick - roundBegan <= settings.minElectionTimeout();
    }

    /** Whether it seems to keep a promise that this leader cannot end, so that it would neither stand nor vote. */
    boolean isBound() {
        return !core.hasPassed(boundUntil);
    }

    /** Whether {@link #isBound} has been checked since {@link #forgetResponses}, or need not be. */
    boolean hasShownPromises() {
        return hasConfirmed || !core.hasLeases();
    }
}
