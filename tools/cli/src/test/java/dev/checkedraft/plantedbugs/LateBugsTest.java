package dev.checkedraft.plantedbugs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that exploration makes no assumptions about the core under test. Each bug here is a wrong reaction to a
 * message that a correct core ignores, which may show only much later, or to a message that other correct
 * implementations may send but this core does not.
 */
@Tag("planted") // 22 bugs, each planted and searched for
class LateBugsTest {
    private static final int STATES = 60_000;

    /**
     * How the explorer and a naive exploration compare on one core.
     *
     * @param naiveViolation what the naive exploration has found; null if nothing
     * @param explorerViolation what the explorer has found; null if nothing
     * @param unsharedStates the number of server states that only one of the two has reached
     * @param unsharedSteps the number of steps that only one of the two has taken
     */
    private record Comparison(
            String naiveViolation, String explorerViolation, long unsharedStates, long unsharedSteps) {
        /** Names the values of {@code ExplorerComparison.compare}, which returns a list to cross class loaders. */
        static Comparison of(List<?> values) {
            return new Comparison(
                    (String) values.get(0), (String) values.get(1), (Long) values.get(5), (Long) values.get(6));
        }
    }

    @Test
    void explorationFindsEveryLateBug() throws Exception {
        List<String> missed = new ArrayList<>();
        for (Bug bug : Bug.late()) {
            Detection detection = DetectorRun.run(PlantedCore.loader(PlantedCore.compile(bug)), "explore", STATES);
            System.out.println(bug.id() + ": " + detection.cell() + ", "
                    + detection.how().lines().findFirst().orElse(""));
            if (!detection.found()) {
                missed.add(bug.id());
            }
        }
        assertTrue(missed.isEmpty(), () -> "not found: " + missed);
    }

    /** The explorer finds every bug that a naive exploration finds. */
    @Test
    void explorationFindsWhatNaiveExplorationFinds() throws Exception {
        for (String id : List.of("old-term-vote", "late-heartbeat-commits", "empty-append-unchecked")) {
            Comparison found = compare(late(id));
            assertNotNull(found.naiveViolation(), () -> "the naive exploration does not find " + id);
            assertNotNull(found.explorerViolation(), () -> "the explorer does not find " + id);
        }
    }

    /**
     * The explorer also reaches the same states as a naive exploration with other cores: one whose bug needs more terms
     * than the bounds allow, and a correct one that decrements nextIndex by one at a time.
     */
    @Test
    void explorationReachesStatesOfNaiveExplorationOnOtherCores() throws Exception {
        Bug slow = new Bug(
                "slow-back-off",
                "a leader goes back one entry at a refusal",
                "nothing",
                List.of(new Bug.Edit(
                        "Role.java",
                        "Math.max(matchIndex, 2 * index - lastIndex) + 1",
                        "Math.max(matchIndex + 1, index)")));
        for (Bug bug : List.of(late("late-vote-two-terms"), slow)) {
            Comparison found = compare(bug);
            assertNull(found.naiveViolation(), bug.id());
            assertNull(found.explorerViolation(), bug.id());
            assertEquals(0, found.unsharedStates(), "server states that only one exploration has");
            assertEquals(0, found.unsharedSteps(), "steps that only one exploration has");
        }
    }

    /** The spec check is turned off here, since it would reject the wrong step before any property fails. */
    @ParameterizedTest
    @CsvSource({
        "match-not-max, MatchIndexNeverGoesBack",
        "match-on-refusal, MatchIndexIsTrue",
        "prev-zero-blind, LogMatching",
        "truncate-always, CommittedEntriesSurvive"
    })
    void explorationChecksThePropertiesItself(String id, String property) throws Exception {
        Bug bug = Bug.catalogue().stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow();
        Class<?> explorer = PlantedCore.loader(PlantedCore.compile(bug))
                .loadClass("dev.checkedraft.conform.explore.ExplorerComparison");
        assertEquals(property, explorer.getMethod("violationWithoutSpec").invoke(null));
    }

    private static Bug late(String id) throws IOException {
        return Bug.late().stream()
                .filter(bug -> bug.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    /** Runs both explorations on the core with this bug, with 2 servers, 2 terms, 1 entry and no restart. */
    private static Comparison compare(Bug bug) throws IOException, ReflectiveOperationException {
        Object values = PlantedCore.loader(PlantedCore.compile(bug))
                .loadClass("dev.checkedraft.conform.explore.ExplorerComparison")
                .getMethod("compare", List.class)
                .invoke(null, List.of(2, 2, 1, 0));
        return Comparison.of((List<?>) values);
    }
}
