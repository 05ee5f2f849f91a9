package dev.checkedraft.spec.proof.code;

/** Thrown for Java that the executor does not understand exactly. Nothing is proved of such a program. */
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
        super(what + " is not supported: " + instead);
        isLocated = false;
    }

    /** Creates a refusal from a whole message, which says where the problem is. */
    Refusal(String message) {
        super(message);
        isLocated = true;
    }

    /** The same refusal with its place, such as {@code Raft.java:120}; unchanged if it has one. */
    Refusal at(String place) {
        return isLocated ? this : new Refusal(place + ": " + getMessage());
    }
}
