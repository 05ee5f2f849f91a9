package dev.checkedraft.port;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Compaction;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Guard;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.InvalidInputException;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.options.PreVoting;
import dev.checkedraft.options.Transfer.TimeoutNow;
import dev.checkedraft.trace.StateFields;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The Java core as a port: a known-good implementation for testing the tester and generating test vectors.
 *
 * <p>Like {@code server.RaftServer}, it uses {@link Guard} for ReadIndex. It cannot wrap that server, because the
 * port protocol gives the tester more control: each option can be disabled, membership changes and leadership transfers
 * start even if peers are unresponsive, and leaving joint consensus takes a separate input.
 */
public final class JavaPort implements FullPort {
    private @Nullable RunningNode current;

    /** The node from one start until the next, and its answer to the last input. */
    private static final class RunningNode {
        final RaftNode node;
        final Set<Extra> enabled;
        final PortTimers timers;

        // The IDs of the reads that wait for a ReadIndex round to start, and of those in each unconfirmed round.
        final List<Long> unassignedReads = new ArrayList<>();
        final Map<Guard.Round, List<Long>> rounds = new LinkedHashMap<>();
        Answer answer = Answer.did(Action.RESTART);

        @SuppressWarnings("nullness:methodref.receiver.bound") // the timers call back only after construction
        RunningNode(RaftNode node, Set<Extra> enabled) {
            this.node = node;
            this.enabled = enabled;
            timers = new PortTimers(node, this::did, this::sends);
        }

        /** Begins the answer from the output of the core's step: its action, writes, messages and commits. */
        void did(Ready ready) {
            answer = Answer.did(ready.action()).sending(ready.messages());
            HardState hardState = ready.hardState();
            if (hardState != null) {
                answer = answer.persisting(hardState);
            }
            LogChange log = ready.log();
            Snapshot snapshot = ready.snapshot();
            if (snapshot != null) {
                answer = answer.persisting(snapshot);
                log = new LogChange(snapshot.index() + 1, List.of());
            }
            if (log != null) {
                answer = answer.persisting(log);
            }
            if (!ready.committed().isEmpty()) {
                answer = answer.applying(new LogChange(ready.committedFrom(), ready.committed()));
            }
            long applied = Math.max(node.commitIndex(), node.snapshot().index());
            // Send the snapshot with every message to a peer that needs compacted entries, since a snapshot may be
            // lost.
            for (Message message : ready.messages()) {
                InstallSnapshot install = Compaction.snapshotFor(node, message.to(), applied);
                if (install != null) {
                    sends(install);
                }
            }
        }

        /** Adds an optional feature's message, such as a PreVote, to the answer. The message names its recipient. */
        void sends(Object message) {
            answer = answer.advising(List.of(Messages.fields(message)));
        }

        /** Sends the heartbeats of a ReadIndex round, which ask all peers to confirm that there is no newer term. */
        void requestConfirmation() {
            for (String peer : node.config().peers()) {
                Guard.Confirm m = Guard.ask(node, peer, /* promise= */ 0, /* now= */ 0);
                if (m != null) {
                    sends(new Confirm(m.term(), m.from(), peer, m.round(), /* isAnswer= */ false));
                }
            }
        }

        /** Starts a confirmation round if reads need one, and adds the confirmed reads and the state to the answer. */
        Answer completeAnswer() {
            if (!node.isLeader()) {
                unassignedReads.clear();
                rounds.clear();
            }
            Guard.Round newRound = unassignedReads.isEmpty() ? null : Guard.begin(node);
            if (newRound != null) {
                rounds.put(newRound, List.copyOf(unassignedReads));
                unassignedReads.clear();
                requestConfirmation();
            }
            List<Long> confirmedReads = new ArrayList<>();
            rounds.forEach((round, ids) -> confirmedReads.addAll(Guard.isConfirmed(node, round) ? ids : List.of()));
            rounds.keySet().removeIf(round -> Guard.isConfirmed(node, round));
            return answer.reading(confirmedReads)
                    .state(StateFields.of(node, node.config().peers()));
        }
    }

    @Override
    public Set<Extra> extras() {
        return EnumSet.allOf(Extra.class);
    }

    @Override
    public Answer start(Config config, DurableState durable, Set<Extra> enabled) {
        try {
            return startNode(RaftNode.restart(config, durable), enabled);
        } catch (IllegalArgumentException e) {
            return Answer.refused(String.valueOf(e.getMessage()));
        }
    }

    private Answer startNode(RaftNode node, Set<Extra> enabled) {
        RunningNode started = new RunningNode(node, enabled);
        current = started;
        return started.completeAnswer();
    }

    private Answer handle(Function<RunningNode, Answer> input) {
        RunningNode running = current;
        if (running == null) {
            return Answer.refused("the first input must be start");
        }
        running.answer = Answer.did(null);
        try {
            return input.apply(running);
        } catch (InvalidInputException | IllegalArgumentException e) {
            return Answer.refused(String.valueOf(e.getMessage()));
        }
    }

    private Answer update(Consumer<RunningNode> input) {
        return handle(running -> {
            input.accept(running);
            return running.completeAnswer();
        });
    }

    @Override
    public Answer tick() {
        return handle(running -> {
            boolean stepsDown = running.timers.tick(running.enabled.contains(Extra.PRE_VOTE));
            if (stepsDown && running.enabled.contains(Extra.CHECK_QUORUM)) {
                // The spec models stepping down as a restart.
                return startNode(RaftNode.restart(running.node.config(), running.node.durableState()), running.enabled);
            }
            boolean hasReads = !running.unassignedReads.isEmpty() || !running.rounds.isEmpty();
            if (hasReads && !running.answer.messages().isEmpty()) {
                running.requestConfirmation();
            }
            return running.completeAnswer();
        });
    }

    @Override
    public Answer electionTimeout() {
        return update(running -> running.did(running.node.startElection()));
    }

    @Override
    public Answer heartbeat() {
        return update(running -> running.did(running.node.sendHeartbeats()));
    }

    @Override
    public Answer receive(Message message) {
        return update(running -> {
            running.did(running.node.step(message));
            if (message instanceof Message.RequestVoteResponse || message instanceof Message.AppendEntriesResponse) {
                running.timers.heard(message.from());
            }
        });
    }

    @Override
    public Answer propose(String value) {
        return update(running -> running.did(running.node.propose(value)));
    }

    // Members and options ---------------------------------------------------------------------------------------------

    @Override
    public Answer changeVoters(Voters next) {
        return update(running -> running.did(Reconfiguration.changeVoters(running.node, next)));
    }

    @Override
    public Answer transfer(String to) {
        return update(running -> running.timers.transfer(to));
    }

    @Override
    public Answer receive(PreVoting.Message message) {
        return update(running -> running.timers.receive(message));
    }

    @Override
    public Answer receive(TimeoutNow message) {
        return update(running -> running.timers.receive(message));
    }

    @Override
    public Answer read(long id) {
        return handle(running -> {
            if (!running.node.isLeader()) {
                return Answer.refused(running.node.id() + " does not lead and answers no reads");
            }
            running.unassignedReads.add(id);
            return running.completeAnswer();
        });
    }

    /** Handles a ReadIndex heartbeat or its response. {@link Confirm} represents both. */
    @Override
    public Answer receive(Confirm m) {
        return update(running -> {
            // The port protocol has no leases, so all clock readings and lease durations are 0.
            if (m.isAnswer()) {
                Guard.confirmed(running.node, new Guard.ConfirmResponse(m.term(), m.from(), m.to(), m.round(), 0, 0));
                return;
            }
            Guard.Confirm request = new Guard.Confirm(m.term(), m.from(), m.to(), m.round(), 0, 0);
            Guard.ConfirmResponse response = Guard.confirm(running.node, request, 0, 0);
            if (response != null) {
                running.sends(new Confirm(
                        response.term(), response.from(), m.from(), response.round(), /* isAnswer= */ true));
            }
        });
    }

    @Override
    public Answer compact(long index) {
        return update(running -> running.answer = running.answer.persisting(Compaction.compact(running.node, index)));
    }

    @Override
    public Answer receive(InstallSnapshot message) {
        return update(running -> running.did(Compaction.install(running.node, message)));
    }
}
