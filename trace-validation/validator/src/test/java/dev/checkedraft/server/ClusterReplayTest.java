package dev.checkedraft.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.embedded.Fault;
import dev.checkedraft.embedded.RandomCluster;
import dev.checkedraft.embedded.ServerPropertyTest;
import dev.checkedraft.spec.evaluation.Stepper;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;
import net.jqwik.api.statistics.StatisticsReport;

/**
 * Real servers under all faults take only steps of Cluster.tla, the spec that is proved linearizable, and take each.
 *
 * <p>TLC's evaluator checks that each step has the model's state and outputs. Steps that cannot be observed, such as
 * Apply and Admit, are inferred. Each commit replays one run, and the nightly {@code long} suite replays enough to take
 * every action of the model.
 *
 * <p>The replay can miss bugs in snapshot restoration and request timeouts. It does not compare an application's query
 * results, the contents of PreVote requests, their responses or HasSnapshot, the flow control fields, or the answers to
 * leadership transfers and failed membership changes. For speed, it computes LastConfig and LacksEntriesOf in Java, and
 * skips rejected reads and most writes that were never appended.
 */
@PropertyDefaults(shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
@StatisticsReport(StatisticsReport.StatisticsReportMode.OFF)
class ClusterReplayTest {
    private final Stepper spec;
    private final Set<String> reached = new TreeSet<>();

    ClusterReplayTest() throws IOException {
        spec = Stepper.of(SpecFiles.extract().root(), "ClusterProperties");
    }

    /** The server theorem carries the safety claim. One run per commit keeps the recorder and the spec in step. */
    @Property(tries = 1, seed = "1")
    void resultsMatchAndTheTheoremsHold(@ForAll long seed, @ForAll("faults") List<Fault> faults) {
        replay(seed, faults, new ClusterRecording(true));
        Statistics.label("runs").collect(true).coverage(afterAllRuns -> {
            assertTrue(reached.containsAll(Set.of("AnswerRead", "AnswerWrite")), reached::toString);
        });
    }

    private void replay(long seed, List<Fault> faults, ClusterRecording recording) {
        try {
            // Random's first numbers are alike for the small seeds that jqwik prefers.
            new RandomCluster(seed * 0x9E3779B97F4A7C15L, ServerPropertyTest.CLOCK_ERROR, recording).run(faults);
        } finally {
            // If both fail, the replay names the cause, and the cluster's own checks only an effect.
            recording.replay(spec, reached);
        }
    }

    @Property(tries = 300)
    @Tag("long") // minutes of TLC's evaluator
    void serversFollowTheSpecInManyRuns(@ForAll long seed, @ForAll("faults") List<Fault> faults) {
        replay(seed, faults, new ClusterRecording(false));
        Statistics.label("runs").collect(true).coverage(afterAllRuns -> allWasReached());
        replay(seed, faults, new ClusterRecording(true));
    }

    private void allWasReached() {
        Set<String> missing = new TreeSet<>(spec.actions());
        Stream.of(Situation.values()).forEach(situation -> missing.add(situation.name()));
        missing.removeAll(reached);
        assertEquals(Set.of(), missing, "what no run has reached");
    }

    /** Each fault once, and a few sequences that begin in a healthy cluster and would be rare by chance. */
    @Provide
    Arbitrary<List<Fault>> faults() {
        List<List<Fault>> episodes = new ArrayList<>();
        Stream.of(Fault.values()).forEach(fault -> episodes.add(List.of(fault)));
        episodes.add(List.of(Fault.HEAL, Fault.RESTART, Fault.LOSE_DISK, Fault.OLD_PACKETS, Fault.TRANSFER));
        episodes.add(List.of(Fault.HEAL, Fault.RESTART, Fault.LOSE_DISK, Fault.OLD_PACKETS, Fault.ISOLATE_LEADER));
        episodes.add(List.of(Fault.HEAL, Fault.PAUSE_LEADER, Fault.COMPACT, Fault.RESUME));
        return Arbitraries.shuffle(episodes)
                .map(order -> order.stream().flatMap(List::stream).toList());
    }
}
