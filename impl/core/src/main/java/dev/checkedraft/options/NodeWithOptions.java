package dev.checkedraft.options;

import dev.checkedraft.core.Compaction;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.options.Transfer.TimeoutNow;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A node together with its optional features. Create a new one when the node restarts.
 *
 * @deprecated Use {@code server.RaftServer}, which also has reads, leases and flow control.
 */
@Deprecated
public record NodeWithOptions(
        RaftNode node, PreVoting preVoting, CheckQuorum quorum, Transfer transfer, VoterChange voters) {
    /** Receives the node's outputs and messages as soon as each input produces them. */
    public interface Host {
        void did(Ready ready);

        /**
         * Sends a message outside a {@link Ready}: a {@link PreVoting.Message}, {@link TimeoutNow} or
         * {@link InstallSnapshot}.
         */
        void sends(Object message, String to);
    }

    /** Creates all features for a node. Leadership transfer and membership changes consult its {@link CheckQuorum}. */
    public static NodeWithOptions of(RaftNode node) {
        CheckQuorum quorum = new CheckQuorum(node);
        return new NodeWithOptions(
                node, new PreVoting(node), quorum, new Transfer(node, quorum, null), new VoterChange(node, quorum));
    }

    /**
     * Advances the clock by one tick.
     *
     * @param usePreVote whether the node runs a PreVote before an election
     * @return whether the node should step down, see {@link CheckQuorum}
     */
    public boolean tick(boolean usePreVote, Host host) {
        forward(usePreVote ? preVoting.tick() : new PreVoting.Step(node.tick(), List.of()), host);
        forward(voters.tick(), host);
        TimeoutNow now = transfer.tick();
        if (now != null) {
            host.sends(now, now.to());
        }
        return quorum.tick();
    }

    /** Handles a message of the core, or one that another server sent with {@link Host#sends}. */
    public void step(Object message, Host host) {
        if (message instanceof Message m) {
            Ready ready = node.step(m);
            if (m instanceof RequestVoteResponse || m instanceof AppendEntriesResponse) {
                // Only responses count for CheckQuorum: a request does not show that its sender hears this node.
                quorum.heard(m.from());
            }
            host.did(ready);
        } else if (message instanceof InstallSnapshot m) {
            host.did(Compaction.install(node, m));
        } else if (message instanceof TimeoutNow m) {
            forward(transfer.step(m), host);
        } else if (message instanceof PreVoting.Message m) {
            forward(preVoting.step(m), host);
        }
    }

    private static void forward(PreVoting.Step step, Host host) {
        forward(step.ready(), host);
        step.messages().forEach(message -> host.sends(message, message.to()));
    }

    private static void forward(@Nullable Ready ready, Host host) {
        if (ready != null) {
            host.did(ready);
        }
    }
}
