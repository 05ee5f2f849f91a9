package dev.checkedraft.replay.messages;

import static dev.checkedraft.replay.tlc.PackedMessage.FLAG;
import static dev.checkedraft.replay.tlc.PackedMessage.FROM;
import static dev.checkedraft.replay.tlc.PackedMessage.LEADER_COMMIT;
import static dev.checkedraft.replay.tlc.PackedMessage.LOG_INDEX;
import static dev.checkedraft.replay.tlc.PackedMessage.LOG_TERM;
import static dev.checkedraft.replay.tlc.PackedMessage.MATCH_INDEX;
import static dev.checkedraft.replay.tlc.PackedMessage.TERM;
import static dev.checkedraft.replay.tlc.PackedMessage.TO;
import static dev.checkedraft.replay.tlc.PackedMessage.UNKNOWN;

import dev.checkedraft.core.Entry;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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

    public MessagesBefore(TlcValues cluster, Supplier<TLCState> initial) {
        this.cluster = cluster;
        this.initial = initial;
    }

    /**
     * Whether a message could have been sent with the initial logs exactly as they are, so that it mentions no entry
     * that only appears later.
     */
    public boolean fitsInitialLogs(PackedMessage known) {
        return matching(known, true) != null;
    }

    /** Completes a partly known message into one that may have been sent before the trace began; null if there is none. */
    public @Nullable PackedMessage matching(PackedMessage known) {
        return matching(known, false);
    }

    /** Whether a server may have sent a message of this kind, term and outcome, whatever its indexes are. */
    boolean mayHaveSent(PackedMessage origin) {
        Value sender = cluster.name(origin.get(FROM));
        int term = origin.get(TERM);
        if (term < 1 || term > Variables.term(initial.get(), sender)) {
            return false;
        }
        Server from = new Server(initial.get(), sender, term, false);
        return switch (origin.kind.message) {
            case REQUEST_VOTE_RESPONSE -> origin.get(FLAG) == 0 || from.mayHaveVotedFor(cluster.name(origin.get(TO)));
            case APPEND_ENTRIES_RESPONSE -> true;
            default -> from.mayHaveCampaigned();
        };
    }

    /** @param areLogsUnchanged whether to assume that no server has replaced entries since it sent a message */
    private @Nullable PackedMessage matching(PackedMessage known, boolean areLogsUnchanged) {
        if (known.get(FROM) == UNKNOWN || known.get(TO) == UNKNOWN) {
            return null;
        }
        int lastTerm = Variables.term(initial.get(), cluster.name(known.get(FROM)));
        PackedMessage message = known.orElse(TERM, lastTerm);
        if (!mayHaveSent(message)) {
            return null;
        }
        int term = message.get(TERM);
        Server from = new Server(initial.get(), cluster.name(known.get(FROM)), term, areLogsUnchanged);
        Server to = new Server(initial.get(), cluster.name(known.get(TO)), term, areLogsUnchanged);
        return switch (known.kind.message) {
            case REQUEST_VOTE -> withLogEntry(message, from);
            case REQUEST_VOTE_RESPONSE -> message.orElse(FLAG, 1);
            case APPEND_ENTRIES -> withEntries(message, from);
            case APPEND_ENTRIES_RESPONSE -> withMatchIndex(message.orElse(FLAG, 1), from, to);
            // A Heartbeat. With a default, this still compiles if a fork adds a kind of message.
            default -> withCommit(message, from, Integer.MAX_VALUE);
        };
    }

    /** What a server's initial state says of it in the term of a message. */
    private record Server(TLCState state, Value name, int term, boolean areLogsUnchanged) {
        Value log() {
            return Variables.log(state, name);
        }

        /** The vote in an earlier term is unknown. */
        boolean mayHaveVotedFor(Value candidate) {
            return term < Variables.term(state, name)
                    || Variables.valueAt(state, "votedFor", name).equals(candidate);
        }

        /** A leader may have forgotten its vote for itself. */
        boolean mayHaveCampaigned() {
            return mayHaveVotedFor(name) || Variables.leads(state, name);
        }

        /** Whether the initial log certainly has all entries that the server had when the message was sent. */
        boolean isUnchanged() {
            return areLogsUnchanged || (Variables.leads(state, name) && term == Variables.term(state, name));
        }

        /** If the server no longer has an entry at this index, its most likely term is the message's term. */
        Entry likelyEntry(int index) {
            return index <= LogValue.length(log()) ? Entries.get(log(), index) : new Entry(term, Entries.OMITTED);
        }

        boolean mayHaveHad(int index, long entryTerm) {
            int length = LogValue.length(log());
            if (index == 0) {
                return entryTerm == 0;
            } else if (!isUnchanged() || index > length) {
                return !isUnchanged();
            }
            Entry entry = Entries.get(log(), index);
            // The header may give only the log's length and last term.
            boolean isHidden = entry.value().equals(Entries.OMITTED) && index < length;
            return entry.term() == entryTerm || (isHidden && entryTerm <= Entries.lastTerm(log()));
        }
    }

    // Each of the following completes some fields of a message, and returns null if they are impossible.

    private static @Nullable PackedMessage withLogEntry(PackedMessage request, Server from) {
        PackedMessage indexed = request.orElse(LOG_INDEX, LogValue.length(from.log()));
        int index = indexed.get(LOG_INDEX);
        PackedMessage whole = indexed.orElse(
                LOG_TERM, index == 0 ? 0 : (int) from.likelyEntry(index).term());
        return from.mayHaveHad(index, whole.get(LOG_TERM)) ? whole : null;
    }

    private static @Nullable PackedMessage withEntries(PackedMessage request, Server leader) {
        int previous = request.get(LOG_INDEX);
        int count = Math.max(0, request.entryCount());
        PackedMessage placed = previous == UNKNOWN || count > MAX_ENTRIES ? null : withLogEntry(request, leader);
        // A merge asks again after each event, so entries beyond the log are rejected before they are listed.
        if (placed == null || (leader.isUnchanged() && previous + count > LogValue.length(leader.log()))) {
            return null;
        }
        List<Entry> entries = request.entries == null ? likelyEntries(request, leader) : Entries.list(request.entries);
        for (int k = 0; k < count; k++) {
            if (entries.get(k).term() < 1
                    || !leader.mayHaveHad(previous + k + 1, entries.get(k).term())) {
                return null;
            }
        }
        return withCommit(placed.with(Entries.of(entries)), leader, previous + count);
    }

    /** The leader's entries, with lower terms where the request's last term requires them. */
    private static List<Entry> likelyEntries(PackedMessage request, Server leader) {
        LogSize size = Objects.requireNonNullElse(request.size(), new LogSize(0, LogSize.UNKNOWN));
        List<Entry> entries = new ArrayList<>();
        for (int k = 1; k <= size.length(); k++) {
            Entry own = leader.likelyEntry(request.get(LOG_INDEX) + k);
            boolean fits = k < size.length() ? own.term() <= size.lastTerm() : own.term() == size.lastTerm();
            entries.add(fits || size.lastTerm() == LogSize.UNKNOWN ? own : new Entry(size.lastTerm(), Entries.OMITTED));
        }
        return entries;
    }

    private static @Nullable PackedMessage withCommit(PackedMessage request, Server leader, int most) {
        int commit = Variables.commitIndex(leader.state, leader.name);
        PackedMessage whole = request.orElse(LEADER_COMMIT, Math.min(commit, most));
        // A server that has restarted since may have forgotten its commit index.
        return whole.get(LEADER_COMMIT) <= commit || !leader.isUnchanged() ? whole : null;
    }

    private static @Nullable PackedMessage withMatchIndex(PackedMessage response, Server from, Server leader) {
        if (response.get(FLAG) == 0) {
            return response.orElse(MATCH_INDEX, 0);
        }
        int same = LogValue.commonPrefix(from.log(), leader.log());
        PackedMessage whole = response.orElse(MATCH_INDEX, same);
        return whole.get(MATCH_INDEX) <= same || !leader.isUnchanged() ? whole : null;
    }
}
