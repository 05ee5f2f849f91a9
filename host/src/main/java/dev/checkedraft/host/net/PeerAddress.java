package dev.checkedraft.host.net;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Chooses among the IP addresses of a peer's host name, and logs why connections fail. For use by the node's thread only. */
final class PeerAddress {
    /** A connection that has lasted this long counts as having worked, so its address is tried first again. */
    private static final long STABLE_NANOS = 3 * Peers.SILENCE_NANOS;

    /** Shorter outages, such as a quick restart, are not logged. */
    private static final long QUIET_NANOS = 2_000_000_000;

    private static final int MAX_LOGGED = 16;

    private final String peer;
    private final InetSocketAddress configured;
    private final boolean hasTls;
    private final Consumer<String> log;

    /**
     * The addresses tried in the current cycle. This is a set and not a position, since a name server may shuffle its
     * answers.
     */
    private final Set<InetAddress> tried = new HashSet<>();

    private final Set<String> logged = new HashSet<>();
    private @Nullable InetAddress last = null;
    private long lastAttempt = 0;
    private @Nullable Long failingSince = null;

    PeerAddress(String peer, InetSocketAddress configured, boolean hasTls, Consumer<String> log) {
        this.peer = peer;
        this.configured = configured;
        this.hasTls = hasTls;
        this.log = log;
    }

    InetSocketAddress configured() {
        return configured;
    }

    /**
     * Chooses one of the resolved addresses for the next attempt. Returns null, and records a failure, if none is
     * allowed.
     */
    @Nullable
    InetSocketAddress choose(List<InetAddress> found, long now) {
        List<InetAddress> allowed = found.stream()
                .filter(address -> hasTls || address.isLoopbackAddress())
                .toList();
        if (allowed.isEmpty()) {
            failed(configured, "without TLS, it must be a loopback address", now);
            return null;
        }
        InetAddress previous = last;
        boolean hasWorked = failingSince == null && now - lastAttempt > STABLE_NANOS;
        tried.retainAll(allowed);
        if (hasWorked || tried.containsAll(allowed)) {
            tried.clear();
        }
        InetAddress next = hasWorked && previous != null && allowed.contains(previous)
                ? previous
                : allowed.stream()
                        .filter(address -> !tried.contains(address))
                        .findFirst()
                        .orElseThrow();
        tried.add(next);
        last = next;
        lastAttempt = now;
        return new InetSocketAddress(next, configured.getPort());
    }

    /** Records a failed attempt. Each address and cause is logged once per outage. */
    void failed(InetSocketAddress address, String cause, long now) {
        long since = failingSince == null ? now : failingSince;
        failingSince = since;
        String line = "cannot connect to " + peer + " at " + NetUtil.toSocketAddressString(address) + ": " + cause;
        if (now - since >= QUIET_NANOS && logged.size() < MAX_LOGGED && logged.add(line)) {
            log.accept(line + " (logged once)");
        }
    }

    void connected() {
        failingSince = null;
        logged.clear();
    }
}
