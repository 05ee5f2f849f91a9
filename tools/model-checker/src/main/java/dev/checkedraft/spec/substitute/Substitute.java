package dev.checkedraft.spec.substitute;

import java.util.List;
import java.util.Map;

/**
 * A Java copy, reduced model or finished proof that stands in for part of the spec while that part is unchanged. Each
 * is an entry of {@code substitutes.txt}, whose header describes the fields.
 */
record Substitute(
        String name,
        String description,
        List<String> replaces,
        List<String> evaluates,
        List<String> models,
        String check,
        List<String> valid,
        List<String> released) {

    static final String FILE = "substitutes.txt";

    private static final Map<String, Map<String, String>> ENTRIES = Sections.read(FILE);

    static List<Substitute> all() {
        return ENTRIES.keySet().stream().map(Substitute::named).toList();
    }

    static Substitute named(String name) {
        Map<String, String> fields = ENTRIES.get(name);
        if (fields == null) {
            throw new IllegalStateException(FILE + " has no entry " + name);
        }
        return new Substitute(
                name,
                fields.getOrDefault("description", name),
                Sections.words(fields, "replaces"),
                Sections.words(fields, "evaluates"),
                Sections.words(fields, "models"),
                fields.getOrDefault("check", ""),
                Sections.words(fields, "valid"),
                Sections.words(fields, "released"));
    }

    /** The module of a name such as {@code Raft!Next}. */
    static String module(String definition) {
        return definition.substring(0, definition.indexOf('!'));
    }

    /** Whether an item of {@link #replaces} names a file (a proof plan or TLC configuration), not a definition. */
    static boolean isFile(String item) {
        return !item.contains("!");
    }
}
