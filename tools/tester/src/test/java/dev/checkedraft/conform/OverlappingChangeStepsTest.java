package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.conform.generate.OverlappingChangeSteps;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import dev.checkedraft.schedule.Setup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Bugs that only show if a membership change overlaps with another event. */
@Tag("long") // runs of processes
class OverlappingChangeStepsTest {
    private static final int RUNS = 12;

    @TempDir
    Path folder;

    enum OverlapBug {
        CONFIRMS_READS_WITH_NEW_VOTERS_ONLY(
                Extra.READS,
                "has not answered a read",
                List.of(new PortingKit.Edit(
                        "            self.raft.send(\"Confirm\", peer, round=self.round)",
                        "            if peer in self.raft.voters()[0][-1]:\n"
                                + "                self.raft.send(\"Confirm\", peer, round=self.round)"))),
        CHECKS_QUORUM_OF_EITHER_SET(
                Extra.CHECK_QUORUM,
                "although no quorum has answered it",
                List.of(new PortingKit.Edit(
                        "not self.raft.is_majority(recent)",
                        "not any(is_quorum([voters], recent) for voters in self.raft.voters()[0])"))),
        KEEPS_OLD_VOTERS_AFTER_SNAPSHOT(
                Extra.SNAPSHOTS,
                "trace Leader",
                List.of(
                        new PortingKit.Edit(
                                "        return self.voters_at(self.log.last_index)\n",
                                "        config, index = self.voters_at(self.log.last_index)\n"
                                        + "        return (self.stale[0] if self.stale[1] == index > 0 else config),"
                                        + " index\n"
                                        + "\n"
                                        + "    stale: Tuple[Config, int] = [], -1\n"),
                        new PortingKit.Edit(
                                "                self.log.begin_with(m[\"snapshot\"])\n",
                                "                own, at = self.voters()\n"
                                        + "                self.stale = (own, index) if at > self.commitIndex else"
                                        + " self.stale\n"
                                        + "                self.log.begin_with(m[\"snapshot\"])\n")));

        private final Extra with;
        private final String report;

        @SuppressWarnings("ImmutableEnumChecker") // made by List.of
        private final List<PortingKit.Edit> edits;

        OverlapBug(Extra with, String report, List<PortingKit.Edit> edits) {
            this.with = with;
            this.report = report;
            this.edits = edits;
        }
    }

    @ParameterizedTest
    @EnumSource
    void bugIsFoundInFewRuns(OverlapBug overlapBug) throws IOException, InterruptedException {
        PortingKit.Language python = PortingKit.Language.PYTHON;
        assumeTrue(python.isHere(), "no interpreter here");
        Set<Extra> with = Set.of(Extra.MEMBERS, overlapBug.with);
        PortingKit.Bug bug = new PortingKit.Bug(overlapBug.name(), "", false, false, with, overlapBug.edits);
        Path port = PortingKit.broken(python, bug, folder);
        int found = 0;
        try (Interpreter interpreter = new Interpreter(python);
                TestCluster right = PortingKit.cluster(() -> interpreter.launch(python.extras), with);
                TestCluster wrong = PortingKit.cluster(() -> interpreter.launch(port), with)) {
            for (int seed = 1; seed <= RUNS; seed++) {
                assertEquals(null, run(right, seed).failure());
                Failure failure = run(wrong, seed).failure();
                found += failure != null && failure.text().contains(overlapBug.report) ? 1 : 0;
            }
        }
        assertTrue(found > 1, "in " + found + " of " + RUNS + " runs");
    }

    private static RunResult run(TestCluster cluster, int seed) throws InterruptedException {
        return cluster.execute(
                Setup.of(4, seed).with(4, 1).voting(3), new OverlappingChangeSteps(seed), () -> false, false);
    }
}
