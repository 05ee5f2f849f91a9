package dev.checkedraft.replay;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.ReportedMessage;
import java.util.List;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/** Tells {@link StartDoubts} which parts of an event depend on entry terms that {@link AssumedTerms} has only guessed. */
record GuessedTerms(AssumedTerms terms, TlcValues cluster) {
    /** The fields of an event whose values would differ if a guessed term were wrong. */
    List<String> fieldsAtStake(EventValues values, TLCState before) {
        if (terms.areAllKnown()) {
            return List.of();
        }
        String node = values.event.node();
        int end = LogValue.length(Variables.log(before, values.node));
        return switch (values.event.action()) {
            case HANDLE_APPEND_ENTRIES -> ofAppend(values, before);
            case HANDLE_REQUEST_VOTE ->
                terms.hasGuess(before, node, end, end) ? List.of("votedFor", "sent.voteGranted") : List.of();
            case START_ELECTION -> terms.hasGuess(before, node, end, end) ? List.of("sent.lastLogTerm") : List.of();
            case SEND_APPEND_ENTRIES -> List.of();
            default -> mayCommitMore(values, before) ? List.of("commitIndex") : List.of();
        };
    }

    /** The previous entry decides whether a follower accepts a request, and the later ones whether it truncates its log. */
    private List<String> ofAppend(EventValues values, TLCState before) {
        ReportedMessage msg = values.reported().msg();
        String node = values.event.node();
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
        return msg.lastIndex() == UNKNOWN ? Integer.MAX_VALUE : (int) msg.lastIndex();
    }

    private boolean isGuessedAtSender(ReportedMessage msg, TLCState before, int first, int last) {
        List<String> senders = msg.from().isEmpty() ? cluster.servers() : List.of(msg.from());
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
                && terms.mayHaveTerm(values.event.node(), index, term);
    }

    /** Whether the request that an event handles names an entry whose term is guessed in its sender's log. */
    boolean areInMessage(EventValues values, TLCState before) {
        ReportedMessage msg = values.reported().msg();
        int first = (int) Math.max(0, msg.logIndex());
        return switch (values.event.action()) {
            case HANDLE_APPEND_ENTRIES -> isGuessedAtSender(msg, before, first, lastIndex(msg));
            case HANDLE_REQUEST_VOTE -> isGuessedAtSender(msg, before, first, first);
            default -> false;
        };
    }
}
