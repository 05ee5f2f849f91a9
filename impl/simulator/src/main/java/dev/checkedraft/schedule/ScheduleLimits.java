package dev.checkedraft.schedule;

import dev.checkedraft.schedule.Decision.Append;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Recover;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * The limits on what the text of a schedule may ask for. A single line can stand for any amount of memory and time, and
 * so can many lines that are each within a limit. Therefore entries, values and ticks are added up.
 */
public final class ScheduleLimits {
    /** The most entries: those of the initial log, and all that are proposed. */
    public static final int ENTRIES = 200_000;

    /** The highest initial term. Terms have to stay below 2^53, which is the most that a port may report. */
    static final long TERM = (1L << 53) - (1L << 32);

    /** The longest timeout, in ticks. */
    static final int TIMEOUT = 10_000;

    /** The longest word, such as a value, in bytes. */
    static final int WORD_BYTES = 100_000;

    /** The most bytes of all proposed values. */
    static final int VALUE_BYTES = 1_000_000;

    /** The most ticks of all recoveries. Each also runs for some election timeouts after the cluster has settled. */
    static final int RECOVERY_TICKS = 500_000;

    private static final int TIMEOUTS_OF_RECOVERY = 10;

    private long entries = 0;
    private long valueBytes = 0;
    private long recoveryTicks = 0;

    ScheduleLimits() {}

    /** Refuses a number above its limit. */
    static void check(String what, long number, long most) {
        if (number > most) {
            throw new IllegalArgumentException(
                    String.format(Locale.ROOT, "%s must be at most %,d, not %,d", what, most, number));
        }
    }

    static long bytes(String word) {
        return word.getBytes(StandardCharsets.UTF_8).length;
    }

    /** Counts a decision, and refuses it if the schedule then exceeds a limit. */
    void add(Decision decision, int baseLog, int maxElectionTimeout) {
        Decision input = decision instanceof CrashDuring during
                ? during.input()
                : decision instanceof CrashWithin within ? within.input() : decision;
        if (input instanceof Propose propose) {
            addEntries(propose.value(), 1, baseLog);
        } else if (input instanceof Append append) {
            addEntries(append.value(), append.count(), baseLog);
        } else if (input instanceof Recover recover) {
            recoveryTicks += recover.ticks() + (long) TIMEOUTS_OF_RECOVERY * maxElectionTimeout;
            String what = "the total recovery time in ticks, counting " + TIMEOUTS_OF_RECOVERY
                    + " election timeouts per recovery,";
            check(what, recoveryTicks, RECOVERY_TICKS);
        }
    }

    private void addEntries(String value, long count, int baseLog) {
        entries += count;
        valueBytes += count * bytes(value);
        check("the total number of entries", baseLog + entries, ENTRIES);
        check("the total size of all values in bytes", valueBytes, VALUE_BYTES);
    }
}
