package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.ClusterSetup;
import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates election test cases by simulating one server's peers. Their terms and logs are just behind, equal to or
 * ahead of the server's, in all combinations. A cluster without replication rarely or never reaches these states.
 */
final class ElectionScript {
    private static final int VOTE = 0;
    private static final int VOTE_RESPONSE = 1;
    private static final int PRE_VOTE = 5;
    private static final int PRE_VOTE_RESPONSE = 6;

    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");
    private static final int STEPS = 25;

    private final SeededRandom random;
    private final List<String> voters;
    private final JavaServer server = JavaServer.reference();
    private final List<String> inputs = new ArrayList<>();
    private final long cluster;
    private long lastIndex = 0;
    private long lastTerm = 0;
    private boolean isSaving = false;

    private ElectionScript(SeededRandom random) {
        this.random = random;
        voters = NAMES.subList(0, random.oneOf(2, 3, 3, 4, 5));
        byte[] owner = sealed("0000" + number(voters.size()) + names(voters));
        cluster = Long.parseLong(Tokens.hex(owner).substring(2 * (owner.length - Integer.BYTES)), 16);
    }

    /** Generates the inputs for one incarnation of server {@code a}. */
    static List<String> play(SeededRandom random) {
        ElectionScript script = new ElectionScript(random);
        script.open();
        for (int step = 0; step < STEPS && !script.server.leads(); step++) {
            script.randomAction();
            if (random.oneIn(2)) {
                script.flush();
            }
        }
        return script.inputs;
    }

    private void open() {
        long term = random.below(5);
        StringBuilder entries = new StringBuilder();
        for (int left = term == 0 ? 0 : random.below(5); left > 0; left--) {
            lastIndex++;
            lastTerm = Math.min(term, Math.max(1, lastTerm + random.below(3)));
            entries.append(number(lastTerm)).append(random.oneOf("00", "01012a"));
        }
        String vote = term == 0 || random.oneIn(2) ? "00" : "01" + names(List.of(random.pick(voters)));
        String owner = "a " + Tokens.list(voters);
        byte[] created = Tokens.bytes(Line.of(server.answer("create " + owner)).field("bytes"));
        Field currentTerm = Formats.read(created).parts().stream()
                .filter(field -> field.name().equals("currentTerm"))
                .findFirst()
                .orElseThrow();
        // The record's tail: term, vote, no lease promise, last index, entry count and entries.
        String rest = number(term) + vote + "00" + number(lastIndex) + number(lastIndex) + entries;
        byte[] state =
                Formats.replaced(created, currentTerm.from(), created.length - Integer.BYTES, Tokens.bytes(rest));
        submit("open " + owner + " " + Tokens.hex(state) + " 0 electionTimeout=" + random.oneOf("2:3", "3:5")
                + " heartbeatInterval=1 seed=" + random.below(10));
    }

    private void randomAction() {
        long term = Tokens.number(Line.of(server.answer("role")).field("term"));
        long nearbyTerm = Math.max(1, term + random.oneOf(-1, 0, 0, 0, 1, 1, 2));
        String granted = random.oneIn(3) ? "00" : "01";
        switch (random.below(12)) {
            case 0, 1, 2 -> receive(nearbyTerm, VOTE, lastEntryBelow(nearbyTerm) + "00");
            case 3 -> receive(nearbyTerm, PRE_VOTE, lastEntryBelow(nearbyTerm));
            case 4, 5 -> receive(Math.max(1, term + random.oneOf(-1, -1, 0, 0, 0, 1)), VOTE_RESPONSE, granted);
            case 6, 7 -> receive(nearbyTerm + random.below(2), PRE_VOTE_RESPONSE, granted);
            case 8 -> campaign(term);
            case 9 -> submit("role");
            case 10 -> tick(1 + random.below(4));
            default -> waitForDisk();
        }
    }

    private void campaign(long term) {
        submit("campaign");
        for (int left = voters.size() / 2 + random.below(2); left > 0; left--) {
            receive(term + 1, PRE_VOTE_RESPONSE, "01");
        }
    }

    /** Ticks until a pending Save is about to time out. */
    private void waitForDisk() {
        takeOutput();
        tick(isSaving ? random.oneOf(9, 15) + random.below(3) - 1 : 1);
    }

    private void tick(int ticks) {
        for (int k = 0; k < ticks; k++) {
            submit("tick");
        }
    }

    private void flush() {
        takeOutput();
        if (isSaving) {
            isSaving = false;
            submit("saved");
            takeOutput();
        }
    }

    private void takeOutput() {
        isSaving |= submit("takeOutput").fields().containsKey("save");
    }

    /** A last log index and term close to the server's own, and valid for a candidate in this term. */
    private String lastEntryBelow(long term) {
        long index = lastIndex + random.below(3) - 1;
        long entryTerm = Math.min(term - 1, lastTerm + random.oneOf(-1, 0, 0, 1));
        return index <= 0 || entryTerm <= 0 ? "0000" : number(index) + number(entryTerm);
    }

    private void receive(long term, int kind, String fields) {
        String from = random.oneIn(12) ? ClusterSetup.ABSENT : random.pick(voters.subList(1, voters.size()));
        String packet = "01" + number(cluster) + number(term) + names(List.of(from, "a")) + number(kind) + fields;
        submit("receive " + Tokens.hex(sealed(packet)));
    }

    private Line submit(String input) {
        inputs.add(input);
        return Line.of(server.answer(input));
    }

    private static String number(long number) {
        return Tokens.hex(Formats.encoded(number));
    }

    /** Names of one letter, each with its length. */
    private static String names(List<String> names) {
        StringBuilder hex = new StringBuilder();
        names.forEach(name -> hex.append("01").append(number(name.charAt(0))));
        return hex.toString();
    }

    private static byte[] sealed(String hex) {
        return Formats.replaced(new byte[Integer.BYTES], 0, 0, Tokens.bytes(hex));
    }
}
