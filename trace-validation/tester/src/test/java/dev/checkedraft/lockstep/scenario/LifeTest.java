package dev.checkedraft.lockstep.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.lockstep.protocol.Feature;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class LifeTest {
    @ParameterizedTest
    @ValueSource(strings = {"compact 7", "unknownCall"})
    void exceptionInJavaServerFailsScenario(String input) {
        Set<Feature> features = EnumSet.range(Feature.CODEC, Feature.REJOIN);
        List<String> inputs = List.of("rejoin a a,b,c " + new UUID(0, 1), input, "tick");
        Violation thrown = assertThrows(Violation.class, () -> Life.of(inputs, features));
        assertTrue(thrown.getMessage().contains(input), thrown::getMessage);
        assertEquals(1, Life.validPrefix(inputs, features).size());
    }

    /** A scenario knows which features it uses, so it is a second opinion. */
    @ParameterizedTest
    @EnumSource(from = "REPLICATION", to = "REJOIN")
    void neededFeaturesAreThoseOfTheScenario(Feature feature) {
        Set<Feature> allowed = EnumSet.range(Feature.CODEC, feature);
        Scenarios scenarios = new Scenarios(feature, allowed, 1);
        Set<Feature> needed = EnumSet.noneOf(Feature.class);
        for (int run = 0; run < 20 && !needed.containsAll(allowed); run++) {
            scenarios.next().forEach(life -> needed.addAll(NeededFeatures.of(life)));
        }
        assertEquals(allowed, needed);
    }
}
