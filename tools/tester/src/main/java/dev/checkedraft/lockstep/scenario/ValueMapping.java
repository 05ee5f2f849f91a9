package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Maps a test case's small values to boundary values. {@link BoundaryCases} chooses a mapping, and {@link CaseRewrite}
 * applies it. Names and commands are encoded as protocol tokens.
 */
final class ValueMapping {
    /** Unusual names. None contains ", ", which could make two different voter sets compare as equal. */
    private static final List<List<String>> NAME_POOLS = List.of(
            // UTF-8 and UTF-16 order these differently.
            List.of("\uFF5E", "\uD83D\uDE00", "\uE000", "\uD800\uDC00", "\uFFFD", "\uD83D\uDE01"),
            // A JavaScript object puts integer keys first, and has some keys of its own.
            List.of("10", "9", "2", "__proto__", "constructor", "02"),
            List.of("10", "9", "2", "100", "0", "11"),
            // Prefixes of each other, whose sets sort differently as strings and as lists.
            List.of("n", "n1", "n 1", "n,1", "n\u00001", "n^"),
            // Case folding, collation, normalization, signed bytes, and decoders that drop a byte order mark.
            List.of("e", "E", "F", "\u00E9", "e\u0301", "\uFEFFe"));

    private static final List<String> LONG_NAMES =
            List.of("x".repeat(128), "x".repeat(256), "x".repeat(256) + "y", "\u00E9".repeat(130));

    /** Adds {@code distance} to every number at or above {@code from}. A nonzero {@code from} creates a gap. */
    record Shift(long from, long distance) {
        static final Shift NONE = new Shift(0, 0);

        long apply(long number) {
            return number >= from ? number + distance : number;
        }

        /** Like {@link #apply}, but leaves 0 unchanged, for a field in which 0 means none. */
        long applyIfNonzero(long number) {
            return number == 0 ? 0 : apply(number);
        }
    }

    Shift indexes = Shift.NONE;
    Shift terms = Shift.NONE;

    /** Shifts Save sequence numbers, and the {@code attempt} and {@code round} fields in other leaders' requests. */
    Shift counters = Shift.NONE;

    /** Multiplies lease durations and the time since the start. */
    long timeScale = 1;

    /** The nanoseconds that pass right after the start. */
    long uptime = 0;

    /** Moves all clock readings, including the first. */
    long clockOffset = 0;

    /** The first seed that {@link CaseRewrite} tries when it looks for one that preserves the election timeouts. */
    long firstSeed = 0;

    /** Values for the settings that the case omits. */
    final Map<String, String> defaults = new TreeMap<>();

    /** The bytes to add to each command. */
    int padding = 0;

    private List<String> namePool = List.of();
    private final Map<String, String> names = new HashMap<>();

    void rename(SeededRandom random) {
        namePool = random.shuffled(random.oneIn(4) ? NAME_POOLS.get(0) : random.pick(NAME_POOLS));
    }

    void lengthenNames(SeededRandom random) {
        namePool = random.shuffled(LONG_NAMES);
    }

    /** Renames a name. Each new name gets the pool's next one, with a numeric suffix once the pool is used up. */
    String name(String token) {
        if (namePool.isEmpty() || token.equals(Tokens.EMPTY)) {
            return token;
        }
        int count = names.size();
        return names.computeIfAbsent(
                token,
                key -> Tokens.ofName(
                        namePool.get(count % namePool.size()) + (count < namePool.size() ? "" : "0" + count)));
    }

    String command(String token) {
        return token.equals(Tokens.EMPTY) ? token : "00e9ff".repeat(padding / 3) + "80".repeat(padding % 3) + token;
    }

    /** The boundary value for a test case's log term. The empty log's term stays 0, unless shifted indexes add a snapshot. */
    long logTerm(long term) {
        return indexes.apply(0) > 0 ? terms.apply(term) : terms.applyIfNonzero(term);
    }

    long time(long sinceStart) {
        return uptime + timeScale * sinceStart;
    }
}
