package dev.checkedraft.plantedbugs;

import java.util.Locale;

/**
 * The result of running one detector on one planted bug.
 *
 * @param found whether the detector found the bug
 * @param runs the number of runs (or tests, or states) until it was found, or in total if it was not
 * @param seconds the time taken
 * @param decisions the length of the minimized failing schedule; 0 if there is none
 * @param how a description of the failure
 */
record Detection(boolean found, long runs, double seconds, int decisions, String how) {
    /** The text for a cell of the table in planted-bugs.txt. */
    String cell() {
        if (runs == 0) {
            return found ? how : "-";
        }
        if (!found) {
            return String.format(Locale.ROOT, "- (%,d)", runs);
        }
        String length = decisions == 0 ? "" : ", **" + decisions + "**";
        return String.format(Locale.ROOT, "%,d, %.1f s%s", runs, seconds, length);
    }
}
