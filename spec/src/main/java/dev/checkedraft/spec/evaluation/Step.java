package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.TlaValue;
import java.util.Map;
import java.util.Set;

/** A step of Next: its action, the values of the names that its disjunct binds, the changed variables, and the new state. */
public record Step(String action, Map<String, TlaValue> witnesses, Set<String> changed, State after) {}
