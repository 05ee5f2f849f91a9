package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Message;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.JavaPort;
import dev.checkedraft.port.Port;
import java.text.Normalizer;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that {@code conform} detects ports that alter a client's value, for example by parsing it as a number. */
class ChangedValuesTest {
    private static final int RUNS = 60;

    enum Change {
        NUMBER("spec 007@", value -> value.matches("[0-9]+") ? String.valueOf(Long.parseLong(value)) : value),
        EXPONENT("spec 1e3@", value -> value.matches("[0-9]+e[0-9]+") ? "1000.0" : value),
        NULL("spec null@", value -> value.equals("null") ? "None" : value),
        JSON("spec '{", value -> value.startsWith("{") ? value.replace(" ", "") : value),
        ACCENT("cafe\\u0301\"@", value -> Normalizer.normalize(value, Normalizer.Form.NFC)),
        FIRST_BLANK("spec \" ", String::stripLeading);

        final String report;

        @SuppressWarnings("ImmutableEnumChecker") // the functions hold nothing
        final UnaryOperator<String> stored;

        Change(String report, UnaryOperator<String> stored) {
            this.report = report;
            this.stored = stored;
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("planted") // a search for each bug
    void isFoundByDefaultRuns(Change change) {
        ConformOptions options =
                ConformOptions.DEFAULT.withRuns(RUNS, 200).withPatience(PortingKit.PATIENCE, Duration.ZERO);
        ConformReport report = Conformance.check(() -> new ChangingPort(change.stored), options);
        assertEquals(Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertTrue(report.text().contains(change.report), report.text());
    }

    /** The core, which stores changed values. */
    private static final class ChangingPort implements Port {
        private final Port core = new JavaPort();
        private final UnaryOperator<String> stored;

        ChangingPort(UnaryOperator<String> stored) {
            this.stored = stored;
        }

        @Override
        public Answer start(Config config, DurableState durable) {
            return core.start(config, durable);
        }

        @Override
        public Answer tick() {
            return core.tick();
        }

        @Override
        public Answer electionTimeout() {
            return core.electionTimeout();
        }

        @Override
        public Answer heartbeat() {
            return core.heartbeat();
        }

        @Override
        public Answer receive(Message message) {
            return core.receive(message);
        }

        @Override
        public Answer propose(String value) {
            return core.propose(value.isEmpty() ? value : stored.apply(value));
        }
    }
}
