package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** The clients' own record of their jobs. It shares no code or state with the queue. */
final class JobLedger {
    private final Set<String> waiting = new HashSet<>();
    private final Set<String> claimed = new HashSet<>();
    private final NavigableSet<Integer> receipts = new TreeSet<>();
    private int finished = 0;

    /** Comes before the write, since another client may claim the job before the reply arrives. */
    synchronized void adding(String job) {
        waiting.add(job);
    }

    synchronized void claimed(String job) {
        assertTrue(waiting.remove(job), job + " was handed out twice, or never added");
        claimed.add(job);
    }

    synchronized void finished(String job, String reply) {
        claimed.remove(job);
        finished++;
        assertTrue(reply.equals("ok") || receipts.add(Integer.valueOf(reply)), "duplicate receipt " + reply);
    }

    synchronized void claimsExpired() {
        waiting.addAll(claimed);
        claimed.clear();
    }

    /** Compares the queue's unfinished jobs with the record, while no request is open. */
    synchronized void audit(List<String> queued) {
        Set<String> missing = new TreeSet<>(waiting);
        missing.addAll(claimed);
        queued.forEach(job -> assertTrue(missing.remove(job), job + " is duplicated, finished or was never added"));
        assertEquals(Set.of(), missing, "lost jobs");
        assertEquals(receipts.size(), receipts.isEmpty() ? 0 : receipts.last(), "the last receipt");
    }

    synchronized int finishedJobs() {
        return finished;
    }

    synchronized int receipts() {
        return receipts.size();
    }
}
