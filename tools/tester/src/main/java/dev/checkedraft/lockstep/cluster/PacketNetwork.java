package dev.checkedraft.lockstep.cluster;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A simulated network that drops, duplicates, delays and reorders packets. Time is measured in steps. */
final class PacketNetwork {
    private record Delivery(PacketEnvelope envelope, long arrival, boolean isLost, boolean isDuplicate) {}

    /** The common packet kinds. Only a tenth of these packets are kept for redelivery, so that rare kinds are not crowded out. */
    private static final Set<String> FREQUENT_KINDS =
            Set.of("AppendEntries", "AppendEntriesResponse", "Confirm", "ConfirmResponse");

    private final SeededRandom random;
    private final Set<List<String>> cutLinks = new HashSet<>();
    private final List<PacketEnvelope> history = new ArrayList<>();
    private List<Delivery> inFlight = new ArrayList<>();
    private long currentStep = 0;
    private int lossPercent = 0;
    private int jitter = 0;

    // The packet kind to drop and the one to hold back; empty for none.
    private String lostKind = "";
    private String heldKind = "";

    PacketNetwork(SeededRandom random) {
        this.random = random;
    }

    void changeLinkQuality() {
        lossPercent = random.oneOf(0, 0, 10, 25);
        jitter = random.oneOf(0, 2, 5, 9);
    }

    void makeReliable() {
        heal();
        lossPercent = 0;
        jitter = 0;
    }

    void heal() {
        cutLinks.clear();
        lostKind = "";
        heldKind = "";
    }

    void lose(String kind) {
        lostKind = kind;
    }

    void hold(String kind) {
        heldKind = kind;
    }

    void cut(String from, String to) {
        cutLinks.add(List.of(from, to));
    }

    /** Replaces the current partition with one between these servers and the rest. */
    void isolate(List<String> side, List<String> all) {
        cutLinks.clear();
        for (String inside : side) {
            for (String outside : all) {
                if (!side.contains(outside)) {
                    cut(inside, outside);
                    cut(outside, inside);
                }
            }
        }
    }

    /** Delivers some of the earlier packets again. */
    void sendStalePackets() {
        for (int k = 0; k < 20 && !history.isEmpty(); k++) {
            PacketEnvelope envelope = history.get(history.size() - 1 - random.mostlyLow(history.size()));
            redeliver(envelope, random.below(8));
        }
    }

    private void redeliver(PacketEnvelope envelope, int delay) {
        inFlight.add(new Delivery(envelope, currentStep + delay, /* isLost= */ false, /* isDuplicate= */ true));
    }

    void send(PacketEnvelope envelope) {
        if (!FREQUENT_KINDS.contains(envelope.kind()) || random.oneIn(10)) {
            history.add(envelope);
        }
        int transferSteps = envelope.snapshot() == null ? 0 : random.mostlyLow(40);
        boolean isLost = random.below(100) < lossPercent || envelope.kind().equals(lostKind);
        long arrival = currentStep + transferSteps + random.below(jitter + 1);
        inFlight.add(new Delivery(envelope, arrival, isLost, /* isDuplicate= */ false));
        if (random.below(200) < lossPercent) { // Duplication is half as likely as loss.
            redeliver(envelope, random.mostlyLow(100));
        }
    }

    /** Advances one step and delivers the packets that are due, except to paused hosts. */
    void step(Map<String, Host> hosts) {
        currentStep++;
        List<Delivery> deliveries = inFlight;
        inFlight = new ArrayList<>();
        for (Delivery delivery : deliveries) {
            PacketEnvelope envelope = delivery.envelope();
            Host to = hosts.get(envelope.to());
            if (delivery.arrival() >= currentStep || envelope.kind().equals(heldKind) || (to != null && to.isPaused)) {
                inFlight.add(delivery);
                continue;
            }
            if (!delivery.isLost()
                    && to != null
                    && to.isRunning()
                    && !cutLinks.contains(List.of(envelope.from().id, to.id))) {
                to.receive(envelope);
            }
            if (envelope.snapshot() != null && !delivery.isDuplicate()) {
                envelope.from().onSnapshotTransferEnd(envelope);
            }
        }
    }
}
