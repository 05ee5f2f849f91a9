package dev.checkedraft.threads;

import dev.checkedraft.emit.Emitter;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.threads.ThreadedServer.Reply;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceMessage;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The environment of a multi-threaded server: the network, its disk, its state machine and its trace. The server's
 * state is observed before and after each message that it handles, and when it sends one. From the changes, {@link
 * Emitter#observed} derives the events of the trace.
 */
public final class Surroundings {
    /** The maximum time to wait for the server to finish handling the previous message. */
    private static final int MAX_WAIT_MILLIS = 300;

    /** A disk write, for {@link #write}. */
    public interface Write {
        void run() throws IOException;
    }

    /**
     * A message that is sent once its event is in the trace.
     *
     * @param traced the message as it appears in the trace; null if it is not traced
     * @param transmit sends the message
     * @param onLoss notifies the sender if the message can no longer be sent
     */
    private record PendingMessage(@Nullable MessageFields traced, Runnable transmit, Consumer<IOException> onLoss) {}

    private final String name;
    private final ThreadedRun run;
    private final ThreadedServer server;
    private final Emitter emitter;
    private volatile Machine machine;

    /** Held while the server handles a message, so that the response matches the state after it. */
    private final ReentrantLock handlerLock = new ReentrantLock();

    /** The messages that the server has sent while handling the current one. */
    private final List<PendingMessage> pending = new ArrayList<>();

    private final Object diskLock = new Object();

    /** The write at which the server crashes, where 1 is the next one; 0 for no crash. */
    private int writesUntilCrash = 0;

    /** Whether the server can send and receive messages. */
    private volatile boolean isUp = false;

    /** Whether writes to the disk fail, because the server has crashed. */
    private boolean isDiskFailed = true;

    /** Whether the server has stopped, and its trace has ended until the next start. */
    private volatile boolean isStopped = true;

    private volatile Map<String, Object> lastState = Map.of();

    Surroundings(String name, ThreadedRun run, ThreadedServer server, Emitter emitter) {
        this.name = name;
        this.run = run;
        this.server = server;
        this.emitter = emitter;
        machine = new Machine(name, run.history);
    }

    /** The server's name. */
    public String name() {
        return name;
    }

    /** The names of all servers. */
    public List<String> servers() {
        return run.servers();
    }

    /** The shortest election timeout to use, in milliseconds. The longest is twice that. */
    public int timeout() {
        return run.timeout;
    }

    /** The kinds of faults in this run. */
    public Faults faults() {
        return run.faults;
    }

    /** The trace emitter, to which the server reports its log and durable-state changes, and nothing else. */
    public Emitter emitter() {
        return emitter;
    }

    /** The server's state machine since its last start. */
    public Machine machine() {
        return machine;
    }

    /**
     * Performs a disk write, unless a crash is injected here. In that case, this and all later writes fail.
     *
     * @throws IOException if the write fails, or if the server is down
     */
    public void write(Write action) throws IOException {
        synchronized (diskLock) {
            if (writesUntilCrash > 0 && --writesUntilCrash == 0) {
                isUp = false;
                isDiskFailed = true;
            }
            if (isDiskFailed) {
                throw new IOException(name + " is down");
            }
            action.run();
        }
    }

    /**
     * Sends a message to another server, which receives the same object.
     *
     * @param traced the message as it appears in the trace; null if it is not traced
     * @return the response; it fails if the message or the response is lost, or can no longer be sent
     */
    public CompletableFuture<Object> send(String to, Object message, @Nullable MessageFields traced) {
        CompletableFuture<Object> response = new CompletableFuture<>();
        Consumer<IOException> onLoss = response::completeExceptionally;
        Runnable deliver = () -> run.server(to).receive(name, message, traced, response);
        PendingMessage outgoing = new PendingMessage(
                traced, () -> run.network.send(name, to, /* isResponse= */ false, deliver, onLoss), onLoss);
        if (handlerLock.isHeldByCurrentThread()) {
            pending.add(outgoing);
            return response;
        }
        try {
            requireUp();
            if (traced == null) {
                outgoing.transmit.run();
            } else {
                whileIdle(() -> trace(null, List.of(outgoing)));
            }
        } catch (IOException e) {
            onLoss.accept(e);
        }
        return response;
    }

    // Messages --------------------------------------------------------------------------------------------------------

    private void requireUp() throws IOException {
        if (!isUp) {
            throw new IOException(name + " is down");
        }
    }

    /** Runs an action between messages, so that each state change is traced with the message that caused it. */
    private void whileIdle(Write action) throws IOException {
        try {
            if (!handlerLock.tryLock(MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new IOException(name + " is busy");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        try {
            action.run();
        } finally {
            handlerLock.unlock();
        }
    }

    /** Traces the current state, the handled message (null for none) and the outgoing messages, and then sends the messages. */
    private void trace(@Nullable MessageFields handled, List<PendingMessage> sent) throws IOException {
        if (isStopped) {
            throw new IOException(name + " is down");
        }
        StateFields state = server.state();
        if (handled == null) {
            emitter.begin();
        } else {
            emitter.begin(handled);
        }
        Set<PendingMessage> inTrace = new HashSet<>();
        for (PendingMessage message : sent) {
            if (message.traced != null) {
                emitter.send(message.traced, () -> inTrace.add(message));
            }
        }
        emitter.observed(state);
        lastState = state.map();
        if (leads()) {
            run.onLeader(name);
        }
        for (PendingMessage message : sent) {
            if (message.traced == null || inTrace.contains(message)) {
                message.transmit.run();
            } else {
                message.onLoss.accept(new IOException(name + " has changed its state since it sent this message"));
            }
        }
    }

    /** Handles an arriving message or response; returns whether the server was up and handled it. */
    private boolean handleArrival(Write action, CompletableFuture<Object> response) {
        try {
            requireUp();
            whileIdle(action);
            return true;
        } catch (IOException e) {
            response.completeExceptionally(e);
        } catch (RuntimeException e) {
            run.history.failed(name, e);
            response.completeExceptionally(e);
        }
        return false;
    }

    private void receive(
            String from, Object message, @Nullable MessageFields traced, CompletableFuture<Object> response) {
        handleArrival(
                () -> {
                    trace(null, List.of());
                    pending.clear();
                    try {
                        Reply reply = server.receive(message);
                        if (reply != null) {
                            Consumer<IOException> onLoss = response::completeExceptionally;
                            Runnable deliverResponse = () -> run.server(from).receiveResponse(reply, response);
                            Runnable transmit =
                                    () -> run.network.send(name, from, /* isResponse= */ true, deliverResponse, onLoss);
                            pending.add(new PendingMessage(reply.told(), transmit, onLoss));
                        }
                    } finally {
                        trace(traced, List.copyOf(pending)); // without a response if the server failed
                    }
                },
                response);
    }

    private void receiveResponse(Reply reply, CompletableFuture<Object> response) {
        MessageFields traced = reply.told();
        boolean isVoteResponse = traced != null
                && TraceMessage.REQUEST_VOTE_RESPONSE
                        .label()
                        .equals(traced.map().get("type"));
        // Only vote responses are traced as messages. For other responses, the state changes are enough.
        if (handleArrival(() -> trace(isVoteResponse ? traced : null, List.of()), response)) {
            response.complete(reply.message());
        }
    }

    // Starts and crashes ----------------------------------------------------------------------------------------------

    /** Whether the server was leader when it was last observed. */
    boolean leads() {
        return isUp && "Leader".equals(lastState.get("role"));
    }

    long term() {
        return lastState.get("currentTerm") instanceof Long term ? term : 0;
    }

    ThreadedServer server() {
        return server;
    }

    /** Starts the server if it is down; returns whether it was down. */
    boolean start() throws IOException {
        if (isUp) {
            return false;
        }
        crash(); // completes a crash that began at a write
        Map<String, Object> before = lastState;
        machine = new Machine(name, run.history);
        synchronized (diskLock) {
            isDiskFailed = false;
        }
        server.start(this);
        handlerLock.lock();
        try {
            StateFields current = server.state();
            if (!before.isEmpty()) {
                emitter.restarted(stateAfterRestart(before, current.map()));
            }
            emitter.observed(current);
            lastState = current.map();
            isStopped = false;
            isUp = true;
            return true;
        } finally {
            handlerLock.unlock();
        }
    }

    /** Reconstructs the state right after a restart, since the server's threads may already have changed it. */
    private static StateFields stateAfterRestart(Map<String, Object> before, Map<String, Object> current) {
        StateFields state = new StateFields().role("Follower");
        if (before.get("currentTerm") instanceof Long term) {
            state.currentTerm(term);
        }
        if (before.get("votedFor") instanceof Optional<?> vote) {
            state.votedFor(vote.isPresent() ? (String) vote.get() : null);
        }
        if (current.get("commitIndex") instanceof Long commit) {
            state.commitIndex(commit);
        }
        return current.containsKey("matchIndex") ? state.matchIndex(Map.of()) : state;
    }

    /** Schedules a crash at the given write, counted from now. */
    void crashAt(int write) {
        synchronized (diskLock) {
            writesUntilCrash = write;
        }
    }

    /**
     * Crashes the server, or completes a crash that began at a write: disconnects it, ends its trace, and stops its
     * threads. Does nothing if the server has already stopped.
     */
    void crash() throws IOException {
        if (isStopped) {
            return;
        }
        synchronized (diskLock) {
            isUp = false;
            isDiskFailed = true;
            writesUntilCrash = 0;
        }
        handlerLock.lock();
        try {
            trace(null, List.of());
            isStopped = true;
        } finally {
            handlerLock.unlock();
        }
        server.stop();
    }
}
