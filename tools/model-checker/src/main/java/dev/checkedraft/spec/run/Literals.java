package dev.checkedraft.spec.run;

import dev.checkedraft.spec.result.TlaValue;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes values as TLA+ expressions for a generated module, which needs the standard modules Integers and TLC. A module
 * cannot contain a model value directly, so each becomes a constant that the TLC configuration assigns.
 */
public final class Literals {
    /** Matches a string, field name, Boolean, number or model value in a printed value. Group 1 is the model value. */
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

    /** The lines of the TLC configuration that assign a model value to each constant in {@link #declarations}. */
    public String assignments() {
        return modelValues.stream()
                .map(name -> "CONSTANT " + CONSTANT + name + " = " + name + "\n")
                .collect(Collectors.joining());
    }
}
