package dev.checkedraft.explain;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.text.EntryText;
import dev.checkedraft.text.PrintableText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/** Formats values from traces and from TLC on one line, for messages. */
final class ValueText {
    private static final int MAX_ELEMENTS = 3;

    private ValueText() {}

    /** Formats a value of a {@code TraceEvent}, with long lists shortened. */
    static String of(@Nullable Object value) {
        return text(value, false);
    }

    /** Formats a value of a {@code TraceEvent} in full, for comparison with another. */
    static String whole(@Nullable Object value) {
        return text(value, true);
    }

    private static String text(@Nullable Object value, boolean whole) {
        return switch (value) {
            case Optional<?> optional -> optional.isPresent() ? text(optional.get(), whole) : "null";
            case LogChange change -> text(change.entries(), whole) + " from index " + change.from();
            case Entry entry -> whole ? EntryText.whole(entry) : EntryText.of(entry);
            case Map<?, ?> map -> {
                List<String> fields = new ArrayList<>();
                map.forEach((key, field) -> fields.add(key + " " + text(field, whole)));
                yield String.join(", ", fields);
            }
            case Collection<?> list -> {
                List<String> shown = new ArrayList<>();
                for (Object element : list) {
                    if (!whole && shown.size() == MAX_ELEMENTS && list.size() > MAX_ELEMENTS + 1) {
                        shown.add("and " + (list.size() - MAX_ELEMENTS) + " more");
                        break;
                    }
                    shown.add(text(element, whole));
                }
                yield "[" + String.join(", ", shown) + "]";
            }
            case null, default -> PrintableText.of(String.valueOf(value));
        };
    }

    /** Formats a value of TLC. */
    static String of(Value value) {
        return switch (value) {
            case StringValue string -> string.val.length() == 0 ? "null" : PrintableText.of(string.val.toString());
            case BoolValue flag -> flag.val ? "true" : "false";
            case SetEnumValue set -> {
                set.normalize();
                yield Stream.of(set.elems.toArray())
                        .map(ValueText::of)
                        .sorted()
                        .collect(Collectors.joining(", ", "[", "]"));
            }
            case RecordValue record -> {
                Map<String, String> fields = new TreeMap<>();
                for (int k = 0; k < record.names.length; k++) {
                    fields.put(record.names[k].toString(), record.names[k] + " " + of(record.values[k]));
                }
                yield String.join(", ", fields.values());
            }
            default -> value.toString();
        };
    }
}
