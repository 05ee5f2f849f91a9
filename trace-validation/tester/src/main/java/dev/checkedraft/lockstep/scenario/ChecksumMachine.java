package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.core.SplitMix64;

/** A state machine: the index that it has reached, and a checksum of the commands that it has applied. */
record ChecksumMachine(long index, long checksum) {
    static final ChecksumMachine EMPTY = new ChecksumMachine(0, 0);

    ChecksumMachine applied(long at, String command) {
        return new ChecksumMachine(at, SplitMix64.mix(checksum ^ at) + command.hashCode());
    }
}
