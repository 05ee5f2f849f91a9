package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.EventValues;
import java.util.List;

/**
 * A part of the servers' state that the trace omits, and that has too many possible values to keep a state for each.
 * The frontier has the likeliest value instead, until an event shows another. The first three methods are called in this order for each event but reads.
 */
interface Assumption {
    /** The states before an event, corrected by what the event shows. */
    default List<SpecState> correct(EventValues values, List<SpecState> states) {
        return states;
    }

    /** The states before an event that no step explains, with the other possible value; none if there is none. */
    default List<SpecState> alternatives(EventValues values, List<SpecState> states) {
        return List.of();
    }

    /** Records what an explained event has determined or left open. */
    default void record(EventValues values, List<SpecState> before, List<SpecState> after) {}

    /** Returns an action that restores what is known now, to be run at most once, if the replay backtracks. */
    Runnable mark();
}
