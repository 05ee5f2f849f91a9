package dev.checkedraft.safety.recorded;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.safety.recorded.TermPromises.Mark;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.trace.ReportedMessage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/** What a recording shows of one term's log: the entries that its leader has, and who has acknowledged them. */
final class TermReplication {
    /** The key in {@link #carried} and {@link #snapshots} that counts for every receiver. An unknown receiver has it too. */
    private static final String ALL_RECEIVERS = "";

    /** The lowest and the highest known entry of one term in a log. All entries between them have that term too. */
    record Span(Mark first, Mark last) {}

    /**
     * A server has only {@code length} entries, although it had acknowledged more.
     *
     * @param where {@code "log"} or {@code "disk"}: which of the two is too short
     */
    record Loss(Mark acknowledged, long length, String where, SourceLine source) {}

    private final long term;

    /** The end of the log with which the leader was elected; null unless a log or a message shows it. */
    @Nullable
    Mark base;
    /** The lowest entry of this term in any log or message; null if there is none. */
    @Nullable
    Mark firstEntry;
    /** The first request with {@code prevLogTerm} 0 at a positive {@code prevLogIndex}; null if there is none. */
    @Nullable
    Mark termless;

    /** The entries that the leader has sent or referred to, keyed by entry term. */
    final Map<Long, Span> sent = new TreeMap<>();
    /** The last entries of the logs that the leader has reported, keyed by entry term. */
    final Map<Long, Span> held = new TreeMap<>();

    /** For each receiver, the highest index that a message has carried to it. */
    private final Map<String, Long> carried = new HashMap<>();
    /** Like {@link #carried}, but only for messages that may be snapshots. */
    private final Map<String, Long> snapshots = new HashMap<>();

    private boolean hasRequests;
    private boolean hasUnclearRequest;

    final Map<String, Mark> acknowledgements = new LinkedHashMap<>();
    /** The highest possible acknowledgement of each server that has accepted a leader of this term; index 0 if none. */
    final Map<String, Mark> possibleAcknowledgements = new LinkedHashMap<>();

    final Map<String, Loss> losses = new TreeMap<>();

    TermReplication(long term) {
        this.term = term;
    }

    void addBase(Position position, SourceLine source) {
        base = base == null ? new Mark(position, source) : base;
    }

    /** Records that some log has an entry of this term. */
    void addEntry(Position entry, SourceLine source) {
        if (firstEntry == null || entry.index() < firstEntry.position().index()) {
            firstEntry = new Mark(entry, source);
        }
    }

    /** The last index at which the leader may have an entry of an earlier term. */
    long lastOlderEntry() {
        return firstEntry == null ? Long.MAX_VALUE : firstEntry.position().index() - 1;
    }

    void addTermless(long index, SourceLine source) {
        termless = termless == null ? new Mark(new Position(0, index), source) : termless;
    }

    /** Adds an entry to {@link #sent} or {@link #held}, and returns whether it is the lowest of its term there. */
    static boolean widen(Map<Long, Span> spans, Position entry, SourceLine source) {
        Span span = spans.get(entry.term());
        boolean isLowest = span == null || entry.index() < span.first.position().index();
        Mark mark = new Mark(entry, source);
        if (span == null || isLowest) {
            spans.put(entry.term(), new Span(mark, span == null ? mark : span.last));
        } else if (entry.index() > span.last.position().index()) {
            spans.put(entry.term(), new Span(span.first, mark));
        }
        return isLowest;
    }

    /** Records an event that sends one of the leader's requests. */
    void addRequest(ReportedMessage request) {
        hasRequests = true;
        hasUnclearRequest |= request.lastIndex() == UNKNOWN;
    }

    /** Whether events send the leader's requests, and all of them say which entries they carry. */
    boolean hasClearRequests() {
        return hasRequests && !hasUnclearRequest;
    }

    /** Records the last index that a message with entries, sent or received, may deliver to its receiver. */
    void carry(ReportedMessage message) {
        carried.merge(message.to(), message.lastIndex(), Math::max);
        if (message.isSnapshot()) {
            snapshots.merge(message.to(), message.lastIndex(), Math::max);
        }
    }

    /** Records the length of the leader's initial log, all of which it may have sent to anyone. */
    void carryToAll(long length) {
        carried.put(ALL_RECEIVERS, length);
    }

    /** The highest index that any message has carried to a server. */
    long carriedTo(String server) {
        return Math.max(carried.getOrDefault(server, 0L), carried.getOrDefault(ALL_RECEIVERS, 0L));
    }

    /** The highest index that a message which may be a snapshot has carried to a server. */
    long snapshotTo(String server) {
        return Math.max(snapshots.getOrDefault(server, 0L), snapshots.getOrDefault(ALL_RECEIVERS, 0L));
    }

    void mayAcknowledge(String server, long index, SourceLine source) {
        raise(possibleAcknowledgements, server, index, source);
    }

    /** Records a certain acknowledgement, and returns whether it is the server's highest so far in this term. */
    boolean acknowledge(String server, long index, SourceLine source) {
        return raise(acknowledgements, server, index, source);
    }

    private boolean raise(Map<String, Mark> marks, String server, long index, SourceLine source) {
        Mark before = marks.get(server);
        boolean isHigher = before == null || index > before.position().index();
        if (isHigher) {
            marks.put(server, new Mark(new Position(term, index), source));
        }
        return isHigher;
    }

    /** Keeps a server's worst loss: the one that leaves the fewest entries, or breaks the latest promise. */
    void addLoss(String server, Loss loss) {
        Loss old = losses.get(server);
        if (old == null
                || loss.length < old.length
                || loss.acknowledged.position().term()
                        > old.acknowledged.position().term()) {
            losses.put(server, loss);
        }
    }
}
