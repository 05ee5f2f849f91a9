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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Applied values are compared with the committed log, so a mistake that all servers share is found. */
class AppliedValuesTest {
    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT.withRuns(6, 150);
    private static final String ONLY_AGREE = "only compared with each other";

    private enum Style {
        DESCRIBES_ALL,
        REPORTS_NO_STATE,
        /** Its applied index is a count of the clients' values. */
        COUNTS_VALUES,
        /** Before each value it appends an entry that is not applied, like one that adds a learner. */
        HAS_INTERNAL_ENTRIES,
        DESCRIBES_ONLY_TERMS,
        DESCRIBES_NOTHING
    }

    /** The core, with a function between its log and its state machine that returns null to drop a value. */
    private static final class Server implements RaftServer {
        private static final String INTERNAL = "internal";

        private final Style style;
        private final UnaryOperator<String> applied;
        private RaftNode node;
        private Deeds deeds;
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
            deeds = did;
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
            return style == Style.DESCRIBES_ALL || style == Style.COUNTS_VALUES
                    ? StateFields.of(node, node.config().peers())
                    : new StateFields();
        }

        private void report(Ready ready) {
            if (ready.mustPersist()) {
                describe(deeds.wrote(ready), ready);
                deeds.synced();
            }
            for (Message message : ready.messages()) {
                if (style == Style.DESCRIBES_NOTHING || style == Style.DESCRIBES_ONLY_TERMS) {
                    deeds.sent(message, message.to());
                } else {
                    deeds.sent(message, MessageFields.of(message));
                }
            }
            long index = ready.committedFrom();
            for (Entry entry : ready.committed()) {
                String value = entry.isNoOp() || entry.value().equals(INTERNAL) ? null : applied.apply(entry.value());
                if (value != null) {
                    deeds.applied(style == Style.COUNTS_VALUES ? ++count : index, value);
                }
                index++;
            }
        }

        private void describe(Deeds.Written written, Ready ready) {
            if (style != Style.DESCRIBES_NOTHING && ready.hardState() != null) {
                written.term(ready.hardState().currentTerm(), ready.hardState().votedFor());
            }
            if (style != Style.DESCRIBES_NOTHING && ready.log() != null) {
                List<Entry> entries = ready.log().entries().stream()
                        .map(entry -> style == Style.DESCRIBES_ONLY_TERMS ? Entry.noOp(entry.term()) : entry)
                        .toList();
                written.log(ready.log().from(), entries);
            }
        }
    }

    /** Commits v1, v2 and v3, and applies the replacement in place of v2. */
    private static ConformReport replay(Style style, String replacement) {
        StringBuilder schedule = new StringBuilder("nodes 3\nrecover 1000\n");
        for (String value : List.of("v1", "v2", "v3")) {
            List.of("n1", "n2", "n3").forEach(node -> schedule.append("propose " + node + " " + value + "\n"));
        }
        return Conformance.redrive(
                () -> new Server(style, value -> value.equals("v2") ? replacement : value),
                OPTIONS,
                Schedule.parse(schedule + "recover 1000\n"));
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
            names = {"DESCRIBES_ONLY_TERMS", "DESCRIBES_NOTHING"})
    void correctServerHasAllValuesCompared(Style style) {
        ConformReport report = Conformance.drive(() -> new Server(style, value -> value), OPTIONS);
        report.mustConform();
        assertFalse(report.lines().toString().contains(ONLY_AGREE), report.lines()::toString);
    }

    @ParameterizedTest
    @EnumSource(names = {"DESCRIBES_ONLY_TERMS", "DESCRIBES_NOTHING"})
    void withoutLogsTheVerdictSaysThatServersOnlyAgree(Style style) {
        ConformReport report = replay(style, "never proposed");
        report.mustConform();
        assertTrue(report.lines().toString().contains(ONLY_AGREE), report.lines()::toString);
    }
}
