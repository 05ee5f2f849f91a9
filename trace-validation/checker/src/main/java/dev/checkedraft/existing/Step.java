package dev.checkedraft.existing;

import static dev.checkedraft.drive.ReportedFields.isOfTerm;
import static dev.checkedraft.drive.ReportedFields.isResponse;
import static dev.checkedraft.drive.ReportedFields.isResponseTo;
import static dev.checkedraft.drive.ReportedFields.isVote;
import static dev.checkedraft.drive.ReportedFields.maySend;
import static dev.checkedraft.drive.ReportedFields.number;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.drive.ReportedFields;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.existing.Deeds.Changed;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.trace.StateFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A step of the spec.
 *
 * @param after the fields of the state that go into the trace
 * @param input the message that it handles; null if it handles none
 */
record Step(List<Deed> deeds, StateFields after, @Nullable MessageFields input, Effect effect) {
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
    boolean causes(MessageFields message) {
        return isResponse(message)
                ? isAnsweredBy(message) && isOfTerm(message, after) && !hasResponse() && isCovered(message)
                : maySend(message, after);
    }

    /** Whether a response has the receiver and the type that fit this step's input. */
    boolean isAnsweredBy(MessageFields response) {
        return input != null && isResponseTo(input, response);
    }

    /** Whether this step's input asks for everything that a response grants or acknowledges. */
    private boolean isCovered(MessageFields response) {
        Map<String, Object> fields = response.map();
        if (!Boolean.TRUE.equals(fields.get(isVote(response) ? "voteGranted" : "success"))) {
            return true;
        }
        return input != null
                && effect != Effect.UNFINISHED
                && effect != Effect.LACKS_ENTRIES
                && number(input.map(), "term") == number(fields, "term")
                && number(fields, "matchIndex") <= ReportedFields.lastIndex(input);
    }

    /** Whether it sends a response of its own term. Those of older terms belong to earlier steps. */
    boolean hasResponse() {
        return deeds.stream()
                .anyMatch(deed -> deed instanceof Sent sent
                        && sent.is != null
                        && isResponse(sent.is)
                        && isOfTerm(sent.is, after));
    }
}
