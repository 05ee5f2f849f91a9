package dev.checkedraft.replay.anyraft;

import static dev.checkedraft.replay.anyraft.Arguments.FALSE;
import static dev.checkedraft.replay.anyraft.Arguments.NO_FLUSH;
import static dev.checkedraft.replay.anyraft.Arguments.TRUE;
import static dev.checkedraft.replay.anyraft.Arguments.number;
import static dev.checkedraft.replay.tlc.PackedMessage.UNKNOWN;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tlc2.tool.TLCState;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Proposes values for the parameters of an action of {@code AnyRaft.tla}. If the event determines a parameter, there is
 * a single value; otherwise there are several, and those that restrict later events least come first. The spec alone
 * decides whether a value gives a step.
 */
final class ParameterCandidates {
    private static final List<Value> YES = List.of(TRUE);
    private static final List<Value> NO = List.of(FALSE);
    private static final List<Value> YES_FIRST = List.of(TRUE, FALSE);
    private static final List<Value> NO_FIRST = List.of(FALSE, TRUE);

    /** Stands for a proposed value that the trace omits. */
    private static final Value UNKNOWN_VALUE = Entries.omitted();

    private static final Value NO_OP = Entries.text(Entry.NO_OP);

    private final StepQuery query;
    private final EventValues values;
    private final TLCState before;
    private final Value node;

    ParameterCandidates(StepQuery query) {
        this.query = query;
        values = query.values();
        before = query.before();
        node = values.node;
    }

    // ------------------------------------------------------------------------------------------------------- elections

    /** Possible values of {@code voteGranted} or {@code success} in the response. */
    List<Value> responseFlags() {
        int flag = sent(PackedMessage.FLAG, UNKNOWN);
        return choices(flag != UNKNOWN, flag == 1);
    }

    private static List<Value> choices(boolean isKnown, boolean value) {
        return isKnown ? List.of(value ? TRUE : FALSE) : YES_FIRST;
    }

    /**
     * Possible values of {@code append}: whether the follower appends the entries. After a rejection, FALSE comes
     * first.
     */
    List<Value> appendsEntries() {
        return sent(PackedMessage.FLAG, UNKNOWN) == 0 ? NO_FIRST : YES_FIRST;
    }

    List<Value> adoptsTerm() {
        return query.field("term") > query.term() ? YES_FIRST : YES;
    }

    List<Value> becomesLeader() {
        return choices(query.known("role") != null, query.isKnownAs("role", Variables.LEADER));
    }

    List<Value> nextRoles() {
        Value role = query.known("role");
        return role == null ? List.of(Variables.LEADER, Variables.CANDIDATE, Variables.FOLLOWER) : List.of(role);
    }

    /**
     * Possible values of {@code adopt}: whether the server becomes a follower of the sender. A candidate may reject the
     * leader of its own term and remain a candidate.
     */
    List<Value> becomesFollower() {
        boolean remains = query.field("term") == query.term()
                && query.isKnownAs("role", Variables.CANDIDATE)
                && Variables.role(before, node).equals(Variables.CANDIDATE);
        return remains ? YES_FIRST : adoptsTerm();
    }

    // -------------------------------------------------------------------------------------------------- commit index

    /**
     * Possible commit indexes after the event, highest first.
     *
     * @param matches the {@code matchIndex} that the event gives to a follower; 0 if there is none
     */
    Collection<Integer> commitIndexes(int matches) {
        if (query.known("commitIndex") instanceof IntValue known) {
            return List.of(known.val);
        }
        int length = query.logLength();
        int least = query.commitIndex();
        Set<Integer> all = new TreeSet<>(Comparator.reverseOrder());
        all.add(least);
        if (query.message() != null && values.handled != null && has("leaderCommit")) {
            int reported = query.field("leaderCommit");
            all.add(Math.min(reported, length));
            if (has("entries")) {
                all.add(Math.min(reported, lastCovered()));
            }
        } else {
            all.add(length);
            all.add(length + 1);
            all.add(matches);
            for (Value server : query.spec().cluster().names()) {
                all.add(Variables.matchIndex(before, node, server));
            }
        }
        int most = Math.max(least, values.mostCommit);
        if (all.removeIf(index -> index > most)) {
            all.add(most);
        }
        all.removeIf(index -> index < least);
        return Collections.unmodifiableCollection(all);
    }

    Collection<Integer> commitIndexesAtRestart(Value entries) {
        if (query.known("commitIndex") instanceof IntValue known) {
            return List.of(known.val);
        }
        int most = Math.min(query.commitIndex(), values.mostCommit);
        return Collections.unmodifiableCollection(
                new LinkedHashSet<>(List.of(0, most, Math.min(most, LogValue.length(entries)))));
    }

    // ----------------------------------------------------------------------------------------------------------- logs

    /** The value of a Propose. An empty value is a no-op, which a leader may append at any time. */
    Value proposedValue() {

        return Objects.requireNonNullElse(values.proposed, values.event.value() == null ? UNKNOWN_VALUE : NO_OP);
    }

    /**
     * Possible argument lists for the event's SendAppendEntries or SendHeartbeat; only one if the trace determines it.
     */
    List<Value[]> sendArguments() {
        return values.event.action() == TraceAction.SEND_APPEND_ENTRIES ? appendArguments() : heartbeatArguments();
    }

    private List<Value[]> appendArguments() {
        List<Value[]> all = new ArrayList<>();
        int previous = sent(PackedMessage.PREV_LOG_INDEX, UNKNOWN);
        // If leaderCommit is unknown, assume the highest value, which lets the receiver commit as much as possible.
        Value commit = number(sent(PackedMessage.LEADER_COMMIT, query.commitIndex()));
        for (Value to : receivers()) {
            for (int prev : previous == UNKNOWN ? downFrom(query.logLength()) : List.of(previous)) {
                for (int count : entryCounts(query.logLength() - prev)) {
                    all.add(new Value[] {node, to, number(prev), number(count), commit});
                }
            }
        }
        return all;
    }

    private List<Value[]> heartbeatArguments() {
        List<Value[]> all = new ArrayList<>();
        for (Value to : receivers()) {
            int highest = Math.min(Variables.matchIndex(before, node, to), query.commitIndex());
            all.add(new Value[] {node, to, number(sent(PackedMessage.LEADER_COMMIT, highest))});
        }
        return all;
    }

    private List<Integer> entryCounts(int most) {
        int count = values.sent == null ? UNKNOWN : values.sent.entryCount();
        return count == UNKNOWN ? downFrom(most) : List.of(count);
    }

    /** The numbers from the highest down to 0. */
    private static List<Integer> downFrom(int most) {
        return IntStream.rangeClosed(0, most).mapToObj(k -> most - k).toList();
    }

    private List<Value> others() {
        return query.spec().cluster().names().stream()
                .filter(server -> !server.equals(node))
                .toList();
    }

    /**
     * Possible values of {@code stays} in HandleAppendEntriesResponse. FALSE means that the leader steps down and keeps
     * its term, even if the response has a newer term.
     */
    List<Value> staysLeader() {
        if (!Variables.leads(before, node)) {
            return YES;
        }
        Value role = query.known("role");
        if (role == null || query.field("term") > query.term()) {
            return YES_FIRST;
        }
        return role.equals(Variables.FOLLOWER) ? NO : YES;
    }

    /**
     * Possible values of the leader's new matchIndex for the sender. A leader that steps down first accepts the
     * acknowledged index.
     */
    Collection<Integer> matchIndexes(Value stays) {
        Value from = Variables.field(query.handled(), "from");
        int known = Variables.matchIndex(before, node, from);
        int highest = Math.max(known, query.field("matchIndex"));
        if (stays.equals(FALSE)) {
            return List.of(highest);
        }
        Long index = values.reported().state().matchIndex().get(Variables.text(from));
        if (index != null) {
            return List.of(index.intValue());
        }
        return highest == known || query.agreement().knowsOmittedMatches(values)
                ? List.of(known)
                : List.of(highest, known);
    }

    /** The fields of an AppendEntriesResponse. */
    record Response(Value success, int matches) {}

    /** Possible responses to the handled AppendEntries or Heartbeat. */
    List<Response> responses() {
        List<Response> all = new ArrayList<>();
        for (Value success : responseFlags()) {
            acknowledgedIndexes(success).forEach(matches -> all.add(new Response(success, matches)));
        }
        return all;
    }

    private Collection<Integer> acknowledgedIndexes(Value success) {
        if (success.equals(FALSE) || sent(PackedMessage.MATCH_INDEX, UNKNOWN) != UNKNOWN) {
            return List.of(sent(PackedMessage.MATCH_INDEX, 0));
        }
        Set<Integer> all = new LinkedHashSet<>();
        if (has("entries")) {
            all.add(lastCovered());
            all.add(query.field("prevLogIndex"));
        }
        all.add(query.commitIndex());
        all.add(query.logLength());
        if (!has("entries")) {
            all.add(0); // A heartbeat's response usually acknowledges nothing.
        }
        return Collections.unmodifiableCollection(all);
    }

    /**
     * The terms that a server may have entered: the reported one; otherwise the next term of its own, or the current or
     * next term of another server.
     */
    Collection<Value> raisedTerms() {
        Value known = query.known("currentTerm");
        if (known != null) {
            return List.of(known);
        }
        Set<Value> terms = new LinkedHashSet<>(List.of(number(query.term() + 1)));
        for (Value server : others()) {
            int term = Variables.term(before, server);
            terms.add(number(term));
            terms.add(number(term + 1));
        }
        return Collections.unmodifiableCollection(terms);
    }

    /** The servers to which the event may have sent its message. */
    List<Value> receivers() {
        int to = sent(PackedMessage.TO, UNKNOWN);
        return to == UNKNOWN ? others() : List.of(query.spec().cluster().name(to));
    }

    /** The index that a follower acknowledges without a request: as reported, or else the end of its log. */
    int reportedIndex() {
        return sent(PackedMessage.MATCH_INDEX, query.logLength());
    }

    /**
     * Possible argument lists for RemoveConflict; empty unless the event reports a shorter log. The conflict is either
     * at prevLogIndex or at the first entry that differs from the message.
     */
    List<Value[]> removeConflictArguments() {
        Integer left = values.logLength();
        if (left == null || left >= query.logLength()) {
            return List.of();
        }
        Value matches = number(sent(PackedMessage.MATCH_INDEX, 0));
        int previous = query.field("prevLogIndex");
        Value here =
                LogValue.subSeq(Variables.log(before, node), previous + 1, Math.min(query.logLength(), lastCovered()));
        int conflict = previous + LogValue.commonPrefix(here, Variables.field(query.handled(), "entries")) + 1;
        return Stream.of(previous, conflict)
                .map(index -> new Value[] {node, query.handled(), number(index), number(left), NO_FLUSH, matches})
                .toList();
    }

    // ----------------------------------------------------------------------------------------------------------- disk

    int flushedIndex() {
        long reported = values.reported().state().stored();
        return reported == ReportedMessage.UNKNOWN ? query.logLength() : (int) Math.min(reported, query.logLength());
    }

    Collection<Value> termsAtRestart() {
        Value known = query.known("currentTerm");
        return known == null ? List.of(number(query.term()), number(query.term() + 1)) : List.of(known);
    }

    /** Possible logs after a restart. */
    Collection<Value> logsAtRestart() {
        Value log = Variables.log(before, node);
        Value disk = Variables.stored(before, node);
        ReportedState reported = values.reported().state();
        LogChange change = reported.log();
        if (change != null) {
            Value entries = values.state[TraceEvent.STATE_FIELDS.indexOf("log")];
            return entries != null && change.from() <= LogValue.length(log) + 1
                    ? List.of(LogValue.concat(LogValue.prefix(log, (int) change.from() - 1), entries))
                    : List.of();
        }
        LogSize size = reported.sizeOnly();
        if (size == null) {
            return query.agreement().determines(values, "log") ? List.of(log) : List.of(log, disk);
        }
        List<Value> prefixes = new ArrayList<>();
        for (Value whole : List.of(log, disk)) {
            if (size.length() <= LogValue.length(whole)) {
                prefixes.add(LogValue.prefix(whole, (int) size.length()));
            }
        }
        return prefixes;
    }

    // ------------------------------------------------------------------------------------------------------- messages

    /** A field of the message that the event sends, or {@code ifUnknown} if the event does not report that field. */
    private int sent(int slot, int ifUnknown) {
        PackedMessage sent = values.sent;
        return sent == null || sent.get(slot) == UNKNOWN ? ifUnknown : sent.get(slot);
    }

    private boolean has(String field) {
        return Variables.hasField(query.handled(), field);
    }

    /** The index of the last entry that the handled AppendEntries covers. */
    private int lastCovered() {
        return query.field("prevLogIndex") + LogValue.length(Variables.field(query.handled(), "entries"));
    }
}
