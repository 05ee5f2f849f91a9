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
 * One input to a port's node, and its answer.
 *
 * @param input the scheduled input. Schedules omit optional-feature messages such as PreVote, so the delivery of one is
 *     represented as an election timeout: both can start an election
 * @param received the delivered message; empty if there is none
 * @param voters the configuration that a membership change requests; null for other inputs
 * @param step the step ID, which is also the ID of a read
 */
record Exchange(Input input, PortMessage received, @Nullable Voters voters, int step, Answer answer) {
    boolean isTick() {
        return input instanceof Tick;
    }

    /** The spec's type for the received message; null if there is none, or it belongs to an optional feature. */
    @Nullable
    MessageKind kind() {
        return input instanceof Deliver ? received.kind() : null;
    }

    boolean receives(OptionMessages kind) {
        return received.is(kind);
    }

    /** The sender of the received message. */
    String from() {
        return received.from();
    }

    /** A numeric field of the received message; -1 if it is absent. */
    long receivedNumber(String field) {
        return received.number(field);
    }

    /** The sent messages that belong to the core algorithm. */
    List<PortMessage> messages() {
        return PortMessage.all(answer.messages());
    }

    /** The sent messages that belong to optional features. */
    List<PortMessage> optionMessages() {
        return PortMessage.all(answer.advice());
    }

    List<PortMessage> sent(OptionMessages kind) {
        return answer.send().stream()
                .map(PortMessage::new)
                .filter(sent -> sent.is(kind))
                .toList();
    }

    /** Whether a response is addressed to the received message's sender, and echoes these fields. */
    boolean isAnsweredBy(PortMessage response, String... sameFields) {
        return from().equals(response.to())
                && Stream.of(sameFields).allMatch(field -> received.number(field) == response.number(field));
    }

    boolean isRejected() {
        return answer.error() != null;
    }
}
