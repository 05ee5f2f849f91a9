package dev.checkedraft.lockstep.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.lockstep.protocol.Feature;
import java.util.EnumSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SweepsTest {
    @ParameterizedTest
    @EnumSource(Feature.class)
    void noCaseIsCutShortByAForgedPacketOrALaterFeature(Feature feature) {
        for (TestCase testCase : Sweeps.forFeature(feature)) {
            TestCase prefix = NeededFeatures.prefixWithin(testCase, feature.withEarlier(EnumSet.allOf(Feature.class)));
            assertEquals(
                    testCase.size(),
                    prefix.size(),
                    () -> testCase.inputs().get(0) + " ... " + testCase.inputs().get(prefix.size()));
        }
    }
}
