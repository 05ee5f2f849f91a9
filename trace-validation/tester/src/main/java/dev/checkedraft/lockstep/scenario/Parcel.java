package dev.checkedraft.lockstep.scenario;

import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A packet on its way.
 *
 * @param packet its bytes, as a word
 * @param kind its {@code Packet.type}
 * @param start which start of its sender has sent it
 * @param snapshot the data that travel with it; null if there are none
 */
record Parcel(
        String packet,
        String kind,
        Host from,
        int start,
        String to,
        @Nullable ChecksumMachine snapshot) {}
