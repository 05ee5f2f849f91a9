package dev.checkedraft.trace;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file names of a node's rotated trace. Such a trace consists of the parts {@code trace-000001.ndjson},
 * {@code trace-000002.ndjson} and so on, of which only the first has a header. {@link PartFinder} decides whether a
 * file with such a name is really a part.
 */
public final class TraceRotation {
    private static final Pattern PART = Pattern.compile("(?:^|[/\\\\])trace-(\\d{6,9})\\.ndjson(?:\\.gz)?$");

    private TraceRotation() {}

    /** The number in a part's file name; 0 for any other file. */
    public static int number(String file) {
        Matcher name = PART.matcher(file);
        return name.find() ? Integer.parseInt(String.valueOf(name.group(1))) : 0;
    }

    /** Whether a file is named like a part and is in a node's trace directory, which has a "trace-waiting" file. */
    public static boolean isOfNode(Path file) {
        return number(file.toString()) > 0 && Files.exists(file.resolveSibling("trace-waiting"));
    }

    /** Whether the node that wrote this part has stopped tracing for good, as it does at its size limit. */
    public static boolean hasEnded(Path part) {
        return number(part.toString()) > 0 && Files.exists(part.resolveSibling("trace-ended"));
    }

    static String name(int number) {
        String digits = Integer.toString(number);
        return "trace-" + "0".repeat(Math.max(0, 6 - digits.length())) + digits + ".ndjson";
    }
}
