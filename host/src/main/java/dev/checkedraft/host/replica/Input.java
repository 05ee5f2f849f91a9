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

    /** An operator's request to add and remove voters. The reply has the new voters, with commas between them. */
    record ChangeVoters(List<String> add, List<String> remove, Consumer<Result> reply) implements Input {}

    /** An operator's request to transfer leadership to a node or, if it is null, to any suitable one. */
    record TransferLeadership(@Nullable String to, Consumer<Result> reply) implements Input {}

    record Write(Proposal proposal, Consumer<Result> reply) implements Input {}

    record Read(String question, Consumer<Result> reply) implements Input {}

    /** A request that was made at this time of the node's clock. Without this, its timeout begins with its turn. */
    record Timed(Input request, long since) implements Input {}
}
