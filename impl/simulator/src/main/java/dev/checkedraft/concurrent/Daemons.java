package dev.checkedraft.concurrent;

/** Creates daemon threads, for background work that must not keep the JVM from exiting. */
public final class Daemons {
    private Daemons() {}

    /** Returns a daemon thread that has not been started. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Starts a daemon thread, and returns it. */
    public static Thread start(String name, Runnable task) {
        Thread thread = create(name, task);
        thread.start();
        return thread;
    }
}
