package dev.checkedraft.safety.recorded;

import dev.checkedraft.core.Entry;
import dev.checkedraft.safety.recorded.TermPromises.Mark;
import dev.checkedraft.safety.recorded.TermPromises.OtherValue;
import dev.checkedraft.safety.recorded.TermPromises.Request;
import dev.checkedraft.safety.recorded.TermPromises.Span;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceLocation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/** What the servers of one run have promised, by term. */
final class Promises {
    final NavigableMap<Long, TermPromises> terms = new TreeMap<>();

    /** Whether an entry changes the voters. */
    boolean hasConfiguration;

    /** The first line at which the descriptions of a log and of a message disagree; null if there is none. */
    @Nullable
    Source disagreement;

    private record LoneRequest(Request request, Source source) {}

    /** The terms with nothing but one request for votes. A server that is cut off may go through very many. */
    private final Map<Long, LoneRequest> loneRequests = new HashMap<>();

    /** The lowest term with a request for votes, and the longest log in such a request. */
    private long firstTerm = Long.MAX_VALUE;

    private long firstLength;

    private final SentValues values = new SentValues();
    private TermPromises recent = new TermPromises(-1);
    private long lines;

    /** The source of the promises in the next line. */
    Source next(TraceLocation where) {
        return new Source(where, ++lines);
    }

    long lines() {
        return lines;
    }

    TermPromises in(long term) {
        if (recent.term != term) {
            recent = terms.computeIfAbsent(term, TermPromises::new);
            LoneRequest lone = loneRequests.remove(term);
            if (lone != null) {
                recent.requests.put(lone.request, lone.source);
            }
        }
        return recent;
    }

    /** A candidate asks for votes with a log that ends at a position. */
    void ask(String candidate, long term, Position last, Source source) {
        if (term <= firstTerm) {
            firstLength = Math.max(term < firstTerm ? 0 : firstLength, last.index());
            firstTerm = term;
        }
        Request request = new Request(candidate, last);
        if (terms.containsKey(term)
                || !loneRequests
                        .computeIfAbsent(term, first -> new LoneRequest(request, source))
                        .request
                        .equals(request)) {
            in(term).requests.putIfAbsent(request, source);
        }
        if (last.term() < term) {
            exists(new Mark(last, source));
        }
    }

    /** Some log has an entry at this position, so its term had a leader. */
    void exists(Mark entry) {
        Position position = entry.position();
        if (position.term() > 0 && position.index() > 0) {
            TermPromises its = in(position.term());
            Mark first = its.firstEntry;
            its.firstEntry = first == null ? entry : Mark.lower(first, entry);
            its.hasLeader = true;
        }
    }

    /**
     * The leader of a term sends entries.
     *
     * @param previous the position before them; its term may be unknown
     * @param entries as in a message
     * @param upTo entries after this index promise nothing
     */
    void send(TermPromises term, Position previous, Object entries, long upTo, Source source) {
        add(term, term.sent, previous, source);
        if (entries instanceof LogSize size) {
            Position last = new Position(size.lastTerm(), previous.index() + size.length());
            if (size.length() > 0 && last.index() <= upTo) {
                add(term, term.sent, last, source);
                follows(term, previous, last, source);
            }
            return;
        }
        List<?> list = (List<?>) entries;
        long count = Math.min(list.size(), upTo - previous.index());
        Position before = previous;
        for (int k = 0; k < count && list.get(k) instanceof Entry entry; k++) {
            Position position = new Position(entry.term(), before.index() + 1);
            if (position.term() != before.term()) {
                add(term, term.sent, before, source);
                add(term, term.sent, position, source);
                follows(term, before, position, source);
            } else if (k == count - 1) {
                add(term, term.sent, position, source);
            }
            compare(term, position, entry, source);
            before = position;
        }
    }

    /** A server starts with this log, which shows where the entries of each term begin. */
    void startWith(List<Entry> log, Source source) {
        for (int index = 1; index <= log.size(); index++) {
            Position entry = Position.in(log, index);
            exists(new Mark(entry, source));
            follows(in(entry.term()), Position.in(log, index - 1), entry, source);
        }
    }

    /** The leader of a term reports that its log ends at a position. */
    void hold(TermPromises term, Position last, Source source) {
        add(term, term.held, last, source);
    }

    private void add(TermPromises term, Map<Long, Span> spans, Position position, Source source) {
        if (position.term() <= 0 || position.index() == 0) {
            return;
        }
        Span span = spans.get(position.term());
        if (span == null || position.index() < span.first.position().index()) {
            Mark mark = new Mark(position, source);
            spans.computeIfAbsent(position.term(), first -> new Span(mark)).first = mark;
            if (position.term() <= term.term) {
                exists(mark);
            }
        } else if (position.index() > span.last.position().index()) {
            span.last = new Mark(position, source);
        }
    }

    /** Where the term changes between two entries, the earlier one is the base of the later one's term. */
    private void follows(TermPromises term, Position before, Position entry, Source source) {
        boolean isKnown = (before.term() > 0 || before.index() == 0) && before.index() + 1 == entry.index();
        if (isKnown && before.term() < entry.term() && entry.term() > 0 && entry.term() <= term.term) {
            TermPromises its = in(entry.term());
            if (its.base == null) {
                its.base = new Mark(before.index() == 0 ? Position.EMPTY : before, source);
            }
        }
    }

    private void compare(TermPromises term, Position position, Entry entry, Source source) {
        hasConfiguration |= entry.voters() != null;
        // A witness gets entries without their values.
        Source other = entry.isNoOp() ? null : values.add(position, entry.value(), source);
        if (other != null && term.otherValue == null) {
            term.otherValue = new OtherValue(new Mark(position, other), source);
        }
    }

    /** The length of the log with which the first candidate asks for votes. A cluster may start with these entries. */
    long firstLength() {
        return firstLength;
    }

    /** The last index that an AppendEntries covers. */
    static long lastIndex(long previous, Object entries) {
        return previous + (entries instanceof LogSize size ? size.length() : ((List<?>) entries).size());
    }
}
