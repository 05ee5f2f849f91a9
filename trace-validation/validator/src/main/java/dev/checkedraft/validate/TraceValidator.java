package dev.checkedraft.validate;

import dev.checkedraft.replay.Replay;
import dev.checkedraft.replay.Resumption;
import dev.checkedraft.replay.Untried;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.WitnessReplay;
import dev.checkedraft.replay.WorkBudget;
import dev.checkedraft.replay.anyraft.UnknownValues;
import dev.checkedraft.replay.safety.EditedProperties;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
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
import java.util.function.LongConsumer;
import java.util.stream.Stream;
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
    private final UnknownValues unknownValues;
    private final RepeatedVoters repeatedVoters = new RepeatedVoters();
    private final int likely;
    private final WorkBudget budget;
    final VerdictChecks checks;

    /** Whether a witness search is possible. It needs room for its states, and cannot tell an edited action from a choice. */
    final boolean maySeekWitness;

    private Replay replay;

    private ReplayRetry retry;

    /** Creates the replays that resume after the last divergence (see {@link #goOn}); null if there was none. */
    private @Nullable Resumption resumption;

    /** Takes the events in place of {@link #retry} once they are too ambiguous to keep all states; null until then. */
    private @Nullable WitnessSearch search;

    /** The verdict of a witness search that has failed, which stands unless an exhaustive replay gets further. */
    private @Nullable Verdict unwitnessed;

    /** Events that are still to be replayed, after a divergence or a failed witness search. */
    private final Deque<LocatedEvent> remaining = new ArrayDeque<>();

    /** The number of events up to and including the last divergence, after which the current replay starts. */
    private long eventsBefore;

    /** @param reportsTheorems whether an accepted trace is reported to satisfy every property of the spec's theorems */
    private TraceValidator(
            VerdictChecks.Trace trace,
            ValidatorOptions options,
            SpecEvaluator spec,
            int likely,
            boolean reportsTheorems) {
        name = trace.name();
        header = trace.header();
        HeaderCheck.requireComplete(header, name, "a replay");
        Membership membership = spec.membership();
        boolean asInRaft =
                spec.isFixed() || (membership.onAppend() && membership.quorums().isEmpty());
        if (options.strict() && !asInRaft) {
            throw new IllegalArgumentException(name + ":1:1: expected \"votersTakeEffect\":\"appended\" and no"
                    + " \"quorums\": --strict uses RaftMembership.tla, which allows nothing else");
        }
        this.options = options;
        this.spec = spec;
        this.likely = likely;
        unknownValues = new UnknownValues(header);
        if (!header.initial().isEmpty()) {
            spec.modules().require("message-rules");
        }
        edited = reportsTheorems ? EditedProperties.ofTheorems(spec, options.strict()) : EditedProperties.of(spec);
        checks = new VerdictChecks(trace, spec, edited, reportsTheorems);
        budget = new WorkBudget(options, header.servers().size());
        replay = new Replay(header, options, spec, edited, likely, budget);
        maySeekWitness = options.frontier() >= Replay.LIKELY && !spec.hasEditedActions();
        retry = new ReplayRetry(header, options, spec, maySeekWitness);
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
        return open(header, options, name, Replay.LIKELY);
    }

    /**
     * Opens a validator that, if an event does not say which message it handled, first tries only the {@code likely}
     * likeliest messages. That number affects speed, but not the verdict.
     */
    static TraceValidator open(TraceHeader header, ValidatorOptions options, String name, int likely) {
        SpecEvaluator spec = SpecEvaluator.of(header, options.spec());
        return new TraceValidator(new VerdictChecks.Trace(header, name, false), options, spec, likely, true);
    }

    /** Opens a validator for the events of this reader. */
    public static TraceValidator open(TraceReader reader, ValidatorOptions options) {
        VerdictChecks.Trace trace = new VerdictChecks.Trace(reader.header(), reader.name(), reader.lacksServers());
        return new TraceValidator(
                trace, options, SpecEvaluator.of(reader.header(), options.spec()), Replay.LIKELY, true);
    }

    /**
     * Opens a validator that replays the steps but skips {@code TraceRules}, for a caller that checks those rules
     * itself. Its acceptance does not claim that every theorem of the spec was checked.
     */
    public static TraceValidator ofSteps(
            TraceHeader header, ValidatorOptions options, String name, SpecEvaluator spec) {
        TraceValidator validator =
                new TraceValidator(new VerdictChecks.Trace(header, name, false), options, spec, Replay.LIKELY, false);
        validator.checks.forgetRules();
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
        Replay fresh = resumption == null
                ? new Replay(header, newOptions, spec, edited, tried, budget)
                : resumption.start(newOptions, tried);
        WitnessSearch.limit(fresh, unwitnessed);
        return fresh;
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
        retry.after(ended).reversed().forEach(remaining::addFirst);
        eventsBefore += ended;
        resumption = new Resumption(replay, diverged.divergence());
        checks.forgetRules();
        unwitnessed = null;
        restart(maySeekWitness);
        return catchUp();
    }

    /** Replays the remaining events from the start of the trace, or from the last divergence. */
    private void restart(boolean yieldsToWitness) {
        retry = new ReplayRetry(header, options, spec, yieldsToWitness);
        replay = replay(false);
        while (!isDecided() && !remaining.isEmpty()) {
            replayNext(remaining.removeFirst());
        }
    }

    private boolean isDecided() {
        return replay.finalVerdict() != null;
    }

    /** How many candidate messages or states a replay tries at first. If there are more, it guesses the likeliest. */
    int likely() {
        return likely;
    }

    TraceHeader header() {
        return header;
    }

    /** Converts an event's fields to TLC values. */
    EventValues values(TraceEvent event) {
        return new EventValues(unknownValues.removeFrom(event), spec.cluster());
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
        return SingleRun.ofWholeTrace(reader.name(), SingleRun.validate(reader, null, options, (event, where) -> {}));
    }

    /**
     * Like {@link #validate}, while a separate thread reads ahead. This is faster for long, complete traces if a processor is
     * idle.
     *
     * @param progress receives the number of events read, after each one
     */
    public static Verdict validateReadingAhead(TraceReader reader, ValidatorOptions options, LongConsumer progress)
            throws IOException {
        return SingleRun.ofWholeTrace(reader.name(), SingleRun.validateReadingAhead(reader, options, progress));
    }

    /**
     * Validates the next event, assuming that each event is one line after the previous one. The first is in line 2,
     * after the header.
     */
    public boolean feed(TraceEvent event) {
        catchUp();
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
        return add(values(event), where) && catchUp();
    }

    /**
     * Like {@link #feed(TraceEvent, TraceLocation)}, but an ambiguous event may wait until later events show how to explain
     * it, which is faster. It waits at most until {@link #catchUp} or {@link #verdict} is called.
     *
     * @return false if this or an earlier event has made the verdict final
     */
    public boolean add(TraceEvent event, TraceLocation where) {
        return add(values(event), where);
    }

    boolean add(EventValues given, TraceLocation where) {
        if (isDecided()) {
            return false;
        }
        Membership membership = header.membership();
        boolean isRepeat = membership != null
                && given.event.action() == TraceAction.CHANGE_VOTERS
                && !options.strict()
                && catchUp()
                && repeatedVoters.note(given.event, membership, server(given.event.node()));
        checks.add(given.event, where);
        EventValues values = repeatedVoters.exist()
                ? new EventValues(repeatedVoters.asNoOps(given.event, isRepeat), spec.cluster())
                : given;
        replayNext(new LocatedEvent(values, where));
        return !isDecided();
    }

    private void replayNext(LocatedEvent next) {
        WitnessSearch running = search;
        if (isDecided()) {
            remaining.addLast(next);
        } else if (running != null) {
            running.queues.add(0, next);
            searchUntil(running.lookahead());
        } else {
            replayWithRetry(next);
        }
    }

    private void replayWithRetry(LocatedEvent next) {
        if (!retry.add(next.values(), next.where()) && resumption != null) {
            resumption.release();
        }
        Replay.FeedResult outcome = replay.feed(next.values(), next.where());
        if (outcome == Replay.FeedResult.RETRY_ALL || retry.isNeeded(replay)) {
            if (replay.finalVerdict() instanceof Verdict.Unsafe) {
                checks.requireConfirmation(Stream.concat(retry.after(0).stream(), remaining.stream())
                        .toList());
            }
            replay = retry.replayAll(replay, next, this::replay);
        }
        if (retry.callsForWitness(replay)) {
            MergeQueues queues = new MergeQueues(1);
            retry.after(0).forEach(event -> queues.add(0, event));
            replay = replay(false);
            search = new WitnessSearch(queues, new WitnessReplay(replay), options);
        }
    }

    /** Replays the events that wait after {@link #add}. Returns whether the trace so far is a behavior of the spec. */
    public boolean catchUp() {
        searchUntil(0);
        return !isDecided();
    }

    /** Lets the witness search run until this many events wait. If it fails, only an exhaustive replay can decide. */
    private void searchUntil(int waiting) {
        WitnessSearch running = search;
        if (running == null) {
            return;
        }
        boolean hasMoved = true;
        while (hasMoved && running.queues.waiting(0) > waiting) {
            hasMoved = running.step();
        }
        Verdict failure = running.failure();
        if (failure == null) {
            return;
        }
        search = null;
        unwitnessed = failure;
        if (running.callsForExhaustiveReplay()) {
            running.queues.undo(0);
            running.queues.drain(0).descendingIterator().forEachRemaining(remaining::addFirst);
            restart(false);
        } else {
            replay.end(failure);
        }
    }

    /** The number of events that were added, and come after the last one that was replayed or has diverged. */
    public int waiting() {
        WitnessSearch running = search;
        return remaining.size() + (running == null ? 0 : running.queues.waiting(0));
    }

    /** The candidate messages and steps that the current replay has skipped as unlikely. */
    Untried untried() {
        return replay.untried();
    }

    /** A server's state in the spec after the events so far; null if several states explain them. */
    public @Nullable ServerView server(String server) {
        TLCState only = search == null ? replay.onlyState() : null;
        return only == null ? null : new ServerView(only, spec.cluster().name(server));
    }

    /**
     * The verdict on the events so far, which is {@link Verdict.Accepted} if there are none. To judge a finished trace,
     * use {@code TraceAssertions}, which passes no empty trace.
     */
    public Verdict verdict() {
        catchUp();
        return checks.qualify(WitnessSearch.moreTelling(unwitnessed, replay.verdict()));
    }
}
