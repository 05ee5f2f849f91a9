package dev.checkedraft.safety.rules;

import java.util.List;

/**
 * A broken rule.
 *
 * @param text says who did what
 * @param evidence the promises that show it, together with the one that the monitor was given last
 */
public record RuleViolation(Rule rule, String text, List<Promise> evidence) {}
