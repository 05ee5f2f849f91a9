package dev.checkedraft.conform.generate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.drive.Level;
import dev.checkedraft.port.AdapterNotes;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.schedule.Setup;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the clusters that random runs choose for an existing implementation. */
class RandomRunTest {
    private static final GeneratorOptions OPTIONS = new GeneratorOptions(0, 1, Level.ALL, 200, Set.of(), false);

    private static List<Setup> setups(String... with) {
        PortCapabilities capabilities =
                new PortCapabilities(List.of(with), false, false, true, false, false, "", AdapterNotes.NONE, Map.of());
        return IntStream.rangeClosed(1, 60)
                .mapToObj(run -> new RandomRun(OPTIONS, run).adapterSetup(capabilities))
                .toList();
    }

    @Test
    void everySizeMeetsEveryMessageLimitAndKindOfRun() {
        Set<List<Object>> combinations = new HashSet<>();
        for (int run = 1; run <= 3000; run++) {
            RandomRun plan = new RandomRun(OPTIONS, run);
            Setup setup = plan.setup();
            combinations.add(List.of(
                    setup.nodes(),
                    setup.maxEntries(),
                    plan.randomSteps(setup, false).getClass()));
        }
        // A single-node cluster gets only runs without crashes.
        assertEquals(4 * 3 * 2 + 3, combinations.size());
    }

    @Test
    void someClustersGrowFromOneVoter() {
        assertEquals(
                Set.of(0, 1, 3), setups("members").stream().map(Setup::voters).collect(Collectors.toSet()));
    }

    @Test
    void raftThatNeedsPeersIsNeverAlone() {
        assertEquals(Set.of(1, 2, 3, 4, 5), setups().stream().map(Setup::nodes).collect(Collectors.toSet()));
        assertEquals(
                Set.of(2, 3, 4, 5),
                setups("not-alone").stream().map(Setup::nodes).collect(Collectors.toSet()));
        assertEquals(
                Set.of(0, 3),
                setups("members", "not-alone").stream().map(Setup::voters).collect(Collectors.toSet()));
        assertEquals(
                Set.of(List.of()),
                setups("not-alone").stream().map(Setup::options).collect(Collectors.toSet()));
    }

    @Test
    void oneVoterOnlyAffectsRunsWithChangesOfMembers() {
        List<Setup> expected = setups("members", "reads").stream()
                .map(setup -> setup.voters() == 0
                        ? setup
                        : setup.doing(Stream.concat(setup.options().stream(), Stream.of("one-voter"))
                                .toList()))
                .toList();
        assertEquals(expected, setups("members", "reads", "one-voter"));
    }
}
