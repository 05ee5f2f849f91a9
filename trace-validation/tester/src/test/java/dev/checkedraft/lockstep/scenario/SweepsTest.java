package dev.checkedraft.lockstep.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.lockstep.protocol.Feature;
import java.util.EnumSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SweepsTest {
    @ParameterizedTest
    @EnumSource(Feature.class)
    void noLifeIsCutShortByAForgedPacketOrALaterFeature(Feature feature) {
        for (Life life : Sweeps.of(feature)) {
            Life prefix = NeededFeatures.prefixWithin(life, feature.withEarlier(EnumSet.allOf(Feature.class)));
            assertEquals(
                    life.size(),
                    prefix.size(),
                    () -> life.inputs().get(0) + " ... " + life.inputs().get(prefix.size()));
        }
    }
}
