package dev.checkedraft.port;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The stderr output of a process. Only its head and tail are kept: some runtimes print the error first, some last. */
final class Stderr {
    private static final int MAX_BYTES = 4096;
    private static final int LINES_SHOWN = 3;
    private static final int PANIC_LINES = 10;

    /** The output so far, cut down to its first and last {@link #MAX_BYTES} bytes. */
    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();

    private final CountDownLatch ended = new CountDownLatch(1);
    private final Consumer<String> listener;

    /** The beginning of the current line, for the listener. */
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    /** @param listener receives every line as it is written, in pieces if it is very long */
    Stderr(Consumer<String> listener) {
        this.listener = listener;
    }

    void drain(InputStream in) {
        byte[] buffer = new byte[8192];
        try (in) {
            int count;
            while ((count = in.read(buffer)) >= 0) {
                keep(buffer, count);
                forward(buffer, count);
            }
            if (line.size() > 0) {
                endLine();
            }
        } catch (IOException e) {
            // The process was killed, which closed its pipe.
        } finally {
            ended.countDown();
        }
    }

    private void forward(byte[] buffer, int count) {
        for (int k = 0; k < count; k++) {
            if (buffer[k] != '\n') {
                line.write(buffer[k]);
            }
            if (buffer[k] == '\n' || line.size() == MAX_BYTES) {
                endLine();
            }
        }
    }

    private void endLine() {
        listener.accept(line.toString(StandardCharsets.UTF_8));
        line.reset();
    }

    private synchronized void keep(byte[] buffer, int count) {
        kept.write(buffer, 0, count);
        if (kept.size() > 2 * MAX_BYTES) {
            byte[] all = kept.toByteArray();
            kept.reset();
            kept.write(all, 0, MAX_BYTES);
            kept.write(all, all.length - MAX_BYTES, MAX_BYTES);
        }
    }

    /** Returns the first and last lines once the stream has ended, or after the timeout if it stays open. */
    List<String> lines(Duration timeout) throws InterruptedException {
        ended.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return lines();
    }

    private synchronized List<String> lines() {
        byte[] all = kept.toByteArray();
        int partLength = Math.min(all.length, MAX_BYTES);
        List<String> first = splitLines(all, 0, partLength);
        boolean isShort = partLength == all.length && first.size() <= 2 * LINES_SHOWN;
        return isShort ? first : excerpt(first, splitLines(all, all.length - partLength, partLength));
    }

    /** The first and last lines or, for a Go or Rust panic, its message and the top of its stack trace. */
    private static List<String> excerpt(List<String> first, List<String> last) {
        for (List<String> text : List.of(last, first)) {
            for (int k = 0; k < text.size(); k++) {
                if (text.get(k).startsWith("panic: ") || text.get(k).contains(" panicked at ")) {
                    return text.subList(k, Math.min(text.size(), k + PANIC_LINES));
                }
            }
        }
        List<String> excerpt = new ArrayList<>(first.subList(0, Math.min(LINES_SHOWN, first.size())));
        excerpt.add("...");
        excerpt.addAll(last.subList(Math.max(0, last.size() - LINES_SHOWN), last.size()));
        return excerpt;
    }

    private static List<String> splitLines(byte[] text, int from, int length) {
        return new String(text, from, length, StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.isBlank())
                .map(line -> ShortText.of(line.stripTrailing(), 200))
                .toList();
    }
}
