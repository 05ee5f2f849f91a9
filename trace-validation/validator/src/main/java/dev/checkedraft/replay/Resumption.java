package dev.checkedraft.replay;

import dev.checkedraft.replay.messages.MessageStore;
import dev.checkedraft.trace.TraceEvent;
import java.util.List;

/**
 * Starts replays of the events after a divergence, for {@code validate --go-on}. They assume that the diverging event reports
 * the truth. They do not check safety, because no behavior of the spec may lead to such a state.
 */
public final class Resumption {
    private final ReplayParts diverged;
    private final Divergence divergence;

    /** The store that the diverged replay and the resumed replays share. */
    private final MessageStore messages;

    /** The number of messages that were sent before the divergence. */
    private final int sentBefore;

    /** @param diverged the replay that ended in the divergence; it can no longer be used */
    public Resumption(Replay diverged, Divergence divergence) {
        this.diverged = diverged.parts;
        this.divergence = divergence;
        messages = diverged.parts.history.messages();
        sentBefore = messages.added();
        messages.forgetUndo(sentBefore);
        diverged.parts.history.budget().resume();
    }

    /**
     * Starts a replay just after the divergence. Any replay that an earlier call returned can no longer be used.
     *
     * @param likely as for a new {@link Replay}
     */
    public Replay start(ValidatorOptions options, int likely) {
        messages.undo(sentBefore);
        messages.keepUndo();
        TraceEvent event = divergence.event();
        ReplayParts parts = new ReplayParts(
                diverged.header,
                options,
                diverged.inputs.spec(),
                diverged.edited,
                likely,
                diverged.history.after(event));
        List<SpecState> frontier = divergence.ofRead() != null || event.action().isOfRejoin()
                ? divergence.states()
                : new ResumedStates(divergence, parts.inputs.messages().unlogged(), parts.evidence.visits()).states();
        parts.steps.resume(diverged.steps, divergence, frontier);
        return new Replay(parts, frontier);
    }

    /** Frees the memory that is kept for another {@link #start}, which must not be called afterward. */
    public void release() {
        messages.forgetUndo();
    }
}
