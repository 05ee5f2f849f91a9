package dev.checkedraft.lockstep.scenario;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Feature;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LeaderScriptTest {
    @ParameterizedTest
    @EnumSource(names = {"REPLICATION", "TRANSFER", "VOTERS"})
    @Tag("long") // 900 scripts
    void mostScriptsNeedNoForgedPackets(Feature feature) {
        Set<Feature> features = EnumSet.range(Feature.CODEC, feature);
        int whole = 0;
        for (int seed = 0; seed < 300; seed++) {
            SeededRandom random = new SeededRandom(seed);
            TestCase testCase = assertDoesNotThrow(() -> LeaderScript.play(random, features), "seed " + seed);
            whole += NeededFeatures.prefixWithin(testCase, features).size() == testCase.size() ? 1 : 0;
        }
        assertTrue(whole >= 270, whole + " of 300");
    }
}
