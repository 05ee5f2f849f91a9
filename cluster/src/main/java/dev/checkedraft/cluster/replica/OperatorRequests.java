package dev.checkedraft.cluster.replica;

import dev.checkedraft.cluster.kv.CommandResult;
import dev.checkedraft.cluster.kv.CommandResult.Reply;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.options.CheckQuorum;
import dev.checkedraft.options.NodeWithOptions;
import dev.checkedraft.options.Transfer;
import dev.checkedraft.options.VoterChange;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Handles an operator's requests to change the voters or the leader. A new request replaces the previous one of its
 * kind.
 */
@SuppressWarnings("deprecation") // a node needs the options one by one, see its page
final class OperatorRequests {
    /** How long, in ticks, an operator waits for a decision. A new voter first has to receive the whole state. */
    private static final int TIMEOUT_TICKS = 200;

    /** How long, in ticks, a change may wait for a node that is silent or lacks entries before this is reported. */
    private static final int MAX_SILENCE_TICKS = 10;

    private final RaftNode core;
    private final CheckQuorum quorum;
    private final VoterChange change;
    private final Transfer transfer;
    private @Nullable Request voters;
    private @Nullable Request leader;
    private String successor = "";
    private long tick = 0;

    private record Request(Reply reply, long since) {}

    OperatorRequests(NodeWithOptions node) {
        core = node.node();
        quorum = node.quorum();
        change = node.voters();
        transfer = node.transfer();
    }

    void ask(Input.ChangeVoters request) {
        if (!core.isLeader()) {
            request.reply().answer(CommandResult.notLeader(core.leader()));
            return;
        }
        CommandResult refusal = refusal(request);
        if (refusal != null) {
            request.reply().answer(refusal);
            return;
        }
        try {
            change.begin(requestedVoters(request).iterator().next());
        } catch (IllegalArgumentException e) {
            request.reply().answer(CommandResult.error(400, String.valueOf(e.getMessage())));
            return;
        }
        giveUp(voters);
        voters = new Request(request.reply(), tick);
    }

    private @Nullable CommandResult refusal(Input.ChangeVoters request) {
        List<String> servers = core.config().servers();
        for (String server : request.remove()) {
            boolean isKnown = servers.contains(server) || core.voters().include(server);
            if (!isKnown || request.add().contains(server)) {
                return CommandResult.error(
                        400,
                        isKnown
                                ? server + " cannot be both added and removed"
                                : "expected only nodes of " + servers + ", found " + server);
            }
        }
        return requestedVoters(request).size() == 1
                ? null
                : CommandResult.error(
                        409,
                        "a membership change is still in progress, from or to " + core.voters()
                                + ": first repeat its request, or revert it");
    }

    /** The requested voters. In joint consensus, there may be two results, one for each of the two sets. */
    private Set<Set<String>> requestedVoters(Input.ChangeVoters request) {
        Set<Set<String>> wanted = new HashSet<>();
        for (List<String> set : core.voters().sets()) {
            Set<String> changed = new TreeSet<>(set);
            changed.addAll(request.add());
            request.remove().forEach(changed::remove);
            wanted.add(changed);
        }
        return wanted;
    }

    void ask(Input.TransferLeadership request) {
        String named = request.to();
        String to = named == null ? bestSuccessor() : named;
        if (!core.isLeader()) {
            request.reply().answer(CommandResult.notLeader(core.leader()));
        } else if (core.id().equals(to)) {
            request.reply().answer(CommandResult.of(200, Map.of("leader", to)));
        } else if (!core.voters().include(to)) {
            request.reply()
                    .answer(CommandResult.error(400, "expected one of the voters " + core.voters() + ", found " + to));
        } else {
            try {
                transfer.begin(to);
            } catch (IllegalStateException e) {
                request.reply().answer(CommandResult.error(409, String.valueOf(e.getMessage())));
                return;
            }
            giveUp(leader);
            successor = to;
            leader = new Request(request.reply(), tick);
        }
    }

    /**
     * The other voter with the longest matching log, preferably one that was heard recently; this node if there is no
     * other.
     */
    private String bestSuccessor() {
        return core.config().peers().stream()
                .filter(core.voters()::include)
                .max(Comparator.comparing((String peer) -> quorum.silence(peer) <= MAX_SILENCE_TICKS)
                        .thenComparingLong(core::matchIndex))
                .orElse(core.id());
    }

    /**
     * Whether leadership is being transferred. Then the leader accepts no proposals, since its successor would need
     * their entries first.
     */
    boolean isTransferring() {
        return transfer.successor() != null;
    }

    void tick() {
        tick++;
    }

    /** Answers requests that are decided or have waited too long. */
    void answer() {
        Request votersRequest = voters;
        if (votersRequest != null && tryAnswer(votersRequest, tick - votersRequest.since)) {
            voters = null;
        }
        Request leaderRequest = leader;
        if (leaderRequest == null || isTransferring()) {
            return;
        }
        if (successor.equals(core.leader())) {
            leaderRequest.reply.answer(CommandResult.of(200, Map.of("leader", successor)));
            leader = null;
        } else if (core.leader() != null || leaderRequest.since < tick - TIMEOUT_TICKS) {
            leaderRequest.reply.answer(CommandResult.error(503, successor + " did not take over, try again"));
            leader = null;
        }
    }

    private boolean tryAnswer(Request request, long waited) {
        if (change.isDone()) {
            request.reply.answer(
                    CommandResult.of(200, Map.of("voters", core.voters().sets().get(0))));
            return true;
        }
        String obstacle = waited > MAX_SILENCE_TICKS ? change.obstacle() : null;
        if (obstacle != null && change.giveUp()) {
            request.reply.answer(CommandResult.error(503, obstacle + ": no voter was changed, try again"));
            return true;
        }
        if (!core.isLeader() || waited > TIMEOUT_TICKS) {
            giveUp(request);
            return true;
        }
        return false;
    }

    /** Answers pending requests, because the node steps down. */
    void close() {
        giveUp(voters);
        giveUp(leader);
    }

    private static void giveUp(@Nullable Request request) {
        if (request != null) {
            request.reply.answer(CommandResult.error(504, "not decided yet: repeat the request"));
        }
    }
}
