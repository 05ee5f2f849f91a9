package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.conform.mutants.JointRaft;
import dev.checkedraft.conform.mutants.PipelinedRaft;
import dev.checkedraft.conform.mutants.ThreeBugs;
import dev.checkedraft.existing.ExistingAdapter;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.search.Rng;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a frequent bug does not hide the safety violations of rarer ones. */
class SeveralBugsTest {
    private static final ConformOptions OPTIONS =
            ConformOptions.DEFAULT.withPatience(PortingKit.PATIENCE, Duration.ofSeconds(5));

    private static final String OF_READ = "serves the read";
    private static final String OF_VOTE = ", although its own ends with";
    private static final String OF_SNAPSHOT = "is elected under configuration ";

    @Test
    @Tag("planted") // a test that makes all its runs, and a search
    void goingOnShowsALossForEachBug() {
        ConformReport report =
                Conformance.drive(ThreeBugs::new, OPTIONS.withRuns(40, 200).withKnown(Set.of()));
        List<String> causes = report.findings().stream()
                .filter(finding -> finding.grade() == Grade.LOSES_DATA)
                .flatMap(finding -> finding.details().stream())
                .filter(line -> line.startsWith("cause"))
                .toList();
        for (String bug : List.of(OF_READ, OF_VOTE, OF_SNAPSHOT)) {
            assertEquals(1, causes.stream().filter(cause -> cause.contains(bug)).count(), causes::toString);
        }
    }

    @Test
    @Tag("planted") // a search
    void searchPursuesTheFindingOfItsSchedule() throws InterruptedException {
        Schedule oldVote = Schedule.parse("""
            nodes 3
            timeout n2
            deliver n2 n1 RequestVote
            timeout n3
            timeout n3
            deliver n3 n1 RequestVote 2 crash-after-deeds 2
            restart n1
            """);
        try (TestCluster cluster = TestCluster.of(ExistingAdapter.of(ThreeBugs::new), null, OPTIONS)) {
            FailureLog log = new FailureLog(OPTIONS);
            log.add(0, cluster.replay(LinkedSchedule.of(oldVote), true));
            assertEquals(Grade.DEVIATES, log.findings().get(0).failure().grade());

            FailedRun worst = new Investigation(cluster, line -> {})
                    .searchFrom(log.findings())
                    .get(0);
            assertEquals(Grade.LOSES_DATA, worst.failure().grade());
            assertTrue(new Diagnosis(worst).lines().toString().contains(OF_VOTE), worst.failure()::text);
            assertTrue(worst.notes().toString().contains("loses data: StaleRead"), worst.notes()::toString);
        }
    }

    @Test
    void situationsFindNothingInCorrectRafts() throws InterruptedException {
        int played = 0;
        for (Supplier<RaftServer> raft : List.<Supplier<RaftServer>>of(JointRaft::new, PipelinedRaft::new)) {
            try (TestCluster cluster = TestCluster.of(ExistingAdapter.of(raft), null, OPTIONS)) {
                for (int seed = 0; seed < 20; seed++) {
                    RunPlanner.DirectedRun drawn = new RunPlanner(cluster).drawDirectedRun(new Rng(seed));
                    if (drawn != null) {
                        played++;
                        assertNull(cluster.executeWithoutSpecCheck(drawn.setup(), drawn.scenario())
                                .failure());
                    }
                }
            }
        }
        assertTrue(played > 20, "played " + played);
    }

    @Test
    void verdictNamesTheFeaturesThatNoRunHad() {
        ConformReport report = Conformance.drive(JointRaft::new, ConformOptions.DEFAULT.withRuns(6, 100));
        assertTrue(
                report.mustConform().details().stream()
                        .anyMatch(line -> line.startsWith("not tested")
                                && line.endsWith(
                                        ": prevote, checkquorum, transfer, one-voter, learners, follower-reads")),
                report.details()::toString);
    }
}
