package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Words;
import java.util.ArrayList;
import java.util.List;

/**
 * Explores the neighborhood of a life. It follows that life into its rare state, and then adds stale and slightly changed
 * packets, responses, requests and timeouts. The server may refuse some of these, so a port needs the feature slips.
 */
public final class Variations {
    private static final int MOST_STEPS = 20;

    private final Dice dice;
    private final JavaServer server = JavaServer.reference();
    private final Life life = Life.empty();
    private final List<String> servers;
    private final List<Line> received = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();
    private boolean isSaving = false;
    private long term = 0;
    private long applied = 0;
    private long clock;

    /** The length of the server's promises. */
    private final long promise;

    private Variations(Dice dice, Line first) {
        this.dice = dice;
        servers = new ArrayList<>(Words.items(first.argument(1)));
        servers.add(ScenarioSetup.ABSENT);
        clock = Words.number(first.fields().getOrDefault("clock", "0"));
        promise = Words.number(
                Words.parts(first.fields().getOrDefault("leases", "0:0"), 2).get(0));
    }

    /** Varies the inputs of one life, of which the first must start a server. */
    public static Life of(Dice dice, List<String> inputs) {
        Variations variation = new Variations(dice, Line.of(inputs.get(0)));
        variation.life.add(inputs.get(0), variation.server.answer(inputs.get(0)));
        int detour = inputs.size() - dice.mostlyLow(inputs.size());
        inputs.subList(1, detour).forEach(variation::give);
        variation.takeSteps(dice.below(4));
        inputs.subList(Math.min(inputs.size(), detour + dice.below(2)), inputs.size())
                .forEach(variation::give);
        variation.takeSteps(dice.below(MOST_STEPS));
        variation.flush();
        return variation.life;
    }

    private void takeSteps(int count) {
        for (int k = 0; k < count; k++) {
            switch (dice.below(12)) {
                case 0, 1 -> tick(1 + dice.mostlyLow(25));
                case 2, 3, 4 -> receiveAgain();
                case 5, 6, 7 -> respond(1 + dice.below(5));
                case 8 -> request();
                case 9 -> give(dice.oneOf("propose 2a", "readIndex", "takeOutput", "saved"));
                case 10 -> give("clock " + Long.toUnsignedString(clock + promise / dice.oneOf(1, 2) + dice.below(2)));
                default -> campaign();
            }
            if (dice.oneIn(2)) {
                flush();
            }
        }
    }

    private void tick(int ticks) {
        boolean peersRespond = dice.oneIn(3);
        for (int k = 0; k < ticks; k++) {
            give("tick");
            if (peersRespond) {
                int before = sent.size();
                flush();
                respond(sent.size() - before);
            }
        }
    }

    private void request() {
        String snapshot = Math.max(0, applied - dice.mostlyLow(4)) + " v" + life.size();
        give(dice.oneOf(
                "changeVoters " + Words.list(dice.some(servers)),
                "setLearners " + Words.list(dice.some(servers)),
                "transferLeadership " + dice.among(servers),
                "compact " + snapshot,
                "offerSnapshot " + snapshot));
    }

    /** Goes through PreVote, vote and first commit, or only through some of these. */
    private void campaign() {
        give("campaign");
        for (int rounds = dice.below(5); rounds > 0; rounds--) {
            int before = sent.size();
            flush();
            respond(sent.size() - before);
        }
    }

    private void receiveAgain() {
        if (!received.isEmpty()) {
            Line earlier = received.get(received.size() - 1 - dice.mostlyLow(received.size()));
            String packet = earlier.argument(0);
            for (int changes = dice.below(3); changes > 0; changes--) {
                packet = changed(packet);
            }
            give(earlier.head() + " " + packet + (earlier.words().size() > 1 ? " v" + life.size() : ""));
        }
    }

    private String changed(String packet) {
        return switch (dice.below(4)) {
            case 0 -> ForgedPackets.from(packet, dice.among(servers));
            case 1 -> ForgedPackets.inTerm(packet, term + dice.below(2));
            default -> Damage.slight(dice, packet);
        };
    }

    /** Responds to most of the last packets that the server has sent. */
    private void respond(int count) {
        for (String request : List.copyOf(sent.subList(Math.max(0, sent.size() - count), sent.size()))) {
            Field fields = Formats.read(Words.bytes(request));
            String response = ForgedPackets.responseTo(fields, !dice.oneIn(8));
            if (fields.name().equals("Install") && dice.oneIn(2)) {
                give("reportSnapshot " + request);
            }
            if (response != null && !dice.oneIn(5)) {
                give("receive " + (dice.oneIn(12) ? changed(response) : response));
            }
        }
    }

    private void flush() {
        give("takeOutput");
        if (isSaving) {
            give("saved");
            give("takeOutput");
        }
        give("status");
    }

    private void give(String text) {
        if (!server.isRunning()) {
            return;
        }
        Line input = Line.of(text);
        Line answer = Line.of(life.add(text, server.answer(text)));
        switch (answer.isOk() ? input.head() : "") {
            case "receive", "receiveSnapshot" -> received.add(input);
            case "clock" -> clock = Words.number(input.argument(0));
            case "status" -> term = Words.number(answer.field("term"));
            case "saved" -> isSaving = false;
            case "takeOutput" -> {
                sent.addAll(answer.items("packets"));
                isSaving |= answer.fields().containsKey("save");
                applied = Words.number(answer.field("applied"));
            }
            default -> {}
        }
    }
}
