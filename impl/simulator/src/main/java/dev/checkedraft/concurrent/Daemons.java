package dev.checkedraft.concurrent;

/** Creates daemon threads, for background work that must not keep the JVM from exiting. */
public final class Daemons {
    private Daemons() {}

    /** Returns a daemon thread that has not been started. */
    public static Thread create(String name, Runnable task) {
        return Thread.ofPlatform().name(name).daemon().unstarted(task);
    }

    /** Starts a daemon thread, and returns it. */
    public static Thread start(String name, Runnable task) {
        return Thread.ofPlatform().name(name).daemon().start(task);
    }
}
