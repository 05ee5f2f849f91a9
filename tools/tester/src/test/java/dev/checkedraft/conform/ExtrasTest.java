package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.JavaPort;
import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests conform with membership changes and options. */
class ExtrasTest {
    private static final Set<Extra> ALL = EnumSet.allOf(Extra.class);

    private static ConformOptions options(Set<Extra> extras, int runs) {
        return ConformOptions.DEFAULT
                .withRuns(runs, ConformOptions.DEFAULT.steps())
                .withPatience(PortingKit.PATIENCE, ConformOptions.DEFAULT.shrinking())
                .withExtras(extras);
    }

    private static void conforms(ConformReport report) {
        report.mustConform();
        System.out.println(String.join("\n", report.lines()));
    }

    @Test
    void javaCoreConformsWithAllOptions() {
        ConformReport report = Conformance.check(JavaPort::new, options(ALL, 30));
        conforms(report);
        assertFalse(report.lines().toString().contains("applied values, because"), report.lines()::toString);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long") // 200 runs of each
    void javaCoreConformsWithEachOption(Extra extra) {
        conforms(Conformance.check(JavaPort::new, options(Set.of(extra), 200)));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long") // 30 runs of processes in each language
    void examplesConformWithAllOptions(PortingKit.Language language) throws InterruptedException {
        assumeTrue(language.isHere(), "no interpreter here");
        conforms(PortingKit.check(language.command(language.extras), options(ALL, 30)));
    }

    /** The code for options must not affect ports when no option is enabled. */
    @ParameterizedTest
    @EnumSource
    @Tag("long") // 20 runs of processes in each language
    void examplesConformWithoutOptions(PortingKit.Language language) throws InterruptedException {
        assumeTrue(language.isHere(), "no interpreter here");
        conforms(PortingKit.check(language.command(language.extras), options(Set.of(), 20)));
    }

    /** Like hashicorp/raft, the port takes no snapshot while a membership change is pending. */
    @Test
    @Tag("long") // 10 runs of processes
    void portMayDeclineToCompact(@TempDir Path folder) throws IOException, InterruptedException {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
        Path ports = PortingKit.PYTHON_PORT.getParent();
        Files.copy(PortingKit.PYTHON_PORT, folder.resolve(PortingKit.PYTHON_PORT.getFileName()));
        String compact = "        log.compact({\"index\": index,";
        String text = Files.readString(ports.resolve("extras.py"));
        String declining =
                text.replace(compact, "        if self.raft.voters()[1] > index:\n            return\n" + compact);
        assertNotEquals(text, declining);
        Path port = Files.writeString(folder.resolve("extras.py"), declining);
        conforms(PortingKit.check(PortingKit.python(port), options(Set.of(Extra.MEMBERS, Extra.SNAPSHOTS), 10)));
    }

    /** The first run has three recoveries. It is repeated, as is the second. */
    @Test
    void runWithStepsAfterRecoveryCanBeRepeated() {
        ConformReport report = Conformance.check(
                JavaPort::new, ConformOptions.DEFAULT.withRuns(3, 200).withExtras(Set.of(Extra.MEMBERS)));
        assertEquals(2, report.mustConform().totals().repeated());
    }

    @Test
    void portWithoutOptionsIsUndecided() throws InterruptedException {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
        ConformReport report =
                PortingKit.check(PortingKit.python(PortingKit.PYTHON_PORT), options(Set.of(Extra.MEMBERS), 2));
        assertEquals(ConformReport.Verdict.UNDECIDED, report.verdict());
        assertEquals(
                List.of("undecided: seed 1, run 1, with 3 nodes, before the first step: n1 does not support"
                        + " members: its start response does not list it in \"with\""),
                report.lines());
    }

    /** n3 joins the voters n1 and n2. */
    @Test
    void scheduleCanChangeVoters() {
        ConformReport report = Conformance.replay(JavaPort::new, options(Set.of(), 1), Schedule.parse("""
            nodes 3
            voters 2
            names n3 n1 n2
            timeout n1
            deliver n1 n2
            deliver n2 n1
            change-voters n1 n1 n2 n3
            deliver n1 n2 AppendEntries -1
            deliver n2 n1 AppendEntriesResponse -1
            change-voters n1 n1 n2 n3
            recover 300
            """));
        report.mustConform();
        assertEquals(1, report.totals().events().get(Action.CHANGE_VOTERS));
        assertTrue(
                report.schedule().get(3).contains("rejects: "),
                report.schedule().get(3));
        assertTrue(
                report.schedule().get(6).contains("[{n1,n2,n3}@1]"),
                report.schedule().get(6));
    }

    /** The requested server becomes the leader. */
    @Test
    void scheduleCanTransferLeadership() {
        for (int successor = 2; successor <= 3; successor++) {
            ConformReport report =
                    Conformance.replay(JavaPort::new, options(ALL, 1), Schedule.parse(String.format("""
                        nodes 3
                        timeout n1
                        deliver n1 n2
                        deliver n2 n1
                        recover 300
                        transfer n1 n%d
                        tick n1
                        recover 300
                        """, successor)));
            report.mustConform();
            String step = report.schedule().get(5);
            assertTrue(
                    step.contains("n" + successor + " receives TimeoutNow from n1 (term 1): persists currentTerm 2"),
                    step);
        }
    }
}
