package jraft;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A sofa-jraft node and its threads. The node's metrics show the length of its queues, which makes it possible to
 * wait until all threads are idle.
 */
final class JRaftThreads {
    /** The node's queues, in the order in which work passes through them. */
    private static final List<String> QUEUES = List.of("node-impl", "log-manager", "fsm-caller", "read-only-service");

    /** After this time, the node is assumed to be stuck. */
    private static final long LIMIT_NANOS = 60_000_000_000L;

    /** Replaces sofa-jraft's thread pool. The thread that calls {@link #settle} runs its tasks. */
    static final class Pool extends ThreadPoolExecutor {
        private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

        Pool() {
            super(0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
        }

        @Override
        public void execute(Runnable task) {
            waiting.add(task);
        }

        void runAll() {
            for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
                task.run();
            }
        }
    }

    /** Numbers the groups: each node needs its own, since sofa-jraft has one pool for each group. */
    private static final AtomicInteger GROUPS = new AtomicInteger();

    private final Pool pool = new Pool();
    private final JRaftDisk disk;
    private final NodeImpl node;
    private final List<BooleanSupplier> queues;
    private volatile @Nullable RaftException error = null;

    JRaftThreads(PeerId self, List<PeerId> peers, JRaftDisk disk) {
        String group = "group" + GROUPS.incrementAndGet();
        ThreadPoolsFactory.registerThreadPool(group, pool);
        this.disk = disk;
        node = new NodeImpl(group, self);
        NodeManager.getInstance().addAddress(self.getEndpoint());
        if (!node.init(options(peers))) {
            throw new IllegalStateException(self + " failed to start");
        }
        queues = QUEUES.stream().map(this::isEmpty).toList();
    }

    NodeImpl node() {
        return node;
    }

    /** The error that stopped the node; null if none did. */
    @Nullable
    RaftException error() {
        return error;
    }

    private NodeOptions options(List<PeerId> peers) {
        RaftOptions raft = new RaftOptions();
        raft.setDisruptorBufferSize(256);
        NodeOptions options = new NodeOptions();
        options.setRaftOptions(raft);
        // The node compares this with the machine's clock. A negative timeout has always elapsed, so that virtual time
        // decides.
        options.setElectionTimeoutMs(-100);
        options.setEnableMetrics(true);
        options.setInitialConf(new Configuration(peers));
        options.setServiceFactory(new DefaultJRaftServiceFactory() {
            @Override
            public LogStorage createLogStorage(String uri, RaftOptions ignored) {
                return disk.log();
            }

            @Override
            public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions ignored) {
                return disk.meta();
            }
        });
        options.setFsm(new StateMachineAdapter() {
            @Override
            public void onApply(Iterator entries) {
                while (entries.hasNext()) {
                    entries.next();
                }
            }

            @Override
            public void onError(RaftException e) {
                error = e;
            }
        });
        return options;
    }

    private BooleanSupplier isEmpty(String queue) {
        Map<String, Metric> metrics = node.getNodeMetrics().getMetricRegistry().getMetrics();
        Metric size = metrics.get("jraft-" + queue + "-disruptor.buffer-size");
        Metric free = metrics.get("jraft-" + queue + "-disruptor.remaining-capacity");
        return () -> number(size) == number(free);
    }

    private static long number(Metric metric) {
        return ((Number) ((Gauge<?>) metric).getValue()).longValue();
    }

    /** Waits until all threads of the node are idle, and this condition holds. */
    void settle(BooleanSupplier condition) {
        long limit = System.nanoTime() + LIMIT_NANOS;
        // In this order, because each of these only receives work from those before it.
        while (!condition.getAsBoolean()
                || !queues.stream().allMatch(BooleanSupplier::getAsBoolean)
                || !pool.waiting.isEmpty()) {
            pool.runAll();
            LockSupport.parkNanos(20_000);
            if (System.nanoTime() > limit) {
                throw new IllegalStateException(node + " does not become idle");
            }
        }
    }

    /** Stops all threads. */
    void stop() {
        node.shutdown();
        pool.runAll();
    }
}
