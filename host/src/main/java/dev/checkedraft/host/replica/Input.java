package dev.checkedraft.host.replica;

import dev.checkedraft.host.message.Envelope;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.host.table.Result;
import java.util.List;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** An input of a node: a tick, a message from a peer, or a request. Each request is answered once. */
public sealed interface Input {
    /** The clock advanced by one tick. */
    record Tick() implements Input {}

    record Received(Envelope envelope) implements Input {}

    /** An operator's request to add and remove voters. The reply lists the new voters, separated by commas. */
    record ChangeVoters(List<String> add, List<String> remove, Consumer<Result> reply) implements Input {}

    /** An operator's request to transfer leadership to the node {@code to}, or to any suitable node if that is null. */
    record TransferLeadership(@Nullable String to, Consumer<Result> reply) implements Input {}

    record Write(Proposal proposal, Consumer<Result> reply) implements Input {}

    record Read(String question, Consumer<Result> reply) implements Input {}

    /**
     * A request with the time at which it was submitted, on the node's clock. A request without this wrapper starts its
     * timeout only in the turn that handles it.
     */
    record Timed(Input request, long since) implements Input {}
}
