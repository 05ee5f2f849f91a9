package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.ThreadMXBean;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.FaultProfile;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks how much memory validating an event allocates. A large increase means that validation became slower, which the
 * clock of a shared machine cannot show reliably. After an intended change, update the constants to the values in the
 * test's failure.
 */
@Tag("long") // a measurement, for which the trace must be long
class AllocationTest {
    /** The bytes allocated for an event that is only read, and for one that is validated too. */
    private static final long READ = 2288;

    private static final long VALIDATED = 4162;

    /** JVMs differ slightly. */
    private static final double TOLERANCE = 0.04;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Test
    void allocationPerEventIsAsRecorded() throws IOException {
        Setup setup = Setup.of(3, 1);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (TraceWriter writer = new TraceWriter(out, setup.traceHeader(Map.of()))) {
            new Plan(setup, FaultProfile.steady(0.05, 0.02, 0.001, 0), 1, 40_000).run(writer);
        }
        byte[] trace = out.toByteArray();
        // The first run also loads classes.
        validate(trace);
        double events = read(trace);
        long before = threads.getCurrentThreadAllocatedBytes();
        read(trace);
        long between = threads.getCurrentThreadAllocatedBytes();
        validate(trace);
        long after = threads.getCurrentThreadAllocatedBytes();
        assertEquals(READ, (between - before) / events, TOLERANCE * READ, "bytes to read an event");
        assertEquals(VALIDATED, (after - between) / events, TOLERANCE * VALIDATED, "bytes to validate an event");
    }

    private static long read(byte[] trace) throws IOException {
        long events = 0;
        try (TraceReader reader = open(trace)) {
            TlcValues cluster = new TlcValues(reader.header().servers());
            for (TraceEvent event = reader.next(); event != null; event = reader.next()) {
                events += new EventValues(event, cluster).nodeIndex >= 0 ? 1 : 0;
            }
        }
        return events;
    }

    private static void validate(byte[] trace) throws IOException {
        try (TraceReader reader = open(trace)) {
            assertEquals(
                    Verdict.Accepted.class,
                    TraceValidator.validate(reader, ValidatorOptions.DEFAULT.anyRaft())
                            .getClass());
        }
    }

    private static TraceReader open(byte[] trace) throws IOException {
        return TraceReader.open(new ByteArrayInputStream(trace), "trace", TraceLimits.DEFAULT);
    }
}
