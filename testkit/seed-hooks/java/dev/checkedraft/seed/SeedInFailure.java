package dev.checkedraft.seed;

import java.util.Arrays;
import java.util.List;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Adds the seed and the shrunk sample to a failed property's error. jqwik reports them only on standard output, which
 * {@code mvn verify} redirects to a file.
 */
public final class SeedInFailure implements AroundPropertyHook {
    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
        PropertyExecutionResult result = property.execute();
        if (result.status() != PropertyExecutionResult.Status.FAILED || result.seed().isEmpty()) {
            return result;
        }
        Throwable cause = result.throwable().orElseGet(AssertionError::new);
        List<Object> sample = result.falsifiedParameters().orElse(List.of());
        boolean shrinks = context.attributes().shrinking().orElse(ShrinkingMode.BOUNDED) != ShrinkingMode.OFF;
        String label = shrinks ? ", shrunk to " : ", for ";
        String message = "with RAFT_SEED=" + result.seed().get()
                + (sample.isEmpty() ? "" : label + Arrays.deepToString(sample.toArray())) + ":\n" + cause;
        AssertionError error = new AssertionError(message, cause);
        error.setStackTrace(cause.getStackTrace());
        return result.mapToFailed(error);
    }

    /** Runs outside jqwik's own hooks, so that it also sees a failed coverage check. */
    @Override
    public int aroundPropertyProximity() {
        return -100;
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }
}
