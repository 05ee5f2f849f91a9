package dev.checkedraft.benchmark;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits, and the length of a run. */
final class Timing {
    /** A smoke run only shows that a benchmark works. Its figures mean nothing. */
    static final boolean IS_SMOKE_RUN = Boolean.getBoolean("raft.smoke");

    private Timing() {}

    static int rounds(int inFullRun) {
        return IS_SMOKE_RUN ? 1 : inFullRun;
    }

    static void pause(Duration time) {
        waitUntil(System.nanoTime() + time.toNanos());
    }

    static void waitUntil(long nanoTime) {
        for (long left = nanoTime - System.nanoTime(); left > 0; left = nanoTime - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
