package dev.checkedraft.replay.messages;

import dev.checkedraft.core.Entry;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Finds messages that may have been in flight when the trace began. A server may have sent any message that is
 * consistent with its initial term, vote and log.
 *
 * <p>Only a server that still leads the message's term is known to have the entries that it had when it sent the
 * message. Any other server may have replaced them since.
 */
public final class MessagesBefore {

    /** Messages with more entries are not found, because they would take too much memory. */
    private static final int MAX_ENTRIES = 1_000_000;

    private final TlcValues cluster;
    private final Supplier<TLCState> initial;

    /** Whether to assume that no server has replaced entries since it sent a message. */
    private final boolean areLogsUnchanged;

    public MessagesBefore(TlcValues cluster, Supplier<TLCState> initial) {
        this(cluster, initial, false);
    }

    private MessagesBefore(TlcValues cluster, Supplier<TLCState> initial, boolean areLogsUnchanged) {
        this.cluster = cluster;
        this.initial = initial;
        this.areLogsUnchanged = areLogsUnchanged;
    }

    /**
     * Whether a message could have been sent with the initial logs exactly as they are, so that it mentions no entry
     * that only appears later.
     */
    public boolean fitsInitialLogs(PackedMessage known) {
        return new MessagesBefore(cluster, initial, true).matching(known) != null;
    }

    /**
     * Completes a partly known message into one that may have been sent before the trace began; null if there is none.
     */
    public @Nullable PackedMessage matching(PackedMessage known) {
        if (known.get(PackedMessage.FROM) == PackedMessage.UNKNOWN
                || known.get(PackedMessage.TO) == PackedMessage.UNKNOWN) {
            return null;
        }
        Value from = cluster.name(known.get(PackedMessage.FROM));
        Value to = cluster.name(known.get(PackedMessage.TO));
        long lastTerm = Variables.term(initial.get(), from);
        Map<String, Object> fields = cluster.known(known);
        long term = number(fields, "term", lastTerm);
        if (term < 1 || term > lastTerm) {
            return null;
        }
        // A server's vote in an earlier term is unknown, and a leader may have forgotten its self-vote.
        Value vote = Variables.valueAt(initial.get(), "votedFor", from);
        boolean votedForItself = term < lastTerm || vote.equals(from) || Variables.leads(initial.get(), from);
        boolean isPossible = switch (known.kind.message) {
            case REQUEST_VOTE -> votedForItself && hadEntry(fields, from, "lastLogIndex", "lastLogTerm");
            case REQUEST_VOTE_RESPONSE -> {
                boolean isGranted = fields.putIfAbsent("voteGranted", true) != Boolean.FALSE;
                yield !isGranted || term < lastTerm || vote.equals(to);
            }
            case APPEND_ENTRIES -> votedForItself && hadEntries(fields, from, known.size());
            case APPEND_ENTRIES_RESPONSE -> {
                int same = LogValue.commonPrefix(Variables.log(initial.get(), from), Variables.log(initial.get(), to));
                boolean succeeds = fields.putIfAbsent("success", true) != Boolean.FALSE;
                yield number(fields, "matchIndex", succeeds ? same : 0) <= same
                        || !succeeds
                        || !isUnchanged(fields, to);
            }
            default -> votedForItself && hadCommitted(fields, from, Long.MAX_VALUE);
        };
        return isPossible ? cluster.pattern(known.kind, fields) : null;
    }

    /**
     * The value of a numeric field. If the field is missing, {@code ifUnknown} is stored in {@code fields} and
     * returned.
     */
    private static long number(Map<String, Object> fields, String field, long ifUnknown) {
        fields.putIfAbsent(field, ifUnknown);
        return fields.get(field) instanceof Long number ? number : ifUnknown;
    }

    /**
     * Whether a server's log may have had a given entry when the message was sent. Fills in missing fields.
     *
     * @param index the name of the message field with the entry's index
     * @param term the name of the message field with the entry's term
     */
    private boolean hadEntry(Map<String, Object> fields, Value server, String index, String term) {
        Value log = Variables.log(initial.get(), server);
        int length = LogValue.length(log);
        long at = number(fields, index, length);
        if (at > length) {
            number(fields, term, number(fields, "term", 0));
            return !isUnchanged(fields, server);
        }
        long itsTerm = at == 0 ? 0 : Entries.get(log, (int) at).term();
        long sent = number(fields, term, itsTerm);
        return at == 0 ? sent == 0 : mayHaveHad(fields, server, (int) at, sent);
    }

    /** Whether a server's log may have had an entry of this term at an index, which must be within its initial log. */
    private boolean mayHaveHad(Map<String, Object> fields, Value server, int index, long term) {
        Value log = Variables.log(initial.get(), server);
        Entry entry = Entries.get(log, index);
        return entry.term() == term
                || !isUnchanged(fields, server)
                // The header gives only the log's length and last term.
                || (entry.value().equals(Entries.OMITTED)
                        && index < LogValue.length(log)
                        && term <= Entries.lastTerm(log));
    }

    /** Whether a server's initial log certainly has all entries that it had when the message was sent. */
    private boolean isUnchanged(Map<String, Object> fields, Value server) {
        return areLogsUnchanged
                || (Variables.leads(initial.get(), server)
                        && number(fields, "term", 0) == Variables.term(initial.get(), server));
    }

    private boolean hadEntries(Map<String, Object> fields, Value leader, @Nullable LogSize size) {
        Value log = Variables.log(initial.get(), leader);
        if (!fields.containsKey("prevLogIndex") || !hadEntry(fields, leader, "prevLogIndex", "prevLogTerm")) {
            return false;
        }
        long previous = number(fields, "prevLogIndex", 0);
        List<?> sent = fields.get("entries") instanceof List<?> list ? list : null;
        int count = sent != null ? sent.size() : size != null ? (int) size.length() : 0;
        long lastTerm = size == null ? LogSize.UNKNOWN : size.lastTerm();
        if (count > MAX_ENTRIES || (isUnchanged(fields, leader) && previous + count > LogValue.length(log))) {
            return false;
        }
        List<Entry> entries = new ArrayList<>();
        for (int k = 0; k < count; k++) {
            int index = (int) previous + k + 1;
            // If the sender no longer has the entry, its most likely term is the message's term.
            Entry own = index <= LogValue.length(log)
                    ? Entries.get(log, index)
                    : new Entry(number(fields, "term", 1), Entries.OMITTED);
            long term = sent != null && sent.get(k) instanceof Entry entry
                    ? entry.term()
                    : lastTerm != LogSize.UNKNOWN && (k == count - 1 || own.term() > lastTerm) ? lastTerm : own.term();
            if (term < 1 || (index <= LogValue.length(log) && !mayHaveHad(fields, leader, index, term))) {
                return false;
            }
            entries.add(own.term() == term ? own : new Entry(term, Entries.OMITTED));
        }
        fields.put("entries", sent == null ? entries : sent);
        return hadCommitted(fields, leader, previous + count);
    }

    private boolean hadCommitted(Map<String, Object> fields, Value leader, long most) {
        long commit = Variables.commitIndex(initial.get(), leader);
        // A server that has restarted since may have forgotten its commit index.
        return number(fields, "leaderCommit", Math.min(commit, most)) <= commit || !isUnchanged(fields, leader);
    }
}
