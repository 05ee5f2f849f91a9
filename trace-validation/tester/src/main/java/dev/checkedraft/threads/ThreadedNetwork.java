package dev.checkedraft.threads;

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
 * The network between multi-threaded servers. Between two servers there are separate links in each direction, for
 * requests and for responses. A link delivers messages in order, in a thread of its own, in which the receiver handles
 * them.
 */
final class ThreadedNetwork implements AutoCloseable {
    /** Identifies a link; {@code answers} is true for the link of responses. */
    private record LinkId(String from, String to, boolean answers) {}

    private static final class Link {
        private final Random random;
        private final ExecutorService thread = Executors.newSingleThreadExecutor(its -> {
            Thread thread = new Thread(its, "link");
            thread.setDaemon(true);
            return thread;
        });

        Link(long seed) {
            random = new Random(seed);
        }
    }

    private final long seed;
    private final double loss;

    /** The time after which a message on a cut link is reported as lost, in milliseconds. */
    private final int lossDelay;

    private final Map<LinkId, Link> links = new ConcurrentHashMap<>();
    private final Set<LinkId> cut = ConcurrentHashMap.newKeySet();

    ThreadedNetwork(long seed, double loss, int lossDelay) {
        this.seed = seed;
        this.loss = loss;
        this.lossDelay = lossDelay;
    }

    private Link link(LinkId id) {
        return links.computeIfAbsent(id, its -> new Link(31 * seed + (its.from + its.to + its.answers).hashCode()));
    }

    /**
     * Sends a message.
     *
     * @param arrives handles the message at the receiver
     * @param lost notifies the sender's transport if the message is lost
     */
    void send(String from, String to, boolean answers, Runnable arrives, Consumer<IOException> lost) {
        Link link = link(new LinkId(from, to, answers));
        try {
            link.thread.execute(() -> {
                boolean isLate = link.random.nextInt(100) < 3;
                int delay = link.random.nextInt(3);
                boolean isLost = link.random.nextDouble() < loss;
                boolean isCut = cut.contains(new LinkId(from, to, false));
                if (WallClock.sleep(isCut ? lossDelay : isLate ? 80 : delay) && !isCut && !isLost) {
                    arrives.run();
                } else {
                    lost.accept(new IOException("message lost between " + from + " and " + to));
                }
            });
        } catch (RejectedExecutionException e) {
            lost.accept(new IOException("the run is over", e));
        }
    }

    /** Delays all later messages from one server to another, without changing their order. */
    void stall(String from, String to, int millis) {
        for (boolean answers : List.of(false, true)) {
            link(new LinkId(from, to, answers)).thread.execute(() -> WallClock.sleep(millis));
        }
    }

    void cut(String from, String to) {
        cut.add(new LinkId(from, to, false));
    }

    boolean isHealed() {
        return cut.isEmpty();
    }

    void heal() {
        cut.clear();
    }

    @Override
    public void close() {
        links.values().forEach(link -> link.thread.shutdownNow());
    }
}
