package dev.checkedraft.safety.rules;

import java.util.List;

/** Thrown by a {@link RuleMonitor} when a server breaks a rule. The message says who did what. */
public final class RuleViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Rule rule;

    private final transient List<Promise> evidence;

    RuleViolation(Rule rule, String message, Promise... evidence) {
        super(message, null, false, false);
        this.rule = rule;
        this.evidence = List.of(evidence);
    }

    public Rule rule() {
        return rule;
    }

    /** The promises that show the violation, together with the one that the monitor was given last. */
    public List<Promise> evidence() {
        return evidence;
    }
}
