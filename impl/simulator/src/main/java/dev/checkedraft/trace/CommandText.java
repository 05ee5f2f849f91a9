package dev.checkedraft.trace;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.server.ServerInternals;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A sink that converts the binary commands in a server's events to text, and keeps each line within the reader's size limit. */
final class CommandText implements TraceSink {
    /** The text for an empty command, as in the core. A value in a trace must not be empty. */
    private static final String NO_BYTES = "\u0100";

    /** The maximum size of a list of entries. A line may have two such lists: one in the message and one in the log. */
    private static final int MAX_LIST_BYTES = TraceLimits.DEFAULT.lineBytes() / 2 - 16_384;

    private static final int BYTES_PER_ENTRY = 32;
    private static final int BYTES_PER_ESCAPE = 6;

    private final Function<byte[], String> text;
    private final TraceSink sink;

    CommandText(Function<byte[], String> text, TraceSink sink) {
        this.text = text;
        this.sink = sink;
    }

    /**
     * Returns a conversion that maps each byte of a command to one character, or uses a digest if the command exceeds
     * {@code bytes}.
     */
    static Function<byte[], String> upTo(int bytes) {
        return command -> {
            if (command.length > bytes) {
                // The ellipsis is outside ISO 8859-1, so a digest never equals the text of a short command.
                return command.length + " bytes, SHA-256 " + HexFormat.of().formatHex(sha256(command), 0, 16) + "…";
            }
            return command.length == 0 ? NO_BYTES : new String(command, StandardCharsets.ISO_8859_1);
        };
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    @Override
    public void accept(TraceEvent event) {
        String value = event.value();
        sink.accept(new TraceEvent(
                event.action(),
                event.node(),
                message(event.msg()),
                event.sent(),
                value != null && event.action() == TraceAction.PROPOSE ? textOf(value) : value,
                event.voters(),
                state(event.state()),
                event.unknown(),
                event.index()));
    }

    private String textOf(String value) {
        return text.apply(ServerInternals.command(value));
    }

    private @Nullable Map<String, Object> message(@Nullable Map<String, Object> msg) {
        List<Entry> entries =
                ReportedMessage.of(TraceMessage.APPEND_ENTRIES, msg).entries();
        if (msg == null || entries.isEmpty()) {
            return msg;
        }
        List<Entry> texts = texts(entries);
        return with(msg, "entries", texts != null ? texts : size(0, entries));
    }

    private Map<String, Object> state(Map<String, Object> state) {
        String field = StateField.LOG.label();
        if (!(state.get(field) instanceof LogChange log)) {
            return state;
        }
        List<Entry> texts = texts(log.entries());
        return with(
                state, field, texts != null ? new LogChange(log.from(), texts) : size(log.from() - 1, log.entries()));
    }

    private static LogSize size(long before, List<Entry> entries) {
        return new LogSize(before + entries.size(), entries.getLast().term());
    }

    /** The entries with their commands as text; null if they might not fit in a line. */
    private @Nullable List<Entry> texts(List<Entry> entries) {
        List<Entry> texts = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : entries) {
            Entry written = entry.isNoOp() ? entry : new Entry(entry.term(), textOf(entry.value()));
            bytes += mostBytes(written);
            if (bytes > MAX_LIST_BYTES) {
                return null;
            }
            texts.add(written);
        }
        return texts;
    }

    private static long mostBytes(Entry entry) {
        String content = entry.isNoOp() ? String.valueOf(entry.voters()) : entry.value();
        return BYTES_PER_ENTRY + (long) BYTES_PER_ESCAPE * content.length();
    }

    private static Map<String, Object> with(Map<String, Object> fields, String name, Object value) {
        Map<String, Object> changed = new LinkedHashMap<>(fields);
        changed.put(name, value);
        return changed;
    }
}
