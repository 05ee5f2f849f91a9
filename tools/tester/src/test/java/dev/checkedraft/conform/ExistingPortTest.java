package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.conform.explore.Bounds;
import dev.checkedraft.conform.explore.PathCover;
import dev.checkedraft.core.Action;
import dev.checkedraft.drive.Level;
import dev.checkedraft.port.PortProcess;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests conform with a process that speaks protocol version 3, which wraps the Python port. */
class ExistingPortTest {
    private static final Path ADAPTER = PortingKit.MODULE.resolve("../tools/tester/src/test/resources/deeds.py");

    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT
            .withNodes(3)
            .withRuns(3, 80)
            .withPatience(PortingKit.PATIENCE, Duration.ofSeconds(1));

    private static Conformance test(String... how) {
        return test(OPTIONS, how);
    }

    private static Conformance test(ConformOptions options, String... how) {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
        List<String> command = new ArrayList<>(PortingKit.python(ADAPTER));
        command.addAll(List.of(how));
        command.addAll(PortingKit.python(PortingKit.PYTHON_PORT));
        return new Conformance(() -> ExistingSchema.checked(PortProcess.start(command)), options);
    }

    @Test
    void checksAgainstAnyRaftByDefault() throws InterruptedException {
        ConformReport report = test().check(totals -> {}).mustConform();
        assertTrue(report.details().get(0).startsWith("checked against spec/AnyRaft.tla"), report.details()::toString);
    }

    /**
     * The report has everything needed to reproduce the failure: a schedule that fails again, and the conversations.
     */
    @Test
    @Tag("long") // runs of processes
    void findsMessagesSentBeforeSync() throws InterruptedException {
        ConformReport report = test("hasty").check(totals -> {});
        assertEquals(Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertNotNull(report.replayable());
        assertNotNull(report.header());
        assertFalse(report.conversations().isEmpty());
        assertEquals(
                Verdict.DOES_NOT_CONFORM,
                test("hasty").replay(report.replayable()).verdict());
        assertEquals(Verdict.CONFORMS, test().replay(report.replayable()).verdict());
    }

    /** Otherwise, a regression test could pass without testing anything. */
    @Test
    void replayNeedsEachMessage() throws InterruptedException {
        Schedule schedule = Schedule.parse("nodes 2\ntimeout n1\ndeliver n1 n2 AppendEntries 1\n");
        ConformReport report = test().replay(schedule);
        assertEquals(Verdict.UNDECIDED, report.verdict(), report.text());
        assertTrue(
                report.text().contains("\"deliver n1 n2 AppendEntries 1\", decision 2 of 2, has no effect"),
                report.text());
    }

    /** Also checks that the events of a failed run can be written as a trace and read back. */
    @Test
    void strictChecksAgainstRaft() throws InterruptedException, IOException {
        test(OPTIONS.withStrict(true)).check(totals -> {}).mustConform();
        ConformReport report = test(OPTIONS.withStrict(true), "hasty").check(totals -> {});
        assertEquals(Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        ByteArrayOutputStream trace = new ByteArrayOutputStream();
        TraceHeader header = report.header();
        assertNotNull(header);
        try (TraceWriter writer = new TraceWriter(trace, header)) {
            report.events().forEach(writer::accept);
        }
        try (TraceReader reader =
                TraceReader.open(new ByteArrayInputStream(trace.toByteArray()), "trace", TraceLimits.DEFAULT)) {
            for (TraceEvent event : report.events()) {
                assertEquals(
                        event.state(), Objects.requireNonNull(reader.next()).state());
            }
        }
    }

    /** This is for implementations without a disk. */
    @Test
    void levelReplicationHasNoCrashes() throws InterruptedException {
        ConformReport report =
                test(OPTIONS.withLevel(Level.REPLICATION)).check(totals -> {}).mustConform();
        assertTrue(report.text().contains("steps at level replication"), report.text());
        assertTrue(report.details().toString().contains(" 0 crashes,"), report.details()::toString);
    }

    @Test
    void levelElectionHasNoProposals() throws InterruptedException {
        ConformReport report =
                test(OPTIONS.withLevel(Level.ELECTION)).check(totals -> {}).mustConform();
        assertEquals(0, report.totals().events().get(Action.PROPOSE), report.details()::toString);
    }

    @Test
    @Tag("long") // hundreds of paths in processes
    void coverTakesEveryStep() throws InterruptedException {
        PathCover.Paths paths = PathCover.of(new Bounds(2, 2, 1, 1));
        ConformReport report = test().cover(paths, totals -> {}).mustConform();
        assertEquals(paths.paths().size(), report.totals().runs());
        ConformReport hasty = test("hasty").cover(paths, totals -> {});
        assertEquals(Verdict.DOES_NOT_CONFORM, hasty.verdict(), hasty.text());
    }

    /** Other runs shared the process, and continue without it. */
    @Test
    void findsCrashOfSharedProcess() throws InterruptedException {
        ConformReport report = test("mortal").check(totals -> {});
        assertEquals(Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertTrue(report.text().contains("exited with code 7 instead of responding to {"), report.text());
        String asked = report.conversations().get(0).inputs().toString();
        assertFalse(asked.contains("\"server\":"), asked);
    }

    /** The other tests check that the schema accepts all valid lines. */
    @Test
    void schemaRejectsInvalidLines() {
        String state = "\"state\":{\"currentTerm\":1,\"role\":\"Leader\",\"commitIndex\":0}";
        assertTrue(ExistingSchema.isValid("{\"did\":[{\"sync\":true}]," + state + "}"));
        for (String wrong : List.of(
                "{\"tick\":{},\"compact\":{}}",
                "{\"heartbeat\":{}}",
                "{\"did\":{}}",
                "{\"did\":[{\"sned\":1}]," + state + "}",
                "{\"did\":[{\"send\":1}]," + state + "}",
                "{\"did\":[{\"write\":1,\"is\":{\"votedFor\":\"n1\"}}]," + state + "}",
                "{\"did\":[{\"write\":1,\"is\":{\"log\":{\"from\":1,\"entries\":[{\"term\":0,\"value\":\"x\"}]}}}],"
                        + state + "}",
                "{\"protocol\":2}")) {
            assertFalse(ExistingSchema.isValid(wrong), wrong);
        }
    }
}
