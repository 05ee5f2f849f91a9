package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.server.Status.Role;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Retries requests as a client should, so that an election on a busy machine fails no test. */
final class Retries {
    private Retries() {}

    /** Retries until there is a result, for long enough that several processes can start in turn. */
    static <T> T until(Supplier<Optional<T>> attempt) {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);
        Optional<T> result = attempt.get();
        while (result.isEmpty()) {
            assertFalse(Thread.currentThread().isInterrupted(), "the test has ended");
            assertFalse(System.nanoTime() > end, "no result within five minutes");
            LockSupport.parkNanos(50_000_000);
            result = attempt.get();
        }
        return result.get();
    }

    /** Applies a command exactly once. */
    static String write(RaftHost host, String command) {
        long session = decided(host::openSession);
        return decided(() -> host.write(session, 1, command));
    }

    /** Makes a node the leader, so that the reply comes from its own rows. */
    static String readAsLeader(Hosts hosts, String id, String question) {
        RaftHost host = hosts.host(id);
        return until(() -> {
            assertFalse(host.stopped().isDone(), hosts.log::toString);
            boolean isTransferred = Hosts.reason(leader(hosts).transferLeadership(id)) == null;
            String reply = decided(() -> host.read(question));
            return isTransferred && host.status().isLeader() ? Optional.of(reply) : Optional.empty();
        });
    }

    static Set<String> changeVoters(Hosts hosts, List<String> add, List<String> remove) {
        return decided(() -> leader(hosts).changeVoters(add, remove));
    }

    /** Waits until a node answers reads and has the cluster's state. */
    static void awaitJoined(RaftHost host) {
        decided(() -> host.read(""));
        Hosts.await(() -> host.status().server().role() != Role.REJOINING);
    }

    static RaftHost leader(Hosts hosts) {
        return until(() -> hosts.members.keySet().stream()
                .map(hosts::host)
                .filter(host -> host != null && host.status().isLeader())
                .findFirst());
    }

    private static <T> T decided(Supplier<CompletableFuture<T>> request) {
        return until(() -> {
            CompletableFuture<T> reply = request.get();
            Reason reason = Hosts.reason(reply);
            boolean isRetried = reason == Reason.BUSY || reason == Reason.UNKNOWN || reason == Reason.NOT_LEADER;
            return isRetried ? Optional.empty() : Optional.of(reply.join());
        });
    }
}
