package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.ClusterSetup;
import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.ArrayList;
import java.util.List;

/**
 * Mutates a test case to explore nearby states. It replays the case, and inserts stale or altered packets, responses,
 * requests and timeouts. The server may reject some, so a port needs the {@code slips} (API misuse) feature.
 */
public final class Variations {
    private static final int MAX_STEPS = 20;

    private final SeededRandom random;
    private final CaseRecorder recorder = new CaseRecorder();
    private final List<String> servers;
    private final List<Line> received = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();
    private long term = 0;
    private long appliedIndex = 0;
    private long clock;
    private final long leaseDuration;

    private Variations(SeededRandom random, Line start) {
        this.random = random;
        servers = new ArrayList<>(Tokens.items(start.argument(1)));
        servers.add(ClusterSetup.ABSENT);
        clock = Tokens.number(start.fields().getOrDefault("clock", "0"));
        leaseDuration = Tokens.number(
                Tokens.parts(start.fields().getOrDefault("leases", "0:0"), 2).get(0));
    }

    /** Generates one variation. The first input must start a server. */
    public static TestCase generate(SeededRandom random, List<String> inputs) {
        Variations variation = new Variations(random, Line.of(inputs.get(0)));
        variation.recorder.submit(inputs.get(0));
        int branchPoint = inputs.size() - random.mostlyLow(inputs.size());
        inputs.subList(1, branchPoint).forEach(variation::submit);
        variation.takeRandomSteps(random.below(4));
        inputs.subList(Math.min(inputs.size(), branchPoint + random.below(2)), inputs.size())
                .forEach(variation::submit);
        variation.takeRandomSteps(random.below(MAX_STEPS));
        variation.flush();
        return variation.recorder.testCase;
    }

    private void takeRandomSteps(int count) {
        for (int k = 0; k < count; k++) {
            switch (random.below(12)) {
                case 0, 1 -> tick(1 + random.mostlyLow(25));
                case 2, 3, 4 -> redeliver();
                case 5, 6, 7 -> respond(1 + random.below(5));
                case 8 -> submitAdminCall();
                case 9 -> submit(random.oneOf("propose 2a", "readIndex", "takeOutput", "saved"));
                case 10 ->
                    submit("clock "
                            + Long.toUnsignedString(clock + leaseDuration / random.oneOf(1, 2) + random.below(2)));
                default -> campaign();
            }
            if (random.oneIn(2)) {
                flush();
            }
        }
    }

    private void tick(int ticks) {
        boolean peersRespond = random.oneIn(3);
        for (int k = 0; k < ticks; k++) {
            submit("tick");
            if (peersRespond) {
                int sentBefore = sent.size();
                flush();
                respond(sent.size() - sentBefore);
            }
        }
    }

    private void submitAdminCall() {
        String snapshot = Math.max(0, appliedIndex - random.mostlyLow(4)) + " v" + recorder.testCase.size();
        submit(random.oneOf(
                "changeVoters " + Tokens.list(random.nonEmptySubset(servers)),
                "setLearners " + Tokens.list(random.nonEmptySubset(servers)),
                "transferLeadership " + random.pick(servers),
                "compact " + snapshot,
                "offerSnapshot " + snapshot));
    }

    /** Campaigns, and answers the server's requests for up to four rounds, such as PreVote, vote and first commit. */
    private void campaign() {
        submit("campaign");
        for (int rounds = random.below(5); rounds > 0; rounds--) {
            int sentBefore = sent.size();
            flush();
            respond(sent.size() - sentBefore);
        }
    }

    private void redeliver() {
        if (!received.isEmpty()) {
            Line earlier = received.get(received.size() - 1 - random.mostlyLow(received.size()));
            String packet = earlier.argument(0);
            for (int changes = random.below(3); changes > 0; changes--) {
                packet = mutated(packet);
            }
            submit(earlier.head() + " " + packet
                    + (earlier.tokens().size() > 1 ? " v" + recorder.testCase.size() : ""));
        }
    }

    private String mutated(String packet) {
        return switch (random.below(4)) {
            case 0 -> ForgedPackets.withSender(packet, random.pick(servers));
            case 1 -> ForgedPackets.withNumber(packet, "term", term + random.below(2));
            default -> Corruption.nudge(random, packet);
        };
    }

    /** Responds to most of the last {@code count} packets that the server has sent, usually by accepting them. */
    private void respond(int count) {
        for (String request : List.copyOf(sent.subList(Math.max(0, sent.size() - count), sent.size()))) {
            Field fields = Formats.readHex(request);
            String response = ForgedPackets.responseTo(fields, !random.oneIn(8));
            if (fields.name().equals("Install") && random.oneIn(2)) {
                submit("reportSnapshot " + request);
            }
            if (response != null && !random.oneIn(5)) {
                submit("receive " + (random.oneIn(12) ? mutated(response) : response));
            }
        }
    }

    private void flush() {
        submit("takeOutput");
        if (recorder.isSaving()) {
            submit("saved");
            submit("takeOutput");
        }
        submit("status");
    }

    private void submit(String text) {
        Line input = Line.of(text);
        Line answer = recorder.submit(text);
        switch (answer.isOk() ? input.head() : "") {
            case "receive", "receiveSnapshot" -> received.add(input);
            case "clock" -> clock = Tokens.number(input.argument(0));
            case "status" -> term = Tokens.number(answer.field("term"));
            case "takeOutput" -> {
                sent.addAll(answer.items("packets"));
                appliedIndex = Tokens.number(answer.field("applied"));
            }
            default -> {}
        }
    }
}
