package dev.checkedraft.trace;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds the parts of a node's rotated trace: {@code trace-000001.ndjson}, {@code trace-000002.ndjson} and so on, each perhaps
 * compressed. Only the first has a header. A file with such a name and its own header is another trace.
 */
public final class TraceRotation {
    private static final Pattern PART = Pattern.compile("(?:^|[/\\\\])trace-(\\d{6,9})\\.ndjson(?:\\.gz)?$");

    private TraceRotation() {}

    /** The number in a part's file name; 0 for any other file. */
    public static int number(String file) {
        Matcher name = PART.matcher(file);
        return name.find() ? Integer.parseInt(String.valueOf(name.group(1))) : 0;
    }

    /** The part that continues a file; null if there is none. */
    public static @Nullable Path next(Path file) throws IOException {
        int number = number(file.toString());
        if (number > 0) {
            for (String suffix : List.of("", ".gz")) {
                Path next = file.resolveSibling(name(number + 1) + suffix);
                if (continuesTrace(next)) {
                    return next;
                }
            }
        }
        return null;
    }

    /** All parts after a file, in order. */
    public static List<Path> after(Path file) throws IOException {
        List<Path> parts = new ArrayList<>();
        for (Path part = next(file); part != null; part = next(part)) {
            parts.add(part);
        }
        return parts;
    }

    /** Throws if the trace goes on after this file, but its next part is missing. */
    public static void checkNoGapAfter(Path file) throws IOException {
        int number = number(file.toString());
        if (number == 0 || Files.exists(file.resolveSibling(name(number + 1)))) {
            return;
        }
        try (Stream<Path> siblings = Files.list(file.resolveSibling("."))) {
            Path later = siblings.filter(sibling -> number(sibling.toString()) > number)
                    .min(Comparator.comparingInt(sibling -> number(sibling.toString())))
                    .orElse(null);
            if (later != null && continuesTrace(later) && next(file) == null) {
                throw new IOException(file.resolveSibling(name(number + 1))
                        + ": this part of the trace is missing: restore it, or move " + later.getFileName()
                        + " and later parts away");
            }
        }
    }

    /** Whether a file is a part in a node's own directory, and not just named like one. */
    public static boolean isOfNode(Path file) {
        return number(file.toString()) > 0 && Files.exists(file.resolveSibling("trace-waiting"));
    }

    /** Whether the node that wrote this part has stopped tracing for good, as it does at its size limit. */
    public static boolean hasEnded(Path part) {
        return number(part.toString()) > 0 && Files.exists(part.resolveSibling("trace-ended"));
    }

    private static String name(int number) {
        return String.format(Locale.ROOT, "trace-%06d.ndjson", number);
    }

    private static boolean continuesTrace(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (TraceInput input = TraceInput.open(file)) {
            return !input.hasHeader();
        } catch (TraceFormatException e) {
            // An empty file may also be another run's trace, which has to be reported. A reader reports other errors.
            return !e.problem().equals(TraceInput.EMPTY) || isOfNode(file) || next(file) != null;
        }
    }
}
