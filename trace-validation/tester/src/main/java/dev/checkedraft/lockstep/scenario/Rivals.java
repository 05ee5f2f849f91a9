package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Words;
import java.util.ArrayList;
import java.util.List;

/**
 * Plays the other voters in the elections of one server. Their terms and logs are just behind, equal to or ahead of the
 * server's, in all combinations. A cluster seldom gets there before its first Append, and never with some of these.
 */
final class Rivals {
    private static final int VOTE = 0;
    private static final int VOTE_RESPONSE = 1;
    private static final int PRE_VOTE = 5;
    private static final int PRE_VOTE_RESPONSE = 6;

    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");
    private static final int STEPS = 25;

    private final Dice dice;
    private final List<String> voters;
    private final JavaServer server = JavaServer.reference();
    private final List<String> inputs = new ArrayList<>();
    private final long cluster;
    private long lastIndex = 0;
    private long lastTerm = 0;
    private boolean isSaving = false;

    private Rivals(Dice dice) {
        this.dice = dice;
        voters = NAMES.subList(0, dice.oneOf(2, 3, 3, 4, 5));
        byte[] owner = sealed("0000" + number(voters.size()) + names(voters));
        cluster = Long.parseLong(Words.hex(owner).substring(2 * (owner.length - Integer.BYTES)), 16);
    }

    /** The inputs of one life of the server {@code a}. */
    static List<String> play(Dice dice) {
        Rivals rivals = new Rivals(dice);
        rivals.open();
        for (int step = 0; step < STEPS && !rivals.server.leads(); step++) {
            rivals.act();
            if (dice.oneIn(2)) {
                rivals.flush();
            }
        }
        return rivals.inputs;
    }

    private void open() {
        long term = dice.below(5);
        StringBuilder entries = new StringBuilder();
        for (int left = term == 0 ? 0 : dice.below(5); left > 0; left--) {
            lastIndex++;
            lastTerm = Math.min(term, Math.max(1, lastTerm + dice.below(3)));
            entries.append(number(lastTerm)).append(dice.oneOf("00", "01012a"));
        }
        String vote = term == 0 || dice.oneIn(2) ? "00" : "01" + names(List.of(dice.among(voters)));
        String owner = "a " + Words.list(voters);
        byte[] created = Words.bytes(Line.of(server.answer("create " + owner)).field("bytes"));
        Field currentTerm = Formats.read(created).parts().stream()
                .filter(field -> field.name().equals("currentTerm"))
                .findFirst()
                .orElseThrow();
        // All from the term on: the vote, no promise, the last index, and the entries with their count.
        String rest = number(term) + vote + "00" + number(lastIndex) + number(lastIndex) + entries;
        byte[] state = Formats.replaced(created, currentTerm.from(), created.length - Integer.BYTES, Words.bytes(rest));
        give("open " + owner + " " + Words.hex(state) + " 0 electionTimeout=" + dice.oneOf("2:3", "3:5")
                + " heartbeatInterval=1 seed=" + dice.below(10));
    }

    private void act() {
        long term = Words.number(Line.of(server.answer("role")).field("term"));
        long near = Math.max(1, term + dice.oneOf(-1, 0, 0, 0, 1, 1, 2));
        String granted = dice.oneIn(3) ? "00" : "01";
        switch (dice.below(12)) {
            case 0, 1, 2 -> receive(near, VOTE, lastEntryBelow(near) + "00");
            case 3 -> receive(near, PRE_VOTE, lastEntryBelow(near));
            case 4, 5 -> receive(Math.max(1, term + dice.oneOf(-1, -1, 0, 0, 0, 1)), VOTE_RESPONSE, granted);
            case 6, 7 -> receive(near + dice.below(2), PRE_VOTE_RESPONSE, granted);
            case 8 -> stand(term);
            case 9 -> give("role");
            case 10 -> tick(1 + dice.below(4));
            default -> waitForDisk();
        }
    }

    private void stand(long term) {
        give("campaign");
        for (int left = voters.size() / 2 + dice.below(2); left > 0; left--) {
            receive(term + 1, PRE_VOTE_RESPONSE, "01");
        }
    }

    /** Ticks until about the time at which a Save counts as hanging. */
    private void waitForDisk() {
        takeOutput();
        tick(isSaving ? dice.oneOf(9, 15) + dice.below(3) - 1 : 1);
    }

    private void tick(int ticks) {
        for (int k = 0; k < ticks; k++) {
            give("tick");
        }
    }

    private void flush() {
        takeOutput();
        if (isSaving) {
            isSaving = false;
            give("saved");
            takeOutput();
        }
    }

    private void takeOutput() {
        isSaving |= give("takeOutput").fields().containsKey("save");
    }

    /** The index and term of a last entry near the server's own, which a candidate of this term can have. */
    private String lastEntryBelow(long term) {
        long index = lastIndex + dice.below(3) - 1;
        long entryTerm = Math.min(term - 1, lastTerm + dice.oneOf(-1, 0, 0, 1));
        return index <= 0 || entryTerm <= 0 ? "0000" : number(index) + number(entryTerm);
    }

    private void receive(long term, int kind, String fields) {
        String from = dice.oneIn(12) ? ScenarioSetup.ABSENT : dice.among(voters.subList(1, voters.size()));
        String packet = "01" + number(cluster) + number(term) + names(List.of(from, "a")) + number(kind) + fields;
        give("receive " + Words.hex(sealed(packet)));
    }

    private Line give(String input) {
        inputs.add(input);
        return Line.of(server.answer(input));
    }

    private static String number(long number) {
        return Words.hex(Formats.encoded(number));
    }

    /** Names of one letter, each with its length. */
    private static String names(List<String> names) {
        StringBuilder hex = new StringBuilder();
        names.forEach(name -> hex.append("01").append(number(name.charAt(0))));
        return hex.toString();
    }

    private static byte[] sealed(String hex) {
        return Formats.replaced(new byte[Integer.BYTES], 0, 0, Words.bytes(hex));
    }
}
