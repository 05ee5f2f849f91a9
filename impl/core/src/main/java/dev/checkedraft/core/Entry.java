package dev.checkedraft.core;

import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A log entry (section 5.3, figure 6).
 *
 * @param term the term of the leader that created it, at least 1
 * @param value the client's value; empty in the no-op entry with which a leader begins its term (section 8), and in a
 *     configuration
 * @param voters the configuration that begins with this entry; null in all others
 */
public record Entry(long term, String value, @Nullable Voters voters) {
    /** The value of a no-op entry, which no client may propose. */
    public static final String NO_OP = "";

    public Entry {
        if (term < 1) {
            throw new IllegalArgumentException("an entry's term is 1 or more, not " + term);
        }
        if (voters != null && !value.isEmpty()) {
            throw new IllegalArgumentException("an entry has a value or voters, not both: " + value + ", " + voters);
        }
    }

    public Entry(long term, String value) {
        this(term, value, null);
    }

    /** A configuration entry, for a membership change. */
    public static Entry of(long term, Voters voters) {
        return new Entry(term, NO_OP, voters);
    }

    /** The no-op entry with which a leader begins the given term. */
    public static Entry noOp(long term) {
        return new Entry(term, NO_OP);
    }

    /** The same entry in another term. */
    public Entry in(long otherTerm) {
        return new Entry(otherTerm, value, voters);
    }

    /** Whether the state machine ignores this entry: it is a no-op or a configuration. */
    public boolean isNoOp() {
        return value.isEmpty();
    }
}
