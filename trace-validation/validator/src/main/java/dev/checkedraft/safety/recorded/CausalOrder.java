package dev.checkedraft.safety.recorded;

import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceMessage;
import dev.checkedraft.trace.TraceReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Interleaves per-server traces so that a message is sent before it is handled, whether or not the events are steps of
 * the spec. It holds one event per trace, and remembers only how far each kind of message has got in each term.
 */
final class CausalOrder {
    /** @param to empty unless the messages are responses, since a request may be reported once for all receivers */
    private record Channel(TraceMessage kind, long term, String from, String to) {}

    /** @param progress a number that grows with the commits and promises that must precede the message */
    private record Transfer(Channel channel, boolean isResponse, long progress) {}

    /** The next event of a trace, with the messages that it handles and sends. */
    private record Head(
            TraceReader reader,
            TraceStep step,
            TraceLocation where,
            @Nullable Transfer received,
            @Nullable Transfer sent) {}

    /** If traces omit the sends, the earliest message is the likeliest to have been sent. */
    private static final Comparator<Transfer> EARLIEST = Comparator.comparingLong(
                    (Transfer transfer) -> transfer.channel.term)
            .thenComparing(Transfer::isResponse)
            .thenComparingLong(Transfer::progress);

    private final List<Head> heads = new ArrayList<>();

    /** The highest progress of the messages sent so far. */
    private final Map<Channel, Long> sent = new HashMap<>();

    /** The term that each server last reported, which stands in for a term that a message omits. */
    private final Map<String, Long> terms = new HashMap<>();

    /** The highest commit index that has been reported so far. */
    private long committed;

    private final boolean omitsSends;

    private CausalOrder(boolean omitsSends) {
        this.omitsSends = omitsSends;
    }

    /** Passes on all events of the traces. */
    static void read(List<TraceReader> readers, boolean omitsSends, BiConsumer<TraceStep, TraceLocation> each)
            throws IOException {
        CausalOrder order = new CausalOrder(omitsSends);
        for (TraceReader reader : readers) {
            order.advance(reader);
        }
        while (!order.heads.isEmpty()) {
            Head next = order.heads.remove(order.next());
            Transfer transfer = next.sent;
            if (transfer != null) {
                order.sent.merge(transfer.channel, transfer.progress, Math::max);
            }
            order.committed = Math.max(order.committed, next.step.state().commitIndex());
            each.accept(next.step, next.where);
            order.advance(next.reader);
        }
    }

    private void advance(TraceReader reader) throws IOException {
        TraceEvent event = reader.next();
        if (event != null) {
            TraceStep step = TraceStep.of(event);
            long term =
                    Math.max(terms.getOrDefault(event.node(), 0L), step.state().currentTerm());
            terms.put(event.node(), term);
            TraceLocation where = new TraceLocation(reader.name(), reader.line());
            heads.add(new Head(reader, step, where, transfer(step.received(), term), transfer(step.sent(), term)));
        }
    }

    private static @Nullable Transfer transfer(@Nullable ReportedMessage message, long serverTerm) {
        if (message == null) {
            return null;
        }
        long term = message.term() == ReportedMessage.UNKNOWN ? serverTerm : message.term();
        Channel channel = new Channel(message.kind(), term, message.from(), message.isResponse() ? message.to() : "");
        long promised = message.accepts() ? Math.max(0, message.matchIndex()) : -1;
        return new Transfer(channel, message.isResponse(), message.isFromLeader() ? message.leaderCommit() : promised);
    }

    /**
     * The index of the longest-waiting head that handles no unsent message. A new commit goes last among those, since
     * the acknowledgements that it needs may have no message that leads to it. If there is no such head, the one with
     * the earliest message. A request whose send is omitted also precedes a new commit that it does not announce.
     */
    private int next() {
        List<Transfer> unsent = new ArrayList<>();
        int committing = -1;
        for (int k = 0; k < heads.size(); k++) {
            Transfer transfer = heads.get(k).received;
            if (transfer != null && transfer.progress > sent.getOrDefault(transfer.channel, Long.MIN_VALUE)) {
                unsent.add(transfer);
            } else if (heads.get(k).step.state().commitIndex() <= committed) {
                return k;
            } else if (committing < 0) {
                committing = k;
            }
        }
        if (committing < 0) {
            return unsent.indexOf(Collections.min(unsent, EARLIEST));
        }
        long term = terms.getOrDefault(heads.get(committing).step.event().node(), 0L);
        for (int k = 0; omitsSends && k < heads.size(); k++) {
            Transfer transfer = heads.get(k).received;
            if (transfer != null
                    && transfer.channel.kind == TraceMessage.APPEND_ENTRIES
                    && transfer.channel.term <= term
                    && transfer.progress <= committed) {
                return k;
            }
        }
        return committing;
    }
}
