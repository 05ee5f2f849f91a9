package dev.checkedraft.safety.recorded;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.safety.recorded.RuleVerdict.Violation;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.safety.rules.Rule;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds two different values at the same log position (term and index).
 *
 * <p>A witness receives entries without their values, which look like no-ops, and the header may fail to list a
 * witness. So a no-op in place of a value is a certain violation only if the server that holds the no-op has a value
 * elsewhere.
 */
final class EntryValues {

    /**
     * The key in {@link #differences} for two different values of which neither is a no-op. No server has this name.
     */
    private static final String NEITHER_IS_NO_OP = " ";

    private final ValuePages seen = new ValuePages();
    private final Set<String> witnesses;
    /** The servers that have held a value, and so are no witnesses. */
    private final Set<String> withValues = new HashSet<>();
    /** The first difference for each server with a no-op in place of a value, and for {@link #NEITHER_IS_NO_OP}. */
    private final Map<String, Violation> differences = new LinkedHashMap<>();

    private boolean hasConfiguration;

    EntryValues(Set<String> witnesses) {
        this.witnesses = witnesses;
    }

    /**
     * Compares entries that a server sends or holds with the values seen earlier at their positions.
     *
     * @param holder the server whose log gets the entries: the receiver of a message ("" if unknown), or else
     *     {@code server}
     * @param index the index of the first entry
     */
    void add(String server, String holder, long index, List<Entry> entries, SourceLine source) {
        boolean isWitness = !witnesses.isEmpty() && witnesses.contains(holder);
        boolean isNoted = holder.isEmpty() || isWitness;
        for (int k = 0; k < entries.size(); k++) {
            Entry entry = entries.get(k);
            hasConfiguration |= entry.voters() != null;
            if (!isNoted && !entry.isNoOp()) {
                isNoted = true;
                withValues.add(holder);
            }
            if (!isWitness) {
                add(server, holder, new Position(entry.term(), index + k), entry, source);
            }
        }
    }

    private void add(String server, String holder, Position position, Entry entry, SourceLine source) {
        Voters voters = entry.voters();
        boolean isNoOp = entry.isNoOp() && voters == null;
        boolean mayBeWitness = holder.isEmpty() && !witnesses.isEmpty();
        if (isNoOp && mayBeWitness) {
            return;
        }
        String noOpHolder = isNoOp || mayBeWitness ? holder : null;
        int hash = hash(voters == null ? entry.value() : voters.sets().toString());
        ValuePages.Seen earlier = seen.get(position, source);
        if (earlier == null) {
            seen.put(position, hash, noOpHolder, source);
            return;
        }
        String earlierHolder = earlier.noOpHolder();
        if (earlier.hash() != hash) {
            differences.putIfAbsent(
                    Objects.requireNonNullElse(earlierHolder, Objects.requireNonNullElse(noOpHolder, NEITHER_IS_NO_OP)),
                    difference(server, holder, position, earlier, source));
        }
        // Later entries are better compared with a value than with a no-op that may stand for one.
        if (earlierHolder != null && (earlier.hash() != hash || withValues.contains(holder))) {
            seen.put(position, hash, noOpHolder, source);
        }
    }

    private static Violation difference(
            String server, String holder, Position position, ValuePages.Seen earlier, SourceLine source) {
        String text = (server.isEmpty() ? "a leader" : server) + (server.equals(holder) ? " holds" : " has sent")
                + " a different value at " + position + " than that entry had before";
        SourceLine first = new SourceLine(earlier.where(), earlier.order(), "");
        return new Violation(Rule.LOG, source.says(text), List.of(first.says("the earlier value")));
    }

    /** Hashes a value, mixing after each character. With {@link String#hashCode}, "Aa" and "BB" would collide. */
    private static int hash(String value) {
        long hash = value.length();
        for (int k = 0; k < value.length(); k++) {
            hash = (hash ^ value.charAt(k) ^ (hash >>> 29)) * 0x9E3779B97F4A7C15L + 1;
        }
        return Long.hashCode(hash * 0xBF58476D1CE4E5B9L);
    }

    /** Whether any entry so far is a membership change. */
    boolean hasConfiguration() {
        return hasConfiguration;
    }

    /** The first certain difference between two values at one position; null if there is none. */
    @Nullable
    Violation difference() {
        return differences.entrySet().stream()
                .filter(pair -> pair.getKey().equals(NEITHER_IS_NO_OP) || withValues.contains(pair.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    /** The first difference, even if a witness would explain it; null if there is none. */
    @Nullable
    Violation anyDifference() {
        return differences.values().stream().findFirst().orElse(null);
    }

    /** Describes the values that could not be compared for lack of memory; empty if there are none. */
    List<String> unchecked() {
        return seen.unchecked();
    }

    /** Describes a no-op in place of a value that a witness would explain; empty if there is a certain difference. */
    List<String> doubts() {
        return differences.entrySet().stream()
                .limit(difference() == null ? 1 : 0)
                .map(pair -> pair.getValue().unless(asWitness(pair.getKey())))
                .toList();
    }

    private String asWitness(String holder) {
        if (holder.isEmpty() && !witnesses.isEmpty()) {
            return "the message without \"to\" went to a witness";
        }
        return (holder.isEmpty() ? "the receiver of the no-op" : holder)
                + " stores no values, and belongs in \"witnesses\" of the header";
    }
}
