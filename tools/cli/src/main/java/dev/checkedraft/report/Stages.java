package dev.checkedraft.report;

import java.util.List;

/** Announces the stages of a long command on standard error. Unlike a {@link ProgressLine}, they also appear in a log. */
public final class Stages {
    private final long start = System.nanoTime();

    /** Prints that a stage begins, with the time since the command started. */
    public void begin(String what) {
        System.err.println("raft:   " + what + " (" + (System.nanoTime() - start) / 1_000_000_000 + " s)");
    }

    /** The name of the stage that proves one of these modules, such as "proving Raft, module 1 of 15". */
    public static String proof(List<String> modules, String module) {
        return "proving " + module + ", module " + (modules.indexOf(module) + 1) + " of " + modules.size();
    }
}
