package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.trace.TraceLocation;
import java.util.LinkedHashMap;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds two different values that were sent at one position. It keeps hashes, in pages of consecutive indexes, and forgets
 * the page that was used least recently beyond {@value #MAX_PAGES} of them.
 */
final class SentValues {
    private static final int PAGE_SIZE = 64;
    private static final int MAX_PAGES = 16_384;

    /** For each index, the hash of its value and the line that first had it. The file is null if there is none. */
    private static final class Page {
        final int[] hashes = new int[PAGE_SIZE];
        final @Nullable String[] files = new @Nullable String[PAGE_SIZE];
        final long[] lines = new long[PAGE_SIZE];
        final long[] orders = new long[PAGE_SIZE];
        final long term;
        final long first;

        Page(long term, long first) {
            this.term = term;
            this.first = first;
        }
    }

    /** The pages by the term and the index of their first positions. */
    private final Map<Long, Page> pages = new LinkedHashMap<>(16, 0.75f, true);

    private @Nullable Page recent;

    private Page page(long term, long first) {
        Page page = recent;
        if (page == null || page.term != term || page.first != first) {
            page = pages.computeIfAbsent((term << Integer.SIZE) | first, key -> new Page(term, first));
            recent = page;
            if (pages.size() > MAX_PAGES) {
                pages.remove(pages.keySet().iterator().next());
            }
        }
        return page;
    }

    /** Mixes after each character. With {@link String#hashCode}, short values such as Aa and BB would collide. */
    private static int hash(String value) {
        long hash = value.length();
        for (int k = 0; k < value.length(); k++) {
            hash = (hash ^ value.charAt(k) ^ (hash >>> 29)) * 0x9E3779B97F4A7C15L + 1;
        }
        return Long.hashCode(hash * 0xBF58476D1CE4E5B9L);
    }

    /** Returns the line that had another value at this position; null if there is none. */
    @Nullable
    Source add(Position position, String value, Source source) {
        int slot = (int) (position.index() % PAGE_SIZE);
        Page page = page(position.term(), position.index() - slot);
        String file = page.files[slot];
        int hash = hash(value);
        if (file == null) {
            page.hashes[slot] = hash;
            page.files[slot] = source.where().file();
            page.lines[slot] = source.where().line();
            page.orders[slot] = source.order();
        }
        return file == null || page.hashes[slot] == hash
                ? null
                : new Source(new TraceLocation(file, page.lines[slot]), page.orders[slot]);
    }
}
