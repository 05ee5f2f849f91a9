package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.substitute.NotEvaluated;
import java.util.Set;

/** A {@link TlcValueSet} for callers outside the {@link Evaluator}'s class loader. {@link State#assume} creates it. */
public interface AssumedValues {
    /**
     * Adds a value of the trace, and returns whether it is new.
     *
     * @throws NotEvaluated if no set has all values so far and satisfies the assumptions
     */
    boolean add(TlaValue value);

    /**
     * Sets the state's constant Value to a set that has all values so far and satisfies the assumptions.
     *
     * @param unknown placeholders for values that the trace omits. They join the set, whatever the assumptions say
     */
    void assign(Set<TlaValue> unknown);
}
