package dev.checkedraft.explain;

import java.util.Map;

/**
 * A condition of an action of the spec that does not hold, so that the action cannot be taken.
 *
 * @param text the condition as written in the spec, on one line
 * @param location its location, such as {@code Raft.tla:132:10}
 * @param values the values of the variables and parameters in the condition, by their text in the spec
 */
public record FalseGuard(String text, String location, Map<String, String> values) {}
