package dev.checkedraft.host.table;

import dev.checkedraft.host.service.RaftException;
import dev.checkedraft.host.service.RaftException.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The outcome of a request.
 *
 * @param reason why the request failed; null if it succeeded
 * @param text the reply, or the error message
 * @param leader for {@code NOT_LEADER}, the node to ask instead; otherwise null
 */
public record Result(
        @Nullable Reason reason, String text, @Nullable String leader) {
    public static Result done(String reply) {
        return new Result(null, reply, null);
    }

    public static Result failed(Reason reason, String problem) {
        return new Result(reason, problem, null);
    }

    public static Result notLeader(@Nullable String leader) {
        String problem = leader == null ? "this node knows no leader, try again" : "ask the leader, " + leader;
        return new Result(Reason.NOT_LEADER, problem, leader);
    }

    /** Completes a client's future with the value of the reply, or with a {@link RaftException}. */
    public <T> void complete(CompletableFuture<T> future, Function<String, T> value) {
        if (reason == null) {
            future.complete(value.apply(text));
        } else {
            future.completeExceptionally(new RaftException(reason, text, leader));
        }
    }
}
