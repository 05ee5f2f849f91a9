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

/** Formats values for people to read, briefly and in the paper's terms. */
public final class PortText {
    /** So much of a Raft's own message or record is shown. */
    private static final int MOST_CHARACTERS = 240;

    /** A longer string without spaces, within a Raft's own JSON, is taken for encoded bytes. */
    private static final int LONGEST_WORD = 40;

    private PortText() {}

    /** The type of a message. A snapshot is described as an AppendEntries, but is not called that. */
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

    /** An adapter's words on something that it also describes; empty if it has none. */
    public static String remark(String text) {
        return text.isEmpty() ? "" : " [" + JsonFields.shorten(text, MOST_CHARACTERS) + "]";
    }

    /**
     * A Raft's own message or record.
     *
     * @param own JSON as text, or an object of a Raft in Java
     * @param text the adapter's words for it; empty if it has none
     */
    public static String own(Object own, String text) {
        return JsonFields.shorten(text.isEmpty() ? readable(own) : text, MOST_CHARACTERS);
    }

    private static String readable(Object own) {
        String text = String.valueOf(own);
        if (text.equals(own.getClass().getName() + "@" + Integer.toHexString(own.hashCode()))) {
            return own.getClass().getSimpleName(); // the address differs between runs
        }
        try {
            Object json = own instanceof String ? PortJson.read(text) : text;
            return json instanceof String string ? string : plain(json);
        } catch (ProtocolException e) {
            return text;
        }
    }

    /** JSON without its quotes. */
    private static String plain(@Nullable Object json) {
        if (json instanceof Map<?, ?> object) {
            return object.entrySet().stream()
                    .map(field -> field.getKey() + " " + plain(field.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        } else if (json instanceof List<?> array) {
            return array.stream().map(PortText::plain).collect(Collectors.joining(", ", "[", "]"));
        } else if (json instanceof String string) {
            return string.isEmpty() ? "\"\"" : string.contains(" ") ? string : JsonFields.shorten(string, LONGEST_WORD);
        }
        return PortJson.write(json);
    }

    public static String value(@Nullable Object value) {
        if (value instanceof Entry entry) {
            return EntryText.of(entry);
        } else if (value instanceof List<?> list) {
            return list.stream().map(PortText::value).collect(Collectors.joining(", ", "[", "]"));
        } else if (value instanceof LogChange change) {
            return "from index " + change.from() + " " + value(change.entries());
        } else if (value instanceof Snapshot snapshot) {
            return "a snapshot up to index " + snapshot.index() + " of term " + snapshot.term() + " with the voters "
                    + snapshot.voters();
        } else if (value instanceof Optional<?> optional) {
            return optional.isPresent() ? value(optional.get()) : "nobody";
        } else if (value instanceof String string) {
            return JsonFields.shorten(string);
        }
        return JsonFields.shorten(PortJson.write(value));
    }
}
