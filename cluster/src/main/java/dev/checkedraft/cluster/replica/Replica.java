package dev.checkedraft.cluster.replica;

import dev.checkedraft.cluster.disk.NodeTrace;
import dev.checkedraft.cluster.disk.Store;
import dev.checkedraft.cluster.disk.Store.Checkpoint;
import dev.checkedraft.cluster.disk.StoreException;
import dev.checkedraft.cluster.kv.Command;
import dev.checkedraft.cluster.kv.CommandResult;
import dev.checkedraft.cluster.kv.CommandResult.Reply;
import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.cluster.snapshot.MemoryLimits;
import dev.checkedraft.cluster.snapshot.SnapshotMessage;
import dev.checkedraft.cluster.snapshot.SnapshotMessage.NoState;
import dev.checkedraft.cluster.snapshot.SnapshotMessage.StateRequest;
import dev.checkedraft.cluster.snapshot.Snapshots;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Guard;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.InvalidInputException;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.ServerCalls;
import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.options.NodeWithOptions;
import dev.checkedraft.options.PreVoting;
import dev.checkedraft.options.Transfer.TimeoutNow;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.Tracer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A node without clock, thread or socket. Each turn passes inputs to the core, saves all changes in one transaction,
 * writes the trace, and only then sends messages, applies entries and answers clients. Inputs that arrive during a
 * transaction share the next one (group commit).
 *
 * <p>{@link Guard} takes every decision on votes, rounds and leases, through {@link Promises} and {@link PendingReads}.
 */
@SuppressWarnings("deprecation") // a node needs the options one by one, see its page
public final class Replica implements AutoCloseable {
    /** After so many ticks, a client gets the answer that the result of its request is unknown. */
    private static final int TIMEOUT_TICKS = 100;

    /** A peer that was silent for so many ticks gets no entries until it is heard again: they would fill the trace. */
    private static final int MAX_SILENCE_TICKS = 10;

    private final RaftNode core;
    private final Promises promises;

    // These three are replaced when the node steps down.
    private NodeWithOptions nodeWithOptions;
    private Snapshots snapshots;
    private OperatorRequests operator;
    private final MemoryLimits limits;
    private final Store store;
    private final @Nullable NodeTrace trace;
    private final KvStore machine;
    private final PendingReads reads;
    private final Transport transport;
    private final Metrics metrics;
    private long tick = 0;

    /** Not null while this node's disk is empty, and it waits for the cluster's state. */
    private @Nullable EmptyNode empty = null;

    private final PendingWrites writes = new PendingWrites();

    /** The changed term and vote of this turn; null if unchanged. */
    private @Nullable HardState hardState;

    private final List<LogChange> log = new ArrayList<>();
    private final List<Input.PeerMessage> responses = new ArrayList<>();

    private final AppendBatch appends = new AppendBatch();
    private final List<Ready> committed = new ArrayList<>();

    /** What an operator should know, since the last call of {@link #takeNotices}. */
    private final List<String> notices = new ArrayList<>();

    /** The state machine to be saved in this turn; null if none. */
    private @Nullable Checkpoint checkpoint;

    /** Whether a heartbeat has to be sent in this turn, because entries were appended or have to be sent again. */
    private boolean appended = false;

    /** Parts of a replica that tests replace. */
    public record Parts(KvStore machine, PendingReads reads, MemoryLimits limits) {
        /** @param kept how many applied entries are always kept for slow followers */
        public Parts(KvStore machine, PendingReads reads, int kept) {
            this(
                    machine,
                    reads,
                    new MemoryLimits(
                            kept, MemoryLimits.ofHeap().keptBytes(), Long.MAX_VALUE, SnapshotMessage.MAX_ROWS));
        }

        /** The parts used in production. */
        public static Parts defaults() {
            return new Parts(new KvStore(), new PendingReads(), MemoryLimits.ofHeap());
        }
    }

    /** Starts or restarts a replica from the state in its store. */
    public Replica(
            Config config, Store store, @Nullable NodeTrace trace, Parts parts, Transport transport, Metrics metrics)
            throws StoreException {
        core = RaftNode.restart(config, store.state());
        this.store = store;
        this.trace = trace;
        machine = parts.machine();
        Store.Machine saved = store.machine();
        machine.load(saved.applied(), saved.rows());
        reads = parts.reads();
        limits = parts.limits();
        promises = new Promises(core);
        nodeWithOptions = NodeWithOptions.of(core, promises::stand);
        snapshots = new Snapshots(core, machine, trace, limits, notices::add);
        operator = new OperatorRequests(nodeWithOptions);
        this.transport = transport;
        this.metrics = metrics;
        if (trace != null && store.traceTail() != null) {
            trace.tracer().restarted(core);
        }
        if (trace == null) {
            transport.untraced();
        } else {
            trace.write();
        }
    }

    /**
     * Lets a node whose disk is empty take part only once it has the cluster's state, see {@link EmptyNode}. Without this
     * call, the cluster must be new. Does nothing if the disk is not empty.
     *
     * @param start a number that identifies this start of the node, above 0
     */
    public void awaitState(long start) {
        empty = EmptyNode.isEmpty(core) ? new EmptyNode(core, start) : null;
    }

    /** Whether the node's steps are traced. */
    public boolean isTraced() {
        return trace != null && !trace.hasEnded();
    }

    /** Ends the trace after the steps so far. */
    private void endTrace() throws StoreException {
        if (trace != null) {
            trace.end();
            transport.untraced();
        }
    }

    /**
     * Runs one turn of the node's loop.
     *
     * @throws StoreException if the changes may not be durable: no peer or client was answered, and the node must stop
     * @throws InvalidInputException if a leader contradicts an entry that this node knows to be committed, or leads
     *     this node's own term: some node has lost saved data, and this one must stop, too
     */
    public void turn(List<Input> inputs) throws StoreException {
        if (trace != null && trace.isFull()) {
            endTrace();
        }
        // Before the inputs: now, the state machine has applied all committed entries that it was given.
        checkpoint = snapshots.compact(peer -> nodeWithOptions.quorum().silence(peer) <= TIMEOUT_TICKS);
        for (String peer : core.config().peers()) {
            if (!isSilent(peer) || snapshots.isEmpty(peer, tick)) {
                send(snapshots.offer(peer, tick));
            }
        }
        for (Input input : inputs) {
            handle(input);
        }
        List<Input.Read> done = new ArrayList<>();
        if (reads.hasFresh() && promises.holdsLease()) {
            done.addAll(reads.takeOlderThan(Long.MAX_VALUE));
            traceRead(TraceAction.LEASE_READ, core.id(), 0);
        }
        Guard.Round begun = reads.begin(core);
        if (begun != null) {
            traceRead(TraceAction.START_READ, core.id(), begun.number());
        }
        if (begun != null || appended) {
            collect(core.sendHeartbeats(), null);
        }
        List<Input.PeerMessage> sent = takeAppends();
        // A leader may send entries while it writes them, because it counts its own copy only in later turns. There are
        // three exceptions. With a trace: it reports nothing that a crash can undo. With a new term or vote. And if the
        // leader is the only voter: then new entries are committed at once, and no other node may know that before they
        // are durable.
        boolean sendsEarly = trace == null
                && hardState == null
                && (log.isEmpty() || log.get(0).from() > core.commitIndex());
        if (sendsEarly) {
            send(sent);
        }
        if (hardState != null || !log.isEmpty() || checkpoint != null || (trace != null && trace.isSaveDue())) {
            store.save(new Store.Changes(hardState, log, trace == null ? null : trace.prepare(), checkpoint));
            metrics.transactions.increment();
        }
        if (reads.hasOpenRound()) {
            done.addAll(
                    reads.takeConfirmed(core, round -> traceRead(TraceAction.ANSWER_READ, core.id(), round.number())));
        }
        if (trace != null) {
            trace.write();
        }
        if (!sendsEarly) {
            send(sent);
        }
        send(responses);
        apply();
        answer(done);
        operator.answer();
        hardState = null;
        checkpoint = null;
        log.clear();
        responses.clear();
        committed.clear();
        appended = false;
        metrics.turns.increment();
    }

    // --------------------------------------------------------------------------------------------------------- inputs

    private void handle(Input input) throws StoreException {
        EmptyNode waiting = empty;
        if (input instanceof Input.Untraced) {
            endTrace();
        } else if (waiting != null && input instanceof Input.PeerMessage message) {
            handle(message, waiting);
        } else if (waiting != null && input instanceof Input.Tick) {
            waiting.tick().forEach(this::send);
            String problem = waiting.problem();
            if (problem != null) {
                notices.add(problem);
            }
            takePartIfNew(waiting);
        } else if (input instanceof Input.Tick) {
            tick++;
            operator.tick();
            boolean ends = nodeWithOptions.tick(true, new CoreHost());
            send(snapshots.tick());
            if (ends) {
                stepDown();
            }
            leaveLeadershipToBetterNode();
            writes.giveUp(tick - TIMEOUT_TICKS);
            reads.takeOlderThan(tick - TIMEOUT_TICKS)
                    .forEach(read -> read.reply().answer(CommandResult.unknown("not decided in time")));
        } else if (input instanceof Input.Time time) {
            promises.advanceTo(time.ticks());
        } else if (input instanceof Input.RaftMessage raft) {
            step(raft);
        } else if (input instanceof Input.SnapshotTransfer message
                && message.message() instanceof StateRequest request) {
            answer(request);
        } else if (input instanceof Input.SnapshotTransfer message) {
            if (!snapshots.isEmpty(message.from(), tick)) {
                nodeWithOptions.quorum().heard(message.from());
            }
            send(snapshots.answer(message.message(), tick));
            installed(snapshots.install(message.message()));
        } else if (input instanceof Input.PreVoteMessage message) {
            nodeWithOptions.step(message.message(), new CoreHost());
        } else if (input instanceof Input.LeadershipTransfer message) {
            nodeWithOptions.step(message.message(), new CoreHost());
        } else if (input instanceof Input.ChangeVoters request) {
            operator.ask(request);
        } else if (input instanceof Input.TransferLeadership request) {
            operator.ask(request);
        } else if (input instanceof Input.Write write) {
            propose(write.command(), write.reply());
        } else if (input instanceof Input.Read read) {
            if (core.isLeader()) {
                reads.add(read, tick);
            } else {
                read.reply().answer(CommandResult.notLeader(core.leader()));
            }
        }
    }

    /** Handles a message while this node's disk is empty. All others count as lost. */
    private void handle(Input.PeerMessage message, EmptyNode waiting) {
        if (!(message instanceof Input.SnapshotTransfer transfer)) {
            return;
        }
        if (transfer.message() instanceof StateRequest request) {
            answer(request);
        } else if (transfer.message() instanceof NoState answer) {
            waiting.heard(answer);
            takePartIfNew(waiting);
        } else if (waiting.hasAskedFor(transfer.message())) {
            send(snapshots.answer(transfer.message(), tick));
            installed(snapshots.install(transfer.message()));
            if (!EmptyNode.isEmpty(core)) {
                empty = null;
                notices.add("has received the cluster's state from " + message.from() + ", and takes part");
            }
        }
    }

    private void takePartIfNew(EmptyNode waiting) {
        if (waiting.isNewCluster()) {
            empty = null;
        }
    }

    /** Answers a node whose disk is empty. */
    private void answer(StateRequest request) {
        if (EmptyNode.isEmpty(core)) {
            send(new NoState(core.id(), request.from(), request.start()));
        } else if (core.isLeader() && !snapshots.isAccepted(request, tick)) {
            // An entry that the node cannot have acknowledged before its disk was empty, see EmptyNode.
            String value = entryValue(Command.openSession());
            handled(core.append(value), null, value, null);
            appended = true;
            snapshots.accept(request, core.lastIndex(), tick);
        }
    }

    /** Transfers leadership if a majority of the voters has other rows than this leader, so that they are kept. */
    private void leaveLeadershipToBetterNode() {
        String better = snapshots.betterLeader();
        if (better == null || operator.isTransferring()) {
            return;
        }
        try {
            nodeWithOptions.transfer().begin(better);
        } catch (IllegalStateException e) {
            return; // It does not respond now. The next tick tries again.
        }
        notices.add("hands leadership to " + better + ", because a majority of the voters has other keys or sessions");
    }

    /** A leader without a quorum becomes a follower, which is a restart in the spec. */
    private void stepDown() {
        transport.stepsDown();
        ServerCalls.stepDown(core);
        nodeWithOptions = NodeWithOptions.of(core, promises::stand);
        snapshots = new Snapshots(core, machine, trace, limits, notices::add);
        operator.close();
        operator = new OperatorRequests(nodeWithOptions);
        if (trace != null) {
            trace.tracer().restarted(core);
        }
    }

    /** Receives what the core does without a message of its own, such as elections. */
    private final class CoreHost implements NodeWithOptions.Host {
        @Override
        public void did(Ready ready) {
            handled(ready, null, null, null);
        }

        @Override
        public void sends(Object message, String to) {
            if (message instanceof TimeoutNow now) {
                if (Guard.release(core)) {
                    responses.add(new Input.LeadershipTransfer(now));
                }
            } else {
                responses.add(new Input.PreVoteMessage((PreVoting.Message) message));
            }
        }
    }

    private void step(Input.RaftMessage raft) {
        Message message = raft.message();
        try {
            Ready ready = promises.step(raft);
            if (ready == null) {
                return;
            }
            handled(ready, message, null, promises.confirm(raft));
        } catch (InvalidInputException e) {
            if (message instanceof AppendEntries) {
                throw e;
            }
            metrics.refused("message");
            return;
        }
        nodeWithOptions.quorum().heard(message.from());
        if (message instanceof AppendEntriesResponse response
                && core.isLeader()
                && response.term() == core.currentTerm()) {
            appended |= appends.answered(response, tick);
        }
    }

    private void send(@Nullable SnapshotMessage message) {
        if (message != null) {
            responses.add(new Input.SnapshotTransfer(message));
        }
    }

    private void installed(Snapshots.@Nullable Installed snapshot) {
        if (snapshot == null) {
            return;
        }
        Checkpoint saved = snapshot.machine();
        if (saved != null && saved.isInstalled()) {
            // The snapshot replaces the state machine, and all changes of this turn.
            log.clear();
            committed.clear();
            writes.replaced(1);
        }
        checkpoint = saved == null ? checkpoint : saved.after(checkpoint);
        collect(snapshot.ready(), null);
    }

    private void propose(Command command, Reply reply) {
        if (!core.isLeader()) {
            reply.answer(CommandResult.notLeader(core.leader()));
        } else if (operator.isTransferring()) {
            reply.answer(CommandResult.error(503, "leadership is being transferred, try again"));
        } else if (writes.isFull()) {
            reply.answer(CommandResult.error(503, "too many pending requests, try again"));
        } else if (command.value() != null && machine.bytes() >= limits.rowBytes()) {
            reply.answer(CommandResult.error(
                    507, "no memory for more values: delete keys, or restart all nodes with more memory"));
        } else {
            String value = entryValue(command);
            handled(core.append(value), null, value, null);
            appended = true;
            writes.add(core.lastIndex(), reply, tick);
        }
    }

    /** The value of the next entry. The seed is another one in each run of a node. */
    private String entryValue(Command command) {
        long run = SplitMix64.mix(core.config().seed() + SplitMix64.STEP * core.currentTerm());
        return machine.entryValue(command, SplitMix64.mix(run + SplitMix64.STEP * core.lastIndex()));
    }

    /** @param answer what the response to an AppendEntries carries; null if nothing */
    private void handled(
            Ready ready, @Nullable Message message, @Nullable String value, Guard.@Nullable ConfirmResponse answer) {
        if (trace != null && ready.action() != null) {
            trace.tracer().handled(core, message, value, withoutAppends(ready));
        }
        if (answer != null && answer.round() > 0) {
            traceRead(TraceAction.CONFIRM_READ, answer.to(), answer.round());
        }
        collect(ready, answer);
        LogChange change = ready.log();
        if (message instanceof AppendEntries && change != null) {
            writes.replaced(change.from());
        }
    }

    private static Ready withoutAppends(Ready ready) {
        List<Message> others = ready.messages().stream()
                .filter(sent -> !(sent instanceof AppendEntries))
                .toList();
        return new Ready(
                ready.action(), ready.hardState(), ready.log(), others, ready.committedFrom(), ready.committed());
    }

    private void collect(Ready ready, Guard.@Nullable ConfirmResponse answer) {
        HardState changed = ready.hardState();
        hardState = changed == null ? hardState : changed;
        LogChange change = ready.log();
        if (change != null) {
            log.add(change);
        }
        for (Message sent : ready.messages()) {
            if (sent instanceof AppendEntries append) {
                appends.add(append);
            } else {
                responses.add(promises.carrying(sent, answer));
            }
        }
        if (!ready.committed().isEmpty()) {
            committed.add(ready);
        }
    }

    // --------------------------------------------------------------------------------------------------------- outputs

    private List<Input.PeerMessage> takeAppends() {
        List<AppendEntries> sent = appends.take(core, this::isSilent, tick);
        if (trace != null) {
            trace.tracer().handled(core, null, null, new Ready(null, null, null, List.copyOf(sent), 1, List.of()));
        }
        List<Input.PeerMessage> messages = new ArrayList<>();
        sent.forEach(append -> messages.add(promises.asking(append, reads.hasOpenRound())));
        return messages;
    }

    private void send(List<Input.PeerMessage> messages) {
        for (Input.PeerMessage message : messages) {
            transport.send(message);
            metrics.sent(message);
        }
    }

    private boolean isSilent(String peer) {
        return nodeWithOptions.quorum().silence(peer) > MAX_SILENCE_TICKS;
    }

    private void apply() {
        for (Ready ready : committed) {
            long index = ready.committedFrom();
            for (Entry entry : ready.committed()) {
                // After a restart, the first entries are already applied in the saved state machine.
                if (index > machine.applied()) {
                    writes.applied(index, machine.apply(index, entry));
                    snapshots.applied();
                }
                index++;
            }
        }
    }

    /** Traces a step of a read round. */
    private void traceRead(TraceAction action, String leader, long round) {
        if (trace != null) {
            trace.tracer().read(action, Tracer.roundName(leader, core.currentTerm(), round));
        }
    }

    private void answer(List<Input.Read> done) {
        if (!core.isLeader()) {
            CommandResult moved = CommandResult.notLeader(core.leader());
            reads.takeOlderThan(Long.MAX_VALUE).forEach(read -> read.reply().answer(moved));
        }
        for (Input.Read read : done) {
            String value = machine.get(read.key());
            Map<String, Object> body = new LinkedHashMap<>();
            body.put("key", read.key());
            if (value != null) {
                body.put("value", value);
            }
            read.reply().answer(CommandResult.of(value == null ? 404 : 200, body));
        }
    }

    /** Returns what an operator should know, one line for each event since the last call. */
    public List<String> takeNotices() {
        List<String> taken = List.copyOf(notices);
        notices.clear();
        return taken;
    }

    /** The core, for reading only. */
    public RaftNode core() {
        return core;
    }

    /** The node's current state. */
    public Status status() {
        return Status.of(core, machine);
    }

    @Override
    public void close() throws StoreException {
        if (trace != null) {
            trace.close();
        }
        store.close();
    }
}
