package dev.checkedraft.lockstep.cluster;

import dev.checkedraft.core.SplitMix64;

/** A minimal state machine: its applied index and a rolling checksum of the applied commands. */
record ChecksumMachine(long index, long checksum) {
    static final ChecksumMachine EMPTY = new ChecksumMachine(0, 0);

    ChecksumMachine apply(long commandIndex, String command) {
        return new ChecksumMachine(commandIndex, SplitMix64.mix(checksum ^ commandIndex) + command.hashCode());
    }
}
