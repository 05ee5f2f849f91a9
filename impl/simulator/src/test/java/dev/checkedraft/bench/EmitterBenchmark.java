package dev.checkedraft.bench;

import dev.checkedraft.core.Entry;
import dev.checkedraft.emit.Emitter;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceSink;
import dev.checkedraft.trace.TraceWriter;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Measures the processor time of an {@link Emitter} for a leader that accepts values, sends them to two followers and
 * handles the responses. Run it after {@code mvn -DskipTests package}:
 *
 * <pre>java -cp impl/simulator/target/test-classes:cluster/target/checked-raft-cluster.jar dev.checkedraft.bench.EmitterBenchmark</pre>
 */
public final class EmitterBenchmark {
    private static final int VALUES = 50_000;
    private static final TraceHeader HEADER = new TraceHeader(
            TraceHeader.ANY_RAFT,
            List.of("a", "b", "c"),
            Set.of("currentTerm", "votedFor", "role", "commitIndex", "log"),
            Map.of(),
            Set.of(),
            null,
            Map.of());

    private EmitterBenchmark() {}

    /** Prints the time per event, without and with writing JSON. */
    public static void main(String[] args) {
        for (int round = 0; round < 6; round++) {
            print("derived, not written", TraceSink.NONE);
            try (TraceWriter writer = new TraceWriter(OutputStream.nullOutputStream(), HEADER)) {
                print("derived and written as JSON", writer);
            }
        }
    }

    private static void print(String what, TraceSink sink) {
        long[] events = {0};
        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        lead(new Emitter("a", HEADER, event -> {
            events[0]++;
            sink.accept(event);
        }));
        double nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
        System.out.printf(
                Locale.ROOT, "%-32s %d events, %.2f microseconds each%n", what, events[0], nanos / events[0] / 1000);
    }

    private static void lead(Emitter emitter) {
        emitter.begin();
        end(emitter, "Candidate", 0, 0);
        emitter.begin(MessageFields.requestVoteResponse(1, "b", "a", true));
        end(emitter, "Leader", 0, 0);
        for (int index = 1; index <= VALUES; index++) {
            Entry entry = new Entry(1, "value");
            emitter.begin();
            emitter.appended(List.of(entry));
            emitter.flushed();
            for (String follower : List.of("b", "c")) {
                emitter.send(
                        MessageFields.appendEntries(
                                1, "a", follower, index - 1, index == 1 ? 0 : 1, List.of(entry), index - 1),
                        () -> {});
            }
            end(emitter, "Leader", index - 1, index - 1);
            for (String follower : List.of("b", "c")) {
                emitter.begin(MessageFields.appendEntriesResponse(1, follower, "a", true, index));
                end(emitter, "Leader", index, index);
            }
        }
    }

    private static void end(Emitter emitter, String role, long commit, long match) {
        emitter.state(new StateFields()
                .currentTerm(1)
                .votedFor("a")
                .role(role)
                .commitIndex(commit)
                .matchIndex(Map.of("b", match, "c", match)));
        emitter.end();
    }
}
