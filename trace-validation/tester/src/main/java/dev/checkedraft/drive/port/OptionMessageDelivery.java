package dev.checkedraft.drive.port;

import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.port.PortMessage;
import dev.checkedraft.schedule.Network;
import dev.checkedraft.schedule.NodeIds;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Simulates the network for optional-feature messages, which schedules do not mention. Most are delivered within the
 * sending step, and a few are delayed or dropped. On a partitioned link, half are dropped and half wait for it to heal.
 * The outcome depends only on the seed, the message and the step ID, so it is stable under shrinking.
 */
final class OptionMessageDelivery {
    private static final int MAX_DELAY = 60;

    /** @param waits whether it survives a partition of its link */
    private record PendingMessage(PortMessage message, int due, boolean waits) {}

    private final long seed;
    private final Network<?> links;
    private final List<PendingMessage> pending = new ArrayList<>();
    private boolean isReliable = false;

    OptionMessageDelivery(long seed, Network<?> links) {
        this.seed = seed;
        this.links = links;
    }

    /** Stops all faults: drops the pending messages, and delivers all later ones at once. */
    void endFaults() {
        isReliable = true;
        pending.clear();
    }

    /**
     * Accepts a message for delivery.
     *
     * @param step the number of the step that sends it
     * @param id the step's id, which stays the same when other steps are removed
     */
    void send(PortMessage message, int step, int id) {
        long hash =
                SplitMix64.mix(seed ^ SplitMix64.mix(message.fields().toString().hashCode() * 31L + id));
        int outcome = isReliable ? 2 : (int) (hash & 15);
        if (outcome > 0) {
            pending.add(new PendingMessage(
                    message,
                    outcome > 1 ? step : step + (int) Long.remainderUnsigned(hash >>> 4, MAX_DELAY),
                    hash < 0));
        }
    }

    /** Removes and returns the next message that arrives by this step; null if there is none. */
    @Nullable
    PortMessage next(int step) {
        pending.removeIf(message -> message.due <= step && !message.waits && isCut(message));
        for (int k = 0; k < pending.size(); k++) {
            if (pending.get(k).due <= step && !isCut(pending.get(k))) {
                return pending.remove(k).message();
            }
        }
        return null;
    }

    private boolean isCut(PendingMessage pendingMessage) {
        PortMessage message = pendingMessage.message;
        return links.isCut(NodeIds.number(message.from()), NodeIds.number(message.to()));
    }
}
