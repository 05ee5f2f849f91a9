package dev.checkedraft.judge;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.tlc.Agreement;
import dev.checkedraft.tlc.Entries;
import dev.checkedraft.tlc.EventValues;
import dev.checkedraft.tlc.PackedMessage;
import dev.checkedraft.tlc.SpecEvaluator;
import dev.checkedraft.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/**
 * Proposes values for the parameters of an action of {@code AnyRaft.tla}. If the event determines a parameter, there is
 * a single value; otherwise there are several, and those that restrict later events least come first. The spec alone
 * decides whether a value gives a step.
 */
final class ParameterCandidates {
    private static final List<Value> YES_FIRST = List.of(BoolValue.ValTrue, BoolValue.ValFalse);
    private static final List<Value> NO_FIRST = List.of(BoolValue.ValFalse, BoolValue.ValTrue);

    /** Stands for a proposed value that the trace omits. */
    private static final Value UNKNOWN_VALUE = Entries.omitted();

    private static final Value NO_OP = Entries.text(Entry.NO_OP);

    private final SpecEvaluator spec;
    private final Agreement agreement;
    private final EventValues values;
    private final TLCState before;
    private final @Nullable RecordValue message;
    private final Value node;

    ParameterCandidates(
            SpecEvaluator spec,
            Agreement agreement,
            EventValues values,
            TLCState before,
            @Nullable RecordValue message) {
        this.spec = spec;
        this.agreement = agreement;
        this.values = values;
        this.before = before;
        this.message = message;
        node = values.node;
    }

    // ------------------------------------------------------------------------------------------------------- elections

    /** Whether the event determines that a field has this value after it. */
    boolean isReported(String field, Value value) {
        Value known = agreement.known(values, before, field);
        return known != null && known.equals(value);
    }

    /** Possible values of a flag in the response. */
    List<Value> responseFlags(String flag) {
        Map<String, Object> sent = values.event.sent();
        return sent != null && sent.get(flag) instanceof Boolean reported
                ? List.of(reported ? BoolValue.ValTrue : BoolValue.ValFalse)
                : YES_FIRST;
    }

    /** Whether the follower appends the entries. It is tried last if the response refuses them. */
    List<Value> appendsEntries() {
        return responseFlags("success").equals(List.of(BoolValue.ValFalse)) ? NO_FIRST : YES_FIRST;
    }

    List<Value> adoptsTerm() {
        return field("term") > current("currentTerm") ? YES_FIRST : List.of(BoolValue.ValTrue);
    }

    List<Value> becomesLeader() {
        Value role = agreement.known(values, before, "role");
        return role == null
                ? YES_FIRST
                : List.of(role.equals(Variables.LEADER) ? BoolValue.ValTrue : BoolValue.ValFalse);
    }

    List<Value> nextRoles() {
        Value role = agreement.known(values, before, "role");
        return role == null ? List.of(Variables.LEADER, Variables.CANDIDATE, Variables.FOLLOWER) : List.of(role);
    }

    List<Value> appendsNoOp() {
        return YES_FIRST;
    }

    /**
     * Whether the server becomes a follower of the sender. A candidate may refuse the leader of its own term and remain
     * a candidate.
     */
    List<Value> becomesFollower() {
        Value role = agreement.known(values, before, "role");
        boolean remains = field("term") == current("currentTerm")
                && role != null
                && role.equals(Variables.CANDIDATE)
                && Variables.valueAt(before, "role", node).equals(Variables.CANDIDATE);
        return remains ? YES_FIRST : adoptsTerm();
    }

    // -------------------------------------------------------------------------------------------------- commit index

    /**
     * Possible commit indexes after the event, highest first.
     *
     * @param matches an index up to which another server's log is known to match after the event
     */
    Collection<Integer> commitIndexes(int matches) {
        Value known = agreement.known(values, before, "commitIndex");
        if (known != null) {
            return List.of(((IntValue) known).val);
        }
        int length = length();
        Set<Integer> all = new TreeSet<>((a, b) -> b - a);
        all.add(current("commitIndex"));
        if (message != null && values.handled != null && has("leaderCommit")) {
            int reported = field("leaderCommit");
            all.add(Math.min(reported, length));
            if (has("entries")) {
                int covered = field("prevLogIndex") + LogValue.length(Variables.field(message, "entries"));
                all.add(Math.min(reported, covered));
            }
        } else {
            all.add(length);
            all.add(length + 1);
            all.add(matches);
            for (Value server : spec.cluster().names()) {
                all.add(Variables.matchIndex(before, node, server));
            }
        }
        int least = current("commitIndex");
        int most = Math.max(least, values.mostCommit);
        if (all.removeIf(index -> index > most)) {
            all.add(most);
        }
        all.removeIf(index -> index < least);
        return all;
    }

    Collection<Integer> commitIndexesAtRestart(Value entries) {
        Value known = agreement.known(values, before, "commitIndex");
        if (known != null) {
            return List.of(((IntValue) known).val);
        }
        int most = Math.min(current("commitIndex"), values.mostCommit);
        return new LinkedHashSet<>(List.of(0, most, Math.min(most, LogValue.length(entries))));
    }

    /** Possible commit indexes in a heartbeat. */
    Collection<Integer> heartbeatCommits(PackedMessage reported, Value to) {
        if (reported.get(PackedMessage.LEADER_COMMIT) != PackedMessage.UNKNOWN) {
            return List.of(reported.get(PackedMessage.LEADER_COMMIT));
        }
        int match = ((IntValue) Variables.at(Variables.valueAt(before, "matchIndex", node), to)).val;
        return List.of(Math.min(match, current("commitIndex")));
    }

    // ----------------------------------------------------------------------------------------------------------- logs

    /** The proposed value. An empty one is a no-op: a leader may append it at any time. */
    Value proposedValue() {
        Value reported = values.proposed;
        return reported != null ? reported : values.event.value() == null ? UNKNOWN_VALUE : NO_OP;
    }

    /** Possible arguments of SendAppendEntries; a single list if the trace determines them. */
    List<Value[]> sendArguments() {
        PackedMessage reported = values.sent;
        int to = reported == null ? PackedMessage.UNKNOWN : reported.get(PackedMessage.TO);
        int previous = reported == null ? PackedMessage.UNKNOWN : reported.get(PackedMessage.PREV_LOG_INDEX);
        int commit = reported == null ? PackedMessage.UNKNOWN : reported.get(PackedMessage.LEADER_COMMIT);
        int length = length();
        List<Value[]> all = new ArrayList<>();
        for (Value server :
                to == PackedMessage.UNKNOWN ? others() : List.of(spec.cluster().name(to))) {
            for (int prev : previous == PackedMessage.UNKNOWN ? downFrom(length) : List.of(previous)) {
                for (int count : entryCounts(reported, length - prev)) {
                    all.add(new Value[] {
                        node,
                        server,
                        IntValue.gen(prev),
                        IntValue.gen(count),
                        // If unknown, assume the highest, which lets the receiver commit as much as possible.
                        IntValue.gen(commit == PackedMessage.UNKNOWN ? current("commitIndex") : commit)
                    });
                }
            }
        }
        return all;
    }

    private static List<Integer> entryCounts(@Nullable PackedMessage reported, int most) {
        LogSize size = reported == null ? null : reported.size();
        Value entries = reported == null ? null : reported.entries;
        return entries != null
                ? List.of(LogValue.length(entries))
                : size != null ? List.of((int) size.length()) : downFrom(most);
    }

    /** The numbers from the highest down to 0. */
    private static List<Integer> downFrom(int most) {
        return IntStream.rangeClosed(0, most).mapToObj(k -> most - k).toList();
    }

    private List<Value> others() {
        return spec.cluster().names().stream()
                .filter(server -> !server.equals(node))
                .toList();
    }

    /** Whether a leader remains one after an acknowledgement or, at a newer term, steps down only after adopting it. */
    List<Value> staysLeader() {
        if (!Variables.valueAt(before, "role", node).equals(Variables.LEADER)) {
            return List.of(BoolValue.ValTrue);
        }
        if (field("term") > current("currentTerm")) {
            return YES_FIRST;
        }
        Value role = agreement.known(values, before, "role");
        return role == null
                ? YES_FIRST
                : List.of(role.equals(Variables.FOLLOWER) ? BoolValue.ValFalse : BoolValue.ValTrue);
    }

    /**
     * Possible values of the leader's new matchIndex for the sender. A leader that steps down first accepts the
     * acknowledged index.
     */
    Collection<Integer> matchIndexes(Value stays) {
        Set<Integer> all = new LinkedHashSet<>();
        Value from = Variables.field(handled(), "from");
        int known = ((IntValue) Variables.at(Variables.valueAt(before, "matchIndex", node), from)).val;
        if (stays.equals(BoolValue.ValFalse)) {
            all.add(Math.max(known, field("matchIndex")));
            return all;
        }
        if (values.event.state().get("matchIndex") instanceof Map<?, ?> reported
                && reported.get(((StringValue) from).val.toString()) instanceof Long index) {
            all.add(index.intValue());
            return all;
        }
        if (!agreement.knowsOmittedMatches(values)) {
            all.add(Math.max(known, field("matchIndex")));
        }
        all.add(known);
        return all;
    }

    /** Possible values of matchIndex in a response. */
    Collection<Integer> acknowledgedIndexes(Value success) {
        Map<String, Object> sent = values.event.sent();
        if (sent != null && sent.get("matchIndex") instanceof Long reported) {
            return List.of(reported.intValue());
        }
        if (success.equals(BoolValue.ValFalse)) {
            return List.of(0);
        }
        Set<Integer> all = new LinkedHashSet<>();
        if (has("entries")) {
            all.add(field("prevLogIndex") + LogValue.length(Variables.field(handled(), "entries")));
            all.add(field("prevLogIndex"));
        }
        all.add(current("commitIndex"));
        all.add(length());
        return all;
    }

    /**
     * The terms that a server may have entered: the reported one; otherwise the next term of its own, or the current or
     * next term of another server.
     */
    Collection<Value> raisedTerms() {
        Value known = agreement.known(values, before, "currentTerm");
        if (known != null) {
            return List.of(known);
        }
        Set<Value> terms = new LinkedHashSet<>(List.of(IntValue.gen(current("currentTerm") + 1)));
        for (Value server : others()) {
            int term = Variables.numberAt(before, "currentTerm", server);
            terms.add(IntValue.gen(term));
            terms.add(IntValue.gen(term + 1));
        }
        return terms;
    }

    /** The servers to which a follower may have reported its log without a request. */
    List<Value> reportReceivers() {
        PackedMessage reported = values.sent;
        int to = reported == null ? PackedMessage.UNKNOWN : reported.get(PackedMessage.TO);
        return to == PackedMessage.UNKNOWN ? others() : List.of(spec.cluster().name(to));
    }

    /** The indexes up to which it may have reported its log. */
    List<Integer> reportedIndexes() {
        Map<String, Object> sent = values.event.sent();
        return List.of(
                sent != null && sent.get("matchIndex") instanceof Long reported ? reported.intValue() : length());
    }

    /**
     * Possible arguments of RemoveConflict, if the event reports a shorter log: the conflict is at prevLogIndex or at
     * the first entry that differs.
     */
    List<Value[]> removeConflictArguments() {
        Integer left = values.logLength();
        if (left == null || left >= length()) {
            return List.of();
        }
        Map<String, Object> sent = values.event.sent();
        int matches = sent != null && sent.get("matchIndex") instanceof Long index ? index.intValue() : 0;
        int previous = field("prevLogIndex");
        Value entries = Variables.field(handled(), "entries");
        int last = Math.min(length(), previous + LogValue.length(entries));
        Value here = LogValue.subSeq(Variables.log(before, node), IntValue.gen(previous + 1), IntValue.gen(last));
        int conflict = previous + LogValue.commonPrefix(here, entries) + 1;
        return List.of(previous, conflict).stream()
                .map(index -> new Value[] {
                    node, handled(), IntValue.gen(index), IntValue.gen(left), BoolValue.ValFalse, IntValue.gen(matches)
                })
                .toList();
    }

    // ----------------------------------------------------------------------------------------------------------- disk

    Collection<Integer> flushedIndexes() {
        long reported = values.event.state().get(TraceEvent.STORED) instanceof Long index ? index : length();
        return List.of((int) Math.min(reported, length()));
    }

    Collection<Value> termsAtRestart() {
        Value known = agreement.known(values, before, "currentTerm");
        return known == null
                ? List.of(IntValue.gen(current("currentTerm")), IntValue.gen(current("currentTerm") + 1))
                : List.of(known);
    }

    /** Possible logs after a restart. */
    Collection<Value> logsAtRestart() {
        Value log = Variables.log(before, node);
        Value disk = Variables.stored(before, node);
        Object reported = values.event.state().get("log");
        List<Value> all = new ArrayList<>();
        if (reported instanceof LogChange change) {
            Value entries = values.state[TraceEvent.STATE_FIELDS.indexOf("log")];
            if (entries != null && change.from() <= LogValue.length(log) + 1) {
                all.add(LogValue.concat(LogValue.prefix(log, (int) change.from() - 1), entries));
            }
        } else if (reported instanceof LogSize size) {
            for (Value whole : List.of(log, disk)) {
                if (size.length() <= LogValue.length(whole)) {
                    all.add(LogValue.prefix(whole, (int) size.length()));
                }
            }
        } else {
            all.add(log);
            if (!agreement.determines(values, "log")) {
                all.add(disk);
            }
        }
        return all;
    }

    // ---------------------------------------------------------------------------------------------------------- state

    private int current(String variable) {
        return Variables.numberAt(before, variable, node);
    }

    private int length() {
        return LogValue.length(Variables.log(before, node));
    }

    private RecordValue handled() {
        if (message == null) {
            throw new IllegalStateException(values.event.action().label() + " handles a message");
        }
        return message;
    }

    private boolean has(String field) {
        return Variables.hasField(handled(), field);
    }

    private int field(String field) {
        return ((IntValue) Variables.field(handled(), field)).val;
    }
}
