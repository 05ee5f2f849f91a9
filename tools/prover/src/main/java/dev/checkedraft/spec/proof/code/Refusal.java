package dev.checkedraft.spec.proof.code;

import java.util.Collection;
import java.util.List;

/**
 * Thrown when the core's sources or plan are rejected, usually for Java that the symbolic executor cannot model
 * exactly. Nothing is proved about such a program. The message has one line per reason.
 */
public final class Refusal extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final boolean isLocated;

    /**
     * Creates a refusal of an unsupported construct. {@link #at} adds the source position later.
     *
     * @param what the construct
     * @param instead what to write instead
     */
    Refusal(String what, String instead) {
        this(what + " is not supported: " + instead, false);
    }

    /** Creates a refusal from a whole message, which says where the problem is. */
    Refusal(String message) {
        this(message, true);
    }

    private Refusal(String message, boolean isLocated) {
        super(message);
        this.isLocated = isLocated;
    }

    /** Throws one refusal for these reasons, if there are any. */
    static void throwFor(Collection<String> reasons) {
        if (!reasons.isEmpty()) {
            throw new Refusal(String.join("\n", reasons));
        }
    }

    /** Runs code and, if it throws a refusal, adds that refusal's reasons to {@code reasons}. */
    static void collect(Collection<String> reasons, Runnable code) {
        try {
            code.run();
        } catch (Refusal e) {
            reasons.addAll(e.reasons());
        }
    }

    /** The reasons, each with its place. */
    public List<String> reasons() {
        return String.valueOf(getMessage()).lines().toList();
    }

    /**
     * Appends a remark about undescribed fields, if this refusal complains of something that RaftCode.tla does not
     * describe and has no source position yet. Otherwise returns this refusal.
     */
    Refusal about(String remark) {
        String message = String.valueOf(getMessage());
        boolean applies = !isLocated && !remark.isEmpty() && message.contains("describe");
        return applies ? new Refusal(message + " (" + remark + ")", false) : this;
    }

    /** Prefixes a source position, such as {@code Raft.java:120}, unless this refusal already has one. */
    Refusal at(String place) {
        return isLocated ? this : new Refusal(place + ": " + getMessage());
    }
}
