package dev.checkedraft.lockstep.protocol;

import dev.checkedraft.port.JsonFields;

/** Thrown for a line that the protocol does not allow, as opposed to one that a server refuses. */
public final class BadLineException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BadLineException(String expected, String found) {
        super("expected " + expected + ", found \"" + JsonFields.shorten(found) + "\"");
    }
}
