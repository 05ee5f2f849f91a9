package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Line;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Repairs a shrunk test case for ports that do not handle forged packets. Shrinking may remove the calls that make the
 * server send a request, and the response then looks forged. This class restores those calls, and drops any packet that
 * still looks forged.
 */
final class CaseRepair {
    /** The calls that make the server send its queued requests, which may wait for up to two Saves. */
    private static final List<String> FLUSH = List.of("takeOutput", "saved", "takeOutput", "saved", "takeOutput");

    private final CaseRecorder recorder = new CaseRecorder();
    private final PacketHistory history;

    private CaseRepair(Line start) {
        history = new PacketHistory(start);
    }

    /** Returns the repaired case. The first input must start a server. */
    static TestCase repair(List<String> inputs) {
        CaseRepair repair = new CaseRepair(Line.of(inputs.get(0)));
        repair.recorder.submit(inputs.get(0));
        inputs.subList(1, inputs.size()).forEach(repair::submitWhenPlausible);
        FLUSH.forEach(repair::submit);
        return repair.recorder.testCase;
    }

    /** Submits an input once correct peers could have caused it, inserting {@link #FLUSH} calls until they could. */
    private void submitWhenPlausible(String text) {
        Line input = Line.of(text);
        for (int k = 0; !history.addInput(input); k++) {
            if (k == FLUSH.size()) {
                submitForEarlierAttempt(input);
                return;
            }
            submit(FLUSH.get(k));
        }
        submit(text);
    }

    /**
     * Submits an AppendResponse with a lower {@code attempt} field, if that matches a sent request; drops any other
     * input. The leader increments the field when it rewinds after a rejection, and shrinking may have removed
     * rejections.
     */
    private void submitForEarlierAttempt(Line input) {
        String packet = input.argument(0);
        Field fields = Formats.readHex(packet);
        if (fields.name().equals("AppendResponse")
                && fields.tokenOf(Formats.CORRUPTION).isEmpty()) {
            LongStream.iterate(Math.min(fields.number("attempt"), recorder.testCase.size()), k -> k > 0, k -> k - 1)
                    .mapToObj(attempt -> "receive " + ForgedPackets.withNumber(packet, "attempt", attempt))
                    .filter(text -> history.addInput(Line.of(text)))
                    .findFirst()
                    .ifPresent(this::submit);
        }
    }

    private void submit(String input) {
        if (recorder.isSaving() || !input.equals("saved")) {
            history.addSent(recorder.submit(input));
        }
    }
}
