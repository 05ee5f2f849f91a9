package dev.checkedraft.explain;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import dev.checkedraft.explain.DivergenceCandidates.TriedStep;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Finds likely causes of a divergence, worded for engineers who do not know the spec. Each subclass recognizes the
 * common mistakes on one topic, and this base class gives them access to the event and the state before it.
 *
 * <p>Hints are derived from that state and from what the event reports, and never from the text of a spec condition.
 */
abstract class Hints {
    /**
     * A divergent event, with the attempt that comes closest to explaining it and the reason why that attempt fails.
     */
    record Case(Divergence divergence, EventValues values, TriedStep attempt, Reason reason) {}

    /**
     * The most entries that a hint may examine one by one. A log that is given only by its length may have a billion.
     */
    static final int MAX_COMPARED = 100_000;

    final Divergence divergence;
    final SpecEvaluator spec;
    final EventValues values;
    final TraceEvent event;
    final TriedStep attempt;
    final Reason reason;

    /** The name of the event's server. */
    final String node;

    /** The server's state after the event, as the trace reports it. */
    final ReportedState state;

    /** The event's {@code msg} and {@code sent}, as the trace reports them. */
    final ReportedMessage msg;

    final ReportedMessage sent;

    /** The whole message that the event handled; {@code NONE} if it handled none, or no such message was sent. */
    final ReportedMessage handled;

    private final List<Hint> found = new ArrayList<>();

    Hints(Case of) {
        divergence = of.divergence;
        values = of.values;
        attempt = of.attempt;
        reason = of.reason;
        spec = divergence.spec();
        event = values.event;
        node = event.node();
        state = values.reported().state();
        msg = values.reported().msg();
        sent = values.reported().sent();
        SentMessage whole = reason.handled();
        handled = whole == null ? ReportedMessage.NONE : whole.reported();
    }

    /** The hints of all topics, starting with the most basic topic: roles and terms. */
    static List<Hint> of(Case of) {
        List<Hint> all = new ArrayList<>();
        for (Hints topic : List.of(
                new RoleHints(of), new MessageHints(of), new VoterHints(of), new LogHints(of), new CommitHints(of))) {
            topic.find();
            all.addAll(topic.found);
        }
        return all;
    }

    abstract void find();

    /** Adds a hint that a missing event could also explain, so that the search for missing events still runs. */
    void fact(String fact) {
        found.add(Hint.of(fact));
    }

    /** Adds a hint that fully explains the divergence. */
    void cause(String fact) {
        cause(fact, "");
    }

    void cause(String fact, String advice) {
        found.add(new Hint(fact, advice, true));
    }

    /** Like {@link #fact(String)}, with advice that applies if no event is missing. */
    void fact(String fact, String advice) {
        found.add(new Hint(fact, advice, false));
    }

    /**
     * Returns the advice if following it would be enough: the check is not strict, and only this field differs.
     * Otherwise returns "".
     */
    String ifOnly(String field, String advice) {
        return divergence.any() && differsOnlyIn(field) ? advice : "";
    }

    // ---------------------------------------------------------------------------------------------------- the attempt

    /** Whether the event's action is not enabled in this state, so that the spec has no step. */
    boolean isDisabled() {
        return attempt.after().isEmpty();
    }

    @Nullable
    Difference difference(String field) {
        return reason.differences().stream()
                .filter(each -> each.field().equals(field))
                .findFirst()
                .orElse(null);
    }

    /** Whether the event handles a message that was not sent, so that the spec has no step to compare it with. */
    boolean isUnsent() {
        return reason.handled() == null && values.handled != null;
    }

    /** Whether the handled message is a positive response of the current term. */
    boolean handlesAgreement() {
        return handled.accepts() && handled.term() == term();
    }

    boolean isFromLeader() {
        return event.action().is(Action.HANDLE_APPEND_ENTRIES) || event.action() == TraceAction.HANDLE_HEARTBEAT;
    }

    // ------------------------------------------------------------------------------------------------------ the state

    /** The variable's value before the event. */
    Value at(String variable) {
        return Variables.valueAt(attempt.before(), variable, values.node);
    }

    /** The variable's value after the spec's step, or before the event if the spec has no step. */
    Value after(String variable) {
        return isDisabled() ? at(variable) : Variables.valueAt(attempt.after().get(0), variable, values.node);
    }

    int term() {
        return ((IntValue) at("currentTerm")).val;
    }

    int commitIndex() {
        return ((IntValue) at("commitIndex")).val;
    }

    int logLength() {
        return LogValue.length(at("log"));
    }

    boolean leads() {
        return at("role").equals(Variables.LEADER);
    }

    /** Whether the trace says that the server has this role after the event. */
    boolean reportsRole(Value role) {
        return state.role().isEmpty()
                ? isReportedUnchanged("role") && at("role").equals(role)
                : state.role().equals(Variables.text(role));
    }

    /** Whether the server is leader after the spec's step, or before the event if the spec has no step. */
    boolean leadsAfter() {
        return after("role").equals(Variables.LEADER);
    }

    boolean is(Action action) {
        return event.action().is(action);
    }

    /** Whether the spec's step differs from the event at most in this field. */
    boolean differsOnlyIn(String field) {
        return reason.differences().stream()
                .allMatch(difference -> difference.baseField().equals(field));
    }

    boolean isReportedUnchanged(String field) {
        return values.reported().isUnchanged(divergence.observes(), field);
    }

    /** An upper bound on the length of the common prefix of {@code log} and the log that the event reports. */
    int reportedPrefixOf(Value log) {
        LogChange change = state.log();
        LogSize size = state.sizeOnly();
        if (change != null && change.from() <= logLength() + 1L) {
            Value kept = LogValue.prefix(at("log"), (int) change.from() - 1);
            return sameTerms(LogValue.concat(kept, Entries.of(change.entries())), log);
        } else if (size != null && size.length() <= LogValue.length(log)) {
            int length = (int) size.length();
            boolean isOther = length > 0
                    && size.lastTerm() != LogSize.UNKNOWN
                    && Entries.get(log, length).term() != size.lastTerm();
            return isOther ? length - 1 : length;
        }
        return isReportedUnchanged("log") ? sameTerms(at("log"), log) : LogValue.length(log);
    }

    /** The length of the common prefix of two logs, comparing only the entries' terms. */
    private static int sameTerms(Value one, Value other) {
        int same = LogValue.commonPrefix(one, other);
        int most = Math.min(LogValue.length(one), LogValue.length(other));
        long limit = same + (long) MAX_COMPARED;
        while (same < most
                && same < limit
                && Entries.get(one, same + 1).term()
                        == Entries.get(other, same + 1).term()) {
            same++;
        }
        return same == limit ? most : same;
    }

    /** Whether the event removes or replaces an entry that the server knows to be committed. */
    boolean losesCommitted() {
        int kept = Math.min(LogValue.commonPrefix(at("log"), after("log")), reportedPrefixOf(at("log")));
        return event.action().is(Action.HANDLE_APPEND_ENTRIES) && kept < commitIndex();
    }

    /**
     * The first entry of the handled AppendEntries that the server stores with another term than the message's; null if
     * there is none. An old entry that the server merely keeps does not count.
     */
    @Nullable
    Position storedWithWrongTerm() {
        if (!is(Action.HANDLE_APPEND_ENTRIES) || handled.logIndex() == ReportedMessage.UNKNOWN) {
            return null;
        }
        LogChange change = state.log();
        LogSize size = state.sizeOnly();
        int index = reportedPrefixOf(after("log")) + 1;
        if (index <= handled.logIndex() || index > Math.min(handled.lastIndex(), LogValue.length(after("log")))) {
            return null;
        }
        long term = LogSize.UNKNOWN;
        if (change != null
                && index >= change.from()
                && index - change.from() < change.entries().size()) {
            term = change.entries().get((int) (index - change.from())).term();
        } else if (size != null && size.length() == index) {
            term = size.lastTerm();
        }
        boolean isOldEntry =
                index <= logLength() && Entries.get(at("log"), index).term() == term;
        return term == LogSize.UNKNOWN || isOldEntry ? null : new Position(term, index);
    }

    // -------------------------------------------------------------------------------------------------------- quorums

    /**
     * The configurations that the server may be using: the one that the event appends, if that takes effect at once, or
     * else those from before the event.
     */
    Set<Voters> votersInUse() {
        Voters appended = event.voters();
        return appended != null && spec.membership().onAppend() ? Set.of(appended) : votersBefore();
    }

    Set<Voters> votersBefore() {
        return spec.votersInUse(attempt.before(), values.node);
    }

    /** Explains why the server has no configuration that it may safely use; null if it has one. */
    @Nullable
    String lacksVoters() {
        return spec.isFixed() || !votersInUse().isEmpty()
                ? null
                : node + " has two membership changes in its log, but its commitIndex " + commitIndex()
                        + " covers neither, so it may use a stale configuration. The commit index that covers one"
                        + " change must be durable before the next change is";
    }

    boolean isQuorum(ToIntFunction<Quorums> quorum, Collection<String> servers) {
        if (spec.isFixed()) {
            return servers.size() >= quorum.applyAsInt(spec.quorums());
        }
        return votersInUse().stream().anyMatch(voters -> spec.membership().isQuorum(voters, quorum, servers::contains));
    }

    /**
     * Explains that the previous configuration, which an uncommitted change has not yet replaced everywhere, has a
     * quorum without any of these servers; null if it has none.
     *
     * @param verb what that quorum could do, such as "elect a leader"
     */
    @Nullable
    String missedFormerVoters(ToIntFunction<Quorums> quorum, Collection<String> servers, String verb) {
        Voters former = spec.isFixed() ? null : spec.formerVoters(attempt.before(), values.node);
        return former == null || !spec.membership().isQuorum(former, quorum, server -> !servers.contains(server))
                ? null
                : node + " does not know that its last membership change is committed, and the former voters " + former
                        + " can " + verb + " without " + String.join(", ", servers);
    }

    /**
     * The quorum, such as "2 of 3 servers" or, if the voters can change, that of each configuration that the server may
     * be using, such as "2 of {a,b,c} and 2 of {a,b,d}".
     */
    String needed(ToIntFunction<Quorums> quorum) {
        if (spec.isFixed()) {
            return quorum.applyAsInt(spec.quorums()) + " of "
                    + spec.cluster().servers().size() + " servers";
        }
        Membership membership = spec.membership();
        return votersInUse().stream()
                .map(voters -> voters.sets().stream()
                        .map(set -> quorum.applyAsInt(membership.quorums(set.size())) + " of {" + String.join(",", set)
                                + "}")
                        .collect(Collectors.joining(" and ")))
                .collect(Collectors.joining(", or "));
    }
}
