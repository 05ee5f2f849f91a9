package dev.checkedraft.replay.anyraft;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.tlc.Agreement;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceAction;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Records which fields a trace omits although more than one step would agree with its events. If several steps agree
 * with an event, the replay assumes one of them, preferably a step of Raft.tla. If nothing is recorded, every event had
 * only one possible step.
 */
public final class Ambiguity {
    /** The actions that can change a commit index. */
    private static final Set<TraceAction> MAY_COMMIT = EnumSet.of(
            TraceAction.LEAD,
            TraceAction.PROPOSE,
            TraceAction.CHANGE_VOTERS,
            TraceAction.HANDLE_APPEND_ENTRIES,
            TraceAction.HANDLE_HEARTBEAT,
            TraceAction.HANDLE_APPEND_ENTRIES_RESPONSE,
            TraceAction.ADVANCE_COMMIT_INDEX,
            TraceAction.FLUSH,
            TraceAction.RESTART);

    private final Agreement agreement;
    private final int servers;
    private final Set<String> late;

    /** The omitted fields that would have excluded other steps, by action. */
    private final Map<String, Set<String>> omitted = new LinkedHashMap<>();

    /**
     * Whether a commit index is unknown. The highest possible one is then assumed, which allows the most later steps.
     * That is sufficient if the trace never reports a commit index.
     */
    private boolean isCommitUnknown;

    private boolean isCommitReported;

    /**
     * The servers whose commit index is unknown after their last event. That does not matter if the server crashes
     * next: the restart reports a new one, and no other server depended on the old one.
     */
    private final Set<String> commitUnknownAt = new HashSet<>();

    /** @param late the fields that are read late */
    public Ambiguity(Agreement agreement, int servers, Set<String> late) {
        this.agreement = agreement;
        this.servers = servers;
        this.late = late;
    }

    /** To be called before an event is replayed. */
    public void beforeEvent(EventValues values) {
        isCommitReported |= values.reportsCommit();
        if (commitUnknownAt.isEmpty()) {
            return;
        }
        boolean isReportedAgain = values.event.action() == TraceAction.RESTART
                && !late.contains("commitIndex")
                && isKnown(values, "commitIndex");
        isCommitUnknown |= commitUnknownAt.remove(values.event.node()) && !isReportedAgain;
    }

    /** To be called after an event was explained by one of the steps that agree with it. */
    public void afterEvent(EventValues values, TLCState before) {
        if (agreement.determinesState(values) && values.determinesSentMessages()) {
            return;
        }
        if (MAY_COMMIT.contains(values.event.action()) && !isKnown(values, "commitIndex")) {
            commitUnknownAt.add(values.event.node());
        }
        record(values, values.event.action() == TraceAction.HANDLE_REQUEST_VOTE_RESPONSE && leads(values, before));
        if (mayHaveReplaced(values, before)) {
            add(values, "lastTerm of the log");
        }
    }

    /**
     * Whether a server that refuses entries may nevertheless have appended them: its log is as long as it would be with
     * them.
     */
    private static boolean mayHaveReplaced(EventValues values, TLCState before) {
        PackedMessage handled = values.handled;
        return values.event.action().is(Action.HANDLE_APPEND_ENTRIES)
                && handled != null
                && values.event.state().get("log") instanceof LogSize size
                && size.lastTerm() == LogSize.UNKNOWN
                && size.length() <= LogValue.length(Variables.log(before, values.node))
                && reachesEnd(handled, size.length())
                && handled.get(PackedMessage.PREV_LOG_INDEX) < size.length();
    }

    /** Records what an event after the last replayed one omits. */
    public void readAhead(EventValues values) {
        isCommitReported |= values.event.state().containsKey("commitIndex");
        isCommitUnknown |= MAY_COMMIT.contains(values.event.action()) && !isKnown(values, "commitIndex");
        record(values, "Leader".equals(values.event.state().get("role")));
    }

    /** The fields that the trace must report to exclude other steps; null if there are none. */
    public @Nullable String missingFields() {
        List<String> all = new ArrayList<>();
        omitted.forEach((action, fields) -> all.add(String.join(", ", fields) + " of " + action));
        if (isCommitOpen()) {
            all.add("commitIndex after every event");
        }
        return all.isEmpty() ? null : String.join("; ", all);
    }

    /** Whether an assumed commit index may turn out to be too high. */
    public boolean isCommitOpen() {
        return isCommitUnknown && isCommitReported;
    }

    /** @param leads whether the server becomes leader in this event */
    private void record(EventValues values, boolean leads) {
        switch (values.event.action()) {
            case START_ELECTION -> addUnreported(values, "log", servers <= 1);
            case LEAD -> addUnreported(values, "log", true);
            case RESTART -> {
                addUnreported(values, "log", true);
                addLate(values, "currentTerm");
                addLate(values, "role");
            }
            case IGNORE -> addLate(values, "currentTerm");
            case HANDLE_APPEND_ENTRIES_RESPONSE -> addLate(values, "role");
            case HANDLE_REQUEST_VOTE -> {
                addUnreported(values, "currentTerm", true);
                if (!isKnown(values, "votedFor")) {
                    addUnreportedReply(values, "voteGranted");
                }
            }
            case HANDLE_REQUEST_VOTE_RESPONSE -> {
                addUnreported(values, "role", true);
                addUnreported(values, "log", leads);
            }
            case HANDLE_APPEND_ENTRIES, HANDLE_HEARTBEAT -> {
                addUnreported(values, "currentTerm", true);
                addUnreportedReply(values, "success");
                addUnreportedReply(values, "matchIndex");
                boolean hasEntries = values.event.action().is(Action.HANDLE_APPEND_ENTRIES);
                addUnreported(values, "log", hasEntries && !isAppendKnown(values));
            }
            case SEND_APPEND_ENTRIES -> unknownFields(values.sent).forEach(field -> add(values, field));
            default -> {}
        }
    }

    private void add(EventValues values, String field) {
        omitted.computeIfAbsent(values.event.action().label(), action -> new LinkedHashSet<>())
                .add(field);
    }

    private void addUnreported(EventValues values, String field, boolean isNeeded) {
        if (isNeeded && !isKnown(values, field)) {
            add(values, field);
        }
    }

    /** Adds a field if it is read late, so that the event may not show its change. */
    private void addLate(EventValues values, String field) {
        addUnreported(values, field, late.contains(field));
    }

    private void addUnreportedReply(EventValues values, String field) {
        Map<String, Object> sent = values.event.sent();
        if (sent == null || !sent.containsKey(field)) {
            add(values, "sent." + field);
        }
    }

    /** A refusal means that the entries were not appended, and an acknowledgement of the last one that all were. */
    private static boolean isAppendKnown(EventValues values) {
        Map<String, Object> sent = values.event.sent();
        return values.event.msg() != null
                && sent != null
                && (sent.get("success") == Boolean.FALSE
                        || (values.handled != null && reachesEnd(values.handled, sent.get("matchIndex"))));
    }

    private static boolean reachesEnd(PackedMessage handled, @Nullable Object matches) {
        int count = ParameterCandidates.entryCount(handled);
        int previous = handled.get(PackedMessage.PREV_LOG_INDEX);
        return count != PackedMessage.UNKNOWN
                && previous != PackedMessage.UNKNOWN
                && matches instanceof Long index
                && index == previous + count;
    }

    private boolean isKnown(EventValues values, String field) {
        return agreement.determines(values, field);
    }

    private boolean leads(EventValues values, TLCState before) {
        Value role = agreement.known(values, before, "role");
        return role != null && role.equals(Variables.LEADER) && !Variables.leads(before, values.node);
    }

    /** Whether the event determines the AppendEntries that it sent, except for its commit index. */
    public static boolean isSendDetermined(EventValues values) {
        return unknownFields(values.sent).isEmpty();
    }

    private static List<String> unknownFields(@Nullable PackedMessage sent) {
        List<String> fields = new ArrayList<>();
        if (sent == null || sent.get(PackedMessage.TO) == PackedMessage.UNKNOWN) {
            fields.add("to");
        }
        if (sent == null || sent.get(PackedMessage.PREV_LOG_INDEX) == PackedMessage.UNKNOWN) {
            fields.add("prevLogIndex");
        }
        if (sent == null || (sent.entries == null && sent.size() == null)) {
            fields.add("entries (or their count)");
        }
        return fields;
    }
}
