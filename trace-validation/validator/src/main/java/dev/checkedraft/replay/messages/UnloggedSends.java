package dev.checkedraft.replay.messages;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.ServerState;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/**
 * Finds AppendEntries that leaders may have sent without an event in the trace. Sends need not be guessed in advance:
 * sending does not change a server's state, and a leader's log and commit index only grow, so a leader can still send
 * in its last state of a term everything that it could send earlier in that term. When an event needs a message, this
 * class determines which leader could have sent it.
 */
public final class UnloggedSends {
    /** The entries of a header's {@code omits} that mean that send events are missing. */
    public static final Set<String> EVENTS = Set.of("SendAppendEntries", "Heartbeat");

    /** The maximum number of past leaderships remembered in a spec state. */
    private static final int MAX_LEADERSHIPS = 64;

    /** The maximum number of messages to enumerate for one state of a leader. */
    private static final long MAX_MESSAGES = 20_000;

    /** The maximum total number of entries in the messages enumerated for one state of a leader. */
    private static final long MAX_ENTRIES = 2_000_000;

    /** The memory limit for the messages enumerated in one query, and separately for the cache of such lists. */
    private static final long MAX_BYTES = 16L << 20;

    /** The overhead of a cached list, in bytes. */
    private static final int LISTING_OVERHEAD = 1000;

    private final SpecEvaluator spec;
    private final TlcValues cluster;
    private final boolean omitsAllSends;
    private final boolean omitsHeartbeats;
    private final boolean onlyHighestCommit;
    private final Value nothingObserved;

    /** A cache of enumerated messages. It pays off because the replay's candidate states mostly share their leaders. */
    private final Map<Listing, List<PackedMessage>> listed = new HashMap<>();

    private long listedBytes;

    /** A cache key: a leader's state, and the known fields of the message. */
    private record Listing(ServerState leader, PackedMessage pattern) {}

    /** A leader, and the last state in which it led its term. */
    private record Sender(Value leader, TLCState state) {}

    /**
     * Creates the search for one trace.
     *
     * @param omits the events that the trace omits, from its header
     * @param onlyHighestCommit whether to return only the highest commit index among messages that differ in nothing
     *     else
     */
    public UnloggedSends(SpecEvaluator spec, Set<String> omits, boolean onlyHighestCommit) {
        this.onlyHighestCommit = onlyHighestCommit;
        this.spec = spec;
        this.cluster = spec.cluster();
        this.omitsAllSends = omits.contains("SendAppendEntries");
        this.omitsHeartbeats = !Collections.disjoint(omits, EVENTS);
        this.nothingObserved = cluster.observes(Set.of());
    }

    /**
     * The messages that match a pattern.
     *
     * @param isComplete false if some may be missing, because there were too many or an old leadership was dropped
     */
    public record Matches(List<PackedMessage> messages, boolean isComplete) {
        static final Matches NONE = new Matches(List.of(), true);
        static final Matches TOO_MANY = new Matches(List.of(), false);
    }

    /** A server's leadership in a term. The server is given by its index. */
    public record Leadership(int leader, int term) {}

    /**
     * The ended leaderships after a step of {@code node}, each with its last state: {@code past}, plus any that this
     * step ends.
     */
    public Map<Leadership, TLCState> leadershipsAfter(
            Map<Leadership, TLCState> past, Value node, TLCState before, TLCState after) {
        if (!omitsHeartbeats
                || !Variables.leads(before, node)
                || (Variables.leads(after, node) && Variables.term(before, node) == Variables.term(after, node))) {
            return past;
        }
        Map<Leadership, TLCState> longer = new LinkedHashMap<>(past);
        longer.put(new Leadership(cluster.indexOf(node), Variables.term(before, node)), before);
        if (longer.size() > MAX_LEADERSHIPS) {
            longer.remove(longer.keySet().iterator().next());
        }
        return Collections.unmodifiableMap(longer);
    }

    /**
     * The messages matching {@code pattern} that some leader could have sent in or before the state {@code vars}.
     *
     * @param leaderships the leaderships that have ended by then, each with its last state
     */
    public Matches matching(TLCState vars, Map<Leadership, TLCState> leaderships, PackedMessage pattern) {
        if (!omitsHeartbeats || pattern.kind != PackedMessage.Kind.APPEND_ENTRIES) {
            return Matches.NONE;
        }
        if (!omitsAllSends && pattern.entries != null && pattern.entries.size() > 0) {
            return Matches.NONE;
        }
        spec.modules().require("send-action");
        Set<PackedMessage> found = new LinkedHashSet<>();
        boolean isComplete = leaderships.size() < MAX_LEADERSHIPS;
        long bytes = 0;
        for (Sender sender : senders(vars, leaderships, pattern)) {
            Matches its = bytes > MAX_BYTES ? Matches.TOO_MANY : sentBy(sender.leader, sender.state, pattern);
            found.addAll(its.messages);
            isComplete &= its.isComplete;
            bytes += bytes(its.messages);
        }
        return new Matches(List.copyOf(found), isComplete);
    }

    /** The current and then the past leaders that fit the pattern's sender, receiver and term. */
    private List<Sender> senders(TLCState vars, Map<Leadership, TLCState> ended, PackedMessage pattern) {
        List<Sender> senders = new ArrayList<>();
        for (Value server : cluster.names()) {
            if (Variables.leads(vars, server) && fits(cluster.indexOf(server), Variables.term(vars, server), pattern)) {
                senders.add(new Sender(server, vars));
            }
        }
        ended.forEach((leadership, state) -> {
            if (fits(leadership.leader, leadership.term, pattern)) {
                senders.add(new Sender(cluster.name(leadership.leader), state));
            }
        });
        return senders;
    }

    private static boolean fits(int leader, int term, PackedMessage pattern) {
        return isUnknownOr(pattern.get(PackedMessage.FROM), leader)
                && isUnknownOr(pattern.get(PackedMessage.TERM), term)
                && pattern.get(PackedMessage.TO) != leader;
    }

    /** The matching messages that a leader could have sent in a state. */
    private Matches sentBy(Value leader, TLCState state, PackedMessage pattern) {
        PackedMessage only = onlyHighestCommit ? sendWithHighestCommit(state, leader, pattern) : null;
        if (only != null) {
            return new Matches(List.of(only), true);
        }
        Map<String, Object> known = cluster.known(pattern);
        if (!omitsAllSends) {
            known.put("entries", List.of());
        }
        if (!canList(state, leader, known)) {
            return Matches.TOO_MANY;
        }
        Listing listing = new Listing(ServerState.of(state, leader), pattern);
        List<PackedMessage> sendable = listed.get(listing);
        if (sendable == null) {
            sendable = sendable(state, leader, known, pattern);
            cache(listing, sendable);
        }
        return new Matches(sendable, true);
    }

    /**
     * The one matching message that the leader could have sent, with the highest commit index if the pattern has none.
     * Null if there is no such message, or the pattern does not determine its entries.
     */
    private @Nullable PackedMessage sendWithHighestCommit(TLCState state, Value leader, PackedMessage pattern) {
        int previous = pattern.get(PackedMessage.PREV_LOG_INDEX);
        int commit = pattern.get(PackedMessage.LEADER_COMMIT);
        if (previous == PackedMessage.UNKNOWN || pattern.entryCount() == PackedMessage.UNKNOWN) {
            return null;
        }
        Value[] arguments = {
            leader,
            cluster.name(pattern.get(PackedMessage.TO)),
            IntValue.gen(previous),
            IntValue.gen(pattern.entryCount()),
            IntValue.gen(commit == PackedMessage.UNKNOWN ? Variables.commitIndex(state, leader) : commit)
        };
        TLCState after = spec.anyRaftStep(Action.SEND_APPEND_ENTRIES.label(), state, null, arguments);
        if (after == null) {
            return null;
        }
        PackedMessage sent = cluster.packets(after).get(0);
        return sent.agreesWith(pattern) ? sent : null;
    }

    private void cache(Listing listing, List<PackedMessage> sendable) {
        if (listedBytes > MAX_BYTES) {
            listed.clear();
            listedBytes = 0;
        }
        listed.put(listing, sendable);
        listedBytes += LISTING_OVERHEAD + bytes(sendable);
    }

    private static long bytes(List<PackedMessage> messages) {
        long bytes = 0;
        for (PackedMessage message : messages) {
            bytes += MemoryEstimates.of(message);
        }
        return bytes;
    }

    private List<PackedMessage> sendable(
            TLCState state, Value leader, Map<String, Object> known, PackedMessage pattern) {
        List<PackedMessage> sendable = new ArrayList<>();
        TraceEvent send =
                new TraceEvent(Action.SEND_APPEND_ENTRIES, Variables.text(leader), known, null, null, Map.of());
        TLCState before = Variables.bind(state, cluster.event(send, nothingObserved, true), SetEnumValue.EmptySet);
        for (TLCState after : spec.enumeratedSteps(Action.SEND_APPEND_ENTRIES.label(), before)) {
            for (PackedMessage packet : cluster.packets(after)) {
                if (packet.agreesWith(pattern)) {
                    sendable.add(packet);
                }
            }
        }
        return sendable;
    }

    private static boolean isUnknownOr(int known, int actual) {
        return known == PackedMessage.UNKNOWN || known == actual;
    }

    /** Whether a partly known AppendEntries has few enough possibilities to list them all. */
    public boolean canList(TLCState state, TraceEvent send) {
        Map<String, Object> known = send.msg();
        return canList(state, cluster.name(send.node()), known == null ? Map.of() : known);
    }

    /** Whether the number of messages that TLC would list is within the limits. */
    private boolean canList(TLCState state, Value leader, Map<String, Object> known) {
        long length = 1L + LogValue.length(Variables.log(state, leader));
        long choices = known.containsKey("to") ? 1 : cluster.servers().size();
        if (!known.containsKey("prevLogIndex")) {
            choices *= length;
        }
        if (!known.containsKey("entries")) {
            choices *= length;
        }
        if (!known.containsKey("leaderCommit")) {
            choices *= 1L + Variables.commitIndex(state, leader);
        }
        long entries = known.get("entries") instanceof List<?> list ? list.size() : length / 2;
        return choices <= MAX_MESSAGES && choices * entries <= MAX_ENTRIES;
    }
}
