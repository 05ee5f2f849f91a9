package dev.checkedraft.examples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformReport;
import java.util.regex.Pattern;

/** Asserts that a test has passed, and has checked what an adapter's clients were told. */
public final class ClientCounts {
    private static final String SOME = "[1-9][\\d,]*";

    private ClientCounts() {}

    /** Checks that some writes were acknowledged and some rejected. */
    public static void assertChecksReplies(ConformReport report) {
        assertChecks(report, "replies to clients \\(" + SOME + " committed, " + SOME + " rejected\\)");
    }

    /** Checks that some writes were rejected, for an implementation that acknowledges none. */
    public static void assertChecksRejections(ConformReport report) {
        assertChecks(report, "replies to clients \\(0 committed, " + SOME + " rejected\\)");
    }

    /** Checks that the contents that some reads returned were compared with the state machines. */
    public static void assertChecksReadResults(ConformReport report) {
        assertChecks(report, "read results");
    }

    private static void assertChecks(ConformReport report, String what) {
        String text = String.join("\n", report.mustConform().lines());
        Pattern line = Pattern.compile("checked: " + SOME + " of " + SOME + " " + what);
        assertTrue(line.matcher(text).find(), text);
    }
}
