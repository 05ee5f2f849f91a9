package dev.checkedraft.drive.port;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.Voters;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.OptionMessages;
import dev.checkedraft.port.PortMessage;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.schedule.Decision.Tick;
import java.util.List;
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
record Exchange(Input input, PortMessage received, @Nullable Voters voters, int step, Answer answer) {

    boolean isTick() {
        return input instanceof Tick;
    }

    /** The spec's type of the message that arrived; null if there is none, or it belongs to an optional feature. */
    @Nullable
    MessageKind kind() {
        return input instanceof Deliver ? received.kind() : null;
    }

    boolean is(OptionMessages kind) {
        return received.is(kind);
    }

    /** The sender of the message that arrived. */
    String from() {
        return received.from();
    }

    /** A number in the message that arrived; -1 if it has none of this name. */
    long number(String field) {
        return received.number(field);
    }

    /** The messages in the answer that the spec has. */
    List<PortMessage> messages() {
        return PortMessage.all(answer.messages());
    }

    /** Those that only optional features have. */
    List<PortMessage> advice() {
        return PortMessage.all(answer.advice());
    }

    List<PortMessage> sent(OptionMessages kind) {
        return answer.send().stream()
                .map(PortMessage::new)
                .filter(sent -> sent.is(kind))
                .toList();
    }

    /** Whether a message goes to the sender of the one that arrived, and has the same values in these fields. */
    boolean isAnsweredBy(PortMessage response, String... sameFields) {
        return from().equals(response.to())
                && Stream.of(sameFields).allMatch(field -> received.number(field) == response.number(field));
    }

    boolean isRefused() {
        return answer.error() != null;
    }
}
