package dev.checkedraft.validate;

import dev.checkedraft.replay.Replay;
import dev.checkedraft.replay.ReplayedEdits;
import dev.checkedraft.replay.Resumption;
import dev.checkedraft.replay.Untried;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.Verdict.Undecided.Cause;
import dev.checkedraft.replay.anyraft.UnknownValues;
import dev.checkedraft.replay.safety.EditedProperties;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.TraceValues;
import dev.checkedraft.safety.recorded.TraceRules;
import dev.checkedraft.trace.HeaderCheck;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongConsumer;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;

/**
 * Validates a trace against {@code spec/Raft.tla}, event by event. It keeps all states of the spec that explain the
 * events so far. The verdict is available at any time. Memory use grows with the servers' logs and the number of terms
 * with a leader, not with the number of events.
 *
 * <pre>{@code
 * TraceValidator validator = TraceValidator.open(header);
 * for (TraceEvent event : events) {
 *     if (!validator.feed(event)) {
 *         break;
 *     }
 * }
 * Verdict verdict = validator.verdict();
 * }</pre>
 *
 * <p>Validators are cheap to create, because all validators for the same cluster share an evaluator, which takes about
 * half a second to create. Each validator must be used by one thread at a time. Different ones may be used
 * concurrently.
 */
public final class TraceValidator {
    private final String name;
    private final TraceHeader header;
    private final ValidatorOptions options;
    private final SpecEvaluator spec;
    private final EditedProperties edited;
    private final @Nullable String doubt;
    private final TlcValues cluster;
    private final UnknownValues unknownValues;
    private final TraceValues clientValues;
    private final RepeatedVoters repeatedVoters = new RepeatedVoters();
    private final int likely;
    private Replay replay;

    /** Whether a retry after a wrong guess first replays against Raft.tla alone, before allowing AnyRaft.tla steps. */
    private final boolean triesRaftFirst;

    private ReplayRetry retry;

    /** Creates the replays that resume after the last divergence (see {@link #goOn}); null if there was none. */
    private @Nullable Resumption resumption;

    /** Events after the last divergence that are still to be replayed. */
    private final Deque<ReplayRetry.LocatedEvent> remaining = new ArrayDeque<>();

    /** The number of events up to and including the last divergence, after which the current replay starts. */
    private long eventsBefore;

    private boolean isDecided;

    /**
     * Checks events against the header's initial states. Null if the header has none, or after {@link #forgetRules}.
     */
    private @Nullable TraceRules rules;

    private final boolean lacksServers;
    private final boolean reportsTheorems;

    /** @param reportsTheorems whether an accepted trace is reported to satisfy every property of the spec's theorems */
    private TraceValidator(
            TraceHeader header,
            ValidatorOptions options,
            String name,
            SpecEvaluator spec,
            int likely,
            boolean lacksServers,
            boolean reportsTheorems) {
        Membership membership = spec.membership();
        boolean asInRaft =
                spec.isFixed() || (membership.onAppend() && membership.quorums().isEmpty());
        if (options.strict() && !asInRaft) {
            throw new IllegalArgumentException(name + ":1:1: expected \"votersTakeEffect\":\"appended\" and no"
                    + " \"quorums\": --strict uses RaftMembership.tla, which allows nothing else");
        }
        this.name = name;
        this.header = header;
        this.options = options;
        this.spec = spec;
        cluster = spec.cluster();
        unknownValues = new UnknownValues(header);
        this.likely = likely;
        this.lacksServers = lacksServers;
        this.reportsTheorems = reportsTheorems;
        if (!header.initial().isEmpty()) {
            spec.modules().require("message-rules");
        }
        rules = header.initial().isEmpty() ? null : TraceRules.ofInitialStates(header, name, false, lacksServers);
        edited = reportsTheorems ? EditedProperties.ofTheorems(spec, options.strict()) : EditedProperties.of(spec);
        clientValues = new TraceValues(spec, header, edited.checkAssumptions(spec));
        doubt = reportsTheorems ? edited.doubt() : null;
        replay = new Replay(header, options, spec, edited, likely);
        boolean reportsDisks = header.observes().contains(TraceEvent.STORED);
        triesRaftFirst = !options.strict() && spec.hasMajorities() && !reportsDisks;
        retry = new ReplayRetry(options, triesRaftFirst, header.late().contains("commitIndex"));
    }

    /** Opens a validator for the trace with this header, with default options. */
    public static TraceValidator open(TraceHeader header) {
        return open(header, ValidatorOptions.DEFAULT, "trace");
    }

    /**
     * Opens a validator for the trace with this header.
     *
     * @param name the trace's name in verdicts, such as its file
     * @throws IllegalArgumentException if the header is invalid, for example because it observes an unknown field
     */
    public static TraceValidator open(TraceHeader header, ValidatorOptions options, String name) {
        HeaderCheck.requireValid(header);
        return open(header, options, name, SpecEvaluator.of(header, options.spec()));
    }

    /** Opens a validator against a spec other than {@code spec/Raft.tla}. */
    public static TraceValidator open(TraceHeader header, ValidatorOptions options, String name, SpecEvaluator spec) {
        return open(header, options, name, spec, Replay.LIKELY);
    }

    /**
     * Opens a validator that, if an event does not say which message it handled, first tries only the {@code likely}
     * likeliest messages. That number affects speed, but not the verdict.
     */
    public static TraceValidator open(
            TraceHeader header, ValidatorOptions options, String name, SpecEvaluator spec, int likely) {
        return new TraceValidator(header, options, name, spec, likely, false, true);
    }

    /** Opens a validator for the events of this reader. */
    public static TraceValidator open(TraceReader reader, ValidatorOptions options) {
        TraceHeader header = reader.header();
        return new TraceValidator(
                header,
                options,
                reader.name(),
                SpecEvaluator.of(header, options.spec()),
                Replay.LIKELY,
                reader.lacksServers(),
                true);
    }

    /**
     * Opens a validator that replays the steps but skips {@link TraceRules}, for a caller that checks those rules
     * itself. Its acceptance does not claim that every theorem of the spec was checked.
     */
    public static TraceValidator ofSteps(
            TraceHeader header, ValidatorOptions options, String name, SpecEvaluator spec) {
        TraceValidator validator = new TraceValidator(header, options, name, spec, Replay.LIKELY, false, false);
        validator.forgetRules();
        return validator;
    }

    /**
     * Creates a fresh replay, positioned at the start of the trace or just after the last divergence.
     *
     * @param all whether to try every message that an event may have handled, not just the likeliest first
     */
    Replay replay(boolean all) {
        return replay(options, all);
    }

    /** Like {@link #replay(boolean)}, with other options. */
    Replay replay(ValidatorOptions newOptions, boolean all) {
        int tried = all ? Replay.ALL : likely;
        return resumption == null
                ? new Replay(header, newOptions, spec, edited, tried)
                : resumption.start(newOptions, tried);
    }

    /**
     * Resumes after a divergence, assuming that what its event reports is true. The verdict then covers only the later
     * events.
     *
     * @return whether all later events known so far are explained; if not, there is another verdict
     * @throws IllegalStateException if the verdict is not a divergence
     */
    public boolean goOn() {
        if (!(replay.finalVerdict() instanceof Verdict.Diverged diverged)) {
            throw new IllegalStateException("the verdict is not a divergence");
        }
        long ended = replay.events() + 1;
        List<ReplayRetry.LocatedEvent> later = retry.after(ended);
        for (int k = later.size() - 1; k >= 0; k--) {
            remaining.addFirst(later.get(k));
        }
        eventsBefore += ended;
        resumption = new Resumption(replay, diverged.divergence());
        forgetRules();
        retry = new ReplayRetry(options, triesRaftFirst, header.late().contains("commitIndex"));
        replay = replay(false);
        isDecided = false;
        while (!isDecided && !remaining.isEmpty()) {
            ReplayRetry.LocatedEvent next = remaining.removeFirst();
            feed(next.values(), next.where());
        }
        return !isDecided;
    }

    /** Adds an upper bound on the commit index to each event of one trace; see {@link ReplayRetry#withCommitLimits}. */
    List<ReplayRetry.LocatedEvent> withCommitLimits(List<ReplayRetry.LocatedEvent> events) {
        return retry.withCommitLimits(events);
    }

    /** How many candidate messages or states a replay tries at first. If there are more, it guesses the likeliest. */
    int likely() {
        return likely;
    }

    /** Converts an event's fields to TLC values. */
    EventValues values(TraceEvent event) {
        return new EventValues(unknownValues.removeFrom(event), cluster);
    }

    ValidatorOptions options() {
        return options;
    }

    /**
     * Validates a trace up to its end, or to the first event that decides the verdict. The verdict is undecided if the reader
     * has no events left, since nothing is checked then.
     *
     * @throws dev.checkedraft.trace.TraceFormatException if the trace is malformed; then there is no verdict on the
     *     events before the error
     */
    public static Verdict validate(TraceReader reader, ValidatorOptions options) throws IOException {
        return ofWholeTrace(reader.name(), SingleRun.validate(reader, null, options, (event, where) -> {}));
    }

    /**
     * Like {@link #validate}, while a separate thread reads ahead. This is faster for long, complete traces if a processor is
     * idle.
     *
     * @param progress receives the number of events validated, every 1,000 events
     */
    public static Verdict validateReadingAhead(TraceReader reader, ValidatorOptions options, LongConsumer progress)
            throws IOException {
        return ofWholeTrace(reader.name(), SingleRun.validateReadingAhead(reader, options, progress));
    }

    /** The verdict on a whole trace, which is undecided if the trace has no events. */
    static Verdict ofWholeTrace(String name, Verdict soFar) {
        return soFar instanceof Verdict.Accepted && soFar.evidence().events() == 0
                ? new Verdict.Undecided(
                        new TraceLocation(name, 1), SingleRun.NO_EVENTS, soFar.evidence(), Cause.NO_EVENTS)
                : soFar;
    }

    /**
     * Validates the next event, assuming that each event is one line after the previous one. The first is in line 2,
     * after the header.
     */
    public boolean feed(TraceEvent event) {
        return feed(event, new TraceLocation(name, eventsBefore + replay.events() + 2));
    }

    /**
     * Validates the next event.
     *
     * @return whether the trace so far is a behavior of the spec; if not, the verdict is final, and later events are
     *     ignored
     * @throws IllegalArgumentException if no reader could return this event, for example if its server is not in the
     *     header
     */
    public boolean feed(TraceEvent event, TraceLocation where) {
        return feed(values(event), where);
    }

    boolean feed(EventValues given, TraceLocation where) {
        if (isDecided) {
            return false;
        }
        Membership membership = header.membership();
        boolean isRepeat = membership != null
                && given.event.action() == TraceAction.CHANGE_VOTERS
                && !options.strict()
                && repeatedVoters.note(given.event, membership, server(given.event.node()));
        addToRules(given.event, where);
        EventValues values = repeatedVoters.exist()
                ? new EventValues(repeatedVoters.asNoOps(given.event, isRepeat), cluster)
                : given;
        if (!retry.add(values, where) && resumption != null) {
            resumption.release();
        }
        Replay.FeedResult outcome = replay.feed(values, where);
        if (outcome == Replay.FeedResult.RETRY_ALL || retry.isNeeded(replay)) {
            if (rules != null && replay.finalVerdict() instanceof Verdict.Unsafe) {
                rules = confirming(retry.after(0), false);
            }
            replay = retry.replayAll(replay, new ReplayRetry.LocatedEvent(values, where), this::replay);
        }
        isDecided = replay.finalVerdict() != null;
        return !isDecided;
    }

    /** The candidate messages and steps that the current replay has skipped as unlikely. */
    Untried untried() {
        return replay.untried();
    }

    /** A server's state in the spec after the events so far; null if several states explain them. */
    public @Nullable ServerView server(String server) {
        TLCState only = replay.onlyState();
        return only == null ? null : new ServerView(only, cluster.name(server));
    }

    /**
     * The verdict on the events so far, which is {@link Verdict.Accepted} if there are none. To judge a finished trace,
     * use {@code TraceAssertions}, which passes no empty trace.
     */
    public Verdict verdict() {
        return withRules(replay.verdict());
    }

    /** Declares that events are merged from several files, so their order is not known. Call before the first event. */
    void expectSeveralFiles() {
        rules = rules == null ? null : TraceRules.ofInitialStates(header, name, true, lacksServers);
    }

    /** Passes an event to the checks that see each event once, however often it is replayed. */
    void addToRules(TraceEvent event, TraceLocation where) {
        clientValues.check(event);
        if (rules != null) {
            rules.add(event, where);
        }
    }

    /**
     * A check that must confirm the rules, with these events. It is for a retry after a violated property, since that
     * retry may be too ambiguous to check the property again.
     */
    TraceRules confirming(List<ReplayRetry.LocatedEvent> events, boolean hasSeveralFiles) {
        TraceRules confirming = new TraceRules(header, name, hasSeveralFiles, lacksServers);
        events.forEach(event -> confirming.add(event.values().event, event.where()));
        return confirming;
    }

    void forgetRules() {
        rules = null;
    }

    /**
     * Adjusts a replay's verdict for two further checks: the events may conflict with the header's initial states, and
     * acceptance becomes undecided if one of the spec's theorems could not be checked, or an edit was replaced.
     */
    Verdict withRules(Verdict replayed) {
        Verdict verdict = rules == null ? replayed : rules.qualify(replayed);
        if (reportsTheorems) {
            verdict = ReplayedEdits.of(spec.modules(), spec.isFixed(), verdict.evidence())
                    .qualify(verdict, name);
        }
        return doubt != null && verdict instanceof Verdict.Accepted
                ? new Verdict.Undecided(new TraceLocation(name, 1), doubt, verdict.evidence(), Cause.UNCHECKED_EDIT)
                : verdict;
    }
}
