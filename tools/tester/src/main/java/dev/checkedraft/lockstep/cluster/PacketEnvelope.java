package dev.checkedraft.lockstep.cluster;

import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * An in-flight packet with its routing information.
 *
 * @param packet the bytes in hex
 * @param kind the packet's {@code Packet.type}, such as "AppendEntries"
 * @param incarnation how many times the sender had started when it sent the packet
 * @param snapshot the attached snapshot data; null if there is none
 */
record PacketEnvelope(
        String packet,
        String kind,
        Host from,
        int incarnation,
        String to,
        @Nullable ChecksumMachine snapshot) {}
