package dev.checkedraft.replay;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/** Tells {@link StartDoubts} which parts of an event depend on entry terms that {@link AssumedTerms} has only guessed. */
record GuessedTerms(AssumedTerms terms, MessageSources messages) {
    /** The fields of an event whose values would differ if a guessed term were wrong. */
    List<String> fieldsAtStake(EventValues values, SpecState state) {
        if (terms.areAllKnown()) {
            return List.of();
        }
        TLCState before = state.vars();
        String node = values.event.node();
        int end = LogValue.length(Variables.log(before, values.node));
        return switch (values.event.action()) {
            case HANDLE_APPEND_ENTRIES ->
                requests(values, state)
                        .flatMap(msg -> ofAppend(node, msg, before).stream())
                        .distinct()
                        .toList();
            case HANDLE_REQUEST_VOTE ->
                terms.hasGuess(before, node, end, end) ? List.of("votedFor", "sent.voteGranted") : List.of();
            case START_ELECTION -> terms.hasGuess(before, node, end, end) ? List.of("sent.lastLogTerm") : List.of();
            case SEND_APPEND_ENTRIES -> List.of();
            default -> mayCommitMore(values, before) ? List.of("commitIndex") : List.of();
        };
    }

    /** The requests that an event may have handled, except stale ones. If they are many, only what the event says of them. */
    private Stream<ReportedMessage> requests(EventValues values, SpecState state) {
        PackedMessage pattern = values.handled;
        List<PackedMessage> few =
                pattern == null || pattern.isDetermined() ? null : messages.ifFew(values, state, pattern);
        if (few == null) {
            return Stream.of(values.reported().msg());
        }
        long term = Math.max(
                Variables.term(state.vars(), values.node),
                values.reported().state().currentTerm());
        return few.stream()
                .filter(request -> request.get(PackedMessage.TERM) >= term)
                .map(request -> ReportedMessage.of(
                        TraceMessage.APPEND_ENTRIES, messages.cluster().fields(request)));
    }

    /** The previous entry decides whether a follower accepts a request, and the later ones whether it truncates its log. */
    private List<String> ofAppend(String node, ReportedMessage msg, TLCState before) {
        int previous = (int) Math.max(0, msg.logIndex());
        int last = lastIndex(msg);
        int lastPrevious = msg.logIndex() == UNKNOWN ? last : previous;
        if (terms.hasGuess(before, node, previous, lastPrevious)
                || isGuessedAtSender(msg, before, previous, lastPrevious)) {
            return List.of("log", "commitIndex", "sent.success", "sent.matchIndex");
        }
        boolean mayConflict =
                terms.hasGuess(before, node, previous + 1, last) || isGuessedAtSender(msg, before, previous + 1, last);
        return mayConflict ? List.of("log") : List.of();
    }

    private static int lastIndex(ReportedMessage msg) {
        return msg.logIndex() == UNKNOWN || msg.lastIndex() == UNKNOWN ? Integer.MAX_VALUE : (int) msg.lastIndex();
    }

    private boolean isGuessedAtSender(ReportedMessage msg, TLCState before, int first, int last) {
        List<String> senders = msg.from().isEmpty() ? messages.cluster().servers() : List.of(msg.from());
        return senders.stream().anyMatch(sender -> terms.hasGuess(before, sender, first, last));
    }

    /** Whether a leader's uncommitted entry is guessed to be from an earlier term, so that the replay cannot commit it. */
    private boolean mayCommitMore(EventValues values, TLCState before) {
        Value log = Variables.log(before, values.node);
        int term = Variables.term(before, values.node);
        int lastOld = Entries.firstAbove(log, 1, LogValue.length(log) + 1, term - 1) - 1;
        long reported = values.reported().state().commitIndex();
        int index = reported == UNKNOWN ? lastOld : (int) reported;
        return Variables.leads(before, values.node)
                && index > Variables.commitIndex(before, values.node)
                && index <= lastOld
                && terms.mayHaveTerm(values.event.node(), index, term)
                && mayBeAcknowledged(values, before, index);
    }

    private boolean mayBeAcknowledged(EventValues values, TLCState before, int index) {
        ReportedMessage msg = values.reported().msg();
        List<Value> servers = messages.cluster().names();
        return servers.size() <= 2
                || (values.event.action() == TraceAction.HANDLE_APPEND_ENTRIES_RESPONSE
                        && !msg.refuses()
                        && (msg.matchIndex() == UNKNOWN || msg.matchIndex() >= index))
                || servers.stream().anyMatch(server -> Variables.matchIndex(before, values.node, server) >= index);
    }

    /** An event without the terms in its request, if one of them is only guessed in the sender's log; otherwise the event itself. */
    EventValues withoutGuessedTerms(EventValues values, TLCState before) {
        Map<String, Object> fields = values.event.msg();
        if (fields == null || !areInRequest(values, before)) {
            return values;
        }
        Map<String, Object> rest = new HashMap<>(fields);
        rest.keySet().removeAll(Set.of("prevLogTerm", "lastLogTerm"));
        rest.computeIfPresent(
                "entries",
                (_, entries) -> new LogSize(
                        entries instanceof LogSize size ? size.length() : ((List<?>) entries).size(), LogSize.UNKNOWN));
        return new EventValues(values.reported().with(rest, values.event.state()), messages.cluster());
    }

    /** Whether an acknowledgement from before the trace covers entries that two initial logs are only guessed not to share. */
    boolean areAcknowledged(EventValues values) {
        ReportedMessage msg = values.reported().msg();
        if (msg.acknowledged() <= 0 || msg.from().isEmpty()) {
            return false;
        }
        TLCState initial = terms.initial();
        int index = (int) msg.acknowledged();
        List<String> both = List.of(msg.from(), values.event.node());
        return both.stream()
                        .map(messages.cluster()::name)
                        .allMatch(server -> index <= LogValue.length(Variables.log(initial, server))
                                && msg.term() <= Variables.term(initial, server))
                && both.stream().anyMatch(server -> terms.hasGuess(initial, server, index, index));
    }

    private boolean areInRequest(EventValues values, TLCState before) {
        ReportedMessage msg = values.reported().msg();
        int first = (int) Math.max(0, msg.logIndex());
        return switch (values.event.action()) {
            case SEND_APPEND_ENTRIES -> terms.hasGuess(before, values.event.node(), first, lastIndex(msg));
            case HANDLE_APPEND_ENTRIES -> isGuessedAtSender(msg, before, first, lastIndex(msg));
            case HANDLE_REQUEST_VOTE -> isGuessedAtSender(msg, before, first, first);
            default -> false;
        };
    }
}
