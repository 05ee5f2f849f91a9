package dev.checkedraft.drive.port;

import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.drive.StepRecord;
import dev.checkedraft.port.PortMessage;
import dev.checkedraft.schedule.Network;
import dev.checkedraft.schedule.NodeIds;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Simulates the network for the messages of optional features, such as PreVote, which schedules do not mention. Most
 * are delivered within the sending step; 1 in 16 is dropped, and 1 in 16 delayed. On a partitioned link, half are
 * dropped and half wait for it to heal. The outcome depends only on the seed, the message and the step ID, so it is
 * stable under shrinking.
 */
final class OptionMessageDelivery {
    private static final int MAX_DELAY_STEPS = 60;

    // Each message draws a number from 0 to 15 that selects its outcome. DELIVER or more means immediate delivery.
    private static final int DROP = 0;
    private static final int DELAY = 1;
    private static final int DELIVER = 2;

    /** A message due in step {@code due}. On a partitioned link, it stays pending if {@code waits}, or is dropped. */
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

    /** Accepts a message sent in this step. Unlike {@code step}, {@code stepId} is stable when steps are removed. */
    void send(PortMessage message, int step, int stepId) {
        long hash =
                SplitMix64.mix(seed ^ SplitMix64.mix(message.fields().toString().hashCode() * 31L + stepId));
        int outcome = isReliable || stepId >= StepRecord.FIRST_FAULTLESS_ID ? DELIVER : (int) (hash & 15);
        if (outcome != DROP) {
            int delay = outcome == DELAY ? (int) Long.remainderUnsigned(hash >>> 4, MAX_DELAY_STEPS) : 0;
            boolean waits = hash < 0;
            pending.add(new PendingMessage(message, step + delay, waits));
        }
    }

    /** Removes and returns the next message that arrives by this step; null if there is none. */
    @Nullable
    PortMessage next(int step) {
        pending.removeIf(message -> message.due <= step && !message.waits && isPartitioned(message));
        for (int k = 0; k < pending.size(); k++) {
            if (pending.get(k).due <= step && !isPartitioned(pending.get(k))) {
                return pending.remove(k).message();
            }
        }
        return null;
    }

    private boolean isPartitioned(PendingMessage pendingMessage) {
        PortMessage message = pendingMessage.message;
        return links.isCut(NodeIds.number(message.from()), NodeIds.number(message.to()));
    }
}
