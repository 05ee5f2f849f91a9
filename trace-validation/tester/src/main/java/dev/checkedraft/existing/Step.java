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
 * A step of the spec.
 *
 * @param after the fields of the state that go into the trace
 * @param input the message that it handles; null if it handles none
 */
record Step(List<Deed> deeds, StateFields after, @Nullable ReportedMessage input, Effect effect) {
    enum Effect {
        SOME,
        /**
         * The server became a follower or removed conflicting entries, but has not yet written the vote or the entries
         * that the message asks for.
         */
        UNFINISHED,
        /** A server that does not lead learned the commit index from a message that the spec does not have. */
        LEARNS_COMMIT_INDEX,
        /** The step changed nothing. The server may only have queued the message. */
        NONE,
        /** It changed nothing, and the log lacks entries of the message, so it cannot have acknowledged them. */
        LACKS_ENTRIES;

        boolean isIdle() {
            return this == NONE || this == LACKS_ENTRIES;
        }
    }

    static boolean isChange(Deed deed) {
        return deed instanceof Written || deed instanceof Changed;
    }

    static boolean changesLog(Deed deed) {
        return deed instanceof Changed
                || (deed instanceof Written written && (written.log != null || written.snapshotIndex > 0));
    }

    /** Whether an action is a write that removes entries without adding any. */
    static boolean isRemoval(Deed deed) {
        LogChange log = deed instanceof Written written && written.snapshotIndex == 0 ? written.log : null;
        return log != null && log.entries().isEmpty();
    }

    List<Written> writes() {
        List<Written> writes = new ArrayList<>();
        for (Deed deed : deeds) {
            if (deed instanceof Written written) {
                writes.add(written);
            }
        }
        return writes;
    }

    /** Whether this step may have caused a message that is sent later. */
    boolean causes(ReportedMessage message) {
        return message.isResponse()
                ? isAnsweredBy(message)
                        && message.term() == ReportedState.of(after).currentTerm()
                        && !hasResponse()
                        && isCovered(message)
                : ReportedState.of(after).maySend(message);
    }

    /** Whether a response has the receiver and the type that fit this step's input. */
    boolean isAnsweredBy(ReportedMessage response) {
        return input != null && response.isResponseTo(input);
    }

    /** Whether this step's input asks for everything that a response grants or acknowledges. */
    private boolean isCovered(ReportedMessage response) {
        if (!response.accepts()) {
            return true;
        }
        return input != null
                && effect != Effect.UNFINISHED
                && effect != Effect.LACKS_ENTRIES
                && input.term() == response.term()
                && response.matchIndex() <= input.lastIndex();
    }

    /** Whether it sends a response of its own term. Those of older terms belong to earlier steps. */
    boolean hasResponse() {
        return deeds.stream()
                .anyMatch(deed -> deed instanceof Sent sent
                        && sent.is != null
                        && sent.is.isResponse()
                        && sent.is.term() == ReportedState.of(after).currentTerm());
    }
}
