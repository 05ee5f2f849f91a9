package dev.checkedraft.report.tlaexport;

import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Formats values as TLA+ expressions that any TLA+ parser accepts. */
final class TlaLiterals {
    private TlaLiterals() {}

    static String of(Value value) {
        return switch (value) {
            case StringValue string -> quoted(string.getVal().toString());
            case IntValue _, BoolValue _ -> value.toString();
            case TupleValue tuple -> "<<" + list(tuple.elems) + ">>";
            case SetEnumValue set -> "{" + list(set.elems.toArray()) + "}";
            // A record without fields is the function with an empty domain, and so is the empty sequence.
            case RecordValue record when record.names.length == 0 -> "<<>>";
            case RecordValue record ->
                IntStream.range(0, record.names.length)
                        .mapToObj(k -> record.names[k] + " |-> " + of(record.values[k]))
                        .collect(Collectors.joining(", ", "[", "]"));
            default -> throw new IllegalArgumentException("no expression for a " + value.getKindString());
        };
    }

    /**
     * Formats a string. Characters that TLA+ parsers reject become codes such as {@code \}{@code u00fc}. A backslash
     * before a u becomes a code, too, so that different strings stay different.
     */
    static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int k = 0; k < text.length(); k++) {
            char c = text.charAt(k);
            boolean hasCode = c < ' ' || c > '~' || (c == '\\' && text.startsWith("u", k + 1));
            if (hasCode) {
                quoted.append(String.format("\\\\u%04x", (int) c));
            } else {
                quoted.append(c == '"' || c == '\\' ? "\\" : "").append(c);
            }
        }
        return quoted.append('"').toString();
    }

    private static String list(Value[] elements) {
        return Arrays.stream(elements).map(TlaLiterals::of).collect(Collectors.joining(", "));
    }
}
