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
    /** The maximum time that a message waits for the server to handle the one before, in milliseconds. */
    private static final int MAX_WAIT = 300;

    /** A write to the disk. */
    public interface Write {
        void run() throws IOException;
    }

    /**
     * A message that is sent once its event is in the trace.
     *
     * @param traced the message as it appears in the trace; null if it is not traced
     * @param leave sends the message
     * @param lost notifies the sender if the message can no longer be sent
     */
    private record PendingMessage(@Nullable MessageFields traced, Runnable leave, Consumer<IOException> lost) {}

    private final String name;
    private final ThreadedRun run;
    private final ThreadedServer server;
    private final Emitter emitter;
    private volatile Machine machine;

    /** Held while the server handles a message, so that the response matches the state after it. */
    private final ReentrantLock inbox = new ReentrantLock();

    /** The messages that the server has sent while handling the current one. */
    private final List<PendingMessage> pending = new ArrayList<>();

    private final Object disk = new Object();

    /** The number of writes, counted from now, after which the server crashes; 0 for no crash. */
    private int writesUntilCrash = 0;

    /** Whether the server can send and receive messages. */
    private volatile boolean isUp = false;

    /** Whether writes to the disk fail, because the server has crashed. */
    private boolean isFrozen = true;

    /** Whether the server has stopped, and its trace has ended until the next start. */
    private volatile boolean isOver = true;

    /** The state when it was last observed. */
    private volatile Map<String, Object> observed = Map.of();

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

    /**
     * Receives the server's changes of its log and durable state for the trace. The server must report nothing else
     * there.
     */
    public Emitter emitter() {
        return emitter;
    }

    /** The server's state machine since its last start. */
    public Machine machine() {
        return machine;
    }

    /**
     * Writes to the disk. Instead, the run may have the server crash: then this write and all later ones fail.
     *
     * @throws IOException if the write fails, or if the server is down
     */
    public void write(Write what) throws IOException {
        synchronized (disk) {
            if (writesUntilCrash > 0 && --writesUntilCrash == 0) {
                isUp = false;
                isFrozen = true;
            }
            if (isFrozen) {
                throw new IOException(name + " is down");
            }
            what.run();
        }
    }

    /**
     * Sends a message to another server, which receives the same object.
     *
     * @param traced the message as it appears in the trace; null if it is not traced
     * @return the response; it fails if the message or the response is lost, or can no longer be sent
     */
    public CompletableFuture<Object> send(String to, Object message, @Nullable MessageFields traced) {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        Consumer<IOException> lost = answer::completeExceptionally;
        Runnable arrives = () -> run.server(to).receive(name, message, traced, answer);
        PendingMessage packet =
                new PendingMessage(traced, () -> run.network.send(name, to, false, arrives, lost), lost);
        if (inbox.isHeldByCurrentThread()) {
            pending.add(packet);
            return answer;
        }
        try {
            mustBeUp();
            if (traced == null) {
                packet.leave.run();
            } else {
                whileIdle(() -> trace(null, List.of(packet)));
            }
        } catch (IOException e) {
            lost.accept(e);
        }
        return answer;
    }

    // Messages --------------------------------------------------------------------------------------------------------

    private void mustBeUp() throws IOException {
        if (!isUp) {
            throw new IOException(name + " is down");
        }
    }

    /**
     * Runs an action while the server handles no message, so that each change is traced with the message that caused
     * it.
     */
    private void whileIdle(Write what) throws IOException {
        try {
            if (!inbox.tryLock(MAX_WAIT, TimeUnit.MILLISECONDS)) {
                throw new IOException(name + " is busy");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        try {
            what.run();
        } finally {
            inbox.unlock();
        }
    }

    /**
     * Traces the server's current state, with the message that it has handled, if any, and those that it sends. Then
     * sends these.
     */
    private void trace(@Nullable MessageFields handled, List<PendingMessage> sent) throws IOException {
        if (isOver) {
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
        observed = state.map();
        if (leads()) {
            run.onLeader(name);
        }
        for (PendingMessage message : sent) {
            if (message.traced == null || inTrace.contains(message)) {
                message.leave.run();
            } else {
                message.lost.accept(new IOException(name + " has changed its state since it sent this message"));
            }
        }
    }

    /** Handles an arriving message or response; returns whether the server was up and handled it. */
    private boolean handleArrival(Write what, CompletableFuture<Object> answer) {
        try {
            mustBeUp();
            whileIdle(what);
            return true;
        } catch (IOException e) {
            answer.completeExceptionally(e);
        } catch (RuntimeException e) {
            run.history.failed(name, e);
            answer.completeExceptionally(e);
        }
        return false;
    }

    /** Handles a message that arrives from another server. */
    private void receive(
            String from, Object message, @Nullable MessageFields traced, CompletableFuture<Object> answer) {
        handleArrival(
                () -> {
                    trace(null, List.of());
                    pending.clear();
                    try {
                        Reply reply = server.receive(message);
                        if (reply != null) {
                            Consumer<IOException> lost = answer::completeExceptionally;
                            Runnable returns = () -> run.server(from).receiveResponse(reply, answer);
                            Runnable leave = () -> run.network.send(name, from, true, returns, lost);
                            pending.add(new PendingMessage(reply.told(), leave, lost));
                        }
                    } finally {
                        trace(traced, List.copyOf(pending)); // without a response if the server failed
                    }
                },
                answer);
    }

    /** Handles the response to a message that this server has sent. */
    private void receiveResponse(Reply reply, CompletableFuture<Object> answer) {
        MessageFields traced = reply.told();
        boolean isVote = traced != null
                && TraceMessage.REQUEST_VOTE_RESPONSE
                        .label()
                        .equals(traced.map().get("type"));
        // Other responses are not traced: the changes of the state that they cause are enough.
        if (handleArrival(() -> trace(isVote ? traced : null, List.of()), answer)) {
            answer.complete(reply.message());
        }
    }

    // Starts and crashes ----------------------------------------------------------------------------------------------

    /** Whether the server was leader when it was last observed. */
    boolean leads() {
        return isUp && "Leader".equals(observed.get("role"));
    }

    long term() {
        return observed.get("currentTerm") instanceof Long term ? term : 0;
    }

    ThreadedServer server() {
        return server;
    }

    /** Starts the server if it is down; returns whether it was. */
    boolean start() throws IOException {
        if (isUp) {
            return false;
        }
        crash(); // completes a crash that began at a write
        Map<String, Object> before = observed;
        machine = new Machine(name, run.history);
        synchronized (disk) {
            isFrozen = false;
        }
        server.start(this);
        inbox.lock();
        try {
            StateFields now = server.state();
            if (!before.isEmpty()) {
                emitter.restarted(stateAfterRestart(before, now.map()));
            }
            emitter.observed(now);
            observed = now.map();
            isOver = false;
            isUp = true;
            return true;
        } finally {
            inbox.unlock();
        }
    }

    /** The state right after the restart. The server may have changed its state since. */
    private static StateFields stateAfterRestart(Map<String, Object> before, Map<String, Object> now) {
        StateFields state = new StateFields().role("Follower");
        if (before.get("currentTerm") instanceof Long term) {
            state.currentTerm(term);
        }
        if (before.get("votedFor") instanceof Optional<?> vote) {
            state.votedFor(vote.isPresent() ? (String) vote.get() : null);
        }
        if (now.get("commitIndex") instanceof Long commit) {
            state.commitIndex(commit);
        }
        return now.containsKey("matchIndex") ? state.matchIndex(Map.of()) : state;
    }

    /** Schedules a crash at the given write, counted from now. */
    void crashAt(int write) {
        synchronized (disk) {
            writesUntilCrash = write;
        }
    }

    /**
     * Crashes the server, or completes a crash that began at a write: disconnects it, ends its trace, and stops its
     * threads. Does nothing if it has stopped.
     */
    void crash() throws IOException {
        if (isOver) {
            return;
        }
        synchronized (disk) {
            isUp = false;
            isFrozen = true;
            writesUntilCrash = 0;
        }
        inbox.lock();
        try {
            trace(null, List.of());
            isOver = true;
        } finally {
            inbox.unlock();
        }
        server.stop();
    }
}
