package dev.checkedraft.lockstep.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.lockstep.cluster.Violation;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TestCaseTest {
    private static final Set<Feature> ALL = EnumSet.allOf(Feature.class);
    private static final String OPEN =
            "open a a,b " + Line.of(new JavaServer().answer("create a a,b")).field("bytes") + " 0";

    @ParameterizedTest
    @ValueSource(strings = {"compact 7", "unknownCall"})
    void exceptionInJavaServerFailsScenario(String input) {
        Set<Feature> features = EnumSet.range(Feature.CODEC, Feature.REJOIN);
        List<String> inputs = List.of("rejoin a a,b,c " + new UUID(0, 1), input, "tick");
        Violation thrown = assertThrows(Violation.class, () -> TestCase.fromInputs(inputs, features));
        assertTrue(thrown.getMessage().contains(input), thrown::getMessage);
        assertEquals(1, TestCase.validPrefix(inputs, features).size());
    }

    @Test
    void responseWithoutRequestNeedsSlipsUntilItIsRepaired() {
        String preVote = responseAfter(OPEN, "campaign", "takeOutput", "saved", "takeOutput");
        String response = responseAfter(OPEN, "campaign", preVote, "takeOutput", "saved", "takeOutput");
        List<String> shrunk = List.of(OPEN, "campaign", preVote, response);
        assertTrue(NeededFeatures.of(TestCase.fromInputs(shrunk, ALL)).contains(Feature.SLIPS));

        TestCase repaired = CaseRepair.repair(shrunk);
        assertTrue(repaired.inputs().contains(response));
        assertFalse(NeededFeatures.of(repaired).contains(Feature.SLIPS));
        assertFalse(CaseRepair.repair(List.of(OPEN, response)).inputs().contains(response));
    }

    @Test
    void responseToAnAttemptThatWasNeverSentIsRepaired() {
        List<String> inputs = new ArrayList<>(List.of(OPEN, "campaign"));
        for (int round = 0; round < 3; round++) { // PreVote, Vote, Append
            inputs.addAll(List.of("takeOutput", "saved", "takeOutput"));
            inputs.add(responseAfter(inputs.toArray(String[]::new)));
        }
        assertFalse(NeededFeatures.of(TestCase.fromInputs(inputs, ALL)).contains(Feature.SLIPS));

        String response = inputs.remove(inputs.size() - 1);
        inputs.add("receive " + ForgedPackets.withNumber(Line.of(response).argument(0), "attempt", 2));
        assertTrue(NeededFeatures.of(TestCase.fromInputs(inputs, ALL)).contains(Feature.SLIPS));
        assertTrue(CaseRepair.repair(inputs).inputs().contains(response));
    }

    private static String responseAfter(String... inputs) {
        List<String> sent = TestCase.fromInputs(List.of(inputs), ALL).collect("packets");
        return "receive " + ForgedPackets.responseTo(Formats.read(Tokens.bytes(sent.get(sent.size() - 1))), true);
    }

    /** A scenario knows which features it uses, so it is a second opinion. */
    @ParameterizedTest
    @EnumSource(from = "REPLICATION", to = "REJOIN")
    void neededFeaturesAreThoseOfTheScenario(Feature feature) {
        Set<Feature> allowed = EnumSet.range(Feature.CODEC, feature);
        RandomCases scenarios = new RandomCases(feature, allowed, 1);
        Set<Feature> needed = EnumSet.noneOf(Feature.class);
        for (int run = 0; run < 20 && !needed.containsAll(allowed); run++) {
            scenarios.next().forEach(testCase -> needed.addAll(NeededFeatures.of(testCase)));
        }
        assertEquals(allowed, needed);
    }
}
