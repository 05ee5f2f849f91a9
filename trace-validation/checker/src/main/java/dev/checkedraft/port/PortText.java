package dev.checkedraft.port;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.text.EntryText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Formats values for people to read, briefly and in the paper's terms. */
public final class PortText {
    private PortText() {}

    /** The contents of a message, such as {@code (term 2, voteGranted true)}. */
    public static String fields(Map<String, Object> message) {
        return message.entrySet().stream()
                .filter(field -> !List.of("type", "from", "to").contains(field.getKey()))
                .map(field -> field.getKey() + " " + value(field.getValue()))
                .collect(Collectors.joining(", ", "(", ")"));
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
