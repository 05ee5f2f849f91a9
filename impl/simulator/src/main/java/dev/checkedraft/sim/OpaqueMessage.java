package dev.checkedraft.sim;

import dev.checkedraft.core.Message;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.schedule.Envelope;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A simulated packet whose content is not a core {@link Message}, with the equivalent spec message if it has one. */
final class OpaqueMessage extends Envelope<Object> {
    private final @Nullable Message inSpec;

    OpaqueMessage(Object message, int from, int to, MessageKind kind, long sentAt, @Nullable Message inSpec) {
        super(message, from, to, kind, sentAt);
        this.inSpec = inSpec;
    }

    /** The message of the spec that a packet stands for; null if there is none. */
    static @Nullable Message inSpec(Envelope<?> packet) {
        return packet instanceof OpaqueMessage opaque ? opaque.inSpec : (Message) packet.message();
    }
}
