package dev.checkedraft.safety;

import org.checkerframework.checker.nullness.qual.Nullable;

/** Thrown if a property does not hold after a step of a run. */
public final class SafetyViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Property property;
    private final long step;
    private final String what;

    public SafetyViolation(Property property, long step, String what, @Nullable Throwable cause) {
        super(property.label() + " is violated at step " + step + ": " + what, cause);
        this.property = property;
        this.step = step;
        this.what = what;
    }

    /** Creates a {@link Property#NO_EXCEPTION} violation, for an exception that the core's state or output caused. */
    public static SafetyViolation of(long step, Throwable failure) {
        String what = "the run cannot continue after this core step: " + failure;
        return new SafetyViolation(Property.NO_EXCEPTION, step, what, failure);
    }

    public Property property() {
        return property;
    }

    /** The number of the decision that caused the violation, starting at 1. */
    public long step() {
        return step;
    }

    /** The description of the violation. */
    public String what() {
        return what;
    }
}
