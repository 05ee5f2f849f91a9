package dev.checkedraft.port;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Formats the part of a stack trace that belongs to the implementation under test. */
public final class StackText {
    private static final int MAX_FRAMES = 20;
    private static final int MAX_CAUSES = 5;

    /** The tester's classes that call an implementation. A stack trace is cut at the first of them. */
    private static final Set<String> CALLERS =
            Set.of(PortLines.class.getName(), Watchdog.class.getName(), "dev.checkedraft.existing.ExistingNode");

    private StackText() {}

    /** The frames of a throwable, and then each cause with its frames. */
    public static List<String> of(Throwable thrown) {
        List<String> lines = new ArrayList<>(frames(thrown.getStackTrace()));
        if (thrown.getStackTrace().length == 0) {
            lines.add("It has no stack trace. The JVM omits frequent ones unless you pass"
                    + " -XX:-OmitStackTraceInFastThrow.");
        }
        Throwable cause = thrown.getCause();
        for (int k = 0; cause != null && k < MAX_CAUSES; k++) {
            lines.add("caused by " + ShortText.of(cause.toString(), 200));
            lines.addAll(frames(cause.getStackTrace()));
            cause = cause.getCause();
        }
        return lines;
    }

    static List<String> frames(StackTraceElement[] stack) {
        return Stream.of(stack)
                .takeWhile(frame -> !CALLERS.contains(frame.getClassName()))
                .limit(MAX_FRAMES)
                .map(frame -> "at " + frame)
                .toList();
    }
}
