package dev.checkedraft.lockstep.scenario;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Carries packets between hosts, and loses, repeats, delays and reorders them. Time is in steps. */
final class PacketNetwork {
    private record Flight(Parcel parcel, long arrival, boolean isLost, boolean isCopy) {}

    private static final Set<String> FREQUENT_KINDS =
            Set.of("AppendEntries", "AppendEntriesResponse", "Confirm", "ConfirmResponse");

    private final Dice dice;
    private final Set<List<String>> cuts = new HashSet<>();
    private final List<Parcel> old = new ArrayList<>();
    private List<Flight> flights = new ArrayList<>();
    private long now = 0;
    private int lostPercent = 0;
    private int jitter = 0;

    /** The kind of packet that is lost, and the one that waits; empty for none. */
    private String lostKind = "";

    private String heldKind = "";

    PacketNetwork(Dice dice) {
        this.dice = dice;
    }

    void changeWeather() {
        lostPercent = dice.oneOf(0, 0, 10, 25);
        jitter = dice.oneOf(0, 2, 5, 9);
    }

    void calm() {
        heal();
        lostPercent = 0;
        jitter = 0;
    }

    void heal() {
        cuts.clear();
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
        cuts.add(List.of(from, to));
    }

    /** Cuts the links between some servers and all others, and no other link. */
    void isolate(List<String> side, List<String> all) {
        cuts.clear();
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
    void sendOldPackets() {
        for (int k = 0; k < 20 && !old.isEmpty(); k++) {
            Parcel parcel = old.get(old.size() - 1 - dice.mostlyLow(old.size()));
            flights.add(new Flight(parcel, now + dice.below(8), false, true));
        }
    }

    void send(Parcel parcel) {
        if (!FREQUENT_KINDS.contains(parcel.kind()) || dice.oneIn(10)) {
            old.add(parcel);
        }
        int copying = parcel.snapshot() == null ? 0 : dice.mostlyLow(40);
        boolean isLost = dice.below(100) < lostPercent || parcel.kind().equals(lostKind);
        flights.add(new Flight(parcel, now + copying + dice.below(jitter + 1), isLost, false));
        if (dice.below(200) < lostPercent) {
            flights.add(new Flight(parcel, now + dice.mostlyLow(100), false, true));
        }
    }

    /** Delivers what is due. A packet for a paused host waits. */
    void step(Map<String, Host> hosts) {
        now++;
        List<Flight> due = flights;
        flights = new ArrayList<>();
        for (Flight flight : due) {
            Parcel parcel = flight.parcel();
            Host to = hosts.get(parcel.to());
            if (flight.arrival() >= now || parcel.kind().equals(heldKind) || (to != null && to.isPaused)) {
                flights.add(flight);
                continue;
            }
            if (!flight.isLost() && to != null && to.runs() && !cuts.contains(List.of(parcel.from().id, to.id))) {
                to.receive(parcel);
            }
            if (parcel.snapshot() != null && !flight.isCopy()) {
                parcel.from().copyEnded(parcel);
            }
        }
    }
}
