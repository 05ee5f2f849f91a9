package dev.checkedraft.cause;

import dev.checkedraft.core.Voters;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.drive.RunHistory.NodeEvent;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.trace.ReportedMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The history that the analyzers query: the events so far, indexed by server, sent message and term. */
final class EventIndex {
    final int servers;
    final boolean hasMembershipChanges;
    final Voters initialVoters;

    /** Whether the servers' logs are known. An adapter need not describe its log writes. */
    final boolean knowsLogs;

    private final Map<Integer, List<Event>> byNode = new HashMap<>();
    private final IdentityHashMap<NetworkMessage, Event> senders = new IdentityHashMap<>();
    /** For each term, the last event in which a server has acted as its leader. */
    private final Map<Long, Event> leaders = new HashMap<>();

    EventIndex(Setup setup, boolean knowsLogs) {
        this.servers = setup.nodes();
        this.hasMembershipChanges = setup.voters() > 0;
        this.initialVoters = setup.firstVoters();
        this.knowsLogs = knowsLogs;
    }

    Event add(NodeEvent nodeEvent) {
        List<Event> nodeEvents = byNode.computeIfAbsent(nodeEvent.node, first -> new ArrayList<>());
        Event event = new Event(nodeEvent, nodeEvents.isEmpty() ? null : nodeEvents.getLast());
        nodeEvents.add(event);
        nodeEvent.sent.forEach(message -> senders.put(message, event));
        if (event.ledTerm() > 0) {
            leaders.put(event.ledTerm(), event);
        }
        return event;
    }

    /** Whether these servers are a quorum in the configuration that the event's server uses before or after it. */
    static boolean isQuorum(Event event, Collection<String> servers) {
        return event.before.voters().isQuorum(servers) || event.after.voters().isQuorum(servers);
    }

    /** A phrase such as " of 5 servers", to follow a list of servers that are not a quorum. */
    String describeCluster(Event event) {
        return hasMembershipChanges
                ? ", while its configuration is " + event.before.voters()
                : " of " + servers + " servers";
    }

    /** A sentence for the report, saying that a non-voter must not count itself; empty if the server is a voter. */
    static String nonVoterNote(Event event) {
        return event.before.voters().include(event.name) ? "" : ". It is not a voter, so it must not count itself";
    }

    long longestLog() {
        return byNode.values().stream()
                .flatMap(List::stream)
                .mapToLong(event -> Math.max(event.log.lastIndex(), event.commit))
                .max()
                .orElse(0);
    }

    List<Event> eventsOf(int node) {
        return byNode.getOrDefault(node, List.of());
    }

    /** A server's last matching event; null if there is none. */
    @Nullable
    Event last(int node, Predicate<Event> matches) {
        for (Event event : eventsOf(node).reversed()) {
            if (matches.test(event)) {
                return event;
            }
        }
        return null;
    }

    /** The event that sent the message that this event received; null if it received none. */
    @Nullable
    Event senderFor(Event event) {
        NetworkMessage message = event.source.received;
        return message == null ? null : senders.get(message);
    }

    /** The term of the request that a received response answers; the response's own term if that is unknown. */
    long requestTerm(Event event, ReportedMessage response) {
        Event responder = senderFor(event);
        ReportedMessage request = responder == null ? null : responder.requestOf(response);
        return request == null ? response.term() : request.term();
    }

    /** The last event in which a server acted as leader of this term; null if there is none. */
    @Nullable
    Event leaderOf(long term) {
        return leaders.get(term);
    }

    /**
     * A sentence on the server's last compaction, snapshot install or restart before the event; empty if there was
     * none. These often cause index errors.
     */
    String recentLogChange(Event event) {
        Event change = last(
                event.node,
                earlier -> earlier.step() < event.step()
                        && (earlier.compacts()
                                || earlier.restarts()
                                || earlier.log.snapshotEnd() > earlier.logBefore.snapshotEnd()));
        if (change == null) {
            return "";
        }
        String what = change.compacts()
                ? "was asked to compact its log up to index " + change.commit
                : change.restarts() ? "restarted" : "installed a snapshot up to index " + change.log.snapshotEnd();
        return ". In step " + change.step() + ", it " + what;
    }
}
