package dev.checkedraft.lockstep.cluster;

import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * An in-flight packet with its routing information.
 *
 * @param packet the bytes in hex
 * @param kind its {@code Packet.type}
 * @param incarnation the sender's incarnation number
 * @param snapshot the attached snapshot data; null if there is none
 */
record PacketEnvelope(
        String packet,
        String kind,
        Host from,
        int incarnation,
        String to,
        @Nullable ChecksumMachine snapshot) {}
