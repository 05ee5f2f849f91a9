package dev.checkedraft.drive.port;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.Voters;
import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.RunAborted;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.OptionMessages;
import dev.checkedraft.port.PortMessage;
import dev.checkedraft.port.PortText;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Transfer;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.OptionMonitor;
import dev.checkedraft.validate.ServerView;
import java.util.List;
import java.util.Set;

/**
 * Checks that the optional features ("options") of a port work, for one node between two restarts. Trace validation cannot test
 * these features, since the spec allows every step that they can lead to. Each check uses only what this node can observe, and so
 * is valid in every schedule. Times are in ticks of the node's own clock.
 *
 * <ul>
 *   <li>PreVote: a node starts an election only once a quorum would vote for it, and no node grants a PreVote while it hears from
 *       a leader. So a node that was partitioned deposes no leader when it returns.
 *   <li>CheckQuorum: a leader steps down if and only if it hears from no quorum.
 *   <li>Transfer: leadership goes to the given node, once it has all entries.
 *   <li>Reads: a read is answered once a quorum has confirmed, after it arrived, that there is no newer term.
 * </ul>
 */
final class OptionChecks {
    final ReadChecks reads;

    private final ClusterRun run;
    private final Setup setup;
    private final String name;

    /** Whether checking has stopped, because the node's spec state is unknown. */
    private boolean isStopped = false;

    private final OptionMonitor monitor;

    /** When the node last heard from a leader or granted a vote, in any term. */
    private long timerResetAt = OptionMonitor.NEVER;

    // The node to which leadership was last to be transferred, and whether a TimeoutNow was sent.
    private String successor = "";
    private boolean isTimeoutNowSent = false;

    OptionChecks(ClusterRun run, int node) {
        this.run = run;
        this.setup = run.setup();
        this.name = NodeIds.name(node);
        this.reads = new ReadChecks(name);
        this.monitor = new OptionMonitor(name);
    }

    /** Creates the failure for a broken feature. The text completes a sentence that begins with the node's name. */
    static RunAborted violation(String text) {
        return new RunAborted(Failure.Kind.PROMISE, text);
    }

    /** Stops checking, because the node's spec state is ambiguous. */
    void stopChecking() {
        isStopped = true;
    }

    /**
     * Checks an answer, given the node's spec states before and after it.
     *
     * @param mustAcceptProposals whether a leader must accept every proposal, except during a leadership transfer
     */
    void check(Exchange exchange, ServerView before, ServerView after, boolean mustAcceptProposals) {
        if (isStopped) {
            return;
        }
        boolean mayBeTransferring =
                monitor.isTransferRequested(successor, before.currentTerm(), 2L * setup.maxElectionTimeout());
        if (mustAcceptProposals
                && exchange.isRejected()
                && exchange.input() instanceof Propose
                && before.leads()
                && !mayBeTransferring) {
            throw violation("is leader, but rejects a proposal: "
                    + PortText.value(exchange.answer().error()));
        } else if (!run.hasOptions() && !run.hasOption(Extra.MEMBERS)) {
            return;
        }
        recordTimes(exchange, after);
        for (PortMessage message : exchange.optionMessages()) {
            if (!name.equals(message.from()) || name.equals(message.to())) {
                throw violation("sent a " + message.type() + " from " + message.from() + " to " + message.to());
            }
        }
        checkMembers(exchange, before);
        if (exchange.receives(OptionMessages.PRE_VOTE)) {
            checkPreVoteResponse(exchange, before);
        } else {
            checkPreVotes(exchange, before, after);
        }
        checkQuorum(exchange, before, after);
        checkTransfer(exchange, before, after);
        if (exchange.receives(OptionMessages.TIMEOUT_NOW)) {
            checkTimeoutNow(exchange, before, after);
        }
        if (exchange.input() instanceof Read && exchange.isRejected() == before.leads()) {
            throw violation(
                    before.leads() ? "is leader, but rejects a read" : "accepts a read, although it is not the leader");
        }
        reads.checkConfirmations(exchange, before.currentTerm(), voters(after));
        exchange.answer().reads().forEach(read -> run.context().used(Extra.READS));
        if (exchange.received().snapshot() != null
                && exchange.answer().persist().snapshot() != null) {
            run.context().used(Extra.SNAPSHOTS);
        }
    }

    private Voters voters(ServerView view) {
        return view.voters(setup.firstVoters());
    }

    private void recordTimes(Exchange exchange, ServerView after) {
        if (exchange.isTick()) {
            monitor.tick();
        }
        timerResetAt = exchange.answer().grantsVote() ? monitor.now() : timerResetAt;
        if (exchange.received().type().endsWith("Response")) {
            monitor.heardFrom(exchange.from());
        }
        boolean isCurrentTerm = exchange.receivedNumber("term") == after.currentTerm();
        if (isCurrentTerm && exchange.kind() == MessageKind.APPEND_ENTRIES) {
            monitor.heardLeader(exchange.from(), after.currentTerm());
            timerResetAt = monitor.now();
        } else if (isCurrentTerm && exchange.kind() == MessageKind.APPEND_ENTRIES_RESPONSE) {
            monitor.answeredBy(exchange.from());
        }
    }

    private void checkMembers(Exchange exchange, ServerView before) {
        if (exchange.voters() == null) {
            return;
        } else if (!exchange.isRejected()) {
            run.context().used(Extra.MEMBERS);
        } else if (before.votersIndex() <= before.commitIndex()
                && before.termAt(before.commitIndex()) == before.currentTerm()) {
            throw violation("rejects the configuration " + exchange.voters()
                    + ", although it is leader, has committed an entry of its term and the last configuration, and "
                    + voters(before) + " overlaps with the new one");
        }
    }

    // PreVote ---------------------------------------------------------------------------------------------------------

    /** Checks the PreVotes that the node sends, and that it starts an election only with the support of a quorum. */
    private void checkPreVotes(Exchange exchange, ServerView before, ServerView after) {
        if (!exchange.sent(OptionMessages.PRE_VOTE_RESPONSE).isEmpty()) {
            throw violation("sent a PreVoteResponse without a PreVote");
        }
        exchange.sent(OptionMessages.PRE_VOTE).forEach(request -> checkPreVoteRequest(request, exchange, after));
        boolean isResponse = exchange.receives(OptionMessages.PRE_VOTE_RESPONSE);
        if (isResponse && exchange.received().grantsVote()) {
            monitor.receivedPreVote(exchange.from(), exchange.receivedNumber("term"));
        }
        if (after.currentTerm() > before.currentTerm()
                && (exchange.isTick() || isResponse)
                && run.hasOption(Extra.PRE_VOTE)) {
            Set<String> supporters = monitor.supporters(after.currentTerm());
            run.context().used(Extra.PRE_VOTE);
            if (!voters(before).isQuorum(supporters)) {
                throw violation("starts an election in term " + after.currentTerm() + " with PreVotes only from "
                        + String.join(", ", supporters) + ", which is not a quorum");
            }
        }
    }

    private static void checkPreVoteRequest(PortMessage request, Exchange exchange, ServerView after) {
        long lastTerm = after.termAt(after.lastIndex());
        if (exchange.receives(OptionMessages.TIMEOUT_NOW)) {
            throw violation("sent a PreVote after TimeoutNow: peers reject PreVotes while they hear from the leader, so"
                    + " the transfer target must campaign immediately");
        } else if (!exchange.isTick() || after.leads()) {
            throw violation("sent a PreVote, although its election timeout has not elapsed");
        } else if (request.term() != after.currentTerm() + 1) {
            throw violation("sent a PreVote that is not for its next term, " + (after.currentTerm() + 1));
        } else if (request.number("lastLogIndex") != after.lastIndex() || request.number("lastLogTerm") != lastTerm) {
            throw violation(
                    "sent a PreVote whose lastLogIndex and lastLogTerm do not match its log, which ends at index "
                            + after.lastIndex() + " with term " + lastTerm);
        }
    }

    private void checkPreVoteResponse(Exchange exchange, ServerView before) {
        List<PortMessage> responses = exchange.sent(OptionMessages.PRE_VOTE_RESPONSE);
        if (responses.size() != 1
                || exchange.optionMessages().size() != 1
                || !exchange.isAnsweredBy(responses.get(0), "term")) {
            throw violation("did not answer a PreVote with one PreVoteResponse of the same term to its sender");
        }
        long lastTerm = before.termAt(before.lastIndex());
        boolean isUpToDate = exchange.receivedNumber("lastLogTerm") == lastTerm
                ? exchange.receivedNumber("lastLogIndex") >= before.lastIndex()
                : exchange.receivedNumber("lastLogTerm") > lastTerm;
        String prefix = "grants a PreVote to " + exchange.from() + ", although ";
        if (!responses.get(0).grantsVote()) {
            if (isUpToDate && !before.leads() && monitor.now() - timerResetAt >= setup.minElectionTimeout()) {
                throw violation("rejects a PreVote from " + exchange.from()
                        + ", although it has no active leader and its own log is not more up-to-date");
            }
        } else if (!isUpToDate || before.leads()) {
            throw violation(prefix + (isUpToDate ? "it is the leader" : "its own log is more up-to-date"));
        } else if (monitor.hasActiveLeader(before.currentTerm(), setup.minElectionTimeout())
                // The known leader's own PreVote may be granted: a node that sends one no longer leads.
                && !monitor.leader().equals(exchange.from())) {
            throw violation(prefix + "it heard from " + monitor.leader() + ", its leader, " + monitor.ticksSinceLeader()
                    + " ticks ago");
        }
    }

    // CheckQuorum -----------------------------------------------------------------------------------------------------

    private void checkQuorum(Exchange exchange, ServerView before, ServerView after) {
        if (after.leads() && !(before.leads() && before.currentTerm() == after.currentTerm())) {
            monitor.becameLeader();
        }
        if (!exchange.isTick() || !before.leads() || !run.hasOption(Extra.CHECK_QUORUM)) {
            return;
        }
        int minTicks = setup.minElectionTimeout();
        int maxTicks = 2 * setup.maxElectionTimeout();
        if (!after.leads()) {
            run.context().used(Extra.CHECK_QUORUM);
            if (!monitor.mayStepDown(voters(before), minTicks)) {
                throw violation("steps down too early: CheckQuorum requires " + minTicks
                        + " ticks without responses from a quorum");
            }
        } else if (monitor.mustStepDown(voters(before), maxTicks)) {
            throw violation("is still leader, although no quorum has answered it for " + maxTicks + " ticks");
        }
    }

    // Transfer --------------------------------------------------------------------------------------------------------

    private void checkTransfer(Exchange exchange, ServerView before, ServerView after) {
        if (exchange.input() instanceof Transfer transfer) {
            String to = NodeIds.name(transfer.to());
            boolean isValid =
                    before.leads() && !to.equals(name) && voters(before).include(to);
            if (isValid == exchange.isRejected()) {
                throw violation(
                        isValid
                                ? "is leader, but refuses to transfer leadership to " + to
                                : "accepts a leadership transfer to " + to + ", which it must reject");
            } else if (isValid) {
                successor = to;
                monitor.transferRequested(to, before.currentTerm());
                isTimeoutNowSent = false;
            }
        }
        boolean isTransferring =
                after.leads() && monitor.isTransferRequested(successor, after.currentTerm(), Long.MAX_VALUE);
        for (PortMessage message : exchange.sent(OptionMessages.TIMEOUT_NOW)) {
            if (!isTransferring || !successor.equals(message.to()) || message.term() != after.currentTerm()) {
                throw violation("sent a TimeoutNow to " + message.to() + " without a request to transfer leadership");
            } else if (!after.knowsWhole(successor)) {
                throw violation(
                        "sent a TimeoutNow to " + successor + " before it knew that " + successor + " has all entries");
            }
            isTimeoutNowSent = true;
        }
        if (isTransferring
                && exchange.isTick()
                && !isTimeoutNowSent
                && monitor.isTransferRequested(successor, after.currentTerm(), setup.minElectionTimeout() - 1L)
                && voters(after).include(successor)
                && after.knowsWhole(successor)) {
            throw violation("is transferring leadership to " + successor
                    + ", which is caught up, but does not send TimeoutNow");
        }
    }

    private void checkTimeoutNow(Exchange exchange, ServerView before, ServerView after) {
        long term = exchange.receivedNumber("term");
        if (after.currentTerm() > before.currentTerm()) {
            if (term < before.currentTerm() || before.leads()) {
                throw violation("starts an election for a TimeoutNow of term " + term + ", which is stale");
            }
            run.context().used(Extra.TRANSFER);
        } else if (term == before.currentTerm()
                && monitor.follows(exchange.from(), term)
                && !before.leads()
                && voters(before).include(name)) {
            throw violation("received a TimeoutNow from its leader, " + exchange.from() + ", but does not campaign");
        }
    }
}
