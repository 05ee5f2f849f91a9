package dev.checkedraft.cluster.replica;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message.AppendEntries;

/** Limits the size of an AppendEntries message, so that it fits into a frame between nodes and a trace line. */
public final class AppendSize {
    /** The maximum number of entries in one AppendEntries. */
    public static final int MAX_ENTRIES = 1024;

    /**
     * The maximum number of characters of the entries in one AppendEntries, including {@link #ENTRY_OVERHEAD}. At three
     * bytes per character, a frame stays within its limit, as does a trace line, which contains the entries twice.
     */
    private static final int MAX_CHARACTERS = 160_000;

    private static final int ENTRY_OVERHEAD = 50;

    private AppendSize() {}

    /** The message, with fewer entries if it is too long. */
    static AppendEntries limited(AppendEntries append) {
        return shortened(append, MAX_CHARACTERS);
    }

    /** The message without its entries. */
    static AppendEntries heartbeat(AppendEntries append) {
        return shortened(append, 0);
    }

    private static AppendEntries shortened(AppendEntries append, int max) {
        int count = 0;
        int characters = 0;
        for (Entry entry : append.entries()) {
            characters += entry.value().length() + ENTRY_OVERHEAD;
            if (characters > max) {
                return new AppendEntries(
                        append.term(),
                        append.from(),
                        append.to(),
                        append.prevLogIndex(),
                        append.prevLogTerm(),
                        append.entries().subList(0, count),
                        append.leaderCommit());
            }
            count++;
        }
        return append;
    }
}
