package dev.checkedraft.host;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Runs the blocking clients of a {@link SimulatedHost} as coroutines. Each client has a thread, but only one runs at a
 * time, until it waits for a future.
 */
final class ClientCoroutines {
    /**
     * How long a client may block outside the simulation. Time spent computing does not count, so a slow machine or a
     * breakpoint cannot fail a test.
     */
    private static final int MAX_BLOCKED_SECONDS = 10;

    private static final int MAX_UNWIND_MILLIS = 1000;

    private final List<Client> clients = new CopyOnWriteArrayList<>();

    static final class Client extends Thread {
        private final Semaphore resumed = new Semaphore(0);
        private final Semaphore suspended = new Semaphore(0);
        private final Runnable body;

        /** The future that the client is waiting for; null while it runs, and after it has ended. */
        private @Nullable Future<?> awaited = CompletableFuture.completedFuture(true);

        private @Nullable Throwable failure = null;

        private Client(String name, Runnable body) {
            super(name);
            this.body = body;
        }

        @Override
        public void run() {
            try {
                resumed.acquire();
                body.run();
            } catch (Throwable e) { // rethrown in the test's thread
                failure = e;
            }
            suspended.release();
        }

        /** Called in the client's thread: lets the others run until the future is done. */
        void await(Future<?> future) {
            awaited = future;
            suspended.release();
            resumed.acquireUninterruptibly();
        }

        /** Called in the test's thread: runs the client until it waits or ends. */
        private void takeTurn() throws InterruptedException, ExecutionException {
            awaited = null;
            resumed.release();
            int blockedSeconds = 0;
            while (!suspended.tryAcquire(1, TimeUnit.SECONDS)) {
                if (getState() != State.RUNNABLE && ++blockedSeconds >= MAX_BLOCKED_SECONDS) {
                    AssertionError blocked = new AssertionError(getName()
                            + " blocks on something other than a future of this host, such as a lock, a sleep, allOf or a"
                            + " future of its own. For an asynchronous client, call run() before you join its future");
                    blocked.setStackTrace(getStackTrace());
                    throw blocked;
                }
            }
            if (failure != null) {
                throw new ExecutionException(failure);
            }
        }
    }

    void add(Runnable body) {
        Client client = new Client("client " + (clients.size() + 1), body);
        clients.add(client);
        client.setDaemon(true);
        client.start();
    }

    /** The client that the calling thread runs; null if the thread is not one of these clients. */
    @Nullable
    Client current() {
        return Thread.currentThread() instanceof Client client && clients.contains(client) ? client : null;
    }

    boolean haveEnded() {
        return clients.stream().allMatch(client -> client.awaited == null);
    }

    /**
     * Runs the first client that can continue. Returns false if there is none.
     *
     * @throws ExecutionException if that client throws
     */
    boolean resumeOne() throws InterruptedException, ExecutionException {
        for (Client client : clients) {
            if (client.awaited != null && client.awaited.isDone()) {
                client.takeTurn();
                return true;
            }
        }
        return false;
    }

    /**
     * Removes all clients. Any that are still suspended after a failure are interrupted and allowed to unwind, one at a
     * time.
     */
    void stop() {
        for (Client client : clients) {
            client.interrupt();
            client.resumed.release();
            try {
                client.join(MAX_UNWIND_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        clients.clear();
    }
}
