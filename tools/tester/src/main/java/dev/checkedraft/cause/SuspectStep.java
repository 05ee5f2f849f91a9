package dev.checkedraft.cause;

import java.util.function.LongPredicate;

/**
 * A step in which a server made a mistake that can lose data. It is a candidate for the root cause.
 *
 * @param text a description of the mistake, worded to follow the server's name
 * @param rule what a server must do instead
 * @param endangers whether the mistake can lose the entry at an index; evaluated at the end of the run
 * @param visibleAt the event in which the mistake first shows in the server's state
 */
record SuspectStep(Event event, String text, String rule, LongPredicate endangers, Event visibleAt) {
    SuspectStep(Event event, String text, String rule, LongPredicate endangers) {
        this(event, text, rule, endangers, event);
    }

    /** Receives the suspect steps that the analyzers find. */
    interface Sink {
        void add(MistakeKind kind, SuspectStep suspect);
    }

    /** Creates a suspect step whose mistake can lose any entry. */
    SuspectStep(Event event, String text, String rule) {
        this(event, text, rule, index -> true);
    }

    /** Creates a suspect step whose mistake can lose the entries from index {@code first} to {@code last}. */
    SuspectStep(Event event, String text, String rule, long first, long last) {
        this(event, text, rule, index -> first <= index && index <= last);
    }
}
