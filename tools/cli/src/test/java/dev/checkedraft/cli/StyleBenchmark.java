package dev.checkedraft.cli;

import dev.checkedraft.cli.RatioBenchmark.Time;
import dev.checkedraft.replay.TraceStyle;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Prints the CPU time of {@code ./raft validate} for each recording style, as a ratio to the complete trace of the same run.
 * The arguments are the number of rounds and the number of events; the defaults are 3 and 2,000.
 */
public final class StyleBenchmark {
    private static final List<String> VALIDATE = List.of("./raft", "validate");

    private StyleBenchmark() {}

    /** Measures. */
    public static void main(String[] args) throws IOException, InterruptedException {
        int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 3;
        int events = args.length > 1 ? Integer.parseInt(args[1]) : 2000;
        Path dir = Files.createTempDirectory("raft-benchmark");
        try {
            for (int servers : new int[] {3, 5}) {
                measure(Files.createDirectory(dir.resolve("of-" + servers)), servers, events, rounds);
            }
        } finally {
            try (Stream<Path> files = Files.walk(dir)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static void measure(Path dir, int servers, int events, int rounds)
            throws IOException, InterruptedException {
        Path complete = dir.resolve("complete.ndjson");
        BenchmarkTraces.writeComplete(complete, servers, events);
        for (TraceStyle style : TraceStyle.values()) {
            Path trace = restyle(complete, style);
            List<String> merge = new ArrayList<>(List.of("--merge"));
            merge.addAll(RatioBenchmark.split(trace));
            List<Time> base = new ArrayList<>();
            List<Time> single = new ArrayList<>();
            List<Time> merged = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                base.add(RatioBenchmark.run(VALIDATE, complete.toString()));
                single.add(RatioBenchmark.run(VALIDATE, trace.toString()));
                merged.add(RatioBenchmark.run(VALIDATE, merge.toArray(String[]::new)));
            }
            double seconds = RatioBenchmark.median(base).processors();
            System.out.printf(
                    Locale.ROOT,
                    "%d servers, %-17s %.1f times the complete trace's %.2f s, and %.1f with --merge%n",
                    servers,
                    style,
                    RatioBenchmark.median(single).processors() / seconds,
                    seconds,
                    RatioBenchmark.median(merged).processors() / seconds);
        }
    }

    private static Path restyle(Path complete, TraceStyle style) throws IOException {
        List<TraceEvent> events = new ArrayList<>();
        TraceHeader header;
        try (TraceReader reader = TraceReader.open(complete)) {
            header = style.header(reader.header());
            for (TraceEvent event = reader.next(); event != null; event = reader.next()) {
                events.add(event);
            }
        }
        Path trace = complete.resolveSibling(style + ".ndjson");
        try (TraceWriter writer = new TraceWriter(new BufferedOutputStream(Files.newOutputStream(trace)), header)) {
            style.events(events).forEach(writer::accept);
        }
        return trace;
    }
}
