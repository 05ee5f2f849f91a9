package dev.checkedraft.existing;

import dev.checkedraft.existing.Deeds.Applied;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.port.ProtocolException;
import java.util.List;
import java.util.Locale;

/**
 * Limits all answers of a server since its start together. A run keeps every record and message, so answers that are
 * each within their limits could still take all memory. Correct Rafts use a small part of what each input adds.
 */
final class AnswerBudget {
    private static final int ACTIONS = 10_000;
    private static final int ACTIONS_PER_INPUT = 32;

    /** An input with many entries may lead to a write and a sync for each. */
    private static final int INPUT_BYTES_PER_ACTION = 8;

    private static final int BYTES = 16 << 20;
    private static final int BYTES_PER_INPUT = 4 << 10;

    private long actions = ACTIONS;
    private long bytes = BYTES;

    /** @param disk the records that the server starts with, which count as written */
    AnswerBudget(List<?> disk) {
        for (Object record : disk) {
            bytes += BYTES_PER_INPUT - String.valueOf(record).length();
        }
    }

    /** Counts an answer, with the actions in it. Applying entries takes no memory, and is free. */
    void spend(String input, String answer, List<Deed> deeds) throws ProtocolException {
        actions += ACTIONS_PER_INPUT + input.length() / INPUT_BYTES_PER_ACTION;
        actions -= deeds.stream().filter(deed -> !(deed instanceof Applied)).count();
        bytes += BYTES_PER_INPUT - answer.length();
        if (actions < 0) {
            throw exceeded(ACTIONS, "actions", ACTIONS_PER_INPUT);
        }
        if (bytes < 0) {
            throw exceeded(BYTES, "bytes", BYTES_PER_INPUT);
        }
    }

    private static ProtocolException exceeded(int first, String what, int perInput) {
        return new ProtocolException(String.format(
                Locale.ROOT,
                "too many writes or sends: the limit is %,d %s in total, plus %,d per input",
                first,
                what,
                perInput));
    }
}
