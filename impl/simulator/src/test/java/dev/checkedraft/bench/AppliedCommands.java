package dev.checkedraft.bench;

import java.util.Arrays;

/**
 * A node's state machine, which counts the commands and checks that they arrive in the order in which the client sent
 * them.
 */
final class AppliedCommands {
    private final String node;
    private long applied = 0;

    AppliedCommands(String node) {
        this.node = node;
    }

    /** Applies the next command. */
    void apply(String command) {
        String expected = Commands.number(applied);
        if (!expected.equals(command)) {
            throw new IllegalStateException(
                    node + " applies " + command + " as command " + applied + ", expected " + expected);
        }
        applied++;
    }

    /** Applies the next command of a Raft that takes bytes. */
    void apply(byte[] command) {
        if (!Commands.hasNumber(command, applied)) {
            throw new IllegalStateException(node + " applies " + Arrays.toString(command) + " as command " + applied);
        }
        applied++;
    }

    /** How many commands were applied. */
    long applied() {
        return applied;
    }
}
