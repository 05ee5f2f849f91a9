package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.port.JavaPort;
import dev.checkedraft.schedule.Schedule;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A decision that does not apply changes nothing, and the report of a replay counts it. */
class InapplicableDecisionsTest {
    private static final String ELECTION = """
            nodes 3
            timeout n1
            deliver n1 n2
            deliver n2 n1
            """;

    /** Reports no state. It sends a message for each proposal, so the tester guesses that it leads, in term 0. */
    private static final class Forwarder implements RaftServer {
        private Deeds effects;

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
            this.effects = effects;
        }

        @Override
        public void tick() {
            throw new IllegalStateException("injected bug");
        }

        @Override
        public void receive(Object message) {}

        @Override
        public void propose(String value) {
            effects.wrote(value);
            effects.sent(value, "n2");
            effects.sent(value, "n3");
        }
    }

    private static ConformReport redrive(String schedule) {
        return Conformance.redrive(Forwarder::new, ConformOptions.DEFAULT, Schedule.parse(schedule));
    }

    private static ConformReport replay(String schedule) {
        return Conformance.replay(JavaPort::new, ConformOptions.DEFAULT, Schedule.parse(schedule));
    }

    private static List<String> skipped(ConformReport report) {
        return report.details().stream()
                .filter(line -> line.startsWith("skipped: "))
                .toList();
    }

    private static void assertSkipped(String count, int first, String decision, ConformReport report) {
        assertEquals(
                List.of("skipped: %s decisions did not apply; the first is decision %d, \"%s\""
                        .formatted(count, first, decision)),
                skipped(report));
    }

    @ParameterizedTest
    @ValueSource(strings = {"send n1 n2 0 0 0", "read n1", "compact n1", "transfer n1 n2", "change-voters n1 n1 n2"})
    void decisionForDisabledFeatureIsSkipped(String input) {
        for (String decision : List.of(input, input + " crash-after-deeds 1")) {
            assertSkipped(
                    "1 of 2",
                    2,
                    decision,
                    redrive("nodes 3\npropose n1 x\n" + decision).mustConform());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"read n1", "compact n1", "transfer n1 n2", "change-voters n1 n1 n2"})
    void decisionForDisabledFeatureOfPortIsSkipped(String input) {
        for (String decision : List.of(input, input + " crash-after-sending 1")) {
            assertSkipped("1 of 4", 4, decision, replay(ELECTION + decision).mustConform());
        }
    }

    @Test
    void countsDecisionsAndNotTheirSteps() {
        String applying = ELECTION + "append n1 x 3\nrecover 200\n";
        assertEquals(List.of(), skipped(replay(applying).mustConform()));
        ConformReport stale = replay(applying + "deliver n3 n2\ncrash n3\ntick n3\n");
        assertSkipped("2 of 8", 6, "deliver n3 n2", stale.mustConform());
    }

    @ParameterizedTest
    @ValueSource(strings = {"tick n1", "recover 200"})
    void decisionsFromFailureOnAreNotCounted(String failing) {
        ConformReport report = redrive("nodes 3\ndeliver n3 n2\n" + failing + "\npropose n1 x\n");
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict());
        assertSkipped("1 of 3", 1, "deliver n3 n2", report);
    }
}
