package dev.checkedraft.replay;

import dev.checkedraft.replay.messages.InFlightGuesses;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.ReportedEvent;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceMessage;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;

/**
 * Keeps a guess about the start of a trace from accusing it. For a trace that starts mid-run, the replay guesses messages in
 * flight, the terms in a short initial log, and the acknowledgements and votes that a server has counted. It cannot try all values. So if no
 * step matches an event, and a guess may be the reason, the trace is undecided and does not diverge.
 *
 * <p>A wrong guess may show only later:
 *
 * <ol>
 *   <li>A follower handles a request from before the trace. Its event has neither the request nor the response.
 *   <li>The replay guesses a heartbeat, but the request had entries, which the follower has acknowledged.
 *   <li>The leader commits those entries, which no step explains.
 * </ol>
 *
 * <p>After such a hidden guess, an event diverges only if the trace determines everything that its step depends on.
 */
final class StartDoubts {
    private static final String IN_FLIGHT = "a message from before the trace began: report all fields of msg";
    private static final String TERMS = "the terms in a short initial log: list its entries";
    private static final String VOTES = "the initial role and votes of a candidate: give its role and votesGranted";
    private static final String MATCHES = "what the initial leader's followers had acknowledged: give its matchIndex";
    private static final String EARLIER =
            "the state in which the server produced this late message: start the trace earlier";

    /** The fields on which a step can depend, apart from the counted votes, the acknowledgements and the disk. */
    private static final List<String> STATE = List.of("currentTerm", "votedFor", "role", "commitIndex", "log");

    /** The actions that depend on counted votes, on acknowledgements or on the disk, even if they commit nothing. */
    private static final Set<TraceAction> COUNTS = EnumSet.of(
            TraceAction.HANDLE_REQUEST_VOTE_RESPONSE,
            TraceAction.LEAD,
            TraceAction.CHANGE_VOTERS,
            TraceAction.HANDLE_APPEND_ENTRIES_RESPONSE,
            TraceAction.FLUSH,
            TraceAction.RESTART);

    private final EventTrial.Inputs inputs;
    private final StartingRoles roles;
    private final GuessedTerms terms;
    private final GuessedMatches matches;

    private final TraceHeader header;

    /** Describes the first guess whose effects its event has not shown; null if there is none. */
    private @Nullable String hidden;

    /** Whether an event may have rejected a request from before the trace, with an index that the replay has guessed. */
    private boolean hasGuessedRejection;

    /** Whether a log may have entries with guessed terms from a request in flight. Its length and last term do not settle them. */
    private boolean hasInventedTerms;

    /** The servers whose last event has not determined all fields of {@link #STATE}. */
    private final Set<String> uncertain = new HashSet<>();

    StartDoubts(EventTrial.Inputs inputs, StartingRoles roles, AssumedTerms terms, TraceHeader header) {
        this.header = header;
        matches = new GuessedMatches(header, inputs.options().strict());
        this.inputs = inputs;
        this.roles = roles;
        this.terms = new GuessedTerms(terms, inputs.messages());
    }

    /** Takes over the doubts of a replay that has diverged. */
    void resume(StartDoubts diverged) {
        hidden = diverged.hidden;
        hasInventedTerms = diverged.hasInventedTerms;
        hasGuessedRejection = diverged.hasGuessedRejection;
        uncertain.addAll(diverged.uncertain);
    }

    /** Records an event that a step has explained from these states. */
    void record(EventValues values, TraceLocation where, List<SpecState> before) {
        InFlightGuesses inFlight = inputs.messages().inFlight();
        if (inFlight == null) {
            return; // The trace starts with empty servers.
        }
        PackedMessage handled = values.handled;
        hasGuessedRejection = hasGuessedRejection
                || (handled != null
                        && inFlight.mayRejectUnknownIndex(before.getFirst().vars(), values, handled));
        matches.record(values);
        boolean inventsTerms = handled != null
                && inFlight.inventsTerms(handled)
                && !values.reported().sent().refuses()
                && !inputs.messages().isSentInTrace(before.getFirst(), handled);
        hasInventedTerms |= inventsTerms;
        if (hidden == null) {
            String guess = inventsTerms ? IN_FLIGHT : hiddenGuess(values, before.getFirst());
            hidden = guess == null ? null : "at " + where + " about " + guess;
        }
        if (inventsTerms || !STATE.stream().allMatch(field -> determines(values, field))) {
            uncertain.add(values.event.node());
        } else if (STATE.stream().allMatch(values.event.state()::containsKey) && !hasInventedTerms) {
            uncertain.remove(values.event.node());
        }
    }

    private @Nullable String hiddenGuess(EventValues values, SpecState state) {
        TLCState before = state.vars();
        if (mayMissMessage(values, before) && !showsEffectsOfRequest(values)) {
            return IN_FLIGHT;
        } else if (!terms.fieldsAtStake(values, state).stream().allMatch(field -> determines(values, field))) {
            return TERMS;
        }
        return roles.mayHideRole(values, before) ? VOTES : null;
    }

    private boolean mayMissMessage(EventValues values, TLCState before) {
        InFlightGuesses inFlight = inputs.messages().inFlight();
        PackedMessage handled = values.handled;
        return inFlight != null && handled != null && inFlight.mayMiss(before, values, handled);
    }

    private boolean showsEffectsOfRequest(EventValues values) {
        PackedMessage handled = values.handled;
        PackedMessage response = values.sent;
        return handled != null
                && handled.get(PackedMessage.FROM) != PackedMessage.UNKNOWN
                && response != null
                && response.get(PackedMessage.FLAG) != PackedMessage.UNKNOWN
                && values.determinesSentMessages()
                && (values.event.action() == TraceAction.HANDLE_REQUEST_VOTE
                                ? Stream.of("currentTerm")
                                : STATE.stream())
                        .allMatch(field -> determines(values, field));
    }

    /** Whether an event determines a state field, or a field of the message that it sends such as {@code sent.success}. */
    private boolean determines(EventValues values, String field) {
        if (field.startsWith("sent.")) {
            Map<String, Object> sent = values.reported().outgoingFields();
            return sent != null && sent.containsKey(field.substring("sent.".length()));
        }
        return !header.late().contains(field) && inputs.agreement().determines(values, field);
    }

    /**
     * Why an event that no step matches may be correct all the same; null if no guess can be the reason.
     *
     * @param isExplained whether a step from the frontier matches another version of the event
     */
    @Nullable
    String about(EventValues values, List<SpecState> frontier, Predicate<EventValues> isExplained) {
        if (inputs.messages().inFlight() == null) {
            return null;
        }
        String guess = wrongGuess(values, frontier, isExplained);
        return guess == null
                ? null
                : "no step was found for " + values.event.node() + " "
                        + values.event.action().label() + ", perhaps because of a guess " + guess;
    }

    private @Nullable String wrongGuess(
            EventValues values, List<SpecState> frontier, Predicate<EventValues> isExplained) {
        SpecState first = frontier.getFirst();
        if (mayMissMessage(values, first.vars())) {
            return "about " + IN_FLIGHT;
        }
        boolean isSent = isSent(values, first);
        if (sendsLate(values)) {
            return "about " + EARLIER;
        }
        ReportedMessage msg = values.reported().msg();
        if (!isSent && hasGuessedRejection && msg.kind() == TraceMessage.APPEND_ENTRIES_RESPONSE && !msg.accepts()) {
            return "about " + IN_FLIGHT;
        }
        EventValues withoutTerms =
                without(terms.withoutGuessedTerms(values, first.vars()), terms.fieldsAtStake(values, first));
        if ((!isSent && terms.areAcknowledged(values)) || explains(withoutTerms, values, isExplained)) {
            return "about " + TERMS;
        } else if (explains(without(values, matches.fieldsAtStake(values, first.vars())), values, isExplained)) {
            return "about " + MATCHES;
        } else if (explains(without(values, roles.fieldsAtStake(values, first.vars())), values, isExplained)) {
            return "about " + VOTES;
        }
        return isSent && dependsOnlyOnReports(values, first.vars()) ? null : hidden;
    }

    /** Whether an event sends a message of a term that its server had left when the trace began. Its state then is unknown. */
    private boolean sendsLate(EventValues values) {
        ReportedEvent event = values.reported();
        PackedMessage handled = values.handled;
        long term = values.event.action().isSend()
                ? event.msg().term()
                : event.sent().term();
        return term > 0
                && term < ReportedState.initial(header, values.event.node()).currentTerm()
                && (handled == null
                        ? values.event.action().isSend()
                        : event.sent().accepts()
                                && term == event.msg().term()
                                && inputs.messages()
                                        .store()
                                        .matching(handled, 1)
                                        .isEmpty());
    }

    private EventValues without(EventValues values, List<String> fields) {
        EventValues rest = values;
        for (String field : fields) {
            rest = rest.without(field, inputs.spec().cluster());
        }
        return rest;
    }

    /** Whether a step matches a part of an event, of which no step matches the whole. */
    private static boolean explains(EventValues part, EventValues whole, Predicate<EventValues> isExplained) {
        return !part.event.equals(whole.event) && isExplained.test(part);
    }

    /** Whether the event handles no message, or one that some event or initial state accounts for. */
    private boolean isSent(EventValues values, SpecState state) {
        PackedMessage handled = values.handled;
        return handled == null
                || inputs.messages().isSentInTrace(state, handled)
                || inputs.messages().inFlightAtStart(handled) != null;
    }

    private boolean dependsOnlyOnReports(EventValues values, TLCState before) {
        PackedMessage handled = values.handled;
        return !uncertain.contains(values.event.node())
                && (handled == null || handled.isDetermined())
                && !values.event.action().isRead()
                && !COUNTS.contains(values.event.action())
                && values.reported().state().commitIndex() <= Variables.commitIndex(before, values.node);
    }

    /** Why a read that Reads.tla does not allow may be correct all the same; null if no guess can be the reason. */
    @Nullable
    String aboutRead() {
        return hidden == null || uncertain.isEmpty()
                ? null
                : "this read may only look wrong because of a guess " + hidden;
    }
}
