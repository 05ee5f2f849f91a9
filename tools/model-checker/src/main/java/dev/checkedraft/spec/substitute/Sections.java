package dev.checkedraft.spec.substitute;

import dev.checkedraft.spec.manifest.Resources;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads this package's resources: sections that start with {@code [name]} and have lines {@code key: value}. An indented
 * line continues the value. They are not JSON, because loading a JSON parser would slow down short validations.
 */
final class Sections {

    private Sections() {}

    /** The fields of each section. */
    static Map<String, Map<String, String>> read(String resource) {
        Map<String, Map<String, String>> sections = new LinkedHashMap<>();
        Map<String, String> fields = new HashMap<>();
        String key = "";
        for (String line : Resources.text(Sections.class, resource).lines().toList()) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            if (line.startsWith("[") && line.endsWith("]")) {
                fields = new HashMap<>();
                sections.put(line.substring(1, line.length() - 1), fields);
            } else if (line.startsWith(" ")) {
                fields.put(
                        key,
                        String.join(" ", fields.getOrDefault(key, ""), line.strip())
                                .strip());
            } else if (line.contains(":")) {
                key = line.substring(0, line.indexOf(':'));
                fields.put(key, line.substring(key.length() + 1).strip());
            } else {
                throw new IllegalStateException(resource + ": expected [name] or key: value, found " + line);
            }
        }
        return sections;
    }

    /** The words of a field; none if it is absent. */
    static List<String> words(Map<String, String> fields, String key) {
        String value = fields.getOrDefault(key, "");
        return value.isEmpty() ? List.of() : List.of(value.split(" "));
    }
}
