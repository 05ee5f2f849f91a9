package dev.checkedraft.spec.proof.lean.core;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.checkedraft.spec.proof.lean.core.Translation.Definition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The translated methods that an edit changes, and their callers. Declaring them again under new names lets a test check
 * a few Lean files against the edit in seconds, whereas a new {@code Printed/Core.lean} would recompile everything.
 */
final class EditedMethods {
    private static final Pattern WORD = Pattern.compile("\\w+");

    private final Set<String> names = new HashSet<>();

    EditedMethods(Translation original, Translation edited) {
        Set<Definition> unchanged = Set.copyOf(original.definitions().values());
        for (Definition method : edited.definitions().values()) {
            if (!unchanged.contains(method) || !rename(method.text()).equals(method.text())) {
                names.add(method.name());
            }
        }
        assertFalse(names.isEmpty(), "the edit changes no translated method");
    }

    /** One Lean file with these methods as {@code java} defines them, followed by the sources, which then use them. */
    String leanFile(List<String> imports, Translation java, List<String> sources) {
        StringBuilder text = new StringBuilder("\nset_option linter.all false\nnamespace Java\n");
        for (Definition method : java.definitions().values()) {
            if (names.contains(method.name())) {
                text.append("\ndef ").append(method.name()).append(method.text());
            }
        }
        for (String source : sources) {
            text.append("\nsection\n")
                    .append(source.replaceAll("(?m)^(import .*|namespace Java\\b.*)\n", ""))
                    .append("\nend\n");
        }
        return String.join("\n", imports) + rename(text.toString());
    }

    private String rename(String text) {
        return WORD.matcher(text).replaceAll(word -> names.contains(word.group()) ? "$0_edited" : "$0");
    }
}
