package dev.checkedraft.threads;

import java.util.concurrent.TimeUnit;

/** Sleeps in real time. No check depends on the clock. */
final class WallClock {
    private WallClock() {}

    /** Sleeps; returns false if interrupted. */
    static boolean sleep(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
