package dev.checkedraft.lockstep.scenario;

/** Thrown if a cluster gives a wrong answer or stalls, or if a server does what its caller must not have to expect. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Violation(String message) {
        super(message);
    }

    static void unless(boolean holds, String server, String wrong) {
        if (!holds) {
            throw new Violation(server + " " + wrong);
        }
    }
}
