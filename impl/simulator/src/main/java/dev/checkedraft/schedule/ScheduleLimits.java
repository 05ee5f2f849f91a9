package dev.checkedraft.schedule;

import dev.checkedraft.schedule.Decision.Append;
import dev.checkedraft.schedule.Decision.CheckProgress;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Recover;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Bounds the memory and time that a schedule file can demand. The limits on entries, value bytes and recovery ticks apply to the
 * whole schedule, since many small lines can cost as much as one large line.
 */
public final class ScheduleLimits {
    /** The maximum number of entries, counting the initial log and all proposals. */
    public static final int ENTRIES = 200_000;

    /** The highest initial term. Terms have to stay below 2^53, which is the most that a port may report. */
    static final long TERM = (1L << 53) - (1L << 32);

    /** The longest timeout, in ticks. */
    static final int TIMEOUT = 10_000;

    /** The longest word, such as a value, in bytes. */
    static final int WORD_BYTES = 100_000;

    /** The maximum total size of all proposed values, in bytes. */
    static final int VALUE_BYTES = 1_000_000;

    /**
     * The maximum total of ticks in all recoveries, including the election timeouts that each runs after the cluster has settled.
     */
    static final int RECOVERY_TICKS = 500_000;

    private static final int TIMEOUTS_OF_RECOVERY = 10;

    private long entries = 0;
    private long valueBytes = 0;
    private long recoveryTicks = 0;

    ScheduleLimits() {}

    /** Throws if {@code number} exceeds {@code most}. */
    static void check(String what, long number, long most) {
        if (number > most) {
            throw new IllegalArgumentException(
                    String.format(Locale.ROOT, "%s must be at most %,d, not %,d", what, most, number));
        }
    }

    static long bytes(String word) {
        return word.getBytes(StandardCharsets.UTF_8).length;
    }

    /** Adds a decision to the totals, and throws if one then exceeds its limit. */
    void add(Decision decision, int baseLog, int maxElectionTimeout) {
        switch (decision) {
            case CrashDuring during -> add(during.input(), baseLog, maxElectionTimeout);
            case CrashWithin within -> add(within.input(), baseLog, maxElectionTimeout);
            case Propose propose -> addEntries(propose.value(), 1, baseLog);
            case Append append -> addEntries(append.value(), append.count(), baseLog);
            case Recover recover -> addRecovery(recover.ticks(), maxElectionTimeout);
            case CheckProgress progress -> addRecovery(progress.ticks(), maxElectionTimeout);
            default -> {}
        }
    }

    private void addRecovery(int ticks, int maxElectionTimeout) {
        recoveryTicks += ticks + (long) TIMEOUTS_OF_RECOVERY * maxElectionTimeout;
        String what = "the total recovery time in ticks, counting " + TIMEOUTS_OF_RECOVERY
                + " election timeouts per recovery,";
        check(what, recoveryTicks, RECOVERY_TICKS);
    }

    private void addEntries(String value, long count, int baseLog) {
        entries += count;
        valueBytes += count * bytes(value);
        check("the total number of entries", baseLog + entries, ENTRIES);
        check("the total size of all values in bytes", valueBytes, VALUE_BYTES);
    }
}
