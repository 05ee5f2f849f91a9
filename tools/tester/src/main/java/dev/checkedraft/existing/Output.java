package dev.checkedraft.existing;

import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Reply;
import dev.checkedraft.trace.StateFields;
import java.util.List;

/** What a server did in response to one input, and its state afterwards. */
record Output(List<Deed> effects, List<Reply> replies, StateFields state) {
    /** The part that takes place if the server crashes after this many effects. A reply right after the last of them is sent. */
    Output upTo(int count) {
        return new Output(
                effects.subList(0, Math.min(count, effects.size())),
                replies.stream().filter(reply -> reply.position() <= count).toList(),
                state);
    }
}
