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
import dev.checkedraft.trace.StateFields;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The core as a server that writes its term, its vote, the removal of entries and new entries one after the other, and
 * may wait for its disk after each. Meanwhile, it reports the part of the step that it has done.
 */
final class BlockingServer implements RaftServer {
    /** An input that waits; the message is null if it is none. */
    private record Input(@Nullable Message message, Supplier<Ready> step) {}

    private final boolean sendsBeforeSync;
    private final Deque<Input> inputs = new ArrayDeque<>();

    /** The writes that the current step has yet to make: each a HardState or a LogChange. */
    private final Deque<Object> writes = new ArrayDeque<>();

    private final List<Entry> log = new ArrayList<>();
    private HardState written = HardState.INITIAL;
    private long commitIndex = 0;
    private RaftNode node;
    private Deeds did;
    private Random random;

    /** The input of the current step, and the messages that follow its writes. */
    private @Nullable Input current = null;

    private List<Message> messages = List.of();

    /** @param sendsBeforeSync whether the server has a bug: it does not wait for the last write of a step */
    BlockingServer(boolean sendsBeforeSync) {
        this.sendsBeforeSync = sendsBeforeSync;
    }

    @Override
    public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
        disk.forEach(this::apply);
        node = RaftNode.restart(config, new DurableState(written, log));
        random = new Random(config.seed() + disk.size());
        did = effects;
    }

    private void apply(Object record) {
        if (record instanceof LogChange change) {
            log.subList((int) change.from() - 1, log.size()).clear();
            log.addAll(change.entries());
        } else {
            written = (HardState) record;
        }
    }

    @Override
    public void tick() {
        if (current == null) {
            offer(new Input(null, node::tick));
            return;
        }
        report(current);
        did.synced();
        resume();
        while (current == null && !inputs.isEmpty()) {
            did.stepped(state());
            report(inputs.element());
            begin(inputs.remove());
        }
    }

    private void report(Input input) {
        if (input.message() != null) {
            did.handles(input.message());
        }
    }

    @Override
    public void receive(Object message) {
        offer(new Input((Message) message, () -> node.step((Message) message)));
    }

    @Override
    public void propose(String value) {
        offer(new Input(null, () -> node.isLeader() ? node.propose(value) : node.tick()));
    }

    private void offer(Input input) {
        if (current == null) {
            begin(input);
        } else {
            inputs.add(input);
        }
    }

    private void begin(Input input) {
        Ready ready = input.step().get();
        HardState next = ready.hardState();
        if (next != null && next.currentTerm() > written.currentTerm() && next.votedFor() != null) {
            writes.add(new HardState(next.currentTerm(), null));
        }
        if (next != null) {
            writes.add(next);
        }
        LogChange change = ready.log();
        if (change != null && change.from() <= log.size()) {
            writes.add(new LogChange(change.from(), List.of()));
        }
        if (change != null) {
            writes.add(change);
        }
        current = input;
        messages = ready.messages();
        resume();
    }

    /** Continues the current step until it ends, or a write is slow. */
    private void resume() {
        while (!writes.isEmpty()) {
            Object record = writes.remove();
            apply(record);
            if (record instanceof LogChange change) {
                did.wrote(record).log(change.from(), change.entries());
            } else {
                did.wrote(record).term(written.currentTerm(), written.votedFor());
            }
            if (sendsBeforeSync && writes.isEmpty()) {
                break;
            } else if (random.nextInt(3) == 0) {
                return;
            }
            did.synced();
        }
        messages.forEach(message -> did.sent(message, MessageFields.of(message)));
        commitIndex = node.commitIndex();
        current = null;
    }

    @Override
    public StateFields state() {
        return new StateFields()
                .currentTerm(written.currentTerm())
                .votedFor(written.votedFor())
                .role(node.role())
                .commitIndex(commitIndex);
    }
}
