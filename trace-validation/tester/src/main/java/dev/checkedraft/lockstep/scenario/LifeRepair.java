package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Words;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Rewrites a shrunk life for ports without slips. Shrinking removes the calls that send a request, which turns its response
 * into a forged packet. This puts those calls back, and drops the packets that are still forged.
 */
final class LifeRepair {
    /** A request may wait for the Save that is being written, and for the next one. */
    private static final List<String> FLUSH = List.of("takeOutput", "saved", "takeOutput", "saved", "takeOutput");

    private final JavaServer server = JavaServer.reference();
    private final Life life = Life.empty();
    private final PacketHistory history;
    private boolean isSaving = false;

    private LifeRepair(Line start) {
        history = new PacketHistory(start);
    }

    /** @param inputs the first must start a server */
    static Life of(List<String> inputs) {
        LifeRepair repair = new LifeRepair(Line.of(inputs.get(0)));
        repair.life.add(inputs.get(0), repair.server.answer(inputs.get(0)));
        inputs.subList(1, inputs.size()).forEach(repair::giveOncePossible);
        FLUSH.forEach(repair::give);
        return repair.life;
    }

    private void giveOncePossible(String text) {
        Line input = Line.of(text);
        for (int k = 0; !history.admits(input); k++) {
            if (k == FLUSH.size()) {
                giveForEarlierAttempt(input);
                return;
            }
            give(FLUSH.get(k));
        }
        give(text);
    }

    /** Shrinking also removes the rejections that have raised a leader's attempt number. */
    private void giveForEarlierAttempt(Line input) {
        String packet = input.argument(0);
        Field fields = Formats.read(Words.bytes(packet));
        if (fields.name().equals("AppendResponse")
                && fields.wordOf(Formats.DAMAGE).isEmpty()) {
            LongStream.iterate(Math.min(fields.number("attempt"), life.size()), k -> k > 0, k -> k - 1)
                    .mapToObj(attempt -> "receive " + ForgedPackets.inAttempt(packet, attempt))
                    .filter(text -> history.admits(Line.of(text)))
                    .findFirst()
                    .ifPresent(this::give);
        }
    }

    private void give(String input) {
        boolean endsSave = input.equals("saved");
        if (server.isRunning() && (isSaving || !endsSave)) {
            Line answer = Line.of(life.add(input, server.answer(input)));
            history.addSent(answer);
            isSaving = !endsSave && (isSaving || answer.fields().containsKey("save"));
        }
    }
}
