package dev.checkedraft.sim;

import dev.checkedraft.core.Message;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.core.Ready;
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.Tracer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A server in a {@link Simulation}, from a start to the next crash. The simulator provides the network, the clock, the
 * disk and the crashes, and gives the server one input at a time. The server reports each effect to {@link Effects}
 * when it takes place, so that a crash can prevent all later ones.
 *
 * <p>A server starts no threads and reads no clock. The same inputs must have the same effects.
 *
 * <p>Messages and records of the disk can be objects of any type, which the simulator passes on unchanged. For traces
 * and checks, the server also describes them in terms of the spec.
 */
public interface Server {
    /**
     * Handles an input, and reports all its effects before returning.
     *
     * @param message the message that arrives, as its sender gave it to {@link Effects}; null if the input is no
     *     message
     */
    void handle(Input input, @Nullable Object message, Effects reporter);

    /**
     * Whether the server may drop this message before it reaches the core, as with a duplicate snapshot part or an incomplete
     * snapshot. The checks then do not assume that the message reset the election timer.
     */
    default boolean mayDrop(@Nullable Object message) {
        return false;
    }

    /** Whether the server accepts writes and reads as a follower, and forwards them to its leader. */
    default boolean forwards() {
        return false;
    }

    /** Whether the server started on an empty replacement disk, and has not yet recovered its state or received a leader's. */
    default boolean hasLostDisk() {
        return false;
    }

    /** Whether the server accepts this input now. Called only for inputs that its role allows. */
    boolean takes(Input input);

    /**
     * The server's current state in terms of the spec, also during {@link #handle}. The log is complete, from index 1
     * on: a server that has compacted it takes the missing entries from its state machine.
     */
    RaftState state();

    /** A wrapper, such as a packet, around a message that the checks understand. */
    interface Carrier {
        Object content();

        /** Describes the message for a run's checksum, without human-readable text, whose wording may change. */
        default String withoutProse() {
            return toString();
        }
    }

    /** The disk of a server, which survives its crashes. */
    interface Disk {
        /**
         * Makes a record durable, after all earlier ones. Not called if the server crashes first.
         *
         * @param record the record that the server gave to {@link Effects}
         * @param step the number of the decision
         */
        void write(Object record, long step);

        /** Starts the server from the records written. It is not running, or has crashed. */
        Server start(long step);

        /** Releases the resources of this disk at the end of a run. */
        default void close() {}
    }

    /** Receives the effects of an input, and applies them as long as the server has not crashed. */
    interface Effects {
        /** The number of the decision that caused the input. */
        long step();

        /**
         * Whether the server is still running. After a crash, it must not cause effects outside the simulator either.
         */
        boolean isRunning();

        /**
         * Reports a complete step: one atomic write, then the messages sent, then the entries applied.
         *
         * @param record the record for the disk
         * @param ready the same step in terms of the spec, with the messages to send
         */
        void stepped(Object record, Ready ready);

        /**
         * Reports a step of a server that persists several steps in one write. The server must report that write with
         * {@link #saved} before it sends anything more. The messages in {@code ready} are only traced; the server reports each
         * with {@link #sent}.
         */
        void decided(Ready ready);

        /** Reports the atomic write that persists all steps reported with {@link #decided} since the last write. */
        void saved(Object record);

        /**
         * Reports that the server sends a message, other than through {@link #stepped}.
         *
         * @param kind the kind by which schedules refer to the message
         * @param inSpec the equivalent message of the spec; null if there is none, as for a PreVote
         */
        void sent(Object message, String to, MessageKind kind, @Nullable Message inSpec);

        /**
         * Reports the answer to a client's read.
         *
         * @param asked the {@link #step} in which the read arrived
         * @param index the index of the last entry that the answer reflects
         */
        void answered(long asked, long index);

        /** Reports an event of a read for the trace, see {@link Tracer#read}. */
        void read(TraceAction action, String name);

        /** Reports a step-down within a term, as after a failed CheckQuorum. The spec models it as a restart. */
        void restarted();

        /** Reports that the server itself has decided to transfer leadership, without a request. */
        void transfers(String to);

        /** Counts a milestone that the reported steps do not show. */
        void reached(Milestone milestone);
    }
}
