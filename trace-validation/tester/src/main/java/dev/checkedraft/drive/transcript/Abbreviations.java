package dev.checkedraft.drive.transcript;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import dev.checkedraft.port.PortJson;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Replaces a Raft's own messages and records by short names, in the lines of protocol 3. The tester only hands these
 * values back and compares them, so a run is the same with any names that are equal for equal values. They would be
 * most of a transcript.
 */
final class Abbreviations {
    /** Longer values are replaced. Every name is longer than this, so that it differs from all values that stay. */
    private static final int LONGEST = 24;

    /** Where the lines have such values. {@code []} stands for any element of an array. */
    private static final Set<String> PLACES =
            Set.of(".did[].write", ".did[].send", ".did[].handles", ".message", ".arrived", ".lost", ".start.disk[]");

    private final Map<String, String> names = new HashMap<>();

    /** Returns an input or an answer with names for its long values. A line that is not JSON stays as it is. */
    String shorten(String line) {
        StringBuilder shorter = new StringBuilder();
        int copied = 0;
        try (JsonParser json = PortJson.parser(line)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                JsonStreamContext context = json.getParsingContext();
                boolean beginsValue = token.isScalarValue() || token.isStructStart();
                if (beginsValue && PLACES.contains(path(token.isStructStart() ? context.getParent() : context))) {
                    int from = (int) json.currentTokenLocation().getCharOffset();
                    json.skipChildren();
                    json.finishToken();
                    int to = (int) json.currentLocation().getCharOffset();
                    shorter.append(line, copied, from).append(name(line.substring(from, to)));
                    copied = to;
                }
            }
        } catch (IOException e) {
            return line;
        }
        return shorter.append(line, copied, line.length()).toString();
    }

    private static String path(JsonStreamContext context) {
        if (context.inRoot()) {
            return "";
        }
        return path(context.getParent()) + (context.inArray() ? "[]" : "." + context.getCurrentName());
    }

    /** A JSON string with the beginning of the value, which often shows its type, and a number. */
    private String name(String value) {
        if (value.length() <= LONGEST) {
            return value;
        }
        String beginning = value.substring(1, LONGEST).replaceAll("[^A-Za-z0-9_]", " ");
        String next = "\"" + beginning + "#" + (names.size() + 1) + "\"";
        return names.computeIfAbsent(value, first -> next);
    }
}
