package dev.checkedraft.lockstep.protocol;

import dev.checkedraft.port.ShortText;

/** Thrown for a line that violates the lockstep protocol, as opposed to a valid call that the server rejects. */
public final class BadLineException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BadLineException(String expected, String found) {
        super("expected " + expected + ", found \"" + ShortText.of(found) + "\"");
    }
}
