package dev.checkedraft.threads;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.InvalidInputException;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.trace.StateFields;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The core of this project as a multi-threaded server. It sends responses as separate messages. */
@SuppressWarnings("FutureReturnValueIgnored") // messages have no responses, and the clock runs until the server stops
final class ThreadedCore implements ThreadedServer {
    enum Flaw {
        NONE,
        /** The state machine of n2 applies wrong values. */
        WRONG_VALUES,
        /** Reports the last index as the commit index. */
        EARLY_COMMIT
    }

    private final Flaw flaw;
    private final Map<String, CompletableFuture<Void>> writes = new HashMap<>();
    private DurableState disk = DurableState.INITIAL;
    private Surroundings environment;
    private RaftNode node;
    private ScheduledExecutorService clock;
    private boolean isDown;

    ThreadedCore(Flaw flaw) {
        this.flaw = flaw;
    }

    @Override
    public synchronized void start(Surroundings surroundings) {
        environment = surroundings;
        writes.clear();
        isDown = false;
        Config config = Config.of(surroundings.name(), surroundings.servers(), 1);
        node = RaftNode.restart(config, disk);
        clock = Executors.newSingleThreadScheduledExecutor();
        long tick = 1_000L * surroundings.timeout() / config.minElectionTimeout();
        clock.scheduleAtFixedRate(() -> act(() -> node.tick()), tick, tick, TimeUnit.MICROSECONDS);
    }

    @Override
    public void stop() {
        clock.shutdownNow();
        synchronized (this) {
            isDown = true;
        }
    }

    /** Persists and applies under the lock, and sends without it, because sending reads the server's state. */
    private void act(Supplier<Ready> input) {
        List<Message> sent;
        synchronized (this) {
            if (isDown) {
                return;
            }
            RaftNode before = node.copy();
            Ready ready = input.get();
            try {
                if (ready.mustPersist()) {
                    environment.write(() -> disk = node.durableState());
                }
            } catch (IOException e) {
                isDown = true;
                node = before;
                return;
            }
            long index = ready.committedFrom();
            for (Entry entry : ready.committed()) {
                apply(index++, entry.value());
            }
            sent = ready.messages();
        }
        sent.forEach(message -> environment.send(message.to(), message, MessageFields.of(message)));
    }

    private void apply(long index, String value) {
        if (!value.equals(Entry.NO_OP)) {
            boolean isWrong = flaw == Flaw.WRONG_VALUES && environment.name().equals("n2");
            environment.machine().apply(index, isWrong ? value + "?" : value);
            CompletableFuture<Void> write = writes.remove(value);
            if (write != null) {
                write.complete(null);
            }
        }
    }

    @Override
    public @Nullable Reply receive(Object message) {
        act(() -> node.step((Message) message));
        return null;
    }

    @Override
    public CompletableFuture<?> write(String value) {
        CompletableFuture<Void> write = new CompletableFuture<>();
        try {
            act(() -> {
                writes.put(value, write);
                return node.propose(value);
            });
        } catch (InvalidInputException e) {
            write.completeExceptionally(e); // it does not lead any more
        }
        return write;
    }

    @Override
    public synchronized StateFields state() {
        environment.emitter().log(node.log());
        environment.emitter().flushed();
        Map<String, Long> matches = new LinkedHashMap<>();
        node.config().peers().forEach(peer -> matches.put(peer, node.matchIndex(peer)));
        return new StateFields()
                .currentTerm(node.currentTerm())
                .votedFor(node.votedFor())
                .role(node.role())
                .commitIndex(flaw == Flaw.EARLY_COMMIT ? node.lastIndex() : node.commitIndex())
                .matchIndex(matches);
    }
}
