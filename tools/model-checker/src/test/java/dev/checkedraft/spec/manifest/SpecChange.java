package dev.checkedraft.spec.manifest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the models and mutants whose result can differ between two versions of the spec. A result depends on the entry
 * in the manifest, on its configuration files, and on its modules with all that they extend or instantiate. It does not
 * depend on comments or descriptions.
 */
public final class SpecChange {
    private static final List<String> DESCRIPTIONS = List.of("about", "reason", "title");

    private static final Pattern IMPORT = Pattern.compile("\\b(?:EXTENDS|INSTANCE)\\s+(\\w+(?:\\s*,\\s*\\w+)*)");

    /** A string, which may contain the marks of comments, or one of these marks. */
    private static final Pattern TOKEN = Pattern.compile("\"(?:[^\"\\\\\n]|\\\\.)*\"|\\(\\*|\\*\\)|\\\\\\*");

    private final SpecFiles spec;
    private final Map<String, Optional<String>> texts = new HashMap<>();
    private final Map<String, List<MatchResult>> importsOf = new HashMap<>();

    private SpecChange(SpecFiles spec) {
        this.spec = spec;
    }

    /** The names of the models, comparisons and mutants of {@code after} that are new, or depend on something changed. */
    public static Set<String> affected(SpecFiles before, SpecFiles after) throws IOException {
        Set<Check> checks = new SpecChange(after).checks();
        checks.removeAll(new SpecChange(before).checks());
        Set<String> names = new HashSet<>();
        checks.forEach(check -> names.add(check.name()));
        return names;
    }

    /** An entry of a manifest, and the texts of the files that TLC reads for it. */
    private record Check(String name, JsonNode entry, Map<String, String> files) {}

    private Set<Check> checks() throws IOException {
        Set<Check> checks = new HashSet<>();
        addChecks(spec.root().resolve("models/models.json"), "name", checks);
        for (Path manifest : Mutants.manifests(spec)) {
            addChecks(manifest, "id", checks);
        }
        return checks;
    }

    private void addChecks(Path manifest, String nameKey, Set<Check> checks) throws IOException {
        for (JsonNode entries : new ObjectMapper().readTree(manifest.toFile())) {
            for (JsonNode entry : entries) {
                Map<String, String> files = new TreeMap<>();
                for (String config : entry.findValuesAsString("config")) {
                    add(config, files);
                }
                for (String module : entry.findValuesAsString("module")) {
                    add(module + ".tla", files);
                }
                checks.add(new Check(entry.get(nameKey).asString(), ((ObjectNode) entry).remove(DESCRIPTIONS), files));
            }
        }
    }

    /** Adds a file and the modules that it imports, except the standard modules. */
    private void add(String name, Map<String, String> files) throws IOException {
        Optional<String> text = text(name);
        if (text.isEmpty() || files.put(name, text.get()) != null) {
            return;
        }
        List<MatchResult> found = importsOf.computeIfAbsent(
                name, file -> IMPORT.matcher(text.get()).results().toList());
        for (MatchResult imports : found) {
            for (String module : imports.group(1).split("\\s*,\\s*", -1)) {
                add(module + ".tla", files);
            }
        }
    }

    private Optional<String> text(String name) throws IOException {
        if (!texts.containsKey(name)) {
            try {
                texts.put(name, Optional.of(withoutComments(Files.readString(spec.find(name)))));
            } catch (NoSuchFileException e) {
                texts.put(name, Optional.empty());
            }
        }
        return texts.get(name);
    }

    /** Removes comments and empty lines. Everything else keeps its column, because indentation has a meaning in TLA+. */
    private static String withoutComments(String text) {
        StringBuilder code = new StringBuilder();
        int depth = 0;
        for (String line : text.lines().toList()) {
            StringBuilder kept = new StringBuilder();
            Matcher tokens = TOKEN.matcher(line);
            int end = line.length();
            while (tokens.find()) {
                keep(line, tokens.start(), depth == 0, kept);
                if (tokens.group().equals("\\*") && depth == 0) {
                    end = tokens.start();
                    break;
                }
                depth += tokens.group().equals("(*") ? 1 : 0;
                keep(line, tokens.end(), depth == 0, kept);
                depth -= tokens.group().equals("*)") && depth > 0 ? 1 : 0;
            }
            keep(line, end, depth == 0, kept);
            if (!kept.toString().isBlank()) {
                code.append(kept.toString().stripTrailing()).append('\n');
            }
        }
        return code.toString();
    }

    /** Extends {@code kept} up to a column: with the line's characters if they are code, otherwise with spaces. */
    private static void keep(String line, int column, boolean isCode, StringBuilder kept) {
        kept.append(isCode ? line.substring(kept.length(), column) : " ".repeat(column - kept.length()));
    }
}
