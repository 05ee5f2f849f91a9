package dev.checkedraft.explain;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceAction;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/** Recognizes mistakes in the fields of the messages that a server sends or handles. */
final class MessageHints extends Hints {
    MessageHints(Case of) {
        super(of);
    }

    @Override
    void find() {
        Map<String, Object> msg = event.msg();
        if (msg != null && event.action().isSend() && leads()) {
            leaderSends(msg);
        } else if (msg != null && event.action().is(Action.HANDLE_APPEND_ENTRIES) && isUnsent()) {
            leaderCannotHaveSent(msg);
        }
        responseTerm();
        responseMatchIndex();
        lateResponse();
        matchIndexGoesBack();
    }

    private void leaderSends(Map<String, Object> msg) {
        String why = whyUnsendable(node, values.node, attempt.before(), msg);
        if (msg.get("term") instanceof Long term && term != term()) {
            return;
        } else if (why != null) {
            cause(why);
        } else if (node.equals(msg.get("to"))) {
            cause(node + " sends this message to itself, but a leader replicates only to other servers");
        } else if (event.action() == TraceAction.SEND_HEARTBEAT
                && msg.get("to") instanceof String to
                && msg.get("leaderCommit") instanceof Long commit
                && commit > ((IntValue) Variables.at(at("matchIndex"), to)).val) {
            cause(
                    node + " sends commit index " + commit + " in a heartbeat, but knows only that " + to
                            + " holds entries up to index " + ValueText.of(Variables.at(at("matchIndex"), to))
                            + ". Unless " + to + " ignores or limits it, it may commit entries that conflict with the"
                            + " leader's (5.3)",
                    ". If it does, write the heartbeat as an AppendEntries without entries, with prevLogIndex and"
                            + " prevLogTerm 0");
        }
    }

    /** Adds a hint if the handled AppendEntries was never sent, and contradicts the state of its supposed sender. */
    private void leaderCannotHaveSent(Map<String, Object> msg) {
        if (msg.get("from") instanceof String from) {
            Value name = spec.cluster().name(from);
            TLCState before = attempt.before();
            boolean leadsTerm = Variables.leads(before, name)
                    && Long.valueOf(Variables.term(before, name)).equals(msg.get("term"));
            String why = leadsTerm ? whyUnsendable(from, name, before, msg) : null;
            if (why != null) {
                fact(from + " cannot have sent it: " + why);
            }
        }
    }

    /** Why a leader cannot send this message, given its log and commit index; null if they allow the message. */
    static @Nullable String whyUnsendable(String leader, Value name, TLCState state, Map<String, Object> msg) {
        Value log = Variables.log(state, name);
        int commit = Variables.commitIndex(state, name);
        if (msg.get("prevLogIndex") instanceof Long previous) {
            Object entries = msg.get("entries");
            long count =
                    entries instanceof LogSize size ? size.length() : entries instanceof List<?> all ? all.size() : 0;
            long last = previous + count;
            String rule = "a leader sends only entries from its log (5.3), but ";
            if (last > LogValue.length(log)) {
                return rule + "this message goes up to index " + last + ", and the log of " + leader + " ends at index "
                        + LogValue.length(log);
            }
            long lastTerm =
                    entries instanceof List<?> all && count > 0 && all.get(all.size() - 1) instanceof Entry entry
                            ? entry.term()
                            : entries instanceof LogSize size && count > 0 ? size.lastTerm() : LogSize.UNKNOWN;
            long previousTerm = msg.get("prevLogTerm") instanceof Long term ? term : LogSize.UNKNOWN;
            for (long[] sent : new long[][] {{previous, previousTerm}, {last, lastTerm}}) {
                long own = sent[0] == 0 ? 0 : Entries.get(log, (int) sent[0]).term();
                if (sent[1] != LogSize.UNKNOWN && sent[1] != own) {
                    return rule + "this message has term " + sent[1] + " at index " + sent[0] + ", and the log of "
                            + leader + " has term " + own + " there";
                }
            }
        }
        return msg.get("leaderCommit") instanceof Long announced && announced > commit
                ? "a leader announces only what it has committed (5.3), but this message has commit index " + announced
                        + ", and " + leader + " has commitIndex " + commit
                : null;
    }

    private void responseTerm() {
        Map<String, Object> sent = event.sent();
        int own = ((IntValue) after("currentTerm")).val;
        if (sent == null
                || handled().isEmpty()
                || difference("sent.term") == null
                || reason.differsIn("currentTerm")
                || !(sent.get("term") instanceof Long term)) {
            return;
        }
        boolean agrees = Boolean.TRUE.equals(sent.get("voteGranted")) || Boolean.TRUE.equals(sent.get("success"));
        String which = term == term()
                ? ", the term from before the update"
                : term.equals(handled().get("term")) ? ", that of the request" : "";
        cause("the response carries term " + term + which + ". It must carry the currentTerm of " + node + ", " + own
                + " (figure 2)"
                + (term > own
                        ? ""
                        : agrees
                                ? ": the receiver may count the response in the wrong term"
                                : ". In a rejection, this only keeps the receiver from learning of"
                                        + " the newer term"));
    }

    /**
     * Explains what {@code matchIndex} in a response means if only that is wrong, since Figure 2 of the paper lacks the
     * field.
     */
    private void responseMatchIndex() {
        if (event.action().is(Action.HANDLE_APPEND_ENTRIES)
                && difference("sent.matchIndex") != null
                && difference("sent.success") == null) {
            fact("matchIndex in a response is the last index that the request covers (prevLogIndex plus the number"
                    + " of entries) or, if the request is rejected, its prevLogIndex");
        }
    }

    /** Adds a hint if a leader counts a response from an earlier term. */
    private void lateResponse() {
        if (event.action().is(Action.HANDLE_APPEND_ENTRIES_RESPONSE)
                && handled().get("term") instanceof Long term
                && term < term()
                && (reason.differsIn("matchIndex") || reason.differsIn("commitIndex"))) {
            fact("the response is from term " + term + ", and must not count in term " + term()
                    + ": the entries that it acknowledges may have been replaced since");
        }
    }

    private void matchIndexGoesBack() {
        if (event.action().is(Action.HANDLE_APPEND_ENTRIES_RESPONSE)
                && handled().get("from") instanceof String from
                && event.state().get("matchIndex") instanceof Map<?, ?> reported
                && reported.get(from) instanceof Long match
                && match < ((IntValue) Variables.at(at("matchIndex"), from)).val
                && difference("matchIndex." + from) != null) {
            String advice =
                    ". If this leader lowers it on purpose, which is safe, report that in a separate Ignore event";
            cause(
                    "a response never lowers matchIndex",
                    reason.differences().size() == 1 ? ifOnly("matchIndex", advice) : "");
        }
    }
}
