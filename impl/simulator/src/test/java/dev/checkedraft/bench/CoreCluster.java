package dev.checkedraft.bench;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.trace.TraceSink;
import dev.checkedraft.trace.Tracer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A cluster of this project's core with batching, as an application would drive it: in each turn, a node handles all
 * inputs that have arrived, persists the changes with one write (omitted here), sends, and applies.
 */
final class CoreCluster implements BenchmarkCluster {
    /**
     * Heartbeats are sent every 3 ticks, that is, every 2 seconds as by MicroRaft; election timeouts are 10 to 20
     * ticks.
     */
    private static final long TICK_MILLIS = 667;

    private final Loop loop;
    private final Map<String, Member> members = new LinkedHashMap<>();
    private final List<AppliedCommands> appliedCommands;
    private long messages = 0;

    /** Starts the nodes. {@code sinks} provides the sink for each node's trace; null for no traces. */
    CoreCluster(Loop loop, @Nullable Function<String, TraceSink> sinks) {
        this.loop = loop;
        for (String id : NODES) {
            // The core's default configuration, with up to 16 entries per message.
            RaftNode node = RaftNode.restart(Config.of(id, NODES, 1), DurableState.INITIAL);
            Tracer tracer = sinks == null ? null : new Tracer(id, node.config().peers(), sinks.apply(id));
            members.put(id, new Member(node, tracer));
        }
        appliedCommands =
                members.values().stream().map(member -> member.appliedCommands).toList();
        members.values().forEach(Member::scheduleTick);
    }

    @Override
    public boolean hasLeader() {
        return members.values().stream().anyMatch(member -> member.node.isLeader())
                && members.values().stream()
                                .map(member -> member.node.leader())
                                .distinct()
                                .count()
                        == 1;
    }

    @Override
    public CompletableFuture<?> replicate(long number) {
        for (Member member : members.values()) {
            if (member.node.isLeader()) {
                return member.replicate(Commands.number(number));
            }
        }
        throw new IllegalStateException("no node leads");
    }

    @Override
    public long messages() {
        return messages;
    }

    @Override
    public List<AppliedCommands> appliedCommands() {
        return appliedCommands;
    }

    private final class Member {
        private final RaftNode node;
        private final @Nullable Tracer tracer;
        private final AppliedCommands appliedCommands;
        private final ArrayDeque<Message> inbox = new ArrayDeque<>();
        private final ArrayDeque<String> commands = new ArrayDeque<>();

        /** One future for each command that this leader has accepted but not applied, as in MicroRaft. */
        private final ArrayDeque<CompletableFuture<Object>> waiting = new ArrayDeque<>();

        private boolean isTurnScheduled = false;
        private boolean isTickDue = false;

        /** The last AppendEntries of the turn for each peer, which contains the entries of the earlier ones. */
        private final Map<String, AppendEntries> appends = new LinkedHashMap<>();

        private final List<Message> others = new ArrayList<>();
        private final List<Entry> committed = new ArrayList<>();

        Member(RaftNode node, @Nullable Tracer tracer) {
            this.node = node;
            this.tracer = tracer;
            this.appliedCommands = new AppliedCommands(node.id());
        }

        void scheduleTick() {
            loop.schedule(
                    () -> {
                        isTickDue = true;
                        scheduleTurn();
                        scheduleTick();
                    },
                    TICK_MILLIS,
                    TimeUnit.MILLISECONDS);
        }

        CompletableFuture<Object> replicate(String command) {
            CompletableFuture<Object> applied = new CompletableFuture<>();
            commands.add(command);
            waiting.add(applied);
            scheduleTurn();
            return applied;
        }

        void receive(Message message) {
            inbox.add(message);
            scheduleTurn();
        }

        private void scheduleTurn() {
            if (!isTurnScheduled) {
                isTurnScheduled = true;
                loop.execute(this::runTurn);
            }
        }

        private void runTurn() {
            isTurnScheduled = false;
            if (isTickDue) {
                isTickDue = false;
                handle(node.tick(), null, null);
            }
            for (Message message = inbox.poll(); message != null; message = inbox.poll()) {
                handle(node.step(message), message, null);
            }
            for (String command = commands.poll(); command != null; command = commands.poll()) {
                handle(commands.isEmpty() ? node.propose(command) : node.append(command), null, command);
            }
            // An application would persist all Readys of the turn here, with one write. MicroRaft's store does nothing
            // either.
            send();
            apply();
        }

        private void handle(Ready ready, @Nullable Message message, @Nullable String value) {
            if (tracer != null) {
                tracer.handled(node, message, value, ready);
            }
            for (Message outgoing : ready.messages()) {
                if (outgoing instanceof AppendEntries append) {
                    appends.put(append.to(), append);
                } else {
                    others.add(outgoing);
                }
            }
            committed.addAll(ready.committed());
        }

        private void send() {
            others.forEach(CoreCluster.this::deliver);
            others.clear();
            appends.values().forEach(CoreCluster.this::deliver);
            appends.clear();
        }

        private void apply() {
            for (Entry entry : committed) {
                if (!entry.isNoOp()) {
                    appliedCommands.apply(entry.value());
                    CompletableFuture<Object> applied = waiting.poll();
                    if (applied != null) {
                        applied.complete(entry.value());
                    }
                }
            }
            committed.clear();
        }
    }

    private void deliver(Message message) {
        Member to = members.get(message.to());
        if (to == null) {
            throw new IllegalStateException("no node is called " + message.to());
        }
        messages++;
        to.receive(message);
    }
}
