package dev.checkedraft.cli;

import dev.checkedraft.spec.manifest.Folders;
import dev.checkedraft.text.PrintableText;
import dev.checkedraft.trace.PartFinder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the traces that the arguments of {@code raft validate} refer to. */
final class TraceArguments {
    /**
     * The names of trace files in a directory, including rotated and compressed ones, but not the ._ files of macOS.
     */
    private static final Pattern TRACE_NAME =
            Pattern.compile("(?!\\._).*\\.(ndjson|jsonl)([.-]\\d[\\dT_.-]*)?(\\.gz)?", Pattern.CASE_INSENSITIVE);

    private TraceArguments() {}

    /** The first file of each trace. Later parts are omitted: the trace's reader finds them, and reports any gap. */
    static List<String> traces(List<String> arguments, PartFinder parts) throws IOException {
        List<String> files = new ArrayList<>();
        for (String argument : arguments) {
            files.addAll(expand(argument));
        }
        Set<Path> named = files.stream().map(TraceArguments::absolute).collect(Collectors.toSet());
        Set<Path> laterParts = new HashSet<>();
        for (String file : files) {
            if (!laterParts.contains(absolute(file)) && Files.isRegularFile(Path.of(file))) {
                List<Path> later = laterParts(Path.of(file), parts);
                later.forEach(part -> laterParts.add(absolute(part.toString())));
                Path neighbor = parts.unreadableNeighbor(later.isEmpty() ? Path.of(file) : later.getLast());
                if (neighbor != null && !named.contains(absolute(neighbor.toString()))) {
                    System.err.println("raft: " + PrintableText.of(PartFinder.notAPart(neighbor, file)));
                }
            }
        }
        files.removeIf(file -> laterParts.contains(absolute(file)));
        return files;
    }

    private static List<Path> laterParts(Path file, PartFinder parts) {
        try {
            return parts.after(file);
        } catch (IOException e) {
            return List.of(); // The trace's reader meets the same error, which then concerns only this trace.
        }
    }

    private static Path absolute(String file) {
        return Path.of(file).toAbsolutePath().normalize();
    }

    /** Expands a directory to its trace files. Any other argument stands for itself. */
    private static List<String> expand(String file) throws IOException {
        if (file.equals("-") || !Files.isDirectory(Path.of(file))) {
            return List.of(file);
        }
        List<Path> traces = Folders.list(
                Path.of(file),
                trace -> TRACE_NAME.matcher(String.valueOf(trace.getFileName())).matches());
        if (traces.isEmpty()) {
            throw new IOException(file + ": no traces (*.ndjson or *.jsonl) in this directory");
        }
        return traces.stream().map(Path::toString).sorted().toList();
    }
}
