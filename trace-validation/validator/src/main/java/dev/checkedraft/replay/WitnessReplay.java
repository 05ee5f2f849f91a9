package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceLocation;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Makes a {@link Replay} look for a <i>witness</i>: one behavior of the spec that explains the trace. If events do not identify
 * their messages, too many states explain them to keep all. The replay then keeps only the few that look best in view of the
 * next events. Such a replay can accept a trace, but cannot show that it diverges.
 */
public final class WitnessReplay {
    /**
     * How much the search tries for each event.
     *
     * @param width the number of states to keep
     * @param depth the number of a leader's next commits to prepare for
     * @param triesAnyRaft whether a message may be handled by a step that only AnyRaft.tla allows
     * @param allowsNewChoices whether such a step may be a design choice that no earlier event has needed
     */
    public record Effort(int width, int depth, boolean triesAnyRaft, boolean allowsNewChoices) {
        /** The effort that suffices for most events. */
        public static final Effort NARROW = new Effort(4, 2, false, false);

        public Effort withAnyRaft() {
            return new Effort(width, depth, true, allowsNewChoices);
        }

        /** Whether to try unlikely log lengths and rejections too. */
        boolean isThorough() {
            return depth > NARROW.depth;
        }
    }

    final EventTrial.Inputs inputs;
    final Outlook outlook;
    private final AwaitedReplies awaited = new AwaitedReplies();

    /** Is told each move that the search keeps, and the state after it, so that a test can write the witness out. */
    BiConsumer<WitnessTrial.Move, SpecState> listener = (move, state) -> {};

    /** See {@link #tryEvent}. */
    boolean needsBest;

    private final Replay replay;
    private final Set<String> chosen = new HashSet<>();
    private Effort effort = Effort.NARROW;

    /** @param replay a replay that has had no event */
    public WitnessReplay(Replay replay) {
        this.replay = replay;
        inputs = replay.parts.inputs;
        outlook = new Outlook(inputs.spec().cluster(), replay.frontier().get(0).vars());
        replay.parts.steps.narrowTo(this);
        replay.parts.history.rejoins().mayBacktrack();
        replay.untried().skipMessages();
        inputs.budget().startWitnessSearch();
    }

    /** The underlying replay, for its verdict. Give events to {@link #tryEvent} instead of feeding them to it. */
    public Replay replay() {
        return replay;
    }

    private SpecState best() {
        return replay.frontier().get(0);
    }

    Effort effort() {
        return effort;
    }

    public void setEffort(Effort next) {
        effort = next;
    }

    /** Counts the design choices of the best state as needed, so that later events may make them without a retry. */
    public void keepChoices() {
        chosen.addAll(best().guesses().choices().keySet());
    }

    boolean hasChosen(String choice) {
        return chosen.contains(Evidence.ASSUMED + choice);
    }

    boolean mayChoose(String choice) {
        return effort.allowsNewChoices || hasChosen(choice);
    }

    /** Reads ahead to the next event of its server. */
    public void foresee(EventValues values) {
        outlook.add(values);
        awaited.foresee(values);
    }

    /** The next few responses of a server that later events handle, and that not every state has sent yet. */
    List<PackedMessage> awaitedFrom(int server) {
        return awaited.from(server, inputs.messages().store(), effort.depth());
    }

    /**
     * Replays an event if a step that is tried matches it. A check may then have given the replay a final verdict.
     *
     * @param needsBest whether the event must match from the best state, and not only from one of the others
     */
    public boolean tryEvent(EventValues values, TraceLocation where, boolean needsBest) {
        this.needsBest = needsBest;
        boolean isExplained = replay.tryEvent(values, where, 0);
        if (isExplained) {
            awaited.pass(values);
        }
        return isExplained;
    }

    /** Marks the current state, for one {@link #backtrackTo}. */
    public MergingReplay.Mark mark() {
        List<Runnable> restores = List.of(replay.parts.mark(), awaited.mark());
        return new MergingReplay.Mark(
                replay.frontier(), inputs.messages().store().added(), () -> restores.forEach(Runnable::run));
    }

    public void backtrackTo(MergingReplay.Mark mark) {
        replay.continueFrom(mark.frontier());
        mark.restore().run();
    }

    /** Frees the memory that is kept for the marks before this one. */
    public void releaseMarksBefore(MergingReplay.Mark mark) {
        inputs.messages().store().forgetUndo(mark.sent());
    }

    /** Whether the trace determines the log of an event's server after that event. */
    public boolean knowsLog(EventValues values) {
        return inputs.agreement().determines(values, StateField.LOG.label());
    }

    /** The order in which to try the next events of merged traces. */
    public Comparator<EventValues> mergeOrder(List<EventValues> events) {
        return new MergeOrder(this, best(), events);
    }

    /** The term of an event's server after the event. */
    public int termAfter(EventValues values) {
        return outlook.hint(values).term;
    }

    /** A field of an unexplained event without which some step would match; null if there is none. */
    public @Nullable StateField unexplainedField(EventValues values, TraceLocation where) {
        for (StateField field : StateField.values()) {
            EventValues relaxed = values.without(field.label(), inputs.spec().cluster());
            if (inputs.agreement().determines(values, field.label())
                    && !replay.parts
                            .steps
                            .matching(relaxed, where, replay.frontier(), 0)
                            .found()
                            .isEmpty()) {
                return field;
            }
        }
        return null;
    }
}
