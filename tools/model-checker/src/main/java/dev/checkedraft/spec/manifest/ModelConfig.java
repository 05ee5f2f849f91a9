package dev.checkedraft.spec.manifest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A TLC configuration file, as a list of tokens that can be queried and edited.
 *
 * @param name the file's name
 * @param words the tokens of the file, without comments
 */
public record ModelConfig(String name, List<String> words) {
    private static final Pattern COMMENT = Pattern.compile("\\(\\*.*?\\*\\)|\\\\\\*[^\\n]*", Pattern.DOTALL);
    /** One token of a configuration: {@code =}, {@code <-}, or a run of other non-blank characters and quoted strings. */
    private static final Pattern WORD = Pattern.compile("=|<-|(?:\"[^\"]*\"|(?!<-)[^\\s=])++");

    private static final Set<String> KEYWORDS = Set.of(
            "ACTION_CONSTRAINT",
            "ACTION_CONSTRAINTS",
            "ALIAS",
            "CHECK_DEADLOCK",
            "CONSTANT",
            "CONSTANTS",
            "CONSTRAINT",
            "CONSTRAINTS",
            "INIT",
            "INVARIANT",
            "INVARIANTS",
            "NEXT",
            "POSTCONDITION",
            "PROPERTIES",
            "PROPERTY",
            "SPECIFICATION",
            "SYMMETRY",
            "TYPE",
            "TYPE_CONSTRAINT",
            "VIEW");

    public ModelConfig {
        words = List.copyOf(words);
    }

    /**
     * Reads a model's configuration file, and makes the model's changes to it.
     *
     * @throws IOException if the file cannot be read, or the model removes something that it does not have
     */
    public static ModelConfig of(Model model, SpecFiles files) throws IOException {
        Path file = files.find(model.config());
        ModelConfig config = parse(String.valueOf(file.getFileName()), Files.readString(file));
        for (String change : model.with()) {
            ModelConfig changed = config.with(change);
            if (change.startsWith("no ") && changed.equals(config)) {
                throw new IOException("model " + model.name() + ": " + config.name + " has " + change + " to remove");
            }
            config = changed;
        }
        return config;
    }

    public static ModelConfig parse(String name, String text) {
        String plain = COMMENT.matcher(text).replaceAll(" ");
        return new ModelConfig(
                name, WORD.matcher(plain).results().map(MatchResult::group).toList());
    }

    /** The temporal formulas to check, in the file's order. */
    public List<String> properties() {
        return inSections("PROPERTY");
    }

    /** All invariants and properties, invariants first. */
    public List<String> allProperties() {
        List<String> all = new ArrayList<>(inSections("INVARIANT"));
        all.addAll(properties());
        return all;
    }

    /** The operator that this configuration substitutes for another with {@code <-}, in any module; null if none. */
    public @Nullable String replacement(String operator) {
        for (int k = 0; k + 2 < words.size(); k++) {
            if (words.get(k).equals(operator) && words.get(k + 1).equals("<-")) {
                String by = words.get(k + 2);
                return by.substring(by.indexOf(']') + 1);
            }
        }
        return null;
    }

    /** The sections that merge states or cut off behaviors, which can hide a liveness violation. */
    public List<String> reductions() {
        return Stream.of("SYMMETRY", "VIEW", "CONSTRAINT", "ACTION_CONSTRAINT")
                .filter(section -> !inSections(section).isEmpty())
                .toList();
    }

    /** Whether TLC reports deadlocks. */
    public boolean checksDeadlock() {
        return !inSections("CHECK_DEADLOCK").contains("FALSE");
    }

    /**
     * Whether the model has {@code Narrate = FALSE}, and can be rerun with TRUE to record each step in the variable
     * {@code event}. That needs a VIEW that hides the variable.
     */
    public boolean canNarrate() {
        return text().contains(" Narrate = FALSE") && words.contains("VIEW");
    }

    /**
     * Returns the same configuration with one constant or section replaced, added or removed.
     *
     * @param change a line of a configuration, such as {@code MaxTerm = 3} or {@code INVARIANTS TypeOK LogMatching};
     *     or {@code no} and a name, such as {@code no SYMMETRY}
     */
    public ModelConfig with(String change) {
        boolean removes = change.startsWith("no ");
        List<String> given = parse(name, removes ? change.substring("no ".length()) : change).words;
        String replaced = given.isEmpty() ? "" : singular(given.get(0));
        List<String> kept = new ArrayList<>();
        int at = -1;
        String current = "";
        for (int k = 0; k < words.size(); k++) {
            boolean isConstant = k + 1 < words.size() && words.get(k + 1).matches("=|<-");
            current = isConstant || KEYWORDS.contains(words.get(k)) ? singular(words.get(k)) : current;
            if (!current.equals(replaced)) {
                kept.add(words.get(k));
            } else if (at < 0) {
                at = kept.size();
            }
        }
        if (!removes) {
            if (at < 0 && !KEYWORDS.contains(replaced)) {
                kept.add("CONSTANT");
            }
            kept.addAll(at < 0 ? kept.size() : at, given);
        }
        return new ModelConfig(name, kept);
    }

    /** The configuration in TLC's format, one section per line. */
    public String text() {
        StringBuilder text = new StringBuilder();
        for (String word : words) {
            text.append(KEYWORDS.contains(word) ? "\n" : " ").append(word);
        }
        return text.append('\n').toString();
    }

    private List<String> inSections(String keyword) {
        List<String> found = new ArrayList<>();
        String section = "";
        for (String word : words) {
            if (KEYWORDS.contains(word)) {
                section = singular(word);
            } else if (section.equals(keyword)) {
                found.add(word);
            }
        }
        return found;
    }

    /** The singular form of a keyword, such as INVARIANT for INVARIANTS. Other words are unchanged. */
    private static String singular(String word) {
        String singular = word.replaceFirst("IES$", "Y").replaceFirst("S$", "");
        return KEYWORDS.contains(singular) ? singular : word;
    }
}
