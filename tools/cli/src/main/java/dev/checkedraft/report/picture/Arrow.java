package dev.checkedraft.report.picture;

import dev.checkedraft.text.JsonWriter;
import java.util.List;

/**
 * A message in the picture, from the event that sent it to one that handled it.
 *
 * @param from the number of the sending event, starting at 0; {@link #NONE} if it is not in the trace
 * @param to the number of the handling event; {@link #NONE} if there is none
 * @param fromLane the sender's lane, starting at 0
 * @param toLane the recipient's lane
 * @param type the message's type
 * @param again whether the same message was handled before
 */
record Arrow(int from, int to, int fromLane, int toLane, String type, boolean again) implements JsonWriter.Convertible {
    /** Stands for a missing event. */
    static final int NONE = -1;

    /** The arrow as the page's script reads it. */
    @Override
    public Object asJson() {
        return List.of(from, to, fromLane, toLane, type, again ? 1 : 0);
    }

    /** The number of the sending event or, if that is missing, of the handling event. */
    int first() {
        return from == NONE ? to : from;
    }
}
