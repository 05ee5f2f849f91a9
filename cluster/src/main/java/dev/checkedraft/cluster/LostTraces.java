package dev.checkedraft.cluster;

import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Detects that a cluster's traces lack steps, because a node's disk was replaced or its trace has ended. Validating
 * such traces would report a false divergence, or accept a run without having seen all of it.
 */
final class LostTraces {
    private LostTraces() {}

    static String lost(Path directory) {
        return "the start of the trace in " + directory + " is missing; the disk may have been replaced";
    }

    static String ended(Path directory) {
        return "the trace in " + directory + " has ended, because a node ran without one or reached --trace-limit";
    }

    /** Describes a gap in the traces, before the nodes are started; null if there is none. */
    static @Nullable String before(List<Path> directories) {
        try {
            return gap(directories);
        } catch (IOException e) {
            return null; // Either the node repairs its trace, or the validation reports the problem.
        }
    }

    private static @Nullable String gap(List<Path> directories) throws IOException {
        for (Path directory : directories) {
            if (NodeTrace.hasEnded(directory)) {
                return ended(directory);
            }
        }
        for (Path directory : directories) {
            if (hasJoined(directory)) {
                for (Path other : directories) {
                    if (beginsElsewhere(directory, other)) {
                        return "the trace in " + directory + " does not begin in the same state as that in " + other;
                    } else if (hasMessageOfLostTrace(other, directory)) {
                        return lost(directory);
                    }
                }
            }
        }
        return null;
    }

    /**
     * Whether a node's trace is empty, or begins with a disk loss or a snapshot. The node may then be new, or its disk
     * may have been replaced.
     */
    private static boolean hasJoined(Path directory) throws IOException {
        TraceEvent first = find(directory, event -> true);
        Map<String, Object> message = first == null ? null : first.msg();
        return first == null
                || first.action() == TraceAction.LOSE_DISK
                || (message != null && message.get("entries") instanceof LogSize);
    }

    /**
     * Whether the trace in {@code other} starts from initial states, as after a restore or {@code --new-traces}, and
     * the trace in {@code directory} does not start from the same ones.
     */
    private static boolean beginsElsewhere(Path directory, Path other) throws IOException {
        Map<String, Map<String, Object>> theirs = initialState(other);
        return !theirs.isEmpty() && !theirs.equals(initialState(directory));
    }

    /** Whether the first message that {@code receiver} got from {@code sender} is missing from the sender's trace. */
    private static boolean hasMessageOfLostTrace(Path receiver, Path sender) throws IOException {
        String name = String.valueOf(sender.getFileName());
        TraceEvent received = receiver.equals(sender)
                ? null
                : find(receiver, event -> name.equals(fields(event.msg()).get("from")));
        if (received == null) {
            return false;
        }
        Map<String, Object> message = fields(received.msg());
        return find(sender, event -> describes(event.sent(), message) || describes(event.msg(), message)) == null;
    }

    private static boolean describes(@Nullable Map<String, Object> fields, Map<String, Object> message) {
        // The same entries may be listed in one trace, and counted in the other.
        return fields != null
                && fields.entrySet().stream()
                        .allMatch(field -> field.getKey().equals("entries")
                                || message.entrySet().contains(field));
    }

    private static Map<String, Object> fields(@Nullable Map<String, Object> message) {
        return message == null ? Map.of() : message;
    }

    private static Map<String, Map<String, Object>> initialState(Path directory) throws IOException {
        try (TraceReader reader = open(directory)) {
            return reader == null ? Map.of() : reader.header().initial();
        }
    }

    private static @Nullable TraceEvent find(Path directory, Predicate<TraceEvent> wanted) throws IOException {
        try (TraceReader reader = open(directory)) {
            if (reader == null) {
                return null;
            }
            TraceEvent event = reader.next();
            while (event != null && !wanted.test(event)) {
                event = reader.next();
            }
            return event;
        }
    }

    /** Opens the trace of a node; null if it has none. */
    private static @Nullable TraceReader open(Path directory) throws IOException {
        Path first = directory.resolve(NodeTrace.file(1));
        return Files.exists(first) && Files.size(first) > 0
                ? TraceReader.open(
                        new TraceParts(directory, () -> true, gap -> {}, () -> {}),
                        first.toString(),
                        TraceLimits.DEFAULT)
                : null;
    }
}
