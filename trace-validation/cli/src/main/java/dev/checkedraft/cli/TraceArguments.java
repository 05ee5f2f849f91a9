package dev.checkedraft.cli;

import dev.checkedraft.trace.TraceRotation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the traces that the arguments of {@code raft validate} refer to. */
final class TraceArguments {
    /**
     * The names of trace files in a directory, including rotated and compressed ones, but not the ._ files of macOS.
     */
    private static final Pattern TRACE_NAME =
            Pattern.compile("(?!\\._).*\\.(ndjson|jsonl)([.-]\\d[\\dT_.-]*)?(\\.gz)?", Pattern.CASE_INSENSITIVE);

    private TraceArguments() {}

    /** The first file of each trace. Its reader finds the later parts of a rotated trace. */
    static List<String> traces(List<String> arguments) throws IOException {
        List<String> files = new ArrayList<>();
        for (String argument : arguments) {
            files.addAll(expand(argument));
        }
        Set<Path> laterParts = new HashSet<>();
        for (String file : files) {
            if (!laterParts.contains(absolute(file))) {
                laterParts.addAll(TraceRotation.after(absolute(file)));
            }
        }
        files.removeIf(file -> laterParts.contains(absolute(file)));
        for (String file : files) {
            List<Path> parts = TraceRotation.after(Path.of(file));
            if (Files.exists(Path.of(file))) {
                TraceRotation.checkNoGapAfter(parts.isEmpty() ? Path.of(file) : parts.get(parts.size() - 1));
            }
        }
        return files;
    }

    private static Path absolute(String file) {
        return Path.of(file).toAbsolutePath().normalize();
    }

    /** The traces that a command-line argument refers to. */
    private static List<String> expand(String file) throws IOException {
        if (file.equals("-") || !Files.isDirectory(Path.of(file))) {
            return List.of(file);
        }
        try (Stream<Path> inside = Files.list(Path.of(file))) {
            List<String> traces = inside.filter(trace -> TRACE_NAME
                            .matcher(String.valueOf(trace.getFileName()))
                            .matches())
                    .map(Path::toString)
                    .sorted()
                    .toList();
            if (traces.isEmpty()) {
                throw new IOException(file + ": no traces (*.ndjson or *.jsonl) in this directory");
            }
            return traces;
        }
    }
}
