package dev.checkedraft.lockstep.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.checkedraft.lockstep.protocol.Feature;
import java.util.List;
import org.junit.jupiter.api.Test;

class NearMatchesTest {
    @Test
    void noCaseNeedsInvalidCallsOrForgedPackets() {
        for (TestCase testCase : NearMatches.all()) {
            assertFalse(NeededFeatures.of(testCase).contains(Feature.SLIPS), testCase::toString);
        }
    }

    @Test
    void onlyTheExactMatchElectsTheRejoinedServer() {
        List<String> roles = NearMatches.all().stream()
                .filter(testCase -> testCase.inputs().get(0).startsWith("rejoin"))
                .flatMap(testCase -> testCase.collect("role").stream())
                .toList();
        assertEquals(List.of("LEADER", "CANDIDATE", "CANDIDATE", "CANDIDATE", "CANDIDATE"), roles);
    }
}
