package dev.checkedraft.server;

import dev.checkedraft.core.InvalidInputException;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.server.Answer.Outcome;
import dev.checkedraft.server.Answer.Reason;
import java.util.Collection;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A whole Raft server without I/O: elections with PreVote and CheckQuorum, replication, linearizable reads, leases,
 * transfer of leadership, changes of the voters, and snapshots. Its log is in memory. Sockets, threads, files and the
 * state machine are the caller's.
 *
 * <p>Give it any number of inputs: {@link #tick}s, packets that it {@link #receive}s, and requests. Then {@link
 * #takeOutput} once for all of them, and do what the {@link Output} says. Each request returns a number, and a later
 * Output has its {@link Answer}. The numbers begin again at each start: after a crash, the requests that were open have
 * an unknown outcome.
 *
 * <p>Use it from one thread at a time. The same inputs give the same outputs. An argument that no correct caller gives
 * throws an {@link IllegalArgumentException}, and changes nothing. An {@link IllegalStateException} says that the cluster
 * has lost saved data, or that the clock for leases is broken: stop the server, and tell an operator.
 */
public final class RaftServer {
    private final Settings settings;
    private final Outbox outbox;
    private final Core core;
    private final Elections elections;
    private final Snapshots snapshots;
    private final EarlyAppends early;

    /** Not null exactly while the core leads. */
    private @Nullable Leadership leadership = null;

    private @Nullable LeadershipTransfer transfer = null;
    private long tick = 0;
    private long requests = 0;

    RaftServer(Settings settings, SavedState saved, long appliedIndex) {
        this.settings = settings;
        outbox = new Outbox(settings, appliedIndex);
        core = new Core(settings, saved, outbox);
        elections = new Elections(settings, core, outbox);
        snapshots = new Snapshots(settings, core, outbox);
        early = new EarlyAppends(settings, core);
    }

    /**
     * Returns a builder with default settings.
     *
     * @param id this server's name, which no other server of the cluster has ever had
     * @param firstVoters the voters with which the cluster began. Give the same ones to every server for ever, also
     *     after they have left, and to a server that joins later. That one is not among them, and waits until {@link
     *     #changeVoters} adds it
     */
    public static ServerBuilder builder(String id, Collection<String> firstVoters) {
        return new ServerBuilder(id, firstVoters);
    }

    // Inputs ----------------------------------------------------------------------------------------------------------

    /**
     * Advances the timers. Call it at regular intervals. Late or missing ticks only slow the server down, so do not make
     * up for them after a pause: a burst of ticks looks like a silent cluster.
     */
    public void tick() {
        core.readClock();
        tick++;
        if (transfer != null) {
            transfer.tick();
        }
        Leadership leading = leadership;
        if (leading == null) {
            elections.tick();
        } else if (leading.hasQuorum(tick)) {
            leading.tick(tick);
        } else {
            core.stepDown();
        }
        stepEarlyAppends();
        settle();
    }

    /**
     * Handles a packet from another server, whether this one has heard of it or not.
     *
     * @throws IllegalArgumentException if the packet is for another server, comes from another cluster, or
     *     has a {@link Packet#snapshot}
     * @throws IllegalStateException if it shows that this or another server has lost saved data
     */
    public void receive(Packet packet) {
        if (packet.body instanceof Body.Install) {
            throw new IllegalArgumentException("the packet from " + packet.from() + " needs the data of its snapshot "
                    + packet.snapshot() + ": copy that, and call receiveSnapshot");
        }
        admit(packet);
        try {
            handle(packet.body);
        } catch (InvalidInputException e) {
            throw lostData(e);
        }
        settle();
    }

    /**
     * Handles a packet that has a {@link Packet#snapshot}, once a whole copy of that snapshot is durable on this server.
     * A later Output restores the copy if it is needed, and reports it when it is unused. Throws like {@link #receive}.
     *
     * @param name this server's name for the copy; one that it has not given to any other snapshot
     */
    public void receiveSnapshot(Packet packet, String name) {
        if (!(packet.body instanceof Body.Install install)) {
            throw new IllegalArgumentException("the packet from " + packet.from() + " has no snapshot: call receive");
        }
        long index = install.message().snapshot().index();
        snapshots.checkName(index, name);
        admit(packet);
        try {
            core.install(install, name);
        } catch (InvalidInputException e) {
            throw lostData(e);
        }
        snapshots.received(index, name);
        heardFromLeader(install.term());
        settle();
    }

    /**
     * Reports that sending a packet with a {@link Packet#snapshot} has ended, whether it arrived or not. A restart
     * ends all copies without a report. Until then, the
     * snapshot is not unused, and its recipient gets no other, so that a slow copy is not begun again and again. Without
     * a report, the server tries again after 100 election timeouts, and waits twice as long each further time.
     */
    public void reportSnapshot(Packet packet) {
        if (packet.snapshot() == null || !packet.from().equals(core.id())) {
            throw new IllegalArgumentException(
                    "expected a packet with a snapshot from " + core.id() + ", found " + packet);
        }
        snapshots.reported(packet, tick);
        settle();
    }

    /**
     * Offers a snapshot of the state machine, which replaces the log up to its index. A leader puts that off while a
     * follower still needs the entries, see {@link ServerBuilder#maxKeptBytes}. Keep the snapshot until an Output lists
     * it as unused.
     *
     * @param index the {@link Output#appliedIndex} or {@link Command#index} up to which the snapshot has applied the
     *     log, exactly
     * @param name any name by which the caller finds the snapshot, such as that of a file. The snapshot must be durable
     *     already, and the name one that this server has not given to any other
     */
    public void compact(long index, String name) {
        if (index < 0 || index > outbox.appliedIndex()) {
            throw new IllegalArgumentException(
                    core.id() + " has handed out the log up to index " + outbox.appliedIndex()
                            + ", so no snapshot has index " + index + ": give the appliedIndex of an Output");
        }
        snapshots.checkName(index, name);
        snapshots.made(index, name);
        settle();
    }

    /**
     * Asks for PreVotes now, without waiting for the election timeout, for example to get a new cluster going. It
     * deposes no leader that a quorum hears; {@link #transferLeadership} does that.
     */
    public void campaign() {
        core.readClock();
        if (leadership == null) {
            elections.askForPreVotes();
            settle();
        }
    }

    /**
     * Sets the servers that get the log without having a vote, in place of earlier ones. This is neither saved nor
     * replicated: tell every server that may lead, after each start. A new voter need not be a learner first.
     */
    public void setLearners(Collection<String> learners) {
        elections.setLearners(Names.sorted(learners));
        if (leadership != null) {
            leadership.updateFollowers(tick);
        }
    }

    // Requests --------------------------------------------------------------------------------------------------------

    /**
     * Requests a write. It is done when the command is committed; all servers then get it in {@link Output#commands}.
     *
     * @param command any bytes, which are copied
     * @return the number of the request
     */
    public long propose(byte[] command) {
        String value = Command.valueOf(command);
        long request = ++requests;
        Leadership leading = leadershipFor(request);
        if (leading != null) {
            leading.writes().add(request, value, tick);
            settle();
        }
        return request;
    }

    /**
     * Requests a linearizable read, which writes nothing to the log. When it is done, the state machine has every write
     * that was done anywhere before this call: read it then. Only a leader accepts reads.
     *
     * @return the number of the request
     */
    public long readIndex() {
        long request = ++requests;
        if (leadership == null) {
            return refuse(request, Reason.NOT_LEADER);
        }
        leadership.reads().add(request, tick);
        return request;
    }

    /**
     * Requests other voters, any number of which may be new. Start those first. The leader sends them the log, gives
     * them their votes once they keep up, and uses joint consensus if needed. The request is done when these voters are
     * committed; servers that are not among them may then be stopped, also the leader, which steps down.
     *
     * <p>If the outcome is unknown, repeat the request until it is done, and stop no server before that. A request that
     * still waits for its new voters is replaced by the next.
     *
     * @return the number of the request
     */
    public long changeVoters(Collection<String> voters) {
        return change(null, Names.voters(voters));
    }

    /**
     * Like {@link #changeVoters(Collection)}, but refused if the voters are neither the expected nor the new ones. A
     * late repetition of this request then does not undo a later change, unless that has led back to the expected voters.
     */
    public long changeVoters(Collection<String> expected, Collection<String> voters) {
        return change(Names.voters(expected), Names.voters(voters));
    }

    private long change(@Nullable Set<String> expected, Set<String> voters) {
        core.readClock();
        long request = ++requests;
        Leadership leading = leadershipFor(request);
        if (leading != null) {
            leading.changes().add(request, expected, voters, tick);
            leading.updateFollowers(tick);
            settle();
        }
        return request;
    }

    /**
     * Requests that another voter leads, for example before this server is stopped. It is done when this server has
     * heard from the successor as the leader. Until the answer, for the longest election timeout at most, writes are refused.
     *
     * @return the number of the request
     */
    public long transferLeadership(String successor) {
        Names.checked(successor);
        long request = ++requests;
        Leadership leading = leadershipFor(request);
        if (leading == null) {
            return request;
        }
        Follower follower = leading.followers().named(successor);
        if (successor.equals(core.id())) {
            leading.reads().add(request, tick);
        } else if (!core.voters().include(successor)) {
            refuse(request, Reason.NOT_A_VOTER);
        } else if (follower == null || tick - follower.heardAt() > settings.minElectionTimeout()) {
            refuse(request, Reason.UNAVAILABLE);
        } else {
            transfer = new LeadershipTransfer(settings, core, outbox, request, successor);
            settle();
        }
        return request;
    }

    // Outputs ---------------------------------------------------------------------------------------------------------

    /** Whether {@link #takeOutput} may return anything to do. It is never wrong to call that. */
    public boolean hasOutput() {
        return !outbox.isEmpty()
                || core.mustSave()
                || snapshots.hasOutput()
                || (leadership != null && leadership.hasOutput());
    }

    /**
     * Returns all that the inputs since the last call ask for. They share one record and as few packets as possible, so
     * give the server all inputs that have arrived before you call this. The server takes further inputs while the caller
     * works on the Output.
     */
    public Output takeOutput() {
        if (leadership != null) {
            leadership.send(tick);
        }
        return outbox.take(core.takeRecord(), snapshots.takeUnused());
    }

    public Status status() {
        return new Status(core, outbox, elections, leadership, transfer == null ? null : transfer.successor());
    }

    // -----------------------------------------------------------------------------------------------------------------

    /** See {@link ServerInternals#timeOut}. */
    void timeOut() {
        if (leadership == null) {
            elections.stand(false);
            settle();
        } else {
            leadership.heartbeat();
        }
    }

    int cluster() {
        return outbox.cluster();
    }

    /** Returns null, and refuses the request, unless this server leads and means to stay. */
    private @Nullable Leadership leadershipFor(long request) {
        if (leadership == null || transfer != null) {
            refuse(request, leadership == null ? Reason.NOT_LEADER : Reason.TRANSFERRING);
            return null;
        }
        return leadership;
    }

    private long refuse(long request, Reason reason) {
        outbox.fail(request, Outcome.REFUSED, reason, elections.leader());
        return request;
    }

    private void admit(Packet packet) {
        if (!packet.to().equals(core.id())) {
            throw new IllegalArgumentException("a packet for " + packet.to() + " came to " + core.id());
        }
        if (packet.cluster != outbox.cluster()) {
            throw new IllegalArgumentException(
                    packet.from() + " was not started with the cluster name and first voters of " + core.id() + ", "
                            + settings.firstVoters() + ": give all servers of a cluster the same ones");
        }
        core.meet(packet.from());
    }

    private void handle(Body body) {
        if (body instanceof Body.Append append) {
            handle(append);
        } else if (body instanceof Body.AppendResponse response) {
            core.step(response.message());
            if (leadership != null) {
                leadership.responded(response, tick);
            }
        } else if (body instanceof Body.Confirm confirm) {
            core.confirm(confirm.message());
        } else if (body instanceof Body.ConfirmResponse response) {
            core.confirmed(response.message());
        } else if (body instanceof Body.Vote request) {
            if (core.vote(request)) {
                elections.resetTimer();
            }
        } else if (body instanceof Body.VoteResponse response) {
            core.step(response.message());
        } else if (body instanceof Body.PreVote m) {
            elections.handle(m);
        } else if (body instanceof Body.PreVoteResponse m) {
            elections.handle(m);
        } else {
            elections.handle((Body.TimeoutNow) body);
        }
    }

    private void handle(Body.Append append) {
        AppendEntries m = append.message();
        // Only a later leader can have removed entries that this server has acknowledged in that term.
        if (m.term() >= core.term() && append.acknowledged() > core.lastIndex()) {
            throw new IllegalStateException(core.id() + " has acknowledged index " + append.acknowledged() + " to "
                    + m.from() + ", but its log ends at " + core.lastIndex()
                    + ", so it has lost saved records: stop it, "
                    + "and replace it by a server with a new name");
        }
        if (!early.hold(append, tick)) {
            step(append);
            stepEarlyAppends();
        }
        heardFromLeader(m.term());
    }

    private void stepEarlyAppends() {
        for (Body.Append next = early.take(tick); next != null; next = early.take(tick)) {
            step(next);
        }
    }

    private void step(Body.Append append) {
        try {
            if (core.step(append.message(), append.attempt())) {
                early.accepted(append.term());
            }
        } catch (InvalidInputException e) {
            throw lostData(e);
        }
    }

    private void heardFromLeader(long term) {
        if (term == core.term()) {
            elections.heardLeader();
        }
    }

    private static IllegalStateException lostData(InvalidInputException cause) {
        return new IllegalStateException(
                cause.getMessage() + ", so a server has lost saved records, or two have the same name", cause);
    }

    /** Draws the consequences of an input. */
    private void settle() {
        Leadership leading = leadership;
        if (leading != null && !leading.settle(tick)) {
            leading.end(elections.leader());
            leading = null;
            elections.resetTimer();
        }
        if (leading == null && core.isLeader()) {
            leading = new Leadership(settings, core, outbox, elections, snapshots);
            elections.resetTimer();
            leading.updateFollowers(tick);
        }
        leadership = leading;
        if (transfer != null && transfer.settle()) {
            transfer = null;
        }
        if (snapshots.isPending()) {
            snapshots.compact(leading == null ? core.lastIndex() : leading.lowestMatch(tick));
        }
    }
}
