package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.ClusterSetup;
import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Fuzzes a test case with invalid arguments and settings, clock jumps and forged packets, for the {@code slips}
 * (API misuse) feature. Any input sequence is usable, because the Java server is the oracle.
 */
final class ApiMisuse {
    private static final int MAX_INPUTS = 600;

    /** Server settings with values at and beyond the ends of their valid ranges. */
    static final List<String> BOUNDARY_SETTINGS = List.of(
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

    private final SeededRandom random;
    private final List<String> inputs = new ArrayList<>();
    private final List<String> servers = new ArrayList<>(List.of(ClusterSetup.ABSENT));
    private final List<String> packets = new ArrayList<>();
    private long appliedIndex = 0;
    private long clock = 0;

    private ApiMisuse(SeededRandom random) {
        this.random = random;
    }

    /** Returns the case's inputs with random mistakes inserted. */
    static List<String> inject(SeededRandom random, TestCase testCase) {
        ApiMisuse misuse = new ApiMisuse(random);
        int inputsPerMistake = random.oneOf(5, 20, 60);
        int firstMistake = random.below(Math.min(testCase.size(), MAX_INPUTS));
        for (int k = 0; k < Math.min(testCase.size(), MAX_INPUTS); k++) {
            Line input = Line.of(testCase.inputs().get(k));
            if (input.startsServer()) {
                misuse.mutateStart(input);
            } else if (input.head().equals("create")) {
                misuse.mutateCreate(input);
            } else {
                if (k >= firstMistake && random.oneIn(inputsPerMistake)) {
                    misuse.insertMistakeBefore(input);
                }
                misuse.copyUnchanged(input, Line.of(testCase.answers().get(k)));
            }
        }
        return misuse.inputs;
    }

    /** Replaces a create call with one that bootstraps from a backup, with arguments that may be invalid. */
    private void mutateCreate(Line input) {
        String backup = random.oneOf("0", "1", "" + (1L << 58), "" + ((1L << 58) + 1)) + random.oneOf(" s", " s", " %");
        String id = input.argument(0);
        inputs.add("create " + id + " " + random.oneOf(id, input.argument(1)) + " " + backup
                + random.oneOf("", " clusterName=new", " clusterName=new"));
    }

    /** Adds a start call with one mutated argument or setting, which may be valid, and usually the original call. */
    private void mutateStart(Line input) {
        servers.add(input.argument(0));
        servers.addAll(Tokens.items(input.argument(1)));
        clock = Tokens.number(input.fields().getOrDefault("clock", "0"));
        Line mutated = Line.of(input.toString());
        boolean hasState = !input.head().equals("rejoin");
        // The arguments are the server ID (0), the voters (1), the stored state (2) and the applied index (3).
        switch (random.below(hasState ? 9 : 5)) {
            case 0 -> mutated.tokens().set(0, randomServer());
            case 1 -> mutated.tokens().set(1, randomServers());
            case 2 -> mutated.fields().remove(random.oneOf("leases", "leases", "clusterName"));
            case 3, 4 ->
                mutated.fields()
                        .putAll(Line.of("set " + random.pick(BOUNDARY_SETTINGS)).fields());
            case 5, 6 ->
                mutated.tokens().set(3, "" + Math.max(0, Tokens.number(input.argument(3)) + random.below(12) - 4));
            default -> mutated.tokens().set(2, corruptedState(input));
        }
        inputs.add(mutated.toString());
        inputs.add(random.oneIn(4) ? "status" : input.toString());
    }

    private String corruptedState(Line input) {
        String state = input.argument(2);
        return random.oneIn(3) ? Corruption.corrupt(random, state) : Corruption.nudge(random, state);
    }

    private void copyUnchanged(Line input, Line answer) {
        inputs.add(input.toString());
        if (hasPacket(input)) {
            packets.add(input.argument(0));
        } else if (input.head().equals("clock")) {
            clock = Tokens.number(input.argument(0));
        } else if (input.head().equals("takeOutput")) {
            appliedIndex = Tokens.number(answer.field("applied"));
        }
    }

    private static boolean hasPacket(Line input) {
        return input.head().startsWith("receive") || input.head().equals("reportSnapshot");
    }

    private void insertMistakeBefore(Line next) {
        String packet =
                packets.isEmpty() ? Tokens.EMPTY : packets.get(packets.size() - 1 - random.mostlyLow(packets.size()));
        String snapshot = random.oneIn(20) ? Tokens.EMPTY : "s" + random.mostlyLow(9);
        String index = "" + Math.max(0, appliedIndex + 1 - random.mostlyLow(8));
        switch (random.below(20)) {
            case 0 -> inputs.addAll(Collections.nCopies(1 + random.mostlyLow(20), "tick"));
            case 1 -> inputs.add("changeVoters " + random.oneOf("", randomServers() + " ") + randomServers());
            case 2 -> inputs.add("transferLeadership " + randomServer());
            case 3 -> inputs.add("setLearners " + randomServers());
            case 4 -> inputs.add(random.oneOf("compact ", "offerSnapshot ") + index + " " + snapshot);
            case 5 -> inputs.add(random.oneOf("campaign", "takeOutput", "saved", "compact " + index));
            case 6 -> inputs.add("receive " + Corruption.corrupt(random, packet));
            case 7 ->
                inputs.add(random.oneOf("receiveSnapshot " + packet + " " + snapshot, "reportSnapshot " + packet));
            case 8 -> jumpClockAndBack();
            case 9, 10 -> inputs.add("receive " + packet);
            case 11, 12, 13 -> inputs.add("receive " + Corruption.nudge(random, packet));
            default -> forge(next);
        }
        inputs.add(random.oneOf("status", "takeOutput"));
    }

    private void jumpClockAndBack() {
        long jump = random.oneIn(3) ? random.oneOf(-1L, -2L, 1L << 59) : 0;
        inputs.add("clock " + Long.toUnsignedString(clock + jump));
        inputs.add(random.oneOf("status", "status", "readIndex", "tick", "campaign"));
        inputs.add("clock " + Long.toUnsignedString(clock));
    }

    /** If the next input delivers a packet, first delivers a copy with one number or flag changed. */
    private void forge(Line next) {
        if (hasPacket(next)) {
            Line forged = Line.of(next.toString());
            forged.tokens().set(0, Corruption.nudge(random, next.argument(0)));
            inputs.add(forged.toString());
        }
    }

    private String randomServer() {
        return random.oneIn(20) ? Tokens.EMPTY : random.pick(servers);
    }

    private String randomServers() {
        if (random.oneIn(10)) {
            return random.oneOf(Tokens.NONE, randomServer() + "," + randomServer());
        }
        return Tokens.list(random.nonEmptySubset(servers.stream().distinct().toList()));
    }
}
