package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/** Generates very long inputs, to detect a fixed-size line buffer in a port's I/O code. */
public final class LongLines {
    /** The size of each command. It is small, so that only the line length is tested. */
    private static final int COMMAND_BYTES = 125;

    private LongLines() {}

    /**
     * A case with two inputs slightly longer than {@code length}: an invalid packet, and a valid packet that the answer echoes.
     */
    public static TestCase testCase(int length) {
        int count = length / 2 / COMMAND_BYTES;
        LongStream.Builder fields = LongStream.builder();
        fields.add(/* prevLogIndex */ 0).add(/* prevLogTerm */ 0).add(count);
        for (int k = 0; k < count; k++) {
            fields.add(/* term */ 1).add(ScriptedPeers.COMMAND_KIND).add(COMMAND_BYTES);
            LongStream.range(0, COMMAND_BYTES).forEach(fields);
        }
        fields.add(/* leaderCommit */ 0).add(/* attempt */ 1).add(/* acknowledged */ 0);
        String append =
                ForgedPackets.packet(0, 1, "b", "a", "Append", fields.build().toArray());
        return TestCase.fromInputs(
                List.of("packet " + "00".repeat(length / 2), "packet " + append), Set.of(Feature.CODEC));
    }
}
