package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Changes a life by what no cluster does: wrong arguments and settings, a broken clock, and forged packets. Any sequence
 * of inputs will do, since the Java server says what is right.
 */
final class Slips {
    private static final int LONGEST_LIFE = 600;

    /** Values at and beyond the ends of each setting's range. */
    static final List<String> ODD_SETTINGS = List.of(
            "clusterName=%",
            "clusterName=other",
            "heartbeatInterval=0",
            "heartbeatInterval=4",
            "heartbeatInterval=9",
            "heartbeatInterval=10",
            "electionTimeout=1:9",
            "electionTimeout=2:3",
            "electionTimeout=9:9",
            "electionTimeout=1048576:2097152",
            "electionTimeout=1048577:2097152",
            "electionTimeout=9:2097153",
            "requestTimeout=0",
            "requestTimeout=1",
            "maxPacketBytes=0",
            "maxPacketBytes=1073741824",
            "maxPacketBytes=1073741825",
            "maxBytesInFlight=0",
            "maxBytesInFlight=576460752303423488",
            "maxBytesInFlight=576460752303423489",
            "maxWaitingBytes=31",
            "maxWaitingBytes=32",
            "maxWaitingBytes=1073741825",
            "maxKeptBytes=0",
            "maxKeptBytes=576460752303423489",
            "tailBytes=1000",
            "tailBytes=576460752303423489",
            "leases=0:0",
            "leases=0:1",
            "leases=5:5",
            "leases=5:4",
            "leases=3600000000000:1",
            "leases=3600000000001:1");

    private final Dice dice;
    private final List<String> inputs = new ArrayList<>();
    private final List<String> servers = new ArrayList<>(List.of(ScenarioSetup.ABSENT));
    private final List<String> packets = new ArrayList<>();
    private boolean isOpened = true;
    private long applied = 0;
    private long clock = 0;

    private Slips(Dice dice) {
        this.dice = dice;
    }

    /** The inputs of a life, with slips among them. */
    static List<String> into(Dice dice, Life life) {
        Slips slips = new Slips(dice);
        int inputsPerSlip = dice.oneOf(5, 20, 60);
        int firstSlip = dice.below(Math.min(life.size(), LONGEST_LIFE));
        for (int k = 0; k < Math.min(life.size(), LONGEST_LIFE); k++) {
            Line input = Line.of(life.inputs().get(k));
            if (input.beginsLife()) {
                slips.begin(input);
            } else if (input.head().equals("create")) {
                slips.create(input);
            } else {
                if (k >= firstSlip && dice.oneIn(inputsPerSlip)) {
                    slips.slipBefore(input);
                }
                slips.keep(input, Line.of(life.answers().get(k)));
            }
        }
        return slips.inputs;
    }

    private void create(Line input) {
        String backup = dice.oneOf("0", "1", "" + (1L << 58), "" + ((1L << 58) + 1)) + dice.oneOf(" s", " s", " %");
        String id = input.argument(0);
        inputs.add("create " + id + " " + dice.oneOf(id, input.argument(1)) + " " + backup
                + dice.oneOf("", " clusterName=new", " clusterName=new"));
    }

    /** In half of the cases it first tries a start that is wrong in one place, which may succeed. */
    private void begin(Line input) {
        isOpened = !input.head().equals("start");
        servers.add(input.argument(0));
        servers.addAll(Words.items(input.argument(1)));
        clock = Words.number(input.fields().getOrDefault("clock", "0"));
        Line odd = Line.of(input.toString());
        boolean hasState = !input.head().equals("rejoin");
        switch (dice.below(hasState ? 9 : 5)) {
            case 0 -> odd.words().set(0, server());
            case 1 -> odd.words().set(1, someServers());
            case 2 -> odd.fields().remove(dice.oneOf("leases", "leases", "clusterName"));
            case 3, 4 ->
                odd.fields().putAll(Line.of("set " + dice.among(ODD_SETTINGS)).fields());
            case 5, 6 -> odd.words().set(3, "" + Math.max(0, Words.number(input.argument(3)) + dice.below(12) - 4));
            default -> odd.words().set(2, spoiledState(input));
        }
        inputs.add(odd.toString());
        inputs.add("status");
        if (!dice.oneIn(4)) {
            inputs.remove(inputs.size() - 1);
            inputs.add(input.toString());
        }
    }

    private String spoiledState(Line input) {
        String state = input.argument(2);
        if (input.head().equals("start")) {
            return Words.list(Bytes.spoiled(dice, Words.items(state)));
        }
        return dice.oneIn(3) ? Damage.any(dice, state) : Damage.slight(dice, state);
    }

    private void keep(Line input, Line answer) {
        inputs.add(input.toString());
        if (hasPacket(input)) {
            packets.add(input.argument(0));
        } else if (input.head().equals("clock")) {
            clock = Words.number(input.argument(0));
        } else if (input.head().equals("takeOutput")) {
            applied = Words.number(answer.field("applied"));
        }
    }

    private static boolean hasPacket(Line input) {
        return input.head().startsWith("receive") || input.head().equals("reportSnapshot");
    }

    private void slipBefore(Line next) {
        String packet =
                packets.isEmpty() ? Words.EMPTY : packets.get(packets.size() - 1 - dice.mostlyLow(packets.size()));
        String snapshot = dice.oneIn(20) ? Words.EMPTY : "s" + dice.mostlyLow(9);
        String index = "" + Math.max(0, applied + 1 - dice.mostlyLow(8));
        switch (dice.below(20)) {
            case 0 -> inputs.addAll(Collections.nCopies(1 + dice.mostlyLow(20), "tick"));
            case 1 -> inputs.add("changeVoters " + dice.oneOf("", someServers() + " ") + someServers());
            case 2 -> inputs.add("transferLeadership " + server());
            case 3 -> inputs.add("setLearners " + someServers());
            case 4 -> inputs.add(dice.oneOf("compact ", "offerSnapshot ") + index + " " + snapshot);
            case 5 ->
                inputs.add(dice.oneOf(
                        "campaign", "takeOutput", "saved", "compact " + index + (isOpened ? "" : " " + snapshot)));
            case 6 -> inputs.add("receive " + Damage.any(dice, packet));
            case 7 -> inputs.add(dice.oneOf("receiveSnapshot " + packet + " " + snapshot, "reportSnapshot " + packet));
            case 8 -> moveClock();
            case 9, 10 -> inputs.add("receive " + packet);
            case 11, 12, 13 -> inputs.add("receive " + Damage.slight(dice, packet));
            default -> forge(next);
        }
        inputs.add(dice.oneOf("status", "takeOutput"));
    }

    private void moveClock() {
        long jump = dice.oneIn(3) ? dice.oneOf(-1L, -2L, 1L << 59) : 0;
        inputs.add("clock " + Long.toUnsignedString(clock + jump));
        inputs.add(dice.oneOf("status", "status", "readIndex", "tick", "campaign"));
        inputs.add("clock " + Long.toUnsignedString(clock));
    }

    /** Lets a packet that is nearly the next one arrive before that. */
    private void forge(Line next) {
        if (hasPacket(next)) {
            Line forged = Line.of(next.toString());
            forged.words().set(0, Damage.slight(dice, next.argument(0)));
            inputs.add(forged.toString());
        }
    }

    private String server() {
        return dice.oneIn(20) ? Words.EMPTY : dice.among(servers);
    }

    private String someServers() {
        if (dice.oneIn(10)) {
            return dice.oneOf(Words.NONE, server() + "," + server());
        }
        return Words.list(dice.some(servers.stream().distinct().toList()));
    }
}
