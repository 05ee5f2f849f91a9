package dev.checkedraft.spec.substitute;

/** Thrown if a verdict depends on edited text that cannot be evaluated. Commands print the message, and exit with 3. */
public class NotEvaluated extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** @param reason one line that names the text, and says what to do */
    public NotEvaluated(String reason) {
        super(reason);
    }

    public NotEvaluated(String reason, Throwable cause) {
        super(reason, cause);
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
