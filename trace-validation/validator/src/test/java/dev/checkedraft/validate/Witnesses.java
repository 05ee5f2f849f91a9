package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.WitnessRecorder;
import dev.checkedraft.replay.WitnessReplay;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import java.util.List;
import java.util.Map;

/** Runs the witness search on a run whose header omits sends, and returns the witness as a trace with all messages. */
public final class Witnesses {
    private Witnesses() {}

    /** The header of a witness, which observes the same fields but omits no sends. */
    public static TraceHeader header(TraceHeader original) {
        return new TraceHeader(original.servers(), original.observes(), Map.of());
    }

    /** The witness for one trace or several. It uses only Raft.tla, and must exist. */
    public static List<TraceEvent> of(TraceHeader header, List<List<TraceEvent>> traces) {
        TraceValidator validator = TraceValidator.open(header);
        MergeQueues queues = new MergeQueues(traces.size());
        for (int trace = 0; trace < traces.size(); trace++) {
            for (TraceEvent event : traces.get(trace)) {
                TraceLocation where = new TraceLocation("t" + trace, queues.waiting(trace) + 2L);
                queues.add(trace, new LocatedEvent(validator.values(event), where));
            }
        }
        WitnessReplay witness = new WitnessReplay(validator.replay(false));
        WitnessRecorder recorder = new WitnessRecorder(witness);
        WitnessSearch search = new WitnessSearch(queues, witness, ValidatorOptions.DEFAULT);
        while (search.step()) {
            assertNull(search.failure());
        }
        return recorder.complete(
                queues.recent().stream().map(event -> event.values().event).toList());
    }
}
