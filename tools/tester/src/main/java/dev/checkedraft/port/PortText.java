package dev.checkedraft.port;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.text.EntryText;
import dev.checkedraft.trace.LogSize;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Formats messages, entries and other protocol values for reports. */
public final class PortText {
    /** An implementation's native message or record is truncated to this length. */
    private static final int MAX_CHARACTERS = 240;

    /** In native JSON, a longer string without spaces is assumed to be encoded bytes, and is truncated. */
    private static final int MAX_TOKEN_LENGTH = 40;

    private PortText() {}

    /** The message type for display. A snapshot is traced as an AppendEntries, but is shown as a snapshot. */
    public static String type(Map<String, Object> message) {
        return message.get("entries") instanceof LogSize ? "a snapshot" : String.valueOf(message.get("type"));
    }

    /** The contents of a message, such as {@code (term 2, voteGranted true)}. */
    public static String fields(Map<String, Object> message) {
        if (message.get("entries") instanceof LogSize snapshot) {
            return "(term " + message.get("term") + ", up to index " + snapshot.length() + " of term "
                    + snapshot.lastTerm() + ")";
        }
        return message.entrySet().stream()
                .filter(field -> !List.of("type", "from", "to").contains(field.getKey()))
                .map(field -> field.getKey() + " " + value(field.getValue()))
                .collect(Collectors.joining(", ", "(", ")"));
    }

    /** The text that an adapter supplied for reports, in brackets; empty if it supplied none. */
    public static String remark(String text) {
        return text.isEmpty() ? "" : " [" + ShortText.of(text, MAX_CHARACTERS) + "]";
    }

    /**
     * Formats an implementation's native message or record.
     *
     * @param value JSON text, or an object from a Java adapter
     * @param text the adapter's display text, which takes precedence; may be empty
     */
    public static String nativeText(Object value, String text) {
        return ShortText.of(text.isEmpty() ? readable(value) : text, MAX_CHARACTERS);
    }

    private static String readable(Object value) {
        String text = String.valueOf(value);
        if (text.equals(value.getClass().getName() + "@" + Integer.toHexString(value.hashCode()))) {
            return value.getClass().getSimpleName(); // the address differs between runs
        }
        try {
            Object json = value instanceof String ? PortJson.read(text) : text;
            return json instanceof String string ? string : withoutQuotes(json);
        } catch (ProtocolException e) {
            return text;
        }
    }

    private static String withoutQuotes(@Nullable Object json) {
        return switch (json) {
            case Map<?, ?> object ->
                object.entrySet().stream()
                        .map(field -> field.getKey() + " " + withoutQuotes(field.getValue()))
                        .collect(Collectors.joining(", ", "{", "}"));
            case List<?> array ->
                array.stream().map(PortText::withoutQuotes).collect(Collectors.joining(", ", "[", "]"));
            case String string -> {
                String shown = string.contains(" ") ? string : ShortText.of(string, MAX_TOKEN_LENGTH);
                yield string.isEmpty() ? "\"\"" : shown;
            }
            case null, default -> PortJson.write(json);
        };
    }

    public static String value(@Nullable Object value) {
        return switch (value) {
            case Entry entry -> EntryText.of(entry);
            case List<?> list -> list.stream().map(PortText::value).collect(Collectors.joining(", ", "[", "]"));
            case LogChange change -> "from index " + change.from() + " " + value(change.entries());
            case Snapshot snapshot ->
                "a snapshot up to index " + snapshot.index() + " of term " + snapshot.term() + " with the voters "
                        + snapshot.voters();
            case Optional<?> optional -> optional.isPresent() ? value(optional.get()) : "nobody";
            case String string -> ShortText.of(string);
            case null, default -> ShortText.of(PortJson.write(value));
        };
    }
}
