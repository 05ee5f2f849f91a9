package dev.checkedraft.spec.proof.code;

import java.util.Collection;
import java.util.List;

/**
 * Thrown for Java that the executor does not understand exactly. Nothing is proved of such a program. The message has a
 * line for each reason.
 */
public final class Refusal extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final boolean isLocated;

    /**
     * Creates a refusal whose place is not known yet.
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

    /** Runs code, and collects its reasons if it is refused. */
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

    /** The same refusal, with a remark on the fields of its statement, if it is about what is not described. */
    Refusal about(String remark) {
        String message = String.valueOf(getMessage());
        boolean applies = !isLocated && !remark.isEmpty() && message.contains("describe");
        return applies ? new Refusal(message + " (" + remark + ")", false) : this;
    }

    /** The same refusal with its place, such as {@code Raft.java:120}; unchanged if it has one. */
    Refusal at(String place) {
        return isLocated ? this : new Refusal(place + ": " + getMessage());
    }
}
