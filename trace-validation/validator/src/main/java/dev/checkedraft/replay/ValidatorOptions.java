package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.TraceSpec;

/**
 * The spec and the resource limits of a validation. Exceeding a limit gives {@link Verdict.Undecided}, never a wrong
 * verdict.
 *
 * @param frontier the maximum number of spec states that may explain the events so far
 * @param messages the maximum number of recent messages stored in full
 * @param bytes the maximum estimated memory. Logs and spec states may take three quarters of it. Messages get the rest; if
 *     it is too small for all, fewer are stored
 * @param strict whether only Raft.tla is allowed. Otherwise AnyRaft.tla may explain an event that Raft.tla does not
 * @param spec the spec to validate against
 */
public record ValidatorOptions(int frontier, int messages, long bytes, boolean strict, TraceSpec spec) {
    /** 10,000 states, 1,000,000 messages and half of the heap. */
    public static final ValidatorOptions DEFAULT = new ValidatorOptions(10_000, 1_000_000);

    public ValidatorOptions {
        if (frontier < 1 || messages < 1 || bytes < 1) {
            throw new IllegalArgumentException("expected positive limits, found a frontier of " + frontier + ", "
                    + messages + " messages and " + bytes + " bytes");
        }
    }

    /** Limits for a validation against the built-in spec. */
    public ValidatorOptions(int frontier, int messages, long bytes, boolean strict) {
        this(frontier, messages, bytes, strict, TraceSpec.BUILT_IN);
    }

    /** Limits for a validation against Raft.tla only. */
    public ValidatorOptions(int frontier, int messages, long bytes) {
        this(frontier, messages, bytes, true);
    }

    /** The same limits, with AnyRaft.tla for events that Raft.tla does not explain. */
    public ValidatorOptions anyRaft() {
        return new ValidatorOptions(frontier, messages, bytes, false, spec);
    }

    /** The same limits, with Raft.tla only. */
    public ValidatorOptions raftOnly() {
        return new ValidatorOptions(frontier, messages, bytes, true, spec);
    }

    /** Limits with half of the heap. */
    public ValidatorOptions(int frontier, int messages) {
        this(frontier, messages, Runtime.getRuntime().maxMemory() / 2);
    }

    /** The limits for each of several traces that are validated at the same time. */
    public ValidatorOptions sharedBy(int traces) {
        return new ValidatorOptions(frontier, messages, Math.max(1, bytes / traces), strict, spec);
    }

    /** The same limits for another spec. */
    public ValidatorOptions withSpec(TraceSpec other) {
        return new ValidatorOptions(frontier, messages, bytes, strict, other);
    }
}
