package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.spec.result.TlaValue;

/**
 * A string in a formula that stands for a server or for the value of an entry, as a trace shows them. To TLC, these are model
 * values, since it cannot compare a string with a configuration.
 */
public record Literal(Place place, String string, boolean isServer) {
    public static final TlaValue NIL = new TlaValue.Atom("Nil");
    public static final TlaValue NO_OP = new TlaValue.Atom("NoOp");

    /** The server with a name. */
    public static TlaValue server(String name) {
        boolean isPlain = name.matches("[\\w.:-]+") && !name.equals(NIL.toString());
        return isPlain ? new TlaValue.Atom(name) : quoted(name);
    }

    /** The value of an entry. A trace shows that of a no-op as the empty string. */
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
