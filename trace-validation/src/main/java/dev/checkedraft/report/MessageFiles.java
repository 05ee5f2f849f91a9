package dev.checkedraft.report;

import dev.checkedraft.safety.recorded.MessageLogRules;
import dev.checkedraft.trace.MessageLogHeader;
import dev.checkedraft.trace.MessageLogReader;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceLocation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Reads the logs of messages of one run. While a batch of lines is parsed, another thread collects the one before. */
final class MessageFiles {
    private static final int BATCH_BYTES = 1 << 19;

    private record Line(ReportedMessage message, TraceLocation where, String time) {}

    private MessageFiles() {}

    static MessageLogRules read(List<TraceInput> inputs, long bytes) throws IOException {
        List<MessageLogReader> readers = new ArrayList<>();
        for (TraceInput input : inputs) {
            readers.add(input.messages());
        }
        MessageLogHeader header = readers.get(0).header();
        MessageLogRules rules = new MessageLogRules(header, bytes);
        for (MessageLogReader reader : readers) {
            if (!reader.header().equals(header)) {
                throw new IOException(reader.where() + ": expected the same header as in the other logs of this run");
            }
            List<Line> next = batch(reader);
            while (!next.isEmpty() && !rules.isFull()) {
                List<Line> batch = next;
                CompletableFuture<?> collected = CompletableFuture.runAsync(
                        () -> batch.forEach(line -> rules.add(line.message, line.where, line.time)));
                next = batch(reader);
                join(collected);
            }
        }
        return rules;
    }

    private static List<Line> batch(MessageLogReader reader) throws IOException {
        List<Line> batch = new ArrayList<>();
        for (int bytes = 0; bytes < BATCH_BYTES; bytes += reader.lineBytes()) {
            ReportedMessage message = reader.next();
            if (message == null) {
                break;
            }
            batch.add(new Line(message, reader.where(), reader.time()));
        }
        return batch;
    }

    private static void join(CompletableFuture<?> collected) {
        try {
            collected.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof OutOfMemoryError full) {
                throw full;
            }
            throw e;
        }
    }
}
