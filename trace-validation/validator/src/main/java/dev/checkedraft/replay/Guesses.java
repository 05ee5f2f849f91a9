package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.PackedMessage;
import java.util.List;
import java.util.Map;

/**
 * What the witness search has left open or assumed on the way to a {@link SpecState}.
 *
 * @param openReplies for each step whose reply is not decided yet, oldest first, the replies of which it sent exactly one
 * @param choices the steps that only AnyRaft.tla allows, by their description
 * @param penalty how unlikely the steps were; it lowers the state's rank
 */
public record Guesses(List<List<PackedMessage>> openReplies, Map<String, Choice> choices, long penalty) {
    static final Guesses NONE = new Guesses(List.of(), Map.of(), 0);
}
