package dev.checkedraft.sim;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.core.Voters;
import dev.checkedraft.options.PreVoting.PreVote;
import dev.checkedraft.options.PreVoting.PreVoteResponse;
import dev.checkedraft.options.Transfer.TimeoutNow;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.schedule.Decision.ChangeVoters;
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.Decision.Transfer;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks one server's use of PreVote, CheckQuorum, leadership transfer and membership changes: when it may campaign, grant a
 * PreVote, step down, send TimeoutNow or change the voters. An {@link OptionMonitor} counts the ticks, and records which
 * messages arrived and when.
 */
final class OptionChecker {
    private final Setup setup;
    private final String name;

    /** The number of the current decision. */
    private long step = 0;

    /** What the server has heard since it started or last stepped down. */
    private OptionMonitor monitor;

    /** The term that the server leads; 0 if it does not lead. */
    private long ledTerm = 0;

    /** The server's voters after its last input. */
    private Voters voters;

    /** The sets of voters requested while the server leads its current term. */
    private final Set<Set<String>> requested = new HashSet<>();

    /** The highest index that each peer has acknowledged in this server's current or most recent term as leader. */
    private final Map<String, Long> acknowledged = new HashMap<>();

    /** The TimeoutNow messages that the server has sent since it started. */
    private final Set<TimeoutNow> sentTimeoutNows = new HashSet<>();

    /** The servers that requested a PreVote since a leader was last heard, with the tick of their first request. */
    private final Map<String, Long> preVoteRequestTicks = new HashMap<>();

    /** Why the server may start an election without PreVotes; null if it may not. */
    private @Nullable String cause = null;

    OptionChecker(Setup setup, int node) {
        this.setup = setup;
        this.name = NodeIds.name(node);
        this.voters = setup.firstVoters();
        this.monitor = new OptionMonitor(name);
    }

    void started() {
        steppedDown();
        sentTimeoutNows.clear();
    }

    /** Resets all but {@code sentTimeoutNows}: a leader that steps down still knows whom it told to campaign. */
    void steppedDown() {
        monitor = new OptionMonitor(name);
        ledTerm = 0;
        preVoteRequestTicks.clear();
    }

    /**
     * Called before the server handles an input.
     *
     * @param message the message that arrives; null if there is none
     * @param inSpec the equivalent message of the spec; null if there is none
     * @param mayBeDropped see {@link Server#mayDrop}
     */
    void beforeInput(
            long atStep,
            Input input,
            @Nullable Object message,
            @Nullable Message inSpec,
            boolean mayBeDropped,
            RaftState before) {
        step = atStep;
        cause = input instanceof Timeout ? "its election timeout elapsed" : null;
        if (input instanceof Tick) {
            monitor.tick();
        } else if (input instanceof Transfer transfer) {
            transferBegins(NodeIds.name(transfer.to()), before);
        } else if (input instanceof ChangeVoters change) {
            requested.add(Set.copyOf(change.names()));
        }
        if (inSpec != null) {
            monitor.heardFrom(inSpec.from());
            if (inSpec instanceof AppendEntriesResponse m && m.term() == before.currentTerm()) {
                monitor.answeredBy(m.from());
                acknowledged.merge(m.from(), m.success() ? m.matchIndex() : 0, Math::max);
            }
            if (inSpec instanceof RequestVote m
                    && isFromTransferTarget(m, before)
                    && !isUpToDate(m.lastLogIndex(), m.lastLogTerm(), before.log())) {
                cause = "its transfer target campaigned too late and is missing entries";
            }
            if (inSpec instanceof AppendEntries && inSpec.term() >= before.currentTerm()) {
                if (mayBeDropped) {
                    monitor.mayHaveHeardLeader(inSpec.from(), inSpec.term());
                } else {
                    monitor.heardLeader(inSpec.from(), inSpec.term());
                    preVoteRequestTicks.clear();
                }
            }
        } else if (message instanceof PreVoteResponse m) {
            // Responses to PreVotes of earlier terms do not count.
            if (m.voteGranted() && m.term() == before.currentTerm() + 1) {
                monitor.receivedPreVote(m.from(), m.term());
            }
        } else if (message instanceof TimeoutNow m) {
            boolean isFromLeader = m.term() == before.currentTerm() && monitor.follows(m.from(), m.term());
            cause = isFromLeader ? "its leader transfers leadership" : null;
        }
    }

    /** Whether a TimeoutNow from this server caused the RequestVote, and the server knows of no later term or winner. */
    private boolean isFromTransferTarget(RequestVote m, RaftState before) {
        return sentTimeoutNows.contains(new TimeoutNow(m.term() - 1, name, m.from()))
                && before.currentTerm() <= m.term()
                && monitor.leaderTerm() < m.term();
    }

    /** Called when the server is asked to transfer leadership, or decides to do so itself. */
    void transferBegins(String to, RaftState now) {
        monitor.transferRequested(to, now.currentTerm());
    }

    /** Checks that the server may start an election, in the term after {@code oldTerm}. */
    void checkElection(long oldTerm, RaftState after) {
        if (cause != null) {
            return;
        }
        Voters now = after.voters();
        Set<String> supportersAndSelf = monitor.supporters(oldTerm + 1);
        if (now == null || !now.isQuorum(supportersAndSelf)) {
            throw violation("starts an election in term " + after.currentTerm() + ", although only " + supportersAndSelf
                    + " of the voters " + now + " granted a PreVote");
        }
    }

    /** Checks an outgoing PreVoteResponse or TimeoutNow, which the spec does not model. */
    void checkSent(@Nullable Object message, @Nullable Object handled, RaftState now) {
        if (message instanceof PreVoteResponse m && handled instanceof PreVote request) {
            boolean knowsLeader = !monitor.leader().isEmpty() && monitor.leaderTerm() == now.currentTerm();
            long clock = monitor.now();
            long asksFor = clock - preVoteRequestTicks.computeIfAbsent(request.from(), first -> clock);
            boolean hears = now.isLeader()
                    || (monitor.hasActiveLeader(now.currentTerm(), setup.minElectionTimeout())
                            && asksFor <= 3L * setup.heartbeatInterval());
            boolean isUpToDate = isUpToDate(request.lastLogIndex(), request.lastLogTerm(), now.log());
            if (m.voteGranted() && (hears || !isUpToDate)) {
                throw violation(
                        "grants " + m.to() + " a PreVote, although it " + (hears ? "has a leader" : "has a newer log"));
            } else if (!m.voteGranted() && isUpToDate && !now.isLeader() && !knowsLeader) {
                throw violation("rejects " + m.to()
                        + "'s PreVote, although that candidate's log is up to date and there is no leader");
            }
        } else if (message instanceof TimeoutNow m) {
            boolean isRequested = now.isLeader()
                    && monitor.isTransferRequested(m.to(), now.currentTerm(), setup.maxElectionTimeout());
            boolean hasJustLeft = ledTerm == now.currentTerm()
                    && !now.isLeader()
                    && now.commitIndex() == now.log().size()
                    && !voters.include(name)
                    && voters.include(m.to());
            long matchIndex = hasJustLeft ? acknowledged.getOrDefault(m.to(), 0L) : now.matchIndex(m.to());
            if (!isRequested && !hasJustLeft) {
                throw violation("sends TimeoutNow to " + m.to() + ", although no transfer to it was requested");
            } else if (matchIndex < now.log().size()) {
                throw violation("sends TimeoutNow to " + m.to() + ", which lacks entries");
            }
            sentTimeoutNows.add(m);
        }
    }

    private static boolean isUpToDate(long lastLogIndex, long lastLogTerm, List<Entry> log) {
        long lastTerm = log.isEmpty() ? 0 : log.getLast().term();
        return lastLogTerm == lastTerm ? lastLogIndex >= log.size() : lastLogTerm > lastTerm;
    }

    /** Called after the server has handled an input. */
    void afterInput(boolean ticked, RaftState after) {
        checkVoters(after);
        if (!after.isLeader()) {
            ledTerm = 0;
            return;
        }
        if (ledTerm != after.currentTerm()) {
            ledTerm = after.currentTerm();
            monitor.becameLeader();
            requested.clear();
            acknowledged.clear();
        }
        int limit = setup.maxElectionTimeout() + 2;
        if (ticked && monitor.mustStepDown(voters, limit)) {
            throw violation("is still leader, although it has not heard from a quorum for " + limit + " ticks");
        }
    }

    /**
     * Checks that the server uses the latest configuration in its log, even if that entry was compacted or came in a snapshot.
     */
    private void checkVoters(RaftState after) {
        List<Voters> last = lastVoters(after.log());
        Voters now = last.get(0);
        if (!Objects.equals(now, after.voters())) {
            throw violation("uses configuration " + after.voters() + ", but the latest one in its log is " + now);
        }
        boolean stillLeads = after.isLeader() && ledTerm == after.currentTerm();
        if (stillLeads && !now.equals(voters)) {
            checkChange(now, last);
        }
        voters = now;
        boolean hasCommittedAll = after.commitIndex() == after.log().size();
        if (after.isLeader() && hasCommittedAll && isJoint(now)) {
            throw violation("has committed its whole log, but stays in joint configuration " + now);
        }
    }

    /** The last three configurations, or all if there are fewer; the newest first. */
    private List<Voters> lastVoters(List<Entry> log) {
        List<Voters> last = new ArrayList<>();
        for (int k = log.size() - 1; k >= 0 && last.size() < 3; k--) {
            Voters changed = log.get(k).voters();
            if (changed != null) {
                last.add(changed);
            }
        }
        if (last.size() < 3) {
            last.add(setup.firstVoters());
        }
        return last;
    }

    private static boolean isJoint(Voters voters) {
        return voters.sets().size() > 1;
    }

    /** Checks a configuration that the leader has just appended. */
    private void checkChange(Voters now, List<Voters> last) {
        if (last.size() == 3 && isJoint(last.get(1))) {
            if (isJoint(now) || now.equals(last.get(2))) {
                throw violation("leaves joint configuration " + last.get(1) + " for " + now
                        + ", instead of its new configuration");
            }
        } else if (!isRequested(now)) {
            throw violation("changes the voters from " + voters + " to " + now + ", although the requests were for "
                    + requested);
        }
    }

    /** Whether these voters were requested, or are a step towards requested ones. */
    private boolean isRequested(Voters now) {
        return now.sets().stream().anyMatch(set -> requested.contains(Set.copyOf(set)))
                || (!requested.isEmpty() && voters.sets().containsAll(now.sets()));
    }

    /** Checks that a leader's step-down is justified by CheckQuorum: no quorum has responded for a whole timeout. */
    void checkStepDown(RaftState after) {
        Voters now = after.voters();
        if (ledTerm == 0 || now == null || !monitor.mayStepDown(now, setup.maxElectionTimeout())) {
            throw violation(
                    "steps down, although " + (ledTerm == 0 ? "it is not the leader" : "a quorum has answered it"));
        }
    }

    private SafetyViolation violation(String what) {
        return new SafetyViolation(Property.PROMISES, step, name + " " + what, null);
    }
}
