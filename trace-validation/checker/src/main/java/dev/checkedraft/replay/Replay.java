package dev.checkedraft.replay;

import dev.checkedraft.judge.Ambiguity;
import dev.checkedraft.judge.EarlierStates;
import dev.checkedraft.judge.InitialState;
import dev.checkedraft.judge.LateFields;
import dev.checkedraft.judge.UnknownValues;
import dev.checkedraft.messages.MemoryEstimates;
import dev.checkedraft.messages.MessageStore;
import dev.checkedraft.messages.MessagesBefore;
import dev.checkedraft.messages.UnloggedSends;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.tlc.Agreement;
import dev.checkedraft.tlc.EventValues;
import dev.checkedraft.tlc.PackedMessage;
import dev.checkedraft.tlc.ServerState;
import dev.checkedraft.tlc.SpecEvaluator;
import dev.checkedraft.tlc.TlcValues;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.tracesafety.InitialStateCheck;
import dev.checkedraft.tracesafety.ReadSafety;
import dev.checkedraft.tracesafety.TraceSafety;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;

/**
 * Replays the events of a trace against the spec. It keeps the frontier, which is the set of spec states that explain
 * the events so far, and the messages sent on the way to them. Once the verdict is final, it ignores further events.
 */
public final class Replay {
    /**
     * The default number of messages tried first, out of those that an event may have handled. The most recent are
     * tried first, because they are the likeliest.
     */
    public static final int LIKELY = 64;

    /** Tries all messages at once. */
    public static final int ALL = Integer.MAX_VALUE;

    /**
     * The limit reported if messages were not tried, and trying them would require a new replay that is not possible.
     */
    public static final String ONLY_LIKELIEST_MESSAGES =
            "earlier events may have handled other messages than the likeliest ones, which alone were tried";

    private static final String ONLY_LIKELIEST_STEPS =
            "earlier events may have taken other steps than the likeliest ones, which alone were tried";

    /** The advice if a trace omits too much, but no particular field. */
    private static final String MORE_FIELDS = "more fields of messages and states";

    private final TraceHeader header;
    private final ValidatorOptions options;
    private final SpecEvaluator spec;
    /** How many of the messages that an event may have handled are tried first if the frontier is a single state. */
    private final int likely;

    private final EventTrial.Inputs inputs;
    private final LateFields lateFields;

    /** Whether the trace reports each change of a log. */
    private final boolean reportsLogs;

    /** The messages sent on the way to every state of the frontier. */
    private final MessageStore messages;

    /** The messages sent without an event in the trace. */
    private final UnloggedSends unloggedSends;

    private EvidenceCount evidence;
    private long triedSteps;
    private List<SpecState> frontier;
    private EarlierStates earlier = EarlierStates.NONE;
    private LogMemory memory;

    /** The number of messages sent before the divergence after which other replays resume; negative if none does. */
    private int messagesAtDivergence = -1;

    /** The last event tried, if the spec had any step to compare it with. */
    private @Nullable EventValues lastCompared;

    /** Whether some message that an event may have handled was not tried. */
    private boolean hasUntriedMessages;

    /** Whether AnyRaft.tla might explain some event by another message than Raft.tla did. */
    private boolean hasUntriedChoices;

    /** The verdict if such steps cannot be tried; null if none depends on them. */
    private Verdict.@Nullable Diverged tentativeDivergence;

    /** Records which omitted fields leave several steps possible; not used if only Raft.tla is allowed. */
    private final Ambiguity ambiguity;

    /** Why a message that an event may have handled could not be tried; null if there is none. */
    private @Nullable String untriedReason;

    /** Null once several states explain the trace, because then it is unknown which of them occurred. */
    private @Nullable TraceSafety safety;

    /** Null if the committed entries are unknown: after a divergence, or while one of several merge orders is tried. */
    private @Nullable ReadSafety readSafety;

    /** Why the states with which safety checks began cannot belong to one cluster; null if they can. */
    private @Nullable SafetyViolation initialViolation;

    private StartingRoles startingRoles;
    private AssumedTerms assumedTerms;
    private final AssumedMatches assumedMatches;
    private final RemovedTails removedTails = new RemovedTails();

    /** The final verdict; null if there is none yet. */
    private @Nullable Verdict finalVerdict;

    /** Whether the verdict is undecided because the trace omits too much. */
    private boolean omitsTooMuch;

    /**
     * @param likely how many of the messages that an event may have handled are tried first if the frontier is a single
     *     state; if it has several, a quarter of that is tried in each. {@link #ALL} tries all of them.
     */
    public Replay(TraceHeader header, ValidatorOptions options, SpecEvaluator spec, int likely) {
        this(header, options, spec, likely, new MessageStore(options.messages()));
    }

    private Replay(
            TraceHeader header, ValidatorOptions options, SpecEvaluator spec, int likely, MessageStore messages) {
        this.header = header;
        this.options = options;
        this.spec = spec;
        this.likely = likely;
        TlcValues cluster = spec.cluster();
        this.messages = messages;
        unloggedSends = new UnloggedSends(spec, header.omits(), !options.strict());
        evidence = new EvidenceCount(spec.branches(), header.observes());
        TLCState initial = InitialState.of(spec, new UnknownValues(header).removeFrom(header));
        initialViolation = InitialStateCheck.contradiction(header);
        startingRoles = new StartingRoles(spec, header);
        frontier = List.of(new SpecState(initial, Set.of(), Map.of()));
        assumedTerms = new AssumedTerms(spec, header, frontier.get(0));
        readSafety = new ReadSafety(spec, header, initial, false);
        Agreement agreement = new Agreement(cluster, header.observes());
        assumedMatches = new AssumedMatches(spec, agreement, header.late().contains("matchIndex"));
        ambiguity = new Ambiguity(agreement, cluster.servers().size(), header.late());
        lateFields = new LateFields(cluster, header.late());
        reportsLogs = header.observes().contains("log");
        memory = new LogMemory(cluster, options.bytes() / 8);
        MessagesBefore before =
                header.initial().isEmpty() ? null : new MessagesBefore(cluster, () -> assumedTerms.initial());
        inputs = new EventTrial.Inputs(
                spec,
                agreement,
                options,
                likely,
                messages,
                before,
                message -> assumedTerms.correct(message),
                unloggedSends,
                ambiguity,
                lateFields);
        if (initialViolation == null) {
            checkSafetyFrom(initial);
        }
    }

    /** Begins new safety checks in this state, if they are possible. */
    private void checkSafetyFrom(TLCState state) {
        // If members change, committed entries need not survive on a majority of all servers.
        Set<Property> properties = options.strict() && spec.isFixed() ? TraceSafety.PROPERTIES : TraceSafety.OF_ANY;
        try {
            safety = TraceSafety.from(state, spec.cluster(), properties, options.bytes() / 8 / MemoryEstimates.ENTRY);
        } catch (SafetyViolation e) {
            safety = null;
            initialViolation = e;
        }
    }

    /**
     * A replay that starts after the divergence that ended this one. It does not check safety, because no behavior of
     * the spec may lead there.
     *
     * <p>The new replay takes over the messages. Any earlier replay that was started here can no longer be used.
     */
    public Replay resumeAfter(Divergence divergence, ValidatorOptions newOptions, int newLikely) {
        if (messagesAtDivergence < 0) {
            messagesAtDivergence = messages.added();
            messages.forgetUndo(messagesAtDivergence);
        }
        messages.undo(messagesAtDivergence);
        Replay next = new Replay(header, newOptions, spec, newLikely, messages);
        next.messages.keepUndo();
        next.memory = memory.copy();
        next.frontier = new ResumedStates(divergence, next.unloggedSends, next.evidence.visits()).states();
        next.safety = null;
        next.readSafety = null;
        next.initialViolation = null;
        next.earlier = earlier;
        next.startingRoles = startingRoles;
        next.assumedTerms = assumedTerms;
        return next;
    }

    /** The result of feeding an event. */
    public enum FeedResult {
        EXPLAINED,
        /** No state of the frontier explains the event, but only the likeliest messages were tried. */
        RETRY_ALL,
        /** The verdict is final, because of this event or an earlier one. */
        DECIDED
    }

    public FeedResult feed(EventValues values, TraceLocation where) {
        if (finalVerdict != null) {
            return FeedResult.DECIDED;
        }
        if (!tryEvent(values, where, 0)) {
            if (untriedReason != null && (options.strict() || likely == ALL)) {
                stop(where, untriedReason);
            } else if (untriedReason != null || hasUntriedMessages()) {
                return FeedResult.RETRY_ALL;
            } else if (hasUntriedChoices && likely != ALL) {
                tentativeDivergence = divergence(values, where);
                return FeedResult.RETRY_ALL;
            } else {
                finalVerdict = divergence(values, where);
            }
        }
        return finalVerdict == null ? FeedResult.EXPLAINED : FeedResult.DECIDED;
    }

    /**
     * Replays an event if some state of the frontier explains it.
     *
     * @param skipped the number of messages not to try, counted from the first one sent on the way to all states
     * @return false if no state explains it; then nothing has changed
     */
    public boolean tryEvent(EventValues values, TraceLocation where, int skipped) {
        if (isUnsafeFromStart(values, where)) {
            return true;
        }
        ambiguity.beforeEvent(values);
        evidence.clearVisits();
        if (values.event.action().isRead()) {
            evidence.count(values.event);
            checkReads(values, where);
            return true;
        }
        frontier = assumedMatches.correct(values, startingRoles.correct(values, frontier));
        List<SpecState> known = assumedTerms.correct(values, frontier);
        if (known != null) {
            frontier = known;
            if (safety != null && known.size() == 1) {
                checkSafetyFrom(known.get(0).vars());
            } else {
                safety = null;
            }
            if (isUnsafeFromStart(values, where)) {
                return true;
            }
        }
        EventTrial trial = trial(values, where, skipped);
        Successors successors = trial.successors();
        if (successors.isEmpty()) {
            List<SpecState> others = startingRoles.withEarlierVotes(values, frontier);
            if (others.isEmpty() && !options.strict()) {
                others = removedTails.withTailOnDisk(values, frontier);
            }
            if (!others.isEmpty()) {
                trial = new EventTrial(inputs, others, earlier, evidence, values, where, skipped);
                successors = trial.successors();
            }
        }
        triedSteps += trial.triedSteps();
        hasUntriedMessages |= trial.hasUntriedMessages();
        hasUntriedChoices |= trial.hasUntriedChoices();
        lastCompared = trial.compared() ? values : null;
        recordUntriedReason(trial);
        String limit = successors.exceeded();
        if (limit != null) {
            stop(where, limit);
            omitsTooMuch = successors.hasTooManyStates();
            return true;
        }
        if (successors.isEmpty()) {
            return false;
        }
        List<SpecState> before = frontier;
        frontier = successors.frontier(messages::add);
        evidence.count(values.event);
        startingRoles.afterEvent(values, frontier.get(0).vars());
        assumedMatches.afterEvent(values);
        removedTails.afterEvent(values, before, frontier);
        if (!options.strict() && agreeOnServer(before, values)) {
            earlier = earlier.afterStep(
                    values.node, before.get(0).vars(), frontier.get(0).vars());
        }
        String choice = trial.choice(reportsLogs);
        if (choice != null) {
            evidence.choice(choice, where);
        }
        checkSafety(values, before, where);
        checkMemory(values, before, where);
        checkReads(values, where);
        return true;
    }

    /** Whether the event's server has the same state in all of these states. */
    private static boolean agreeOnServer(List<SpecState> states, EventValues values) {
        return states.size() == 1
                || states.stream()
                                .map(state -> ServerState.of(state.vars(), values.node))
                                .distinct()
                                .limit(2)
                                .count()
                        == 1;
    }

    /** Whether the verdict is final because safety checks began in states that cannot belong to one cluster. */
    private boolean isUnsafeFromStart(EventValues values, TraceLocation where) {
        SafetyViolation violation = initialViolation;
        if (violation != null) {
            finalVerdict = new Verdict.Unsafe(
                    where, values.event, violation.property().label(), violation.what(), evidence.soFar());
        }
        return violation != null;
    }

    /** Checks an event of a read, and records every other event. */
    private void checkReads(EventValues values, TraceLocation where) {
        ReadSafety checker = readSafety;
        if (checker == null || finalVerdict != null) {
            return;
        }
        TraceAction action = values.event.action();
        String wrong = checker.check(values, action.isRead() ? states() : List.of());
        if (wrong != null) {
            finalVerdict =
                    new Verdict.Unsafe(where, values.event, ReadSafety.property(action), wrong, evidence.soFar());
        } else if (action.isRead() && safety != null && checker.isDecided(values.event)) {
            evidence.safe();
        }
    }

    private List<TLCState> states() {
        return frontier.stream().map(SpecState::vars).toList();
    }

    /** The verdict if no state explains an event. */
    public Verdict.Diverged divergence(EventValues values, TraceLocation where) {
        EvidenceCount counts = evidence.copy();
        if (values == lastCompared) {
            counts.compared(values.event);
        }
        TraceEvent event = lateFields.withoutStale(values, frontier.get(0).vars()).event;
        Divergence divergence = new Divergence(
                where,
                event,
                header.observes(),
                spec,
                frontier,
                messages.newestFirst(),
                !options.strict(),
                startingRoles.silent());
        return new Verdict.Diverged(divergence, counts.soFar());
    }

    /** Ends the replay with an undecided verdict, because a limit was reached. */
    public void stop(TraceLocation where, String limit) {
        finalVerdict = new Verdict.Undecided(where, limit, evidence.soFar());
    }

    /** Ends the replay without a retry that tries all messages and steps. */
    public void stopWithoutRetry(TraceLocation where) {
        if (tentativeDivergence != null) {
            finalVerdict = tentativeDivergence;
            return;
        }
        omitsTooMuch = untriedReason == null && ambiguity.missingFields() != null;
        stop(
                where,
                untriedReason != null ? untriedReason : omitsTooMuch ? ONLY_LIKELIEST_STEPS : ONLY_LIKELIEST_MESSAGES);
    }

    /** Whether the verdict is undecided because the trace says too little. */
    public boolean omitsTooMuch() {
        return omitsTooMuch;
    }

    /** Reads an event after the last replayed one, to find all fields that the trace should report. */
    public void readAhead(EventValues values) {
        ambiguity.readAhead(values);
    }

    /** Whether AnyRaft.tla might explain some event by another message, which was not tried. */
    public boolean hasUntriedChoices() {
        return hasUntriedChoices && likely != ALL;
    }

    /** Whether the verdict can still change when later events show more about commit indexes. */
    public boolean isCommitOpen() {
        return !options.strict() && ambiguity.isCommitOpen();
    }

    /** Checks the safety properties after a step, as long as only one behavior explains the trace. */
    private void checkSafety(EventValues values, List<SpecState> before, TraceLocation where) {
        TraceSafety current = safety;
        if (current == null) {
            return;
        }
        if (before.size() > 1 || frontier.size() > 1 || hasUntriedMessages || untriedReason != null) {
            safety = null;
            return;
        }
        TLCState from = before.get(0).vars();
        TLCState to = frontier.get(0).vars();
        SafetyViolation violation = current.check(lateFields.withoutStale(values, from), from, to);
        if (violation == null) {
            evidence.safe();
            if (current.isOutdated(values, to)) {
                checkSafetyFrom(to);
                isUnsafeFromStart(values, where);
            }
        } else {
            finalVerdict = new Verdict.Unsafe(
                    where, values.event, violation.property().label(), violation.what(), evidence.soFar());
        }
    }

    /** Limits the stored messages to the memory that the logs and the frontier leave. */
    private void checkMemory(EventValues values, List<SpecState> before, TraceLocation where) {
        long held = memory.bytesAfter(values, before, frontier);
        long most = options.bytes() / 4 * 3;
        messages.limit(options.bytes() - Math.min(held, most));
        if (held > most && finalVerdict == null) {
            stop(where, Successors.outOfMemory("the logs and the spec states that explain the trace up to here", most));
        }
    }

    // ------------------------------------------------------------------------- merging several traces, see Merger

    /**
     * Prepares this replay for merged traces, whose events may come in another order than they happened. To be called
     * before the first event.
     */
    public Replay forMerging() {
        readSafety = new ReadSafety(spec, header, frontier.get(0).vars(), true);
        return this;
    }

    /** Whether an event can be replayed now, which depends on the message that it handled. */
    public enum Readiness {
        /** In every state of the frontier, the event handles no message, or a completely known one that was sent. */
        READY,
        /** Its message is completely known, and was sent in some states of the frontier. */
        SENT_IN_SOME_STATES,
        /**
         * Its message is partly known, and matches one that was sent in some state; or the event may have handled none.
         */
        PARTLY_KNOWN,
        /** No matching message has been sent yet. */
        WAITING
    }

    /**
     * Determines whether an event can be replayed now.
     *
     * @param skipped the number of messages to ignore, counted from the first one sent, if its message is only partly
     *     known
     */
    public Readiness readiness(EventValues values, int skipped) {
        ReadSafety checker = readSafety;
        if (checker != null && values.event.action().isRead()) {
            return checker.isReady(values, states()) ? Readiness.READY : Readiness.WAITING;
        }
        PackedMessage wanted = values.handled;
        if (wanted == null || wanted.get(PackedMessage.TO) != values.nodeIndex) {
            return Readiness.READY;
        }
        boolean isComplete = wanted.isComplete();
        if (isComplete && messages.find(wanted) != null) {
            return Readiness.READY;
        }
        // An event without msg may have handled no message.
        boolean isSentInSome = !isComplete
                && ((values.mayHandleNoMessage() && !options.strict())
                        || !messages.matching(wanted, 1, skipped).isEmpty());
        boolean isSentInAll = isComplete;
        for (SpecState state : frontier) {
            boolean isSentHere = isSentIn(state, wanted);
            isSentInSome |= isSentHere;
            isSentInAll &= isSentHere;
        }
        return isSentInAll
                ? Readiness.READY
                : !isSentInSome
                        ? Readiness.WAITING
                        : isComplete ? Readiness.SENT_IN_SOME_STATES : Readiness.PARTLY_KNOWN;
    }

    /** Whether a matching message was sent on the way to this state but not to all others. */
    private boolean isSentIn(SpecState state, PackedMessage wanted) {
        return state.onlyHere().stream().anyMatch(packet -> packet.agreesWith(wanted))
                || !unloggedSends
                        .matching(state.vars(), state.leaderships(), wanted)
                        .messages()
                        .isEmpty();
    }

    /**
     * A state of the replay to backtrack to.
     *
     * @param evidence a copy
     * @param memory a copy
     * @param added the number of messages in the store
     */
    public record Mark(
            List<SpecState> frontier, EarlierStates earlier, EvidenceCount evidence, LogMemory memory, int added) {}

    /**
     * Marks the current state. Safety is not checked from here on, because what follows is only one of several orders.
     */
    public Mark mark() {
        safety = null;
        readSafety = null;
        messages.keepUndo();
        return new Mark(frontier, earlier, evidence.copy(), memory.copy(), messages.added());
    }

    /**
     * Restricts the frontier to the states in which the event's message was sent, and returns a mark with the others.
     */
    public Mark split(EventValues values) {
        PackedMessage wanted = values.handled;
        if (wanted == null) {
            throw new IllegalArgumentException(values.event.action() + " handles no message");
        }
        List<SpecState> with = new ArrayList<>();
        List<SpecState> without = new ArrayList<>();
        for (SpecState state : frontier) {
            (isSentIn(state, wanted) ? with : without).add(state);
        }
        frontier = List.copyOf(without);
        Mark others = mark();
        frontier = List.copyOf(with);
        return others;
    }

    /** Backtracks to a mark, which can be used only once. */
    public void backtrackTo(Mark mark) {
        frontier = mark.frontier;
        earlier = mark.earlier;
        evidence = mark.evidence;
        memory = mark.memory;
        messages.undo(mark.added);
    }

    /** Releases the marks before this one, or all marks if null. */
    public void releaseMarksBefore(@Nullable Mark mark) {
        if (mark == null) {
            messages.forgetUndo();
        } else {
            messages.forgetUndo(mark.added);
        }
    }

    /** The number of messages sent on the way to all states. */
    public int messageCount() {
        return messages.added();
    }

    public long triedSteps() {
        return triedSteps;
    }

    /** Whether some message that an event may have handled was not tried, because others were likelier. */
    public boolean hasUntriedMessages() {
        return hasUntriedMessages || (likely != ALL && ambiguity.missingFields() != null);
    }

    /** Records whether a waiting event may have handled a message that cannot be tried. */
    public void recordUntried(EventValues values, TraceLocation where) {
        EventTrial trial = trial(values, where, 0);
        frontier.forEach(trial::candidates);
        recordUntriedReason(trial);
    }

    private EventTrial trial(EventValues values, TraceLocation where, int skipped) {
        return new EventTrial(inputs, frontier, earlier, evidence, values, where, skipped);
    }

    private void recordUntriedReason(EventTrial trial) {
        untriedReason = trial.untriedReason() == null ? untriedReason : trial.untriedReason();
    }

    /** Why a message that an event may have handled could not be tried; null if there is none. */
    public @Nullable String untriedReason() {
        return untriedReason;
    }

    /** The final verdict; null if there is none yet. */
    public @Nullable Verdict finalVerdict() {
        return finalVerdict;
    }

    // ------------------------------------------------------------------------------------------------------- one step

    /** The state that explains the events so far; null if there are several. */
    public @Nullable TLCState onlyState() {
        return frontier.size() == 1 ? frontier.get(0).vars() : null;
    }

    public int frontierSize() {
        return frontier.size();
    }

    public ValidatorOptions options() {
        return options;
    }

    public long events() {
        return evidence.events();
    }

    public Verdict verdict() {
        if (omitsTooMuch && finalVerdict instanceof Verdict.Undecided open) {
            String fields = options.strict() ? null : ambiguity.missingFields();
            return new Verdict.Undecided(
                    open.where(),
                    open.limit() + "; to decide, the trace must report " + (fields == null ? MORE_FIELDS : fields),
                    open.evidence());
        }
        return finalVerdict == null ? new Verdict.Accepted(evidence.soFar()) : finalVerdict;
    }
}
