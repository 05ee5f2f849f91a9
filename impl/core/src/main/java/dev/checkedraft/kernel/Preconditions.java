package dev.checkedraft.kernel;

/** Checks the preconditions of the kernel's methods. */
final class Preconditions {
    private Preconditions() {}

    /** Stops the server unless the condition holds. A failure is a bug in the code that called the kernel. */
    static void require(boolean condition, String rule) {
        if (!condition) {
            throw new AssertionError("the safety kernel rejected a call: " + rule);
        }
    }
}
