package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.ClusterSetup;
import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.List;

/**
 * Generates election test cases by simulating one server's peers. Their terms and logs are just behind, equal to or
 * ahead of the server's, in all combinations. A simulated cluster that only holds elections rarely or never gets there.
 */
final class ElectionScript {
    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");
    private static final int STEPS = 25;
    private static final String NO_OP_HEX = "00";
    private static final String COMMAND_HEX = "01012a";

    private final SeededRandom random;
    private final List<String> voters;
    private final CaseRecorder recorder = new CaseRecorder();
    private final long clusterId;
    private long lastIndex = 0;
    private long lastTerm = 0;

    private ElectionScript(SeededRandom random) {
        this.random = random;
        voters = NAMES.subList(0, random.oneOf(2, 3, 3, 4, 5));
        clusterId = BytesRewrite.clusterId(Tokens.EMPTY, voters);
    }

    /** Generates the inputs of one test case for server {@code a}, which ends early if the server becomes leader. */
    static List<String> play(SeededRandom random) {
        ElectionScript script = new ElectionScript(random);
        script.open();
        for (int step = 0; step < STEPS && !script.recorder.server.leads(); step++) {
            script.randomAction();
            if (random.oneIn(2)) {
                script.flush();
            }
        }
        return script.recorder.testCase.inputs();
    }

    /** Starts the server from a record with a random term, vote and log. */
    private void open() {
        long term = random.below(5);
        StringBuilder entries = new StringBuilder();
        for (int left = term == 0 ? 0 : random.below(5); left > 0; left--) {
            lastIndex++;
            lastTerm = Math.min(term, Math.max(1, lastTerm + random.below(3)));
            entries.append(varintHex(lastTerm)).append(random.oneOf(NO_OP_HEX, COMMAND_HEX));
        }
        String vote =
                term == 0 || random.oneIn(2) ? "00" : "01" + Tokens.hex(ForgedPackets.encodeName(random.pick(voters)));
        String owner = "a " + Tokens.list(voters);
        byte[] created =
                Tokens.bytes(Line.of(recorder.server.answer("create " + owner)).field("bytes"));
        Field currentTerm = Formats.read(created).part("currentTerm");
        // Replace the record's last fields: term, vote, lease promise (none), last index, entry count and entries.
        String tail = varintHex(term) + vote + "00" + varintHex(lastIndex) + varintHex(lastIndex) + entries;
        byte[] state = Formats.splice(created, currentTerm.from(), created.length - Integer.BYTES, Tokens.bytes(tail));
        recorder.submit("open " + owner + " " + Tokens.hex(state) + " 0 electionTimeout=" + random.oneOf("2:3", "3:5")
                + " heartbeatInterval=1 seed=" + random.below(10));
    }

    private void randomAction() {
        long term = Tokens.number(Line.of(recorder.server.answer("role")).field("term"));
        long nearbyTerm = Math.max(1, term + random.oneOf(-1, 0, 0, 0, 1, 1, 2));
        long granted = random.oneIn(3) ? 0 : 1;
        switch (random.below(12)) {
            case 0, 1, 2 -> requestVote(nearbyTerm, "Vote");
            case 3 -> requestVote(nearbyTerm, "PreVote");
            case 4, 5 -> receive(Math.max(1, term + random.oneOf(-1, -1, 0, 0, 0, 1)), "VoteResponse", granted);
            case 6, 7 -> receive(nearbyTerm + random.below(2), "PreVoteResponse", granted);
            case 8 -> campaign(term);
            case 9 -> recorder.submit("role");
            case 10 -> tick(1 + random.below(4));
            default -> waitForDisk();
        }
    }

    private void campaign(long term) {
        recorder.submit("campaign");
        for (int left = voters.size() / 2 + random.below(2); left > 0; left--) {
            receive(term + 1, "PreVoteResponse", /* voteGranted */ 1);
        }
    }

    /** Ticks until about when a pending Save counts as stalled: 3 maximum election timeouts, or 9 or 15 ticks. */
    private void waitForDisk() {
        recorder.submit("takeOutput");
        tick(recorder.isSaving() ? random.oneOf(9, 15) + random.below(3) - 1 : 1);
    }

    private void tick(int ticks) {
        for (int k = 0; k < ticks; k++) {
            recorder.submit("tick");
        }
    }

    private void flush() {
        recorder.submit("takeOutput");
        if (recorder.isSaving()) {
            recorder.submit("saved");
            recorder.submit("takeOutput");
        }
    }

    /** Delivers a Vote or PreVote request whose last entry is close to the server's own, and from an earlier term. */
    private void requestVote(long term, String kind) {
        long index = lastIndex + random.below(3) - 1;
        long entryTerm = Math.min(term - 1, lastTerm + random.oneOf(-1, 0, 0, 1));
        if (index <= 0 || entryTerm <= 0) {
            index = 0;
            entryTerm = 0;
        }
        if (kind.equals("Vote")) {
            receive(term, kind, index, entryTerm, /* released */ 0);
        } else {
            receive(term, kind, index, entryTerm);
        }
    }

    private void receive(long term, String kind, long... fields) {
        String from = random.oneIn(12) ? ClusterSetup.ABSENT : random.pick(voters.subList(1, voters.size()));
        recorder.submit("receive " + ForgedPackets.packet(clusterId, term, from, "a", kind, fields));
    }

    private static String varintHex(long number) {
        return Tokens.hex(Formats.varint(number));
    }
}
