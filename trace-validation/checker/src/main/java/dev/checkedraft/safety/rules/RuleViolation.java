package dev.checkedraft.safety.rules;

/** Thrown by a {@link RuleMonitor} when a server breaks a rule. The message says who did what. */
public final class RuleViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Rule rule;

    RuleViolation(Rule rule, String message) {
        super(message, null, false, false);
        this.rule = rule;
    }

    public Rule rule() {
        return rule;
    }
}
