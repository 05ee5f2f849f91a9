package dev.checkedraft.spec.run;

import dev.checkedraft.spec.result.TlaValue;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes values as TLA+ expressions for a generated module, which needs the standard modules Integers and TLC. Only a
 * configuration can name a model value, so each gets a constant.
 */
public final class Literals {
    /** In a printed value: a string, a field name, a Boolean or a number, or else a model value, as group 1. */
    private static final Pattern TOKEN =
            Pattern.compile("\"(?:\\\\.|[^\"\\\\])*+\"|\\w+ \\|->|\\b(?:TRUE|FALSE|\\d+)\\b|(\\w+)");

    private static final String CONSTANT = "ModelValue_";

    private final Set<String> modelValues = new TreeSet<>();

    /** The expression for a value. */
    public String of(TlaValue value) {
        return TOKEN.matcher(value.toString()).replaceAll(token -> {
            String name = token.group(1);
            if (name == null) {
                return "$0";
            }
            modelValues.add(name);
            return CONSTANT + name;
        });
    }

    /** The lines of the module that declare the model values of all expressions so far. */
    public String declarations() {
        return modelValues.stream()
                .map(name -> "CONSTANT " + CONSTANT + name + "\n")
                .collect(Collectors.joining());
    }

    /** The lines of the configuration for those declarations. */
    public String assignments() {
        return modelValues.stream()
                .map(name -> "CONSTANT " + CONSTANT + name + " = " + name + "\n")
                .collect(Collectors.joining());
    }
}
