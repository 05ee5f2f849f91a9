package dev.checkedraft.host.disk;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Retries an operation while another program, such as a backup, has locked a node's files. */
public final class LockWait {
    static final int MAX_MINUTES = 10;

    private static final long PAUSE_MILLIS = 100;

    /** Thrown if an operation has failed only because of a lock, and may be retried. */
    static final class LockedException extends StoreException {
        private static final long serialVersionUID = 1;

        LockedException(String problem) {
            super(problem);
        }
    }

    /** One attempt of an operation. */
    @FunctionalInterface
    public interface Attempt<T, E extends Exception> {
        T run() throws StoreException, E;
    }

    private LockWait() {}

    /**
     * Retries until an attempt is not blocked by a lock, for at most {@value #MAX_MINUTES} minutes. Logs once that it
     * is waiting.
     */
    public static <T, E extends Exception> T retry(Consumer<String> log, Attempt<T, E> attempt)
            throws StoreException, E {
        return retry(log, () -> false, attempt);
    }

    /** Like {@link #retry(Consumer, Attempt)}, but gives up early once {@code givesUp} is true. */
    static <T, E extends Exception> T retry(Consumer<String> log, BooleanSupplier givesUp, Attempt<T, E> attempt)
            throws StoreException, E {
        long begun = System.nanoTime();
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                return attempt.run();
            } catch (LockedException e) {
                if (isFirst) {
                    log.accept(e.getMessage() + "; waiting up to " + MAX_MINUTES
                            + " minutes for the backup or other program that holds the lock");
                }
                if (System.nanoTime() - begun > TimeUnit.MINUTES.toNanos(MAX_MINUTES)
                        || givesUp.getAsBoolean()
                        || !pause()) {
                    throw new StoreException(e.getMessage() + "; end the program that holds the lock, and try again");
                }
            }
        }
    }

    /** Sleeps between two attempts. Returns false if the thread is interrupted. */
    private static boolean pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
