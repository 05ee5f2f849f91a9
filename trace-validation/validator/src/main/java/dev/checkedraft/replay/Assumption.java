package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.EventValues;
import java.util.List;

/**
 * A guess at a part of the servers' state that the trace omits, and that has too many possible values to keep a spec state
 * for each. The frontier holds the likeliest value instead, until an event shows another.
 *
 * <p>For each event except reads, the replay calls {@link #correct}, then {@link #alternatives} if no step matches, then
 * {@link #record} once a step has matched.
 */
interface Assumption {
    /** Returns the states before an event, with the guess replaced if the event shows another value. */
    default List<SpecState> correct(EventValues values, List<SpecState> states) {
        return states;
    }

    /** Called if no step matches an event. Returns the states before it with a second guess; empty if there is none. */
    default List<SpecState> alternatives(EventValues values, List<SpecState> states) {
        return List.of();
    }

    /** Records what an explained event has determined or left open. */
    default void record(EventValues values, List<SpecState> before, List<SpecState> after) {}

    /** Returns an action that restores this object's current state. The replay runs it at most once, to backtrack. */
    Runnable mark();
}
