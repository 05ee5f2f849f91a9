package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.spec.result.TlaValue;
import java.util.regex.Pattern;

/**
 * A string literal in a formula that names a server or an entry's value, as a trace writes it. TLC gets it as a model
 * value, because TLC cannot compare a string with a configuration.
 */
public record Literal(Place place, String string, boolean isServer) {
    public static final TlaValue NIL = new TlaValue.Atom("Nil");
    public static final TlaValue NO_OP = new TlaValue.Atom("NoOp");
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\w.:-]+");

    /** The model value for the server with this name. */
    public static TlaValue server(String name) {
        boolean isPlain = PLAIN_NAME.matcher(name).matches() && !name.equals(NIL.toString());
        return isPlain ? new TlaValue.Atom(name) : quoted(name);
    }

    /** The model value for an entry's value. A trace writes a no-op as the empty string. */
    public static TlaValue value(String value) {
        return value.isEmpty() ? NO_OP : quoted(value);
    }

    private static TlaValue quoted(String string) {
        return new TlaValue.Atom(new TlaValue.Str(string).toString());
    }

    TlaValue meaning() {
        return isServer ? server(string) : value(string);
    }
}
