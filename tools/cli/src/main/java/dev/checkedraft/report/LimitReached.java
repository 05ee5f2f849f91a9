package dev.checkedraft.report;

/**
 * Thrown if a limit of this program is reached before there is a verdict. The message names the limit and a remedy.
 */
public final class LimitReached extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LimitReached(String message) {
        super(message);
    }
}
