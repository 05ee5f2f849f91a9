package dev.checkedraft.lockstep.cluster;

/** Thrown if a simulated cluster gives a wrong answer or stalls, or if a server breaks its API contract. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Violation(String message) {
        super(message);
    }

    static void unless(boolean condition, String subject, String problem) {
        if (!condition) {
            throw new Violation(subject + " " + problem);
        }
    }
}
