package dev.checkedraft.existing;

import dev.checkedraft.existing.Deeds.Applied;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.port.ProtocolException;
import java.util.List;
import java.util.Locale;

/**
 * A token bucket that limits a server's total output between two starts. A run retains every record and message, so
 * individually valid answers could still exhaust memory. Correct implementations stay far below the limit.
 */
final class AnswerBudget {
    private static final int INITIAL_EFFECTS = 10_000;
    private static final int EFFECTS_PER_INPUT = 32;

    /** An input adds one effect to the budget per this many bytes, since each entry may cause a write and an fsync. */
    private static final int INPUT_BYTES_PER_EFFECT = 8;

    private static final int INITIAL_BYTES = 16 << 20;
    private static final int BYTES_PER_INPUT = 4 << 10;

    private long effectsLeft = INITIAL_EFFECTS;
    private long bytesLeft = INITIAL_BYTES;

    /** @param disk the records that the server starts with, which count as written */
    AnswerBudget(List<?> disk) {
        for (Object record : disk) {
            bytesLeft += BYTES_PER_INPUT - String.valueOf(record).length();
        }
    }

    /** Charges an answer and its effects to the budget. Applied entries take no memory and are free. */
    void spend(String input, String answer, List<Deed> effects) throws ProtocolException {
        effectsLeft += EFFECTS_PER_INPUT + input.length() / INPUT_BYTES_PER_EFFECT;
        effectsLeft -=
                effects.stream().filter(effect -> !(effect instanceof Applied)).count();
        bytesLeft += BYTES_PER_INPUT - answer.length();
        if (effectsLeft < 0) {
            throw exceeded(INITIAL_EFFECTS, "actions", EFFECTS_PER_INPUT);
        }
        if (bytesLeft < 0) {
            throw exceeded(INITIAL_BYTES, "bytes", BYTES_PER_INPUT);
        }
    }

    private static ProtocolException exceeded(int initial, String unit, int perInput) {
        return new ProtocolException(String.format(
                Locale.ROOT,
                "too many writes or sends: the limit is %,d %s in total, plus %,d per input",
                initial,
                unit,
                perInput));
    }
}
