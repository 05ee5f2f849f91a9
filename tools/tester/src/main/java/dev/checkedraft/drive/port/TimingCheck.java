package dev.checkedraft.drive.port;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.Count;
import dev.checkedraft.drive.Level;
import dev.checkedraft.drive.RunAborted;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.PortMessage;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.text.Plurals;
import dev.checkedraft.validate.ServerView;
import java.util.Arrays;
import java.util.List;

/**
 * Checks that a node's elections and heartbeats happen at the right time, by counting ticks (Raft paper, section 5.2
 * and figure 2). A node must reset its election timer when it grants a vote, hears from the leader of its term, starts
 * an election or restarts. Whether it also does so for a newer term or a lost election is up to the port.
 */
final class TimingCheck {
    private final ClusterRun run;
    private final Setup setup;
    private final int node;

    /** An upper bound on the election timer: the ticks since the last event that must reset it. */
    private int maxElapsed = 0;
    /** A lower bound on the election timer: the ticks since the last event that may reset it. */
    private int minElapsed = 0;
    /** The last event that must reset the timer, as text for reports. */
    private String lastReset = "its start";
    /** For a leader: ticks since its last AppendEntries to each recipient. */
    private final int[] sinceAppendEntries;

    TimingCheck(ClusterRun run, int node) {
        this.run = run;
        this.setup = run.setup();
        this.node = node;
        this.sinceAppendEntries = new int[setup.nodes() + 1];
    }

    /** Checks an answer, given the node's spec states before and after it. */
    void check(Exchange exchange, ServerView before, ServerView after) {
        boolean isNewTerm = after.currentTerm() > before.currentTerm();
        boolean startsElection = isNewTerm && (exchange.isTick() || exchange.input() instanceof Timeout);
        if (before.leads()) {
            checkHeartbeats(exchange, after.leads());
        } else if (exchange.isTick()) {
            // A non-voter, or a node that uses PreVote, need not start an election at its timeout.
            boolean isVoter = !run.hasOption(Extra.MEMBERS)
                    || before.voters(setup.firstVoters()).include(NodeIds.name(node));
            checkElection(startsElection, isVoter && !run.hasOption(Extra.PRE_VOTE));
        }
        MessageKind currentTermKind = exchange.receivedNumber("term") == after.currentTerm() ? exchange.kind() : null;
        boolean grantsVote = exchange.answer().grantsVote();
        if (currentTermKind == MessageKind.APPEND_ENTRIES) {
            reset("an AppendEntries from " + exchange.from());
        } else if (grantsVote && (isNewTerm || !before.hasVoted())) {
            reset("its vote");
        } else if (startsElection) {
            reset("its own election");
        } else if (isNewTerm || grantsVote || currentTermKind == MessageKind.REQUEST_VOTE_RESPONSE) {
            minElapsed = 0; // a response may have ended a candidacy
        }
        if (before.leads() && !after.leads()) {
            // The state of a leader's election timer is unspecified.
            maxElapsed = setup.minElectionTimeout();
            minElapsed = 0;
        } else if (!before.leads() && after.leads()) {
            Arrays.fill(sinceAppendEntries, 0);
        }
    }

    private void reset(String event) {
        lastReset = event;
        maxElapsed = 0;
        minElapsed = 0;
    }

    private void checkElection(boolean startsElection, boolean isEnforced) {
        maxElapsed++;
        minElapsed++;
        boolean isWrong =
                startsElection ? maxElapsed < setup.minElectionTimeout() : minElapsed >= setup.maxElectionTimeout();
        if (isWrong && isEnforced) {
            throw run.context()
                    .failed(
                            Failure.Kind.CLOCK,
                            NodeIds.name(node)
                                    + (startsElection ? " starts an election " : " does not start an election ")
                                    + Plurals.of(startsElection ? maxElapsed : minElapsed, "ticks")
                                    + " after its election timer was reset; its timeout is "
                                    + setup.minElectionTimeout()
                                    + " to " + setup.maxElectionTimeout() + " ticks",
                            List.of("its election timer was last reset by " + lastReset));
        } else if (!isWrong && startsElection && minElapsed == maxElapsed) {
            run.context().timedOut(node, maxElapsed);
        }
    }

    private void checkHeartbeats(Exchange exchange, boolean stillLeads) {
        boolean isTick = exchange.isTick();
        Arrays.setAll(sinceAppendEntries, peer -> sinceAppendEntries[peer] + (isTick ? 1 : 0));
        boolean hasSent = false;
        for (PortMessage message : exchange.messages()) {
            if (message.kind() == MessageKind.APPEND_ENTRIES) {
                sinceAppendEntries[NodeIds.number(message.to())] = 0;
                hasSent = true;
            }
        }
        if (isTick && hasSent) {
            run.context().count(Count.HEARTBEATS);
        }
        boolean isEnforced = isTick && stillLeads && run.level() != Level.ELECTION;
        for (int peer = 1; peer <= setup.nodes(); peer++) {
            if (isEnforced && peer != node && sinceAppendEntries[peer] >= setup.heartbeatInterval()) {
                throw new RunAborted(
                        Failure.Kind.CLOCK,
                        "is leader, but has sent " + NodeIds.name(peer) + " nothing for " + sinceAppendEntries[peer]
                                + " ticks; a heartbeat is due every " + setup.heartbeatInterval() + " ticks");
            }
        }
    }
}
