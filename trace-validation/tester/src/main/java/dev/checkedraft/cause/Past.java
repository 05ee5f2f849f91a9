package dev.checkedraft.cause;

import dev.checkedraft.core.Voters;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.drive.RunHistory.Moment;
import dev.checkedraft.schedule.Setup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The events of a run up to the one that is being examined. */
final class Past {
    final int servers;

    /** Whether the voters may change. */
    final boolean hasMembers;

    final Voters firstVoters;

    /** Whether the servers describe their logs. */
    final boolean knowsLogs;

    private final Map<Integer, List<Event>> byNode = new HashMap<>();
    private final IdentityHashMap<NetworkMessage, Event> senders = new IdentityHashMap<>();
    /** For each term, the last event in which a server has acted as its leader. */
    private final Map<Long, Event> leaders = new HashMap<>();

    Past(Setup setup, boolean knowsLogs) {
        this.servers = setup.nodes();
        this.hasMembers = setup.voters() > 0;
        this.firstVoters = setup.firstVoters();
        this.knowsLogs = knowsLogs;
    }

    Event add(Moment moment) {
        List<Event> own = byNode.computeIfAbsent(moment.node, first -> new ArrayList<>());
        Event event = new Event(moment, own.isEmpty() ? null : own.get(own.size() - 1));
        own.add(event);
        moment.sent.forEach(message -> senders.put(message, event));
        if (event.ledTerm() > 0) {
            leaders.put(event.ledTerm(), event);
        }
        return event;
    }

    /** Whether some servers are a quorum of the voters that the server of an event has before it, or after it. */
    static boolean isQuorum(Event event, Collection<String> some) {
        return event.before.voters().isQuorum(some) || event.after.voters().isQuorum(some);
    }

    /** Completes a list of servers that are too few. */
    String outOf(Event event) {
        return hasMembers ? ", while its configuration is " + event.before.voters() : " of " + servers + " servers";
    }

    /** A sentence on a server that may have counted itself, although it must not; empty for a voter. */
    static String notAVoter(Event event) {
        return event.before.voters().include(event.name) ? "" : ". It is not a voter, so it must not count itself";
    }

    long longestLog() {
        return byNode.values().stream()
                .flatMap(List::stream)
                .mapToLong(event -> Math.max(event.log.last(), event.commit))
                .max()
                .orElse(0);
    }

    List<Event> of(int node) {
        return byNode.getOrDefault(node, List.of());
    }

    /** The last event of a server that has a property; null if there is none. */
    @Nullable
    Event last(int node, Predicate<Event> fits) {
        List<Event> own = of(node);
        for (int k = own.size() - 1; k >= 0; k--) {
            if (fits.test(own.get(k))) {
                return own.get(k);
            }
        }
        return null;
    }

    /** The event in which the message of another was sent; null if no message has arrived. */
    @Nullable
    Event senderFor(Event event) {
        NetworkMessage message = event.moment.received;
        return message == null ? null : senders.get(message);
    }

    /** The last event of a term's leader; null if the term has none. */
    @Nullable
    Event leaderOf(long term) {
        return leaders.get(term);
    }

    /** Mentions the last compaction, snapshot or restart of a server, after which indexes are often wrong. */
    String background(Event event) {
        Event last = last(
                event.node,
                earlier -> earlier.step() < event.step()
                        && (earlier.compacts()
                                || earlier.restarts()
                                || earlier.log.snapshotEnd() > earlier.logBefore.snapshotEnd()));
        if (last == null) {
            return "";
        }
        String what = last.compacts()
                ? "was asked to compact its log up to index " + last.commit
                : last.restarts() ? "restarted" : "installed a snapshot up to index " + last.log.snapshotEnd();
        return ". In step " + last.step() + ", it " + what;
    }
}
