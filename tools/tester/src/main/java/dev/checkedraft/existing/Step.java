package dev.checkedraft.existing;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.existing.Deeds.Changed;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.StateFields;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The effects of a server that make up one step of the spec.
 *
 * @param after the server's state after the step, as it goes into the trace
 * @param input the handled message; null if there is none
 */
record Step(List<Deed> effects, StateFields after, @Nullable ReportedMessage input, Outcome outcome) {
    /** How far the step got with its input. */
    enum Outcome {
        /** The ordinary case: the step changed the state or had effects. */
        CHANGED,
        /** The server stepped down or truncated its log, but has not yet written the vote or the entries. */
        UNFINISHED,
        /** A non-leader learned the commit index from a message outside the spec. */
        LEARNS_COMMIT_INDEX,
        /** The step changed nothing. The server may only have queued the message. */
        NONE,
        /** The step changed nothing, and the log lacks some of the message's entries, so it cannot acknowledge them. */
        LACKS_ENTRIES;

        boolean isIdle() {
            return this == NONE || this == LACKS_ENTRIES;
        }
    }

    static boolean isWriteOrLogChange(Deed effect) {
        return effect instanceof Written || effect instanceof Changed;
    }

    static boolean changesLog(Deed effect) {
        return effect instanceof Changed
                || (effect instanceof Written written && (written.log != null || written.snapshotIndex > 0));
    }

    /** Whether an effect truncates the log without appending. */
    static boolean isTruncation(Deed effect) {
        LogChange log = effect instanceof Written written && written.snapshotIndex == 0 ? written.log : null;
        return log != null && log.entries().isEmpty();
    }

    List<Written> writes() {
        List<Written> writes = new ArrayList<>();
        for (Deed effect : effects) {
            if (effect instanceof Written written) {
                writes.add(written);
            }
        }
        return writes;
    }

    /** Whether this step could have caused a message that the server sends later, for example after an fsync. */
    boolean mayHaveCaused(ReportedMessage message) {
        return message.isResponse()
                ? isAnsweredBy(message)
                        && message.term() == ReportedState.of(after).currentTerm()
                        && !hasResponse()
                        && justifies(message)
                : ReportedState.of(after).maySend(message);
    }

    /** Whether a response's recipient and type match this step's input. */
    boolean isAnsweredBy(ReportedMessage response) {
        return input != null && response.isResponseTo(input);
    }

    /**
     * The response that answers this step's input; null if there is none. If several match, it is the last in the step's
     * own term, or else the last. The others answer earlier requests.
     */
    @Nullable
    ReportedMessage answer() {
        long term = ReportedState.of(after).currentTerm();
        ReportedMessage answer = null;
        for (Deed effect : effects) {
            ReportedMessage message = effect instanceof Sent sent ? sent.description : null;
            if (message != null
                    && isAnsweredBy(message)
                    && (answer == null || answer.term() != term || message.term() == term)) {
                answer = message;
            }
        }
        return answer;
    }

    /**
     * Whether this step justifies a response: its input requested all that the response grants or acknowledges, and the step
     * completed that work. A rejection is always justified.
     */
    private boolean justifies(ReportedMessage response) {
        if (!response.accepts()) {
            return true;
        }
        return input != null
                && outcome != Outcome.UNFINISHED
                && outcome != Outcome.LACKS_ENTRIES
                && input.term() == response.term()
                && response.matchIndex() <= input.lastIndex();
    }

    /** Whether the step sends a response in its own term. Responses in older terms belong to earlier steps. */
    boolean hasResponse() {
        return effects.stream()
                .anyMatch(effect -> effect instanceof Sent sent
                        && sent.description != null
                        && sent.description.isResponse()
                        && sent.description.term() == ReportedState.of(after).currentTerm());
    }
}
