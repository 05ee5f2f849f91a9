package dev.checkedraft.safety.recorded;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.safety.recorded.RuleVerdict.Violation;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.trace.TraceLocation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds two different values at the same log position (term and index). To bound memory, it stores only hashes, in
 * pages of consecutive indexes, and evicts the least recently used page beyond {@value #MAX_PAGES}.
 *
 * <p>A witness receives entries without their values, which look like no-ops, and the header may fail to list a
 * witness. So a no-op in place of a value is a certain violation only if the server that holds the no-op has a value
 * elsewhere.
 */
final class EntryValues {
    private static final int PAGE_SIZE = 64;
    private static final int MAX_PAGES = 16_384;

    /**
     * The key in {@link #differences} for two different values of which neither is a no-op. No server has this name.
     */
    private static final String NEITHER_IS_NO_OP = " ";

    /**
     * Consecutive positions of one term. Each slot has a value's hash and source line; its file is null if it is empty.
     */
    private static final class Page {
        final int[] hashes = new int[PAGE_SIZE];
        final @Nullable String[] files = new @Nullable String[PAGE_SIZE];
        /**
         * For each slot, the server that held a no-op there, or "" if the holder is unknown and the entry may lack its
         * value; otherwise null.
         */
        final @Nullable String[] noOpHolders = new @Nullable String[PAGE_SIZE];

        final long[] lines = new long[PAGE_SIZE];
        final long[] orders = new long[PAGE_SIZE];
        final long term;
        final long first;

        Page(long term, long first) {
            this.term = term;
            this.first = first;
        }
    }

    /** The pages in least-recently-used order. The key packs a page's term and first index. */
    private final Map<Long, Page> pages = new LinkedHashMap<>(16, 0.75f, true);

    private @Nullable Page recent;

    /** For each term, the highest first index of an evicted page. */
    private final Map<Long, Long> evicted = new HashMap<>();
    /** The first line with an entry whose earlier value may have been evicted; null if there is none. */
    private @Nullable SourceLine uncompared;

    private final Set<String> witnesses;
    /** The servers that have held a value, and so are no witnesses. */
    private final Set<String> withValues = new HashSet<>();
    /** The first difference for each server with a no-op in place of a value, and for {@link #NEITHER_IS_NO_OP}. */
    private final Map<String, Violation> differences = new LinkedHashMap<>();

    private boolean hasConfiguration;

    EntryValues(Set<String> witnesses) {
        this.witnesses = witnesses;
    }

    private Page newPage(long term, long first, SourceLine source) {
        if (uncompared == null && first <= evicted.getOrDefault(term, -1L)) {
            uncompared = source;
        }
        return new Page(term, first);
    }

    private Page page(long term, long first, SourceLine source) {
        Page page = recent;
        if (page == null || page.term != term || page.first != first) {
            page = pages.computeIfAbsent((term << Integer.SIZE) | first, key -> newPage(term, first, source));
            recent = page;
            if (pages.size() > MAX_PAGES) {
                Page oldest = pages.values().iterator().next();
                evicted.merge(oldest.term, oldest.first, Math::max);
                pages.values().remove(oldest);
            }
        }
        return page;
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
        boolean mayLackValue = isNoOp || mayBeWitness;
        int slot = (int) (position.index() % PAGE_SIZE);
        Page page = page(position.term(), position.index() - slot, source);
        String file = page.files[slot];
        String noOpHolder = page.noOpHolders[slot];
        int hash = hash(voters == null ? entry.value() : voters.sets().toString());
        boolean differs = file != null && page.hashes[slot] != hash;
        if (file != null && differs) {
            SourceLine earlier = new SourceLine(new TraceLocation(file, page.lines[slot]), page.orders[slot], "");
            String text = (server.isEmpty() ? "a leader" : server) + (server.equals(holder) ? " holds" : " has sent")
                    + " a different value at " + position + " than that entry had before";
            differences.putIfAbsent(
                    noOpHolder != null ? noOpHolder : mayLackValue ? holder : NEITHER_IS_NO_OP,
                    new Violation(Rule.LOG, source.says(text), List.of(earlier.says("the earlier value"))));
        }
        if (file == null || (noOpHolder != null && (differs || withValues.contains(holder)))) {
            page.hashes[slot] = hash;
            page.noOpHolders[slot] = mayLackValue ? holder : null;
            page.files[slot] = source.where().file();
            page.lines[slot] = source.where().line();
            page.orders[slot] = source.order();
        }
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

    /** Describes the values that could not be compared because a page was evicted; empty if there are none. */
    List<String> unchecked() {
        SourceLine line = uncompared;
        return line == null
                ? List.of()
                : List.of("values such as those at " + line.where() + ", because only about the last "
                        + MAX_PAGES * PAGE_SIZE + " positions are kept in memory");
    }

    /** Describes a no-op in place of a value that a witness would explain; empty if there is a certain difference. */
    List<String> doubts() {
        return differences.entrySet().stream()
                .limit(difference() == null ? 1 : 0)
                .map(pair -> PromiseReplay.doubt(
                        pair.getValue(),
                        pair.getKey().isEmpty() && !witnesses.isEmpty()
                                ? "the message without \"to\" went to a witness"
                                : (pair.getKey().isEmpty() ? "the receiver of the no-op" : pair.getKey())
                                        + " stores no values, and belongs in \"witnesses\" of the header"))
                .toList();
    }
}
