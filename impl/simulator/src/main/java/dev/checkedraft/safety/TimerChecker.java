package dev.checkedraft.safety;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import dev.checkedraft.schedule.Setup;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks the timing of elections, heartbeats and responses (section 5.2; figure 2, "Rules for Servers"). It counts ticks itself.
 * The election timer is reset when a node grants a vote, receives an AppendEntries from the leader of its term or starts an
 * election, and at no other time. The expected timeout in each term is {@link Config#electionTimeout}; whether timeouts vary
 * between nodes and terms is observed on nodes whose timers were not reset. A non-voter waits longer, and campaigns only in
 * special cases: see {@link RaftNode#electionDue}.
 */
public final class TimerChecker {
    /** If the timeout interval is at least this wide, in ticks, timeouts must vary. */
    private static final int MIN_RANGE = 10;

    private final Setup setup;

    // Indexed by node.
    private final Timer[] timers;

    private final ObservedTimeouts timeouts;

    private static final class Timer {
        final Config config;
        final List<String> peers;

        /** Ticks since the election timer was last reset or, for a leader, since its last heartbeat was due. */
        int waited = 0;

        /**
         * Ticks since the node first saw a candidate with a less up-to-date log, after the last timer reset; -1 if it saw none.
         */
        int ahead = -1;

        /** The term in which the timer was last reset. */
        long resetTerm = 0;

        Timer(Config config) {
            this.config = config;
            peers = config.peers();
        }

        void reset(long term) {
            waited = 0;
            ahead = -1;
            resetTerm = term;
        }
    }

    /** Creates a checker for a cluster whose nodes have all just started. */
    public TimerChecker(Setup setup) {
        this.setup = setup;
        this.timeouts = new ObservedTimeouts(setup.nodes());
        this.timers = new Timer[setup.nodes() + 1];
        for (int node = 0; node <= setup.nodes(); node++) {
            timers[node] = new Timer(setup.config(Math.max(1, node)));
        }
    }

    /** Records that a node restarted. */
    public void restarted(int node, RaftNode after) {
        timers[node].reset(after.currentTerm());
    }

    /**
     * Checks a node after an input other than a tick.
     *
     * @param step the number of the decision
     * @param message the message handled; null if the input was not a message
     * @param led whether the node was the leader before
     * @throws SafetyViolation if it did not answer a request, does not know its leader, or became leader without
     *     sending to all others
     */
    public void handled(long step, int node, @Nullable Message message, boolean led, RaftNode after, Ready ready) {
        if ((message instanceof RequestVote || message instanceof AppendEntries)
                && !SkippedChecks.skips(Property.ANSWERED)) {
            checkAnswered(step, message, ready);
        }
        if (message instanceof AppendEntries && message.term() == after.currentTerm()) {
            checkNamed(step, message.from(), after);
        }
        Timer timer = timers[node];
        if (timer.ahead < 0 && message instanceof RequestVote request && isBehind(request, after)) {
            timer.ahead = 0;
        }
        boolean leads = after.isLeader();
        if (leads && !led && !SkippedChecks.skips(Property.HEARTBEAT_IN_TIME)) {
            checkSent(step, timer.config, () -> "became leader and sent AppendEntries", timer.peers, ready);
        }
        if (leads != led || ready.action() == Action.START_ELECTION || (!leads && resetsTimer(message, after, ready))) {
            timer.reset(after.currentTerm());
        }
    }

    private static boolean isBehind(RequestVote request, RaftNode node) {
        long lastTerm = node.termAt(node.lastIndex());
        return request.lastLogTerm() < lastTerm
                || (request.lastLogTerm() == lastTerm && request.lastLogIndex() < node.lastIndex());
    }

    private static void checkAnswered(long step, Message request, Ready ready) {
        for (Message message : ready.messages()) {
            boolean answers = request instanceof RequestVote
                    ? message instanceof RequestVoteResponse
                    : message instanceof AppendEntriesResponse;
            if (answers && message.to().equals(request.from())) {
                return;
            }
        }
        String what = request.type() + " of " + request.from() + " in term " + request.term();
        throw new SafetyViolation(Property.ANSWERED, step, request.to() + " did not answer the " + what, null);
    }

    private static void checkNamed(long step, String leader, RaftNode after) {
        String named = after.leader();
        if (!leader.equals(named)) {
            String what = after.id() + " has heard from " + leader + ", the leader of its term, and regards "
                    + (named == null ? "no node" : named) + " as leader";
            throw new SafetyViolation(Property.NAMED_LEADER_LED, step, what, null);
        }
    }

    private static boolean resetsTimer(@Nullable Message message, RaftNode after, Ready ready) {
        if (message instanceof AppendEntries) {
            return message.term() == after.currentTerm();
        }
        for (Message sent : ready.messages()) {
            if (sent instanceof RequestVoteResponse vote && vote.voteGranted()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Checks a node after a tick.
     *
     * @param step the number of the decision
     * @param led whether the node was the leader before
     * @param oldTerm the node's term before
     * @throws SafetyViolation if an election or heartbeat that was due did not happen, or one happened too early
     */
    public void ticked(long step, int node, boolean led, long oldTerm, RaftNode after, Ready ready) {
        if (SkippedChecks.skips(led ? Property.HEARTBEAT_IN_TIME : Property.ELECTION_IN_TIME)) {
            return;
        }
        Timer timer = timers[node];
        timer.waited++;
        timer.ahead += timer.ahead < 0 ? 0 : 1;
        if (led) {
            checkHeartbeat(step, timer, ready);
        } else {
            checkElection(step, node, timer, oldTerm, after, ready);
        }
        if (led != after.isLeader() || ready.action() == Action.START_ELECTION) {
            timer.reset(after.currentTerm());
        }
    }

    private void checkHeartbeat(long step, Timer timer, Ready ready) {
        boolean due = timer.waited >= timer.config.heartbeatInterval();
        Supplier<String> when =
                () -> "sent AppendEntries, " + timer.waited + " ticks after its last heartbeat was due,";
        checkSent(step, timer.config, when, due ? timer.peers : List.of(), ready);
        if (due) {
            timer.waited = 0;
        }
    }

    /** Checks that a due AppendEntries goes to all peers, and that otherwise one is sent only if it has entries. */
    private static void checkSent(long step, Config config, Supplier<String> when, List<String> expected, Ready ready) {
        if (expected.isEmpty() && ready.messages().isEmpty()) {
            return;
        }
        Set<String> recipients = new TreeSet<>();
        boolean hasEntries = false;
        for (Message message : ready.messages()) {
            if (message instanceof AppendEntries append) {
                recipients.add(append.to());
                hasEntries |= !append.entries().isEmpty();
            }
        }
        if (!recipients.containsAll(expected) || (expected.isEmpty() && !recipients.isEmpty() && !hasEntries)) {
            String what = config.id() + " " + when.get() + " to " + recipients + ", expected " + expected;
            throw new SafetyViolation(Property.HEARTBEAT_IN_TIME, step, what, null);
        }
    }

    private void checkElection(long step, int node, Timer timer, long term, RaftNode after, Ready ready) {
        int timeout = timer.config.electionTimeout(term);
        boolean started = ready.action() == Action.START_ELECTION;
        boolean bounded = setup.minElectionTimeout() <= timeout && timeout <= setup.maxElectionTimeout();
        boolean isVoter = after.voters().include(after.id());
        int needed = Reconfiguration.hasVote(after) ? timer.waited : timer.ahead;
        boolean isDue = needed >= timeout + (isVoter ? 0 : timer.config.learnerDelay());
        if (!bounded || started != isDue) {
            String what = timer.config.id() + (started ? " starts an election " : " does not start an election ")
                    + timer.waited
                    + " ticks after its timer was reset; the timeout of term " + term + " is " + timeout
                    + ", from " + setup.minElectionTimeout() + " to " + setup.maxElectionTimeout()
                    + (isVoter ? "" : "; it is not a voter");
            throw new SafetyViolation(Property.ELECTION_IN_TIME, step, what, null);
        }
        if (started
                && isVoter
                && timer.resetTerm == term
                && setup.maxElectionTimeout() - setup.minElectionTimeout() >= MIN_RANGE) {
            String wrong = timeouts.add(node, term, timer.waited);
            if (wrong != null) {
                throw new SafetyViolation(Property.TIMEOUTS_DIFFER, step, timer.config.id() + " waited " + wrong, null);
            }
        }
    }
}
