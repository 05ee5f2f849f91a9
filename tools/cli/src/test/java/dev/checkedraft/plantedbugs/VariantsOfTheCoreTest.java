package dev.checkedraft.plantedbugs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that no detector reports a correct core with other choices of flow control, back-off, batching and timeouts.
 */
class VariantsOfTheCoreTest {
    /** Variants that are correct only without snapshots. With them, one stops making progress and one fails. */
    private static final Set<String> WITHOUT_SNAPSHOTS = Set.of("pipelined", "written-again");

    @Test
    @Tag("planted") // nine cores, each checked by four detectors
    void noDetectorReportsACorrectVariant() throws Exception {
        // Even a few runs of the pipelined core take minutes.
        List<Bug> fast = Bug.variants().stream()
                .filter(variant -> !variant.id().equals("pipelined"))
                .toList();
        assertEquals(List.of(), reported(fast, 3));
    }

    @Test
    @Tag("variants") // minutes for each core
    void noDetectorReportsACorrectVariantInManyRuns() throws Exception {
        assertEquals(List.of(), reported(Bug.variants(), 300));
    }

    @Test
    @Tag("planted") // four detectors
    void noDetectorReportsBackOffAsInThePaper() throws Exception {
        assertEquals(List.of(), reported(Bug.variants().subList(0, 1), 3));
    }

    private static List<String> reported(List<Bug> variants, int runs) throws Exception {
        List<String> reported = new ArrayList<>();
        for (Bug variant : variants) {
            Path core = PlantedCore.compile(variant);
            ClassLoader loader = PlantedCore.loader(core);
            for (Detection detection : List.of(
                    DetectorRun.run(loader, "verify", runs, 0),
                    DetectorRun.run(loader, "explore", 200 * runs),
                    DetectorRun.run(loader, "conform", Math.min(runs, 50)),
                    DetectorRun.run(loader, "vectors"))) {
                boolean involvesSnapshots = detection.how().startsWith("options: ")
                        || detection.how().startsWith("snapshots: ");
                if (detection.found() && !(involvesSnapshots && WITHOUT_SNAPSHOTS.contains(variant.id()))) {
                    reported.add(variant.id() + ": " + detection.how() + ", run " + detection.runs());
                }
            }
        }
        return reported;
    }
}
