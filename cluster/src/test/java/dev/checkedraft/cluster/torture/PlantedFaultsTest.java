package dev.checkedraft.cluster.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the simulated torture finds each planted fault, and none in correct nodes. */
class PlantedFaultsTest {
    /** Most faults are found with the first seed; any change of the nodes may affect which seed finds one. */
    private static final int SEEDS = 10;

    private static final int TURNS = 2_000;

    @TempDir(factory = Memory.class)
    Path directory;

    /** Creates the directory in memory if possible, since power failures are only simulated. */
    static final class Memory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
            Path memory = Path.of("/dev/shm");
            return Files.isWritable(memory)
                    ? Files.createTempDirectory(memory, "raft")
                    : Files.createTempDirectory("raft");
        }
    }

    private TortureSimulation simulation(@Nullable PlantedFault plant, int seed) throws IOException {
        return new TortureSimulation(Files.createDirectory(directory.resolve("seed " + seed)), plant, seed);
    }

    @Test
    void findsNothingInCorrectNodes() throws IOException, StoreException {
        TortureSimulation simulation = simulation(null, 1);
        assertEquals("", simulation.run(TURNS));
        assertTrue(
                simulation.writes() > 150 && simulation.kills() > 10 && simulation.snapshots() > 1,
                () -> simulation.writes() + " writes, " + simulation.kills() + " kills, " + simulation.snapshots()
                        + " snapshots");
    }

    @ParameterizedTest
    @CsvSource({
        "LATE_COMMIT, has lost saved data",
        "VOTE_APART, has lost saved data",
        "NO_SYNC, has lost saved data",
        "READ_AT_ONCE, is not linearizable",
        "SESSIONS_LOST, is not linearizable",
        "ANY_DATA, takes the data of",
        "ANY_MEMBERS, takes the data of a cluster of three"
    })
    void findsPlantedFault(PlantedFault plant, String expected) throws IOException, StoreException {
        String found = "";
        int seed = 0;
        while (found.isEmpty() && seed < SEEDS) {
            seed++;
            found = simulation(plant, seed).run(TURNS);
        }
        String result = found;
        assertTrue(found.matches("(?s).*" + expected + ".*"), () -> plant + ": " + result);
        System.out.println(
                plant + ", seed " + seed + ": " + found.lines().findFirst().orElse(""));
    }
}
