package dev.checkedraft.threads;

import dev.checkedraft.concurrent.Daemons;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * A lossy in-memory network for multi-threaded servers. Each ordered pair of servers has one link for requests and one
 * for responses. A link is FIFO and has its own thread, on which the recipient handles the messages.
 */
final class ThreadedNetwork implements AutoCloseable {
    private record LinkId(String from, String to, boolean isResponse) {}

    private static final class Link {
        private final Random random;
        private final ExecutorService thread = Executors.newSingleThreadExecutor(task -> Daemons.create("link", task));

        Link(long seed) {
            random = new Random(seed);
        }
    }

    private final long seed;
    private final double lossRate;

    /** The delay before a message on a partitioned link is reported as lost. */
    private final int lossDelayMillis;

    private final Map<LinkId, Link> links = new ConcurrentHashMap<>();
    private final Set<LinkId> cutLinks = ConcurrentHashMap.newKeySet();

    ThreadedNetwork(long seed, double lossRate, int lossDelayMillis) {
        this.seed = seed;
        this.lossRate = lossRate;
        this.lossDelayMillis = lossDelayMillis;
    }

    private Link link(LinkId id) {
        return links.computeIfAbsent(id, key -> new Link(31 * seed + (key.from + key.to + key.isResponse).hashCode()));
    }

    /**
     * Sends a message, which the link may delay or drop.
     *
     * @param deliver handles the message at the recipient
     * @param onLoss notifies the sender's transport if the message is lost
     */
    void send(String from, String to, boolean isResponse, Runnable deliver, Consumer<IOException> onLoss) {
        Link link = link(new LinkId(from, to, isResponse));
        try {
            link.thread.execute(() -> {
                boolean isLate = link.random.nextInt(100) < 3;
                int jitterMillis = link.random.nextInt(3);
                boolean isLost = link.random.nextDouble() < lossRate;
                boolean isCut = cutLinks.contains(new LinkId(from, to, /* isResponse= */ false));
                int transitMillis = isLate ? 80 : jitterMillis;
                if (WallClock.sleep(isCut ? lossDelayMillis : transitMillis) && !isCut && !isLost) {
                    deliver.run();
                } else {
                    onLoss.accept(new IOException("message lost between " + from + " and " + to));
                }
            });
        } catch (RejectedExecutionException e) {
            onLoss.accept(new IOException("the run is over", e));
        }
    }

    /** Delays all later messages from one server to another, without changing their order. */
    void stall(String from, String to, int millis) {
        for (boolean isResponse : List.of(false, true)) {
            link(new LinkId(from, to, isResponse)).thread.execute(() -> WallClock.sleep(millis));
        }
    }

    /** Drops requests and responses in one direction. The request link's ID stands for both links. */
    void cut(String from, String to) {
        cutLinks.add(new LinkId(from, to, /* isResponse= */ false));
    }

    boolean isHealed() {
        return cutLinks.isEmpty();
    }

    void heal() {
        cutLinks.clear();
    }

    @Override
    public void close() {
        links.values().forEach(link -> link.thread.shutdownNow());
    }
}
