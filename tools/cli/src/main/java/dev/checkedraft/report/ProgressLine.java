package dev.checkedraft.report;

import java.util.Locale;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A line on standard error that is updated in place during long operations. It is shown only on a terminal, which the
 * launcher indicates by the system property {@code raft.terminal}. Thread-safe.
 */
public final class ProgressLine {
    private static final long MIN_NANOS = 200_000_000L;
    private static final long REPEAT_MILLIS = 250;

    private final boolean shown = Boolean.getBoolean("raft.terminal");
    private long last = Long.MIN_VALUE;
    private int width = 0;

    /** Updates the line for {@link #repeat}; null if nothing is repeated. */
    private @Nullable Timer timer;

    /** Shows this text at once, and updates it from another thread until {@link #clear}. */
    public synchronized void repeat(Supplier<String> text) {
        if (!shown) {
            return;
        }
        show("%s", text.get());
        Timer updates = new Timer("progress", true);
        timer = updates;
        TimerTask update = new TimerTask() {
            @Override
            public void run() {
                synchronized (ProgressLine.this) {
                    if (updates.equals(timer)) {
                        show("%s", text.get());
                    }
                }
            }
        };
        updates.schedule(update, REPEAT_MILLIS, REPEAT_MILLIS);
    }

    /** Updates the line, unless it was updated very recently. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation would be another dependency
    public synchronized void show(String format, Object... values) {
        if (!shown) {
            return;
        }
        long now = System.nanoTime();
        if (last != Long.MIN_VALUE && now - last < MIN_NANOS) {
            return;
        }
        last = now;
        String text = String.format(Locale.ROOT, format, values);
        System.err.print("\r" + text + " ".repeat(Math.max(0, width - text.length())));
        System.err.flush();
        width = text.length();
    }

    /** Removes the line, before results are printed. */
    public synchronized void clear() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        if (width > 0) {
            System.err.print("\r" + " ".repeat(width) + "\r");
            System.err.flush();
            width = 0;
        }
    }
}
