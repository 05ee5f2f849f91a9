package dev.checkedraft.plantedbugs;

/** A check that may find a planted bug. */
enum Detector {
    /** The core's unit tests and those of the paper's claims. */
    TESTS("tests"),
    /** Random runs, with the safety properties checked at every step but without the spec. */
    PROPERTIES("properties"),
    /** Random runs, with their traces replayed against the spec but without the safety properties. */
    REPLAY("replay"),
    /** Every schedule within bounds, with every step checked against the spec. */
    EXPLORE("explore"),
    /**
     * Runs driven only by clock ticks, and runs after which all faults end. They check that elections and heartbeats
     * are on time, and that the cluster makes progress.
     */
    TICKS("ticks"),
    /** All checks that {@code raft verify} does with its runs. */
    VERIFY("verify"),
    /** The checks of {@code raft conform}, with the core as a port. */
    CONFORM("conform"),
    /** The test vectors for ports. */
    VECTORS("vectors"),
    /** The same bug in the spec, for the model checker. */
    SPEC("spec");

    private final String label;

    Detector(String label) {
        this.label = label;
    }

    /** Its name in tables. */
    String label() {
        return label;
    }
}
