package dev.checkedraft.report.invariant;

import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.trace.PartFinder;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceSource;
import dev.checkedraft.validate.MergedRun;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Reads the events of one run from a single file, or from several files in the order that merging them finds. */
final class OrderedEvents implements Closeable {
    private final List<TraceReader> readers = new ArrayList<>();

    /** For each event, the index of the reader that has it. */
    private final PrimitiveIterator.OfInt order;

    private int current = 0;

    private OrderedEvents(IntStream order) {
        this.order = order.iterator();
    }

    static OrderedEvents open(List<String> files, PartFinder parts, ValidatorOptions options) throws IOException {
        if (files.size() == 1) {
            return open(files, parts, IntStream.generate(() -> 0));
        }
        try (OrderedEvents unordered = open(files, parts, IntStream.empty())) {
            return open(files, parts, MergedRun.order(unordered.readers, options));
        }
    }

    private static OrderedEvents open(List<String> files, PartFinder parts, IntStream order) throws IOException {
        OrderedEvents events = new OrderedEvents(order);
        try {
            for (String file : files) {
                events.readers.add(TraceInput.openTrace(TraceSource.of(Path.of(file), parts, 0)));
            }
        } catch (IOException e) {
            events.close();
            throw e;
        }
        return events;
    }

    TraceHeader header() {
        return readers.get(0).header();
    }

    boolean isMerged() {
        return readers.size() > 1;
    }

    /** The next event; null at the end, or if merging could not order the remaining events. */
    @Nullable
    TraceEvent next() throws IOException {
        if (!order.hasNext()) {
            return null;
        }
        current = order.nextInt();
        return readers.get(current).next();
    }

    /** The line that was read last. */
    TraceLocation where() {
        return new TraceLocation(
                readers.get(current).name(), readers.get(current).line());
    }

    /** Whether a file has events that merging could not place. Call it after the last {@link #next}. */
    boolean hasUnorderedRest() throws IOException {
        for (TraceReader reader : readers) {
            if (isMerged() && reader.next() != null) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        for (TraceReader reader : readers) {
            reader.close();
        }
    }
}
