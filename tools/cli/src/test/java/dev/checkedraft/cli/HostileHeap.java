package dev.checkedraft.cli;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Validates hostile traces from standard input and from files. HeapLimitsTest starts this class in a JVM with a small
 * heap.
 */
final class HostileHeap {
    /** The traces by name, each as a stream of lines. */
    static final Map<String, Supplier<Stream<String>>> TRACES = traces();

    private HostileHeap() {}

    private static Map<String, Supplier<Stream<String>>> traces() {
        Map<String, Supplier<Stream<String>>> traces = new LinkedHashMap<>();
        traces.put("many candidates", () -> HostileTraces.manyCandidates(60, 1));
        traces.put("no witness", () -> HostileTraces.withoutWitness(60));
        traces.put("400 proposals of 1 MB", () -> HostileTraces.hugeValues(400, 1_000_000));
        traces.put("slices of a megabyte", () -> HostileTraces.longSlices(24, 45_000));
        traces.put("sends without fields", () -> HostileTraces.openSends(1000, 3));
        traces.put("a wide frontier", () -> HostileTraces.wideFrontier(12));
        traces.put("much backtracking", () -> HostileTraces.backtracking(5, 20));
        traces.put("a declared log", HostileTraces::declaredLog);
        traces.put("a long log", () -> HostileTraces.longLog(500_000));
        return traces;
    }

    /** Validates the traces with the given names. Prints the exit code and the first line of output of each. */
    public static void main(String[] args) throws IOException {
        for (Map.Entry<String, Supplier<Stream<String>>> trace : TRACES.entrySet()) {
            for (String name : args) {
                if (name.equals(trace.getKey())) {
                    System.setIn(stream(trace.getValue().get()));
                    print(name, CommandRun.raft("validate", "--strict", "-"));
                }
                if (name.equals("any Raft: " + trace.getKey())) {
                    System.setIn(stream(trace.getValue().get()));
                    print(name, CommandRun.raft("validate", "-"));
                }
                if (name.equals("merged: " + trace.getKey())) {
                    print(name, merged(trace.getValue().get().toList()));
                }
                if (name.equals("file: " + trace.getKey())) {
                    Path file = Files.createTempFile("hostile", ".ndjson");
                    try {
                        Files.copy(stream(trace.getValue().get()), file, StandardCopyOption.REPLACE_EXISTING);
                        print(name, CommandRun.raft("validate", "--strict", file.toString()));
                    } finally {
                        Files.delete(file);
                    }
                }
            }
        }
    }

    /** Validates the trace split into one file per node. */
    private static CommandRun merged(List<String> lines) throws IOException {
        List<String> command = new ArrayList<>(List.of("validate", "--strict", "--merge"));
        try {
            for (String node : List.of("n1", "n2", "n3")) {
                Path file = Files.createTempFile("hostile-" + node, ".ndjson");
                command.add(file.toString());
                Files.write(
                        file,
                        lines.stream()
                                .filter(line -> line.startsWith("{\"format\"") || line.contains("\"node\":\"" + node))
                                .toList());
            }
            return CommandRun.raft(command.toArray(String[]::new));
        } finally {
            for (String file : command.subList(3, command.size())) {
                Files.delete(Path.of(file));
            }
        }
    }

    private static void print(String name, CommandRun run) {
        List<String> lines = run.err().isEmpty() ? run.outLines() : run.errLines();
        System.err.println(name + " | " + run.exit() + " | " + run.errLines().size() + " | " + lines.get(0));
    }

    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes an Enumeration
    private static InputStream stream(Stream<String> lines) {
        Iterator<InputStream> each = lines.<InputStream>map(
                        line -> new ByteArrayInputStream((line + "\n").getBytes(StandardCharsets.UTF_8)))
                .iterator();
        return new SequenceInputStream(new Enumeration<>() {
            @Override
            public boolean hasMoreElements() {
                return each.hasNext();
            }

            @Override
            public InputStream nextElement() {
                return each.next();
            }
        });
    }
}
