package dev.checkedraft.existing;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.sim.search.Rng;
import dev.checkedraft.trace.StateFields;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The core as a server with a slow disk. Either its only thread waits for the disk, so that inputs are queued and have
 * their effects later, or it handles inputs meanwhile, and sends all messages once the disk is ready.
 */
class SlowServer implements RaftServer {
    /** What the server has stored, or will have once the disk is ready. */
    private record Stored(
            @Nullable HardState hardState, @Nullable LogChange log) {}

    /** An input that waits; the message is null if it is none. */
    private record Waiting(@Nullable Message message, Supplier<Ready> input) {}

    private final int slowest;
    private final boolean waits;
    private final boolean isHasty;

    private RaftNode node = RaftNode.restart(Config.of("n1", List.of("n1"), 0), DurableState.INITIAL);
    private Deeds did = new Deeds();
    private Rng rng = new Rng(0);
    private final Deque<Waiting> queue = new ArrayDeque<>();

    /** What the server does once the disk is ready; empty if it is. */
    private final List<Ready> pending = new ArrayList<>();

    private int ticksToWait = 0;

    /**
     * @param slowest the most ticks that a write takes
     * @param waits whether the thread waits for the disk
     */
    SlowServer(int slowest, boolean waits) {
        this(slowest, waits, false);
    }

    /** @param isHasty whether the server has a bug: it sends messages before the disk is ready */
    SlowServer(int slowest, boolean waits, boolean isHasty) {
        this.slowest = slowest;
        this.waits = waits;
        this.isHasty = isHasty;
    }

    @Override
    public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
        HardState hardState = HardState.INITIAL;
        List<Entry> log = new ArrayList<>();
        for (Object record : disk) {
            Stored stored = (Stored) record;
            hardState = stored.hardState() == null ? hardState : stored.hardState();
            if (stored.log() != null) {
                log.subList((int) stored.log().from() - 1, log.size()).clear();
                log.addAll(stored.log().entries());
            }
        }
        node = RaftNode.restart(config, new DurableState(hardState, log));
        rng = new Rng(config.seed() + disk.size());
        did = effects;
    }

    @Override
    public void tick() {
        boolean isReady = (!pending.isEmpty() || isHasty) && --ticksToWait <= 0;
        if (isReady) {
            sync(did);
            List<Message> all =
                    pending.stream().flatMap(ready -> ready.messages().stream()).toList();
            pending.forEach(ready -> finish(ready, all));
            pending.clear();
        }
        if (!waits || (pending.isEmpty() && !isReady)) {
            if (isReady) {
                did.stepped(state());
            }
            handle(null, node::tick, false);
        }
        while (pending.isEmpty() && !queue.isEmpty()) {
            Waiting next = queue.remove();
            did.stepped(state());
            handle(next.message(), next.input(), true);
        }
    }

    @Override
    public void electionTimeout() {
        input(null, () -> node.isLeader() ? node.tick() : node.startElection());
    }

    @Override
    public void receive(Object message) {
        Message received = unpack(message);
        input(received, () -> node.step(received));
    }

    @Override
    public void propose(String value) {
        input(null, () -> node.isLeader() ? node.propose(value) : node.tick());
    }

    private void input(@Nullable Message message, Supplier<Ready> input) {
        if (pending.isEmpty() || !waits) {
            handle(message, input, false);
        } else {
            queue.add(new Waiting(message, input));
        }
    }

    private void handle(@Nullable Message message, Supplier<Ready> input, boolean isLate) {
        if (isLate && message != null) {
            did.handles(message);
        }
        Ready ready = input.get();
        if (ready.mustPersist()) {
            write(ready.hardState(), ready.log(), did);
            if (pending.isEmpty()) {
                ticksToWait = rng.below(slowest + 1);
                if (ticksToWait == 0) {
                    sync(did);
                }
            }
        }
        if (ticksToWait > 0 && !isHasty) {
            pending.add(ready);
        } else {
            finish(ready, List.of());
        }
    }

    /** Writes what a step has changed; null for a part that it has not. */
    void write(@Nullable HardState hardState, @Nullable LogChange log, Deeds effects) {
        record(hardState, log, effects);
    }

    /** Writes one record. */
    static Deeds.Written record(@Nullable HardState hardState, @Nullable LogChange log, Deeds effects) {
        Deeds.Written written = effects.wrote(new Stored(hardState, log));
        if (hardState != null) {
            written.term(hardState.currentTerm(), hardState.votedFor());
        }
        return log == null ? written : written.log(log.from(), log.entries());
    }

    /** Makes all writes durable. */
    void sync(Deeds effects) {
        effects.synced();
    }

    /** The message in terms of the trace format. */
    MessageFields describe(Message message) {
        return MessageFields.of(message);
    }

    /** The message as it goes over the network. */
    Object pack(Message message) {
        return message;
    }

    Message unpack(Object message) {
        return (Message) message;
    }

    /** Whether to send a message, out of all that have waited for the disk. */
    boolean sends(Message message, List<Message> all) {
        return true;
    }

    private void finish(Ready ready, List<Message> all) {
        ready.messages().stream()
                .filter(message -> sends(message, all))
                .forEach(message -> did.sent(pack(message), describe(message)));
        long index = ready.committedFrom();
        for (Entry entry : ready.committed()) {
            did.applied(index++, entry.value());
        }
    }

    @Override
    public StateFields state() {
        StateFields state = new StateFields()
                .currentTerm(node.currentTerm())
                .votedFor(node.votedFor())
                .role(node.role())
                .commitIndex(node.commitIndex());
        return node.isLeader()
                ? state.matchIndex(node.config().peers().stream().collect(Collectors.toMap(to -> to, node::matchIndex)))
                : state;
    }
}
