package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** Client threads that keep adding, claiming and finishing jobs, and record that in a {@link JobLedger}. */
final class JobQueueClients implements AutoCloseable {
    private static final int CLIENTS = 4;

    private final JobQueueCluster cluster;
    private final JobLedger ledger;
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();

    /** A client holds a permit during each round. */
    private final Semaphore permits = new Semaphore(CLIENTS, true);

    /** The clients' clock. It advances only in a pause, so the ledger knows which claims have expired. */
    private final AtomicLong now = new AtomicLong();

    /** A session, in which each write is retried until it is decided. */
    private final class Session {
        private final String id = cluster.request("session");
        private long seq = 0;

        String write(String command) {
            return cluster.request("write", id, Long.toString(++seq), command);
        }
    }

    JobQueueClients(JobQueueCluster cluster, JobLedger ledger) {
        this.cluster = cluster;
        this.ledger = ledger;
    }

    void start() {
        for (int k = 0; k < CLIENTS; k++) {
            Session session = new Session();
            clients.add(CompletableFuture.runAsync(() -> work(session), threads));
        }
    }

    /** Some rounds claim nothing and some abandon their claim, so the queue always has jobs of both kinds to lose. */
    private void work(Session session) {
        for (int round = 0; ; round++) {
            try {
                permits.acquire();
            } catch (InterruptedException e) {
                return;
            }
            try {
                String job = "job-" + session.id + "-" + round;
                ledger.adding(job);
                assertEquals("ok", session.write("add " + job));
                if (round % 10 != 0) {
                    assertTrue(claim(session, round % 10 != 1), "lost jobs: the queue is empty");
                }
            } finally {
                permits.release();
            }
        }
    }

    /** Returns whether there was a job. */
    private boolean claim(Session session, boolean finishes) {
        String reply = session.write("claim " + now.get());
        if (reply.isEmpty()) {
            return false;
        }
        String[] tokenAndJob = reply.split(" ", 2);
        ledger.claimed(tokenAndJob[1]);
        if (finishes) {
            ledger.finished(tokenAndJob[1], session.write("done " + tokenAndJob[0]));
        }
        return true;
    }

    /** Writes a command that the ledger does not record. */
    String write(String command) {
        return new Session().write(command);
    }

    void awaitProgress() {
        int goal = ledger.finishedJobs() + 2 * CLIENTS;
        Hosts.await(() -> {
            rethrowFailure();
            return ledger.finishedJobs() >= goal;
        });
    }

    /** Waits until no request is open, and expires the abandoned claims. */
    void pause() {
        permits.acquireUninterruptibly(CLIENTS);
        rethrowFailure();
        now.addAndGet(JobQueue.CLAIM_MILLIS + 1);
        ledger.claimsExpired();
    }

    void resume() {
        permits.release(CLIENTS);
    }

    /** In a pause, compares the queue with the ledger. */
    void audit() {
        List<String> queued = new ArrayList<>();
        String lastRow = "";
        for (String page = cluster.request("read", ""); !page.isEmpty(); page = cluster.request("read", lastRow)) {
            for (String line : page.lines().toList()) {
                String[] rowAndJob = line.split(" ", 2);
                lastRow = rowAndJob[0];
                queued.add(rowAndJob[1]);
            }
        }
        ledger.audit(queued);
    }

    /** In a pause, finishes all jobs. */
    void drain() {
        Session session = new Session();
        while (claim(session, true)) {
            rethrowFailure();
        }
    }

    private void rethrowFailure() {
        clients.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
