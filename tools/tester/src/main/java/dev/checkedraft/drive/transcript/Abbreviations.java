package dev.checkedraft.drive.transcript;

import dev.checkedraft.port.PortJson;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;

/**
 * Compresses a transcript by replacing an implementation's native messages and disk records with short aliases. The
 * tester only compares these values and passes them back, so consistent aliases do not change a run.
 */
final class Abbreviations {
    /** Longer values are replaced. Every alias is longer than this, so it cannot collide with a kept value. */
    private static final int MAX_LENGTH = 24;

    /** The locations of native values in protocol lines. {@code []} matches any array element. */
    private static final Set<String> JSON_PATHS =
            Set.of(".did[].write", ".did[].send", ".did[].handles", ".message", ".arrived", ".lost", ".start.disk[]");

    private final Map<String, String> aliases = new HashMap<>();

    /** Replaces the long values in an input or answer. Invalid JSON is returned unchanged. */
    String abbreviate(String line) {
        StringBuilder result = new StringBuilder();
        int copied = 0;
        try (JsonParser json = PortJson.parser(line)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                TokenStreamContext context = json.streamReadContext();
                boolean beginsValue = token.isScalarValue() || token.isStructStart();
                if (beginsValue && JSON_PATHS.contains(path(token.isStructStart() ? context.getParent() : context))) {
                    int from = (int) json.currentTokenLocation().getCharOffset();
                    json.skipChildren();
                    json.finishToken();
                    int to = (int) json.currentLocation().getCharOffset();
                    result.append(line, copied, from).append(alias(line.substring(from, to)));
                    copied = to;
                }
            }
        } catch (JacksonException e) {
            return line;
        }
        return result.append(line, copied, line.length()).toString();
    }

    private static String path(TokenStreamContext context) {
        if (context.inRoot()) {
            return "";
        }
        return path(context.getParent()) + (context.inArray() ? "[]" : "." + context.currentName());
    }

    /** A long value's alias: its prefix, which often shows its type, and a serial number. A short value is kept. */
    private String alias(String value) {
        if (value.length() <= MAX_LENGTH) {
            return value;
        }
        String prefix = value.substring(1, MAX_LENGTH).replaceAll("[^A-Za-z0-9_]", " ");
        String newAlias = "\"" + prefix + "#" + (aliases.size() + 1) + "\"";
        return aliases.computeIfAbsent(value, first -> newAlias);
    }
}
