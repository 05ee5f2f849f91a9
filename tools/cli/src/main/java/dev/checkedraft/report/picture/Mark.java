package dev.checkedraft.report.picture;

import java.util.Locale;

/**
 * A highlight on an event.
 *
 * @param kind the kind of highlight, which determines its colour
 * @param words the label shown next to the event
 */
record Mark(Kind kind, String words) {
    /** The kinds, named as in the style sheet. */
    enum Kind {
        ELECTED,
        COMMIT,
        CUT,
        CRASH,
        CHOICE,
        FAILURE,
        DECISIVE;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
