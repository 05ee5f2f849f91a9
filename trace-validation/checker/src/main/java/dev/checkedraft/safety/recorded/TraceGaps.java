package dev.checkedraft.safety.recorded;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.safety.recorded.RuleVerdict.Line;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceMessage;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds signs that a trace has lost lines, or has some twice: a message that nobody has sent, or a state that has changed
 * without an event. Only what faulty Rafts hardly ever do counts as a sign, since it limits the grade to "incomplete".
 */
final class TraceGaps {
    /** So many messages and lines are remembered. Beyond that, only states show gaps. */
    private static final int MEMORY = 200_000;

    /** The actions in which a server may become leader. */
    private static final Set<TraceAction> ELECTING = EnumSet.of(
            TraceAction.START_ELECTION,
            TraceAction.HANDLE_REQUEST_VOTE_RESPONSE,
            TraceAction.LEAD,
            TraceAction.RESTART);

    /** The fields by which a message is recognized. A request may be reported once for all receivers. */
    private record Key(TraceMessage kind, String from, long term, String to, long index, long number) {}

    private record Sender(String name, TraceMessage kind) {}

    private final boolean omitsRequests;
    private final Set<Key> sent = new HashSet<>();
    /** The messages that were handled, but not sent so far. With several files, their sending may follow. */
    private final Map<Key, Source> unsent = new LinkedHashMap<>();
    /** The servers that may have sent messages of a kind without reporting all fields. */
    private final Set<Sender> vague = new HashSet<>();

    /** The last term that each server is known to have led, or may have led before its first event. */
    private final Map<String, Long> led = new HashMap<>();

    private final Map<String, Long> longest = new HashMap<>();

    /** The hashes of all pairs of consecutive lines. */
    private final Set<Long> pairs = new HashSet<>();

    private int previousLine;
    private boolean hasGoneBack;

    private @Nullable Line first;

    TraceGaps(TraceHeader header) {
        omitsRequests =
                header.omits().contains("SendAppendEntries") || header.omits().contains("Heartbeat");
    }

    /** @param before the server before the event */
    void add(TraceStep step, TracedServer before, Source source) {
        if (first != null) {
            return;
        }
        String sign = isRepeated(step, before) ? "repeats earlier lines" : changeWithoutEvent(step, before);
        first = sign == null ? null : source.says(before.name() + " " + sign);
        if (before.term() == UNKNOWN || before.leads()) {
            led.put(
                    before.name(),
                    Math.max(
                            before.term(),
                            Math.max(step.sentTerm(), step.state().currentTerm())));
        }
        ReportedMessage out = step.sent();
        ReportedMessage in = step.received();
        Key outKey = out == null ? null : key(out);
        Key inKey = in == null ? null : key(in);
        if (out != null && (outKey == null || sent.size() >= MEMORY)) {
            vague.add(new Sender(before.name(), out.kind()));
        } else if (outKey != null) {
            sent.add(outKey);
            unsent.remove(outKey);
        }
        if (inKey != null && !sent.contains(inKey) && unsent.size() < MEMORY) {
            unsent.putIfAbsent(inKey, source);
        }
    }

    /** Null if a field is unknown. */
    private static @Nullable Key key(ReportedMessage message) {
        long index = message.isResponse()
                ? (message.accepts() && !message.isOfElection() ? message.matchIndex() : 0)
                : message.isOfElection() ? message.logIndex() : message.lastIndex();
        long number = message.isFromLeader() ? message.leaderCommit() : message.accepts() ? 1 : 0;
        boolean isKnown = message.term() != UNKNOWN
                && index != UNKNOWN
                && number != UNKNOWN
                && !message.from().isEmpty()
                && (!message.isResponse()
                        || (message.agrees() != null && !message.to().isEmpty()));
        String to = message.isResponse() ? message.to() : "";
        return isKnown ? new Key(message.kind(), message.from(), message.term(), to, index, number) : null;
    }

    /** Whether the sending of a message that a server handles is in the trace so far. */
    boolean wasSent(ReportedMessage message) {
        Key key = key(message);
        return key != null && sent.contains(key);
    }

    /** Whether two lines in a row have appeared before, and one of them takes a server back, or cannot happen twice. */
    private boolean isRepeated(TraceStep step, TracedServer before) {
        ReportedState state = step.state();
        Position end = TracedServer.end(state);
        boolean goesBack = (state.currentTerm() != UNKNOWN && state.currentTerm() < before.term())
                || (state.commitIndex() != UNKNOWN && state.commitIndex() < before.commitIndex())
                || (end != null && end.index() < before.length())
                || (step.action() == TraceAction.START_ELECTION && step.sentTerm() != UNKNOWN);
        goesBack &= step.action() != TraceAction.RESTART;
        int line = step.event().toString().hashCode();
        long pair = ((long) previousLine << Integer.SIZE) ^ line;
        boolean isRepeated = pairs.size() < MEMORY ? !pairs.add(pair) : pairs.contains(pair);
        boolean shows = isRepeated && (goesBack || hasGoneBack);
        previousLine = line;
        hasGoneBack = goesBack;
        return shows;
    }

    private @Nullable String changeWithoutEvent(TraceStep step, TracedServer before) {
        ReportedState state = step.state();
        ReportedMessage out = step.sent();
        ReportedMessage in = step.received();
        LogChange change = state.log();
        Position end = TracedServer.end(state);
        // A server that has wrongly reported a shorter log shows no gap if it goes on with the longer one.
        long length = before.length() == UNKNOWN || !before.keeps(step, "log")
                ? UNKNOWN
                : longest.merge(before.name(), before.length(), Math::max);
        long term = state.currentTerm() != UNKNOWN || !before.keeps(step, "currentTerm")
                ? state.currentTerm()
                : step.action().isSend() || (out != null && out.accepts()) ? step.sentTerm() : UNKNOWN;
        boolean onlySends = step.action().isSend();
        if (length != UNKNOWN && change != null && change.from() > length + 1) {
            return "changes its log from index " + change.from() + " on, but never had more than " + length
                    + " entries";
        } else if (length != UNKNOWN
                && end != null
                && end.index() > length
                && step.action() == TraceAction.HANDLE_REQUEST_VOTE) {
            return "has entries that no event has appended";
        } else if (length != UNKNOWN
                && end == null
                && in != null
                && in.isFromLeader()
                && in.logIndex() > length
                && out != null
                && out.accepts()
                && out.matchIndex() > length) {
            return "acknowledges entries that no event has appended";
        } else if (before.term() != UNKNOWN
                && term > Math.max(before.term(), step.receivedTerm())
                && (onlySends || step.receivedTerm() != UNKNOWN)
                && step.action() != TraceAction.HANDLE_REQUEST_VOTE_RESPONSE) {
            return "is in term " + term + ", which no event has entered";
        } else if (state.leads()
                && before.term() != UNKNOWN
                && !before.leads()
                && before.keeps(step, "role")
                && !ELECTING.contains(step.action())
                && led.getOrDefault(before.name(), 0L) < Math.max(term, before.term())) {
            return "leads, although no event has elected it";
        }
        long commit = out == null || !onlySends
                ? UNKNOWN
                : state.commitIndex() == UNKNOWN ? out.leaderCommit() : state.commitIndex();
        boolean knowsCommit = before.leads() && before.commitIndex() != UNKNOWN && before.keeps(step, "commitIndex");
        return knowsCommit && commit > before.commitIndex()
                ? "sends commit index " + commit + ", which no event has reached"
                : null;
    }

    /**
     * The first sign of a gap; null if there is none.
     *
     * @param firstTerms for each server, the last term of which it may have sent messages before the trace began
     */
    @Nullable
    Line first(Map<String, Long> firstTerms) {
        for (Map.Entry<Key, Source> handled : first == null ? unsent.entrySet() : Set.<Map.Entry<Key, Source>>of()) {
            Key key = handled.getKey();
            boolean mayBeOmitted = vague.contains(new Sender(key.from, key.kind))
                    || (omitsRequests && key.kind == TraceMessage.APPEND_ENTRIES);
            if (!mayBeOmitted && key.term > firstTerms.getOrDefault(key.from, Long.MAX_VALUE)) {
                return handled.getValue().says("no event of " + key.from + " has sent this " + key.kind.label());
            }
        }
        return first;
    }
}
