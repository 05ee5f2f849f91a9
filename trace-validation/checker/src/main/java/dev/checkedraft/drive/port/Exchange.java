package dev.checkedraft.drive.port;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.Voters;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Messages;
import dev.checkedraft.port.OptionMessages;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.schedule.Decision.Tick;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * An input that a node has handled, and its answer.
 *
 * @param input the schedule's input. Schedules do not contain the messages of optional features; for these, it is an
 *     election timeout, since they can lead to an election, too
 * @param received the message that arrived; empty if none did
 * @param voters the configuration to append; null if none
 * @param step the id of the step, which is also the id of its read
 */
record Exchange(
        Input input, Map<String, Object> received, @Nullable Voters voters, int step, Answer answer) {

    boolean isTick() {
        return input instanceof Tick;
    }

    /** The spec's type of the message that arrived; null if there is none, or it belongs to an optional feature. */
    @Nullable
    MessageKind kind() {
        return input instanceof Deliver ? Messages.kind(received) : null;
    }

    boolean is(OptionMessages kind) {
        return kind.label().equals(received.get("type"));
    }

    /** The sender of the message that arrived. */
    String from() {
        return String.valueOf(received.get("from"));
    }

    /** A number in the message that arrived; -1 if it has none of this name. */
    long number(String field) {
        return received.get(field) instanceof Long number ? number : -1;
    }

    /** The messages of this kind in the answer. */
    List<Map<String, Object>> sent(OptionMessages kind) {
        return answer.send().stream()
                .filter(sent -> kind.label().equals(sent.get("type")))
                .toList();
    }

    /** Whether a message goes to the sender of the one that arrived, and has the same values in these fields. */
    boolean isAnsweredBy(Map<String, Object> response, String... sameFields) {
        return from().equals(response.get("to"))
                && Stream.of(sameFields).allMatch(field -> Objects.equals(received.get(field), response.get(field)));
    }

    boolean isRefused() {
        return answer.error() != null;
    }
}
