package dev.checkedraft.cluster.server;

import dev.checkedraft.cluster.kv.CommandResult;
import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.host.RaftHost;
import dev.checkedraft.host.service.RaftException;
import dev.checkedraft.server.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Passes the HTTP API's requests to a host, and maps their outcomes to HTTP status codes. */
final class HostRequests {
    private final RaftHost host;
    private final boolean forwards;

    /**
     * Creates the bridge to a host.
     *
     * @param forwards whether a follower forwards writes and reads to the leader, instead of redirecting the client
     */
    HostRequests(RaftHost host, boolean forwards) {
        this.host = host;
        this.forwards = forwards;
    }

    CompletableFuture<CommandResult> write(KvWrite write) {
        return unlessRedirected(() -> {
            if (write.op() == KvWrite.Op.SESSION) {
                return host.openSession().thenApply(number -> CommandResult.of(200, Map.of("session", number)));
            }
            CompletableFuture<String> reply = write.session() == 0
                    ? host.write(write.encoded())
                    : host.write(write.session(), write.seq(), write.encoded());
            return reply.thenApply(CommandResult::ofReply);
        });
    }

    CompletableFuture<CommandResult> read(String key) {
        return unlessRedirected(() -> host.read(key).thenApply(CommandResult::ofReply));
    }

    private CompletableFuture<CommandResult> unlessRedirected(Supplier<CompletableFuture<CommandResult>> request) {
        Status status = host.status().server();
        if (!forwards && status.role() != Status.Role.LEADER) {
            return CompletableFuture.completedFuture(CommandResult.notLeader(status.leader()));
        }
        return orFailure(request.get(), CommandResult::unknown);
    }

    CompletableFuture<CommandResult> changeVoters(List<String> add, List<String> remove) {
        return orFailure(
                host.changeVoters(add, remove)
                        .thenApply(voters -> CommandResult.of(200, Map.of("voters", List.copyOf(voters)))),
                why -> CommandResult.error(504, why));
    }

    CompletableFuture<CommandResult> transferLeadership(String successor) {
        return orFailure(
                host.transferLeadership(successor).thenApply(leader -> CommandResult.of(200, Map.of("leader", leader))),
                why -> CommandResult.error(503, why));
    }

    /**
     * Maps a failed request to an error response.
     *
     * @param unknown creates the response for an unknown outcome, given the error message
     */
    private static CompletableFuture<CommandResult> orFailure(
            CompletableFuture<CommandResult> done, Function<String, CommandResult> unknown) {
        return done.exceptionally(thrown -> {
            if (!(thrown.getCause() instanceof RaftException e)) {
                return CommandResult.error(500, "internal error: " + thrown);
            }
            String why = String.valueOf(e.getMessage());
            return switch (e.reason()) {
                case UNKNOWN -> unknown.apply(why);
                case NOT_LEADER -> CommandResult.notLeader(e.leader());
                case INVALID -> CommandResult.error(400, why);
                case CONFLICT -> CommandResult.error(409, why);
                case NO_SESSION -> CommandResult.error(410, why + ": open one with {\"op\":\"session\"}");
                case FULL ->
                    CommandResult.error(
                            507, "no memory for more values: delete keys, or restart all nodes with more memory");
                case BUSY, DIVERGED, STOPPED -> CommandResult.error(503, why);
            };
        });
    }
}
