package dev.checkedraft.explain;

import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.ReportedEvent;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.Value;

/**
 * Collects the divergences of a validation that continues after each one, and marks those that may only be a
 * consequence of an earlier divergence. There are three such cases:
 *
 * <ul>
 *   <li>The event handles a message that the spec never sent, and the sender's last divergence has left that message or
 *       part of the sender's state uncertain.
 *   <li>The divergence concerns a state field that the server has not reported since it last diverged.
 *   <li>An election event has diverged, and a leader now receives a message from another leader of its term.
 * </ul>
 *
 * <p>Any other divergence is new, since a step depends only on its server's state and on the handled message.
 */
public final class DivergenceLog {
    private static final Set<TraceAction> ELECTION = Set.of(
            TraceAction.START_ELECTION,
            TraceAction.HANDLE_REQUEST_VOTE,
            TraceAction.HANDLE_REQUEST_VOTE_RESPONSE,
            TraceAction.LEAD,
            TraceAction.RESTART);

    private final Set<String> known;
    private final List<Finding> findings = new ArrayList<>();

    /** For each server that has diverged, what has been uncertain since its last divergence. */
    private final Map<String, Uncertainty> uncertain = new HashMap<>();

    /** The first divergence that is not known, and cannot be a consequence of an earlier one; null if there is none. */
    private @Nullable Divergence first;

    /** The location of the last election event that diverged; null if none did. */
    private @Nullable TraceLocation divergedElection;

    /**
     * The fields and messages that are uncertain after a divergence.
     *
     * @param where the location of the divergence
     * @param fields the state fields that the server has not reported since
     * @param messages the types of messages from this server that may be affected
     * @param lastTerm the highest term of an affected message
     */
    private record Uncertainty(TraceLocation where, Set<String> fields, Set<TraceMessage> messages, long lastTerm) {
        /** Whether the server may have sent this message, although the spec did not. An unreported term may be any. */
        boolean mayExplain(ReportedMessage message) {
            return !fields.isEmpty() || (messages.contains(message.kind()) && message.term() <= lastTerm);
        }
    }

    /** @param known the names of divergences that do not count as failures */
    public DivergenceLog(Set<String> known) {
        this.known = Set.copyOf(known);
    }

    /** All divergences so far. */
    public List<Finding> findings() {
        return Collections.unmodifiableList(findings);
    }

    /** The first divergence that is not known, and cannot be a consequence of an earlier one; null if there is none. */
    @Nullable
    Divergence first() {
        return first;
    }

    /** Notes that a server has reported these state fields, so that they are no longer uncertain. */
    public void markReported(String server, Collection<String> fields) {
        Uncertainty uncertainty = uncertain.get(server);
        if (uncertainty != null) {
            uncertainty.fields.removeAll(fields);
        }
    }

    /**
     * Adds a divergence.
     *
     * @return true unless the divergence is known, or may be a consequence of an earlier one
     */
    public boolean add(Divergence divergence) {
        TraceEvent event = divergence.event();
        Explanation why = Explanation.of(divergence);
        TraceLocation after = cause(event, why);
        String name = why.name();
        boolean isKnown = known.contains(name);
        String cause = after == null ? null : after.toString();
        findings.add(new Finding(name, 1, divergence.where().toString(), why.headline(), isKnown, cause));
        boolean isNew = !isKnown && after == null;
        if (first == null && isNew) {
            first = divergence;
        }
        if (ELECTION.contains(event.action())) {
            divergedElection = divergence.where();
        }
        Set<String> fields = new HashSet<>(StateField.NAMES);
        fields.removeAll(event.state().keySet());
        fields.removeAll(divergence.observes());
        // A guess about the state outlasts the term, and later divergences of the server too.
        long lastTerm = fields.isEmpty() && !mayLeaveGuess(event, why) ? highestTerm(divergence) : Long.MAX_VALUE;
        Uncertainty earlier = uncertain.get(event.node());
        uncertain.put(
                event.node(),
                new Uncertainty(
                        divergence.where(),
                        fields,
                        affectedMessages(event, why),
                        earlier == null ? lastTerm : Math.max(earlier.lastTerm, lastTerm)));
        return isNew;
    }

    /**
     * Whether validation may resume from a guessed state, even if the trace observes every field. A log is reported only
     * by its size or its last entries, so the terms of the others may be guessed.
     */
    private static boolean mayLeaveGuess(TraceEvent event, Explanation why) {
        return !event.unknown().isEmpty()
                || new ReportedEvent(event).reports(StateField.LOG)
                || why.reasons().get(0).differsIn("log");
    }

    /** The highest term in which the diverging event can have sent a message, by the spec or by its own report. */
    private static long highestTerm(Divergence divergence) {
        ReportedEvent event = new ReportedEvent(divergence.event());
        Value node = divergence.spec().cluster().name(divergence.event().node());
        int increase = divergence.event().action() == TraceAction.START_ELECTION ? 1 : 0;
        LongStream bySpec =
                divergence.states().stream().mapToLong(state -> Variables.term(state.vars(), node) + increase);
        LongStream reported = LongStream.of(
                event.state().currentTerm(), event.msg().term(), event.sent().term());
        return LongStream.concat(bySpec, reported).max().orElseThrow();
    }

    /**
     * The types of messages that may be affected by a divergence: those that the event sends and, if the log differs,
     * those that depend on the log.
     */
    private static Set<TraceMessage> affectedMessages(TraceEvent event, Explanation why) {
        Set<TraceMessage> kinds = EnumSet.noneOf(TraceMessage.class);
        TraceMessage own = new ReportedEvent(event).outgoingKind();
        if (own != null) {
            kinds.add(own);
        }
        if (why.reasons().get(0).differsIn("log")) {
            kinds.add(TraceMessage.APPEND_ENTRIES);
            kinds.add(TraceMessage.REQUEST_VOTE);
        }
        return kinds;
    }

    /** The earlier divergence from which this one may follow; null if it is new. */
    private @Nullable TraceLocation cause(TraceEvent event, Explanation why) {
        if (why.isNeverSent()) {
            ReportedMessage message = new ReportedEvent(event).msg();
            Uncertainty sender = uncertain.get(message.from());
            return sender != null && sender.mayExplain(message) ? sender.where : null;
        }
        Reason reason = why.reasons().get(0);
        FalseGuard guard = reason.falseGuard();
        if (divergedElection != null && guard != null && guard.excludesLeader()) {
            return divergedElection;
        }
        Uncertainty own = uncertain.get(event.node());
        return own != null && own.fields.stream().anyMatch(reason::concerns) ? own.where : null;
    }
}
