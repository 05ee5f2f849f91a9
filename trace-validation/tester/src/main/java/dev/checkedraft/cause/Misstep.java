package dev.checkedraft.cause;

import java.util.function.LongPredicate;

/**
 * Something that a server has done, and that can lose data.
 *
 * @param text continues a sentence after the server's name
 * @param rule what a server must do instead
 * @param endangers tells for an index whether this can lose the entry there. It is asked at the end of the run
 * @param shown the event of the same server in which its state first shows the misstep
 */
record Misstep(Event event, String text, String rule, LongPredicate endangers, Event shown) {
    Misstep(Event event, String text, String rule, LongPredicate endangers) {
        this(event, text, rule, endangers, event);
    }

    /** Receives the missteps of a run, in the order in which they show. */
    interface Sink {
        void add(Topic topic, Misstep misstep);
    }

    /** A misstep that can lose any entry. */
    Misstep(Event event, String text, String rule) {
        this(event, text, rule, index -> true);
    }

    /** A misstep that can lose the entries in a range. */
    Misstep(Event event, String text, String rule, long first, long last) {
        this(event, text, rule, index -> first <= index && index <= last);
    }
}
