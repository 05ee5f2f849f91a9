package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.core.SplitMix64;

/** A state machine: the index that it has reached, and a checksum of the commands that it has applied. */
record Machine(long index, long checksum) {
    static final Machine EMPTY = new Machine(0, 0);

    Machine applied(long at, String command) {
        return new Machine(at, SplitMix64.mix(checksum ^ at) + command.hashCode());
    }
}
