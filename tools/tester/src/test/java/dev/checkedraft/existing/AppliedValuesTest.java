package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.StateFields;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Applied values are compared with the committed log, so a mistake that all servers share is found. */
class AppliedValuesTest {
    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT.withRuns(6, 150);
    private static final String ONLY_AGREE = "only compared with each other";

    enum Style {
        DESCRIBES_ALL,
        APPLIES_NO_OPS,
        REPORTS_NO_STATE,
        /** Its applied index is a count of the clients' values. */
        COUNTS_VALUES,
        /** Before each value it appends an entry that is not applied, like one that adds a learner. */
        HAS_INTERNAL_ENTRIES,
        /** Its log shows v2 inside a batch. */
        DESCRIBES_BATCH,
        /** Its log shows v1 as 1, but the first value in full. */
        DESCRIBES_SHORT_VALUES,
        OMITS_LONG_VALUES,
        DESCRIBES_ONLY_TERMS,
        DESCRIBES_NOTHING;

        Entry described(Entry entry) {
            return switch (this) {
                case DESCRIBES_BATCH -> new Entry(entry.term(), entry.value().replace("v2", "[v2]"));
                case DESCRIBES_SHORT_VALUES ->
                    new Entry(entry.term(), entry.value().replaceFirst("^v", ""));
                case OMITS_LONG_VALUES -> entry.value().length() > 8 ? Entry.noOp(entry.term()) : entry;
                case DESCRIBES_ONLY_TERMS -> Entry.noOp(entry.term());
                default -> entry;
            };
        }
    }

    enum Encoding {
        VERBATIM,
        WRAPPED,
        HASHED;

        String of(String value) {
            return value == null || this == VERBATIM
                    ? value
                    : this == WRAPPED ? "k=" + value : Integer.toHexString(value.hashCode());
        }
    }

    /** The core, with a function between its log and its state machine that returns null to drop a value. */
    private static final class Server implements RaftServer {
        private static final String INTERNAL = "internal";

        private final Style style;
        private final UnaryOperator<String> applied;
        private RaftNode node;
        private Deeds effects;
        private long count = 0;

        Server(Style style, UnaryOperator<String> applied) {
            this.style = style;
            this.applied = applied;
        }

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds did) {
            HardState hardState = HardState.INITIAL;
            List<Entry> log = new ArrayList<>();
            for (Object record : disk) {
                Ready written = (Ready) record;
                hardState = written.hardState() == null ? hardState : written.hardState();
                if (written.log() != null) {
                    log.subList((int) written.log().from() - 1, log.size()).clear();
                    log.addAll(written.log().entries());
                }
            }
            node = RaftNode.restart(config, new DurableState(hardState, log));
            effects = did;
        }

        @Override
        public void tick() {
            report(node.tick());
        }

        @Override
        public void receive(Object message) {
            report(node.step((Message) message));
        }

        @Override
        public void propose(String value) {
            if (node.isLeader()) {
                if (style == Style.HAS_INTERNAL_ENTRIES) {
                    report(node.propose(INTERNAL));
                }
                report(node.propose(value));
            }
        }

        @Override
        public StateFields state() {
            return style == Style.DESCRIBES_ALL || style == Style.APPLIES_NO_OPS || style == Style.COUNTS_VALUES
                    ? StateFields.of(node, node.config().peers())
                    : new StateFields();
        }

        private void report(Ready ready) {
            if (ready.mustPersist()) {
                describe(effects.wrote(ready), ready);
                effects.synced();
            }
            for (Message message : ready.messages()) {
                if (style == Style.DESCRIBES_NOTHING
                        || style == Style.DESCRIBES_ONLY_TERMS
                        || style == Style.DESCRIBES_SHORT_VALUES
                        || style == Style.OMITS_LONG_VALUES
                        || style == Style.DESCRIBES_BATCH) {
                    effects.sent(message, message.to());
                } else {
                    effects.sent(message, MessageFields.of(message));
                }
            }
            long index = ready.committedFrom();
            for (Entry entry : ready.committed()) {
                String value = (entry.isNoOp() && style != Style.APPLIES_NO_OPS)
                                || entry.value().equals(INTERNAL)
                        ? null
                        : applied.apply(entry.value());
                if (value != null) {
                    effects.applied(style == Style.COUNTS_VALUES ? ++count : index, value);
                }
                index++;
            }
        }

        private void describe(Deeds.Written written, Ready ready) {
            if (style != Style.DESCRIBES_NOTHING && ready.hardState() != null) {
                written.term(ready.hardState().currentTerm(), ready.hardState().votedFor());
            }
            if (style != Style.DESCRIBES_NOTHING && ready.log() != null) {
                List<Entry> entries =
                        ready.log().entries().stream().map(style::described).toList();
                written.log(ready.log().from(), entries);
            }
        }
    }

    /** Commits v1, v2 and v3, and applies the replacement in place of v2. */
    private static ConformReport replay(Style style, String replacement) {
        return replayWith(style, value -> value.equals("v2") ? replacement : value);
    }

    private static ConformReport replayWith(Style style, UnaryOperator<String> applied) {
        StringBuilder schedule = new StringBuilder("nodes 3\nrecover 1000\n");
        for (String value : List.of("v1", "v2", "v3")) {
            List.of("n1", "n2", "n3").forEach(node -> schedule.append("propose " + node + " " + value + "\n"));
        }
        return Conformance.redrive(
                () -> new Server(style, applied), OPTIONS, Schedule.parse(schedule + "recover 1000\n"));
    }

    @ParameterizedTest
    @CsvSource({
        "DESCRIBES_ALL, never proposed, DifferentValues",
        "DESCRIBES_ALL, v1, DifferentValues",
        "DESCRIBES_ALL, v3, DifferentValues",
        "DESCRIBES_ALL, '', DifferentValues",
        "DESCRIBES_ALL, , SkippedValue",
        "REPORTS_NO_STATE, never proposed, DifferentValues",
        "REPORTS_NO_STATE, , SkippedValue",
        "COUNTS_VALUES, , DifferentValues",
        "HAS_INTERNAL_ENTRIES, , SkippedValue"
    })
    void valueThatAllServersLoseIsFound(Style style, String replacement, String name) {
        ConformReport report = replay(style, replacement);
        assertEquals(Grade.LOSES_DATA, report.grade(), report.text());
        assertEquals(name, report.findings().get(0).name());
        assertTrue(report.text().contains("v2"), report.text());
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {
                "DESCRIBES_BATCH",
                "DESCRIBES_SHORT_VALUES",
                "OMITS_LONG_VALUES",
                "DESCRIBES_ONLY_TERMS",
                "DESCRIBES_NOTHING"
            })
    void correctServerHasAllValuesCompared(Style style) {
        ConformReport report = Conformance.drive(() -> new Server(style, value -> value), OPTIONS);
        report.mustConform();
        assertFalse(report.lines().toString().contains(ONLY_AGREE), report.lines()::toString);
    }

    @ParameterizedTest
    @EnumSource(names = {"DESCRIBES_ALL", "APPLIES_NO_OPS", "COUNTS_VALUES"})
    void encodedValuesPassAndDoNotCountAsChecked(Style style) {
        for (Encoding encoding : List.of(Encoding.WRAPPED, Encoding.HASHED)) {
            ConformReport report = Conformance.drive(() -> new Server(style, encoding::of), OPTIONS.withRuns(3, 150))
                    .mustConform();
            assertTrue(report.lines().toString().contains("not reported verbatim"), report.lines()::toString);
        }
    }

    @Test
    void verdictSaysIfNothingWasApplied() {
        String notice = "not checked: state machines";
        ConformReport report = Conformance.drive(() -> new Server(Style.DESCRIBES_ALL, value -> null), OPTIONS);
        assertTrue(report.lines().toString().contains(notice), report.lines()::toString);
        assertTrue(replayWith(Style.APPLIES_NO_OPS, value -> value.isEmpty() ? value : null)
                .lines()
                .toString()
                .contains(notice));
    }

    @Test
    void noOpDoesNotCountAsCheckedIfTheLogShowsNoValues() {
        ConformReport report = replay(Style.DESCRIBES_ONLY_TERMS, "").mustConform();
        assertTrue(report.lines().toString().contains(" 0 of 15 applied values"), report.lines()::toString);
    }

    @ParameterizedTest
    @EnumSource(names = {"DESCRIBES_SHORT_VALUES", "OMITS_LONG_VALUES"})
    void logMayShowShortenedValues(Style style) {
        ConformReport report = replay(style, "v2").mustConform();
        assertTrue(report.lines().toString().contains(ONLY_AGREE), report.lines()::toString);
    }

    @Test
    void lossyEncodingIsAFindingThatNamesTheAdapter() {
        ConformReport report = replayWith(Style.DESCRIBES_ALL, value -> value.length() + " bytes");
        assertEquals("DifferentValues", report.findings().get(0).name());
        assertTrue(report.text().contains("exactly as proposed"), report.text());
    }

    @Test
    void valueThatIsAlsoAppliedAtTheNoOpIsTracedToThatIndex() {
        ConformReport report = replayWith(Style.APPLIES_NO_OPS, value -> value.isEmpty() ? "recovered" : value);
        assertEquals(Grade.LOSES_DATA, report.grade(), report.text());
        assertTrue(report.text().contains("applied at index 1 has log index 2"), report.text());
    }

    @Test
    void encodingMayLeaveSomeValuesUnchanged() {
        replayWith(Style.APPLIES_NO_OPS, value -> String.format("%-8s", value)).mustConform();
        replayWith(Style.DESCRIBES_ALL, value -> String.format("%.8s", value)).mustConform();
        replayWith(Style.DESCRIBES_ALL, value -> value.replaceFirst("^v", "")).mustConform();
    }

    @ParameterizedTest
    @CsvSource({"v2, only compared with each other", ", may contain a client", "'', may contain a client"})
    void valueInABatchDoesNotCountAsChecked(String applied, String reason) {
        ConformReport report = replay(Style.DESCRIBES_BATCH, applied).mustConform();
        assertTrue(report.lines().toString().contains(reason), report.lines()::toString);
    }

    /** The first value of the run is "recovered", so only later ones show whether it is encoded or replaced. */
    @ParameterizedTest
    @CsvSource({
        "DESCRIBES_ALL, VERBATIM, recovered, invented, DifferentValues",
        "DESCRIBES_ALL, VERBATIM, .+, invented, DifferentValues",
        "DESCRIBES_ALL, VERBATIM, v., v, DifferentValues",
        "DESCRIBES_ALL, VERBATIM, v2, v2x, DifferentValues",
        "APPLIES_NO_OPS, VERBATIM, '', invented, DifferentValues",
        "DESCRIBES_ALL, WRAPPED, v1, invented, DifferentValues",
        "APPLIES_NO_OPS, WRAPPED, v2, invented, DifferentValues",
        "DESCRIBES_ALL, WRAPPED, v2, , SkippedValue",
        "DESCRIBES_ALL, HASHED, v2, v1, DifferentValues",
        "APPLIES_NO_OPS, HASHED, v2, , SkippedValue"
    })
    void lostValueIsNotTakenForAnEncoding(
            Style style, Encoding encoding, String lost, String replacement, String name) {
        ConformReport report = replayWith(style, value -> encoding.of(value.matches(lost) ? replacement : value));
        assertEquals(Grade.LOSES_DATA, report.grade(), report.text());
        assertEquals(name, report.findings().get(0).name());
    }

    @ParameterizedTest
    @EnumSource(names = {"DESCRIBES_ONLY_TERMS", "DESCRIBES_NOTHING"})
    void withoutLogsTheVerdictSaysThatServersOnlyAgree(Style style) {
        ConformReport report = replay(style, "never proposed");
        report.mustConform();
        assertTrue(report.lines().toString().contains(ONLY_AGREE), report.lines()::toString);
    }
}
