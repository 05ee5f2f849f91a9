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
 * Compresses a transcript by replacing native messages and records with short aliases. The tester only compares these
 * values and passes them back, so consistent aliases do not change a run.
 */
final class Abbreviations {
    /** Longer values are replaced. Every alias is longer than this, so it cannot collide with a kept value. */
    private static final int MAX_LENGTH = 24;

    /** The locations of native values in protocol lines. {@code []} matches any array element. */
    private static final Set<String> JSON_PATHS =
            Set.of(".did[].write", ".did[].send", ".did[].handles", ".message", ".arrived", ".lost", ".start.disk[]");

    private final Map<String, String> names = new HashMap<>();

    /** Replaces the long values in an input or answer. Invalid JSON is returned unchanged. */
    String abbreviate(String line) {
        StringBuilder shorter = new StringBuilder();
        int copied = 0;
        try (JsonParser json = PortJson.parser(line)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                JsonStreamContext context = json.getParsingContext();
                boolean beginsValue = token.isScalarValue() || token.isStructStart();
                if (beginsValue && JSON_PATHS.contains(path(token.isStructStart() ? context.getParent() : context))) {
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

    /** A value's alias: its prefix, which often shows its type, and a serial number. */
    private String name(String value) {
        if (value.length() <= MAX_LENGTH) {
            return value;
        }
        String prefix = value.substring(1, MAX_LENGTH).replaceAll("[^A-Za-z0-9_]", " ");
        String next = "\"" + prefix + "#" + (names.size() + 1) + "\"";
        return names.computeIfAbsent(value, first -> next);
    }
}
