package dev.checkedraft.host.replica;

import dev.checkedraft.core.Voters;
import dev.checkedraft.host.message.PeerMessage.StateDigest;
import dev.checkedraft.host.message.Transport;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.host.table.Result;
import dev.checkedraft.server.Answer;
import dev.checkedraft.server.Answer.Outcome;
import dev.checkedraft.server.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Transfers leadership to a node that can serve requests at once. The server knows only what a follower has replicated,
 * but a new leader answers nothing until it has also applied its log. So the server's transfer, which pauses writes,
 * begins only when the successor's state machine has caught up. A node that is elected with a long backlog passes
 * leadership on in the same way.
 */
final class LeadershipTransfers {
    static final Result SHUTTING_DOWN =
            Result.failed(Reason.BUSY, "the leader is shutting down: try again on its successor");

    /**
     * How long to wait for a successor to catch up. It is clock time, like the wait in {@code RaftHost.close}, because
     * ticks get longer under load.
     */
    private static final long TIMEOUT_NANOS = NodeSettings.SUCCESSOR_TIMEOUT * NodeSettings.TICK.toNanos();

    private enum Cause {
        OPERATOR,
        SHUTDOWN,
        OWN_BACKLOG
    }

    /** A transfer that waits for one of its candidates to catch up. */
    private record Pending(
            Cause cause, List<String> candidates, long term, long sinceTick, long sinceNanos, Consumer<Result> reply) {}

    private final List<String> nodes;
    private final ReplicatedState state;
    private final ServerDriver driver;
    private final Answers answers;
    private final Reachability reachability;
    private final ApplyProbes probes;
    private final boolean probesSuccessors;

    /** The callbacks of the {@code close} calls that are waiting for the same transfer. */
    private final List<Consumer<Result>> closers = new ArrayList<>();

    private @Nullable Pending pending = null;
    private long tick = 0;
    private long backlogTicks = 0;

    LeadershipTransfers(
            NodeSettings settings,
            ReplicatedState state,
            ServerDriver driver,
            Answers answers,
            Reachability reachability,
            Transport transport,
            boolean probesSuccessors) {
        this.state = state;
        this.driver = driver;
        this.answers = answers;
        this.reachability = reachability;
        this.probesSuccessors = probesSuccessors;
        nodes = settings.nodes();
        probes = new ApplyProbes(settings, transport);
    }

    void ask(Input.TransferLeadership request, long now) {
        Status status = driver.server().status();
        String to = request.to();
        if (status.role() != Status.Role.LEADER) {
            request.reply().accept(Result.notLeader(status.leader()));
            return;
        } else if (to != null && !to.equals(status.id()) && !(nodes.contains(to) && isVoter(to, status))) {
            request.reply().accept(noVoter(to, status));
            return;
        }
        if (to == null) {
            closers.add(request.reply());
            if (closers.size() == 1) {
                begin(null, status, now, this::answerClosers);
            }
        } else if (isShuttingDown()) {
            request.reply().accept(SHUTTING_DOWN);
        } else {
            begin(to, status, now, request.reply());
        }
    }

    /**
     * Whether {@code close} is waiting for a transfer. Operator requests are then refused, since they would cancel it.
     */
    boolean isShuttingDown() {
        return !closers.isEmpty();
    }

    private void answerClosers(Result result) {
        closers.forEach(reply -> reply.accept(result));
        closers.clear();
    }

    private void begin(@Nullable String to, Status status, long now, Consumer<Result> reply) {
        end(Result.failed(Reason.BUSY, "a later leadership transfer has replaced this one"));
        List<String> candidates = to == null ? otherVoters(status) : List.of(to);
        if (!probesSuccessors || candidates.isEmpty() || candidates.contains(status.id())) {
            transfer(best(candidates, status), status, reply);
        } else {
            Cause cause = to == null ? Cause.SHUTDOWN : Cause.OPERATOR;
            pending = new Pending(cause, candidates, status.term(), tick, now, reply);
            // Probe only up to the last command. Later entries take no time to apply, and followers may not learn of
            // their commit until the next heartbeat.
            probes.send(candidates, Math.min(requiredIndex(status), driver.log().endOfCommands()), tick);
        }
    }

    void tick(Status status, long now) {
        tick++;
        backlogTicks = hasInheritedBacklog(status) ? backlogTicks + 1 : 0;
        if (probesSuccessors
                && pending == null
                && status.successor() == null
                && backlogTicks > NodeSettings.MIN_ELECTION_TIMEOUT) {
            pending = new Pending(Cause.OWN_BACKLOG, otherVoters(status), status.term(), tick, now, result -> {});
        }
        Pending waiting = stillPending(status);
        if (waiting == null) {
            return;
        }
        long waited = tick - waiting.sinceTick;
        String best = best(waiting.candidates, status);
        if (waited > NodeSettings.HEARTBEAT && waiting.candidates.stream().noneMatch(reachability::responds)) {
            end(unresponsive(best));
        } else if (now - waiting.sinceNanos < TIMEOUT_NANOS) {
            probes.send(waiting.candidates, requiredIndex(status), tick);
        } else if (waiting.cause == Cause.SHUTDOWN) {
            transfer(best, status, waiting.reply); // Transfer anyway: an election would find no better leader.
        } else {
            end(Result.failed(
                    Reason.BUSY,
                    "cannot transfer leadership: " + best + " is still applying its log; try again later"));
        }
    }

    void handle(StateDigest answer) {
        if (!probes.showsReady(answer, driver.log().endOfCommands(), tick)) {
            return;
        }
        Status status = driver.server().status();
        Pending waiting = stillPending(status);
        if (waiting != null && (waiting.cause == Cause.OPERATOR || keepsUp(answer.from(), status))) {
            transfer(answer.from(), status, waiting.reply);
        }
    }

    /**
     * Returns the pending transfer, or null. It first ends a transfer that is obsolete, because this node has lost
     * leadership or has worked off its backlog.
     */
    private @Nullable Pending stillPending(Status status) {
        Pending waiting = pending;
        if (waiting != null && (status.role() != Status.Role.LEADER || status.term() != waiting.term)) {
            end(Result.notLeader(status.leader()));
        } else if (waiting != null && waiting.cause == Cause.OWN_BACKLOG && !hasInheritedBacklog(status)) {
            end(Result.done(status.id()));
        }
        return pending;
    }

    /**
     * Whether this node is leader and has committed an entry of its term, but is still applying entries of earlier
     * terms.
     */
    private boolean hasInheritedBacklog(Status status) {
        return status.role() == Status.Role.LEADER
                && driver.log().termUpTo(state.applied()) < status.term()
                && driver.log().termUpTo(status.appliedIndex()) == status.term();
    }

    /** The index that a successor must have applied. */
    private long requiredIndex(Status status) {
        return driver.log().termUpTo(state.applied()) < status.term() ? status.commitIndex() : state.applied();
    }

    private void end(Result result) {
        Pending ended = pending;
        pending = null;
        probes.clear();
        if (ended != null) {
            ended.reply.accept(result);
        }
    }

    private void transfer(String to, Status status, Consumer<Result> reply) {
        pending = null;
        probes.clear();
        answers.await(driver.server().transferLeadership(to), answer -> reply.accept(transferred(answer, to, status)));
    }

    /**
     * The best successor: preferably a responsive follower that keeps up, then the one that has applied and replicated
     * the most. This node if there are no candidates.
     */
    private String best(List<String> candidates, Status status) {
        return candidates.stream()
                .max(Comparator.comparing((String peer) -> reachability.responds(peer) && keepsUp(peer, status))
                        .thenComparingLong(probes::applied)
                        .thenComparingLong(peer -> status.matchIndexes().getOrDefault(peer, 0L)))
                .orElse(status.id());
    }

    private static boolean keepsUp(String peer, Status status) {
        return status.followers().get(peer) == Status.FollowerState.KEEPS_UP;
    }

    private static List<String> otherVoters(Status status) {
        return status.voters().stream()
                .filter(voter -> !voter.equals(status.id()))
                .toList();
    }

    private static boolean isVoter(String node, Status status) {
        Set<String> next = status.nextVoters();
        return status.voters().contains(node) || (status.isJoint() && next != null && next.contains(node));
    }

    private static Result transferred(Answer answer, String to, Status status) {
        if (answer.outcome() == Outcome.DONE) {
            return Result.done(to);
        } else if (answer.outcome() == Outcome.UNKNOWN) {
            return Result.failed(Reason.UNKNOWN, to + " did not take over, try again");
        } else if (answer.reason() == Answer.Reason.NOT_LEADER) {
            return Result.notLeader(answer.leader());
        } else if (answer.reason() == Answer.Reason.NOT_A_VOTER) {
            return noVoter(to, status);
        }
        return answer.reason() == Answer.Reason.UNAVAILABLE
                ? unresponsive(to)
                : Result.failed(Reason.BUSY, to + " did not take over, try again");
    }

    private static Result noVoter(String node, Status status) {
        return Result.failed(
                Reason.INVALID, "expected one of the voters " + Voters.of(status.voters()) + ", found " + node);
    }

    private static Result unresponsive(String node) {
        return Result.failed(Reason.CONFLICT, node + " does not respond and cannot lead");
    }
}
