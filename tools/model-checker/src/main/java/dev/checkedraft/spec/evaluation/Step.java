package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.TlaValue;
import java.util.Map;
import java.util.Set;

/**
 * One step of a spec's Next relation.
 *
 * @param witnesses the values of the variables that the action's enclosing {@code \E} quantifiers bind
 * @param changed the names of the state variables that the step changed
 */
public record Step(String action, Map<String, TlaValue> witnesses, Set<String> changed, State after) {}
