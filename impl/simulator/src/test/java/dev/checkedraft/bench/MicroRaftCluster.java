package dev.checkedraft.bench;

import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.model.message.RaftMessage;
import io.microraft.persistence.NopRaftStore;
import io.microraft.statemachine.StateMachine;
import io.microraft.transport.Transport;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A cluster of MicroRaft nodes, whose tasks run on the loop and whose messages are passed by reference. */
final class MicroRaftCluster implements BenchmarkCluster {
    /** The operation that a new leader appends. */
    private static final String NEW_TERM = "";

    private final Loop loop;
    private final Map<RaftEndpoint, RaftNode> nodes = new LinkedHashMap<>();
    private final List<AppliedCommands> appliedCommands =
            NODES.stream().map(AppliedCommands::new).toList();
    private RaftNode leader;
    private long messages = 0;

    private record Endpoint(String id) implements RaftEndpoint {
        @Override
        public Object getId() {
            return id;
        }
    }

    /** Starts the nodes, with MicroRaft's own configuration. */
    MicroRaftCluster(Loop loop) {
        this.loop = loop;
        List<RaftEndpoint> endpoints =
                NODES.stream().<RaftEndpoint>map(Endpoint::new).toList();
        for (int k = 0; k < NODES.size(); k++) {
            RaftNode node = RaftNode.newBuilder()
                    .setGroupId("benchmark")
                    .setLocalEndpoint(endpoints.get(k))
                    .setInitialGroupMembers(endpoints)
                    .setConfig(RaftConfig.DEFAULT_RAFT_CONFIG)
                    .setExecutor(executor())
                    .setTransport(transport())
                    .setStore(new NopRaftStore())
                    .setStateMachine(stateMachine(appliedCommands.get(k)))
                    .setRaftNodeReportListener(report -> {})
                    .setRandom(new Random(k))
                    .setClock(clock())
                    .build();
            nodes.put(endpoints.get(k), node);
        }
        nodes.values().forEach(node -> {
            var _ = node.start();
        });
    }

    @Override
    public boolean hasLeader() {
        List<RaftEndpoint> leaders = nodes.values().stream()
                .map(node -> node.getTerm().getLeaderEndpoint())
                .distinct()
                .toList();
        leader = leaders.size() == 1 ? nodes.get(leaders.get(0)) : null;
        return leader != null;
    }

    @Override
    public CompletableFuture<?> replicate(long number) {
        return leader.replicate(Commands.bytes(number));
    }

    @Override
    public long messages() {
        return messages;
    }

    @Override
    public List<AppliedCommands> appliedCommands() {
        return appliedCommands;
    }

    private RaftNodeExecutor executor() {
        return new RaftNodeExecutor() {
            @Override
            public void execute(Runnable task) {
                loop.execute(task);
            }

            @Override
            public void submit(Runnable task) {
                loop.execute(task);
            }

            @Override
            public void schedule(Runnable task, long delay, TimeUnit unit) {
                loop.schedule(task, delay, unit);
            }
        };
    }

    private Transport transport() {
        return new Transport() {
            @Override
            public void send(RaftEndpoint target, RaftMessage message) {
                messages++;
                nodes.get(target).handle(message);
            }

            @Override
            public boolean isReachable(RaftEndpoint endpoint) {
                return true;
            }
        };
    }

    private static StateMachine stateMachine(AppliedCommands commands) {
        return new StateMachine() {
            @Override
            public Object runOperation(long commitIndex, Object operation) {
                if (operation instanceof byte[] command) {
                    commands.apply(command);
                }
                return operation;
            }

            @Override
            public void takeSnapshot(long commitIndex, Consumer<Object> chunks) {
                chunks.accept(commands.applied());
            }

            @Override
            public void installSnapshot(long commitIndex, List<Object> chunks) {
                throw new IllegalStateException("no node should need a snapshot");
            }

            @Override
            public Object getNewTermOperation() {
                return NEW_TERM;
            }
        };
    }

    /** A clock with the loop's time, so that it agrees with the timers and is cheap to read. */
    private Clock clock() {
        return new Clock() {
            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }

            @Override
            public long millis() {
                return loop.nowMillis();
            }

            @Override
            public Instant instant() {
                return Instant.ofEpochMilli(millis());
            }
        };
    }
}
