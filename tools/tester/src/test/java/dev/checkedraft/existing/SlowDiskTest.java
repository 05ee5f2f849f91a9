package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.TraceEvent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks a correct server whose effects come later than its answers. */
class SlowDiskTest {
    private static final ConformOptions OPTIONS =
            ConformOptions.DEFAULT.withRuns(Integer.getInteger("raft.runs", 60), 200);

    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "5, true", "1, false", "5, false"})
    void acceptsLateEffects(int slowest, boolean waits) {
        ConformOptions options = OPTIONS.withSeed(slowest);
        Conformance.drive(() -> new SlowServer(slowest, waits), options).mustConform();
    }

    /** The server crashes after the effects of one input, before it handles a message that has waited. */
    @Test
    void acceptsCrashBeforeLateMessageIsHandled() {
        Schedule schedule = Schedule.parse("""
            nodes 4
            timeout n3
            timeout n3
            timeout n1
            deliver n3 n1 RequestVote 1
            timeout n1 crash-after-deeds 5
            """);
        ConformReport report = Conformance.redrive(() -> new SlowServer(1, true), OPTIONS, schedule)
                .mustConform();
        assertTrue(report.schedule().get(4).contains("crashes before it handles RequestVote"), report::text);
    }

    @Test
    void acceptsOneAcknowledgementForSeveralMessages() {
        Supplier<RaftServer> servers = () -> new SlowServer(5, false) {
            @Override
            boolean sends(Message message, List<Message> all) {
                return !(message instanceof AppendEntriesResponse one && one.success())
                        || all.stream()
                                .noneMatch(other -> other instanceof AppendEntriesResponse later
                                        && later.success()
                                        && later.term() == one.term()
                                        && later.matchIndex() > one.matchIndex());
            }
        };
        Conformance.drive(servers, OPTIONS).mustConform();
    }

    /** The event says that nothing was acknowledged. Otherwise the validator would try every possible response. */
    @Test
    void tracesWriteWithoutResponse() {
        Supplier<RaftServer> servers = () -> new SlowServer(0, true) {
            @Override
            boolean sends(Message message, List<Message> all) {
                return !(message instanceof AppendEntriesResponse);
            }
        };
        Schedule schedule = Schedule.parse("""
            nodes 2
            timeout n1
            deliver n1 n2 RequestVote 1
            deliver n2 n1 RequestVoteResponse 1
            deliver n1 n2 AppendEntries 1
            """);
        List<TraceEvent> events =
                Conformance.redrive(servers, OPTIONS, schedule).mustConform().events();
        assertEquals(
                Map.of("term", 1L, "success", true, "matchIndex", 0L),
                events.get(events.size() - 1).sent());
    }

    /** While it waits for its disk in a new term, a follower repeats its last acknowledgement of an older one. */
    @Test
    void acceptsRepeatedResponseOfOlderTerm() {
        Supplier<RaftServer> servers = () -> new SlowServer(5, false) {
            private Deeds actions = new Deeds();
            private @Nullable Message last = null;

            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
                actions = effects;
                super.start(config, with, disk, effects);
            }

            @Override
            boolean sends(Message message, List<Message> all) {
                last = message instanceof AppendEntriesResponse ? message : last;
                return true;
            }

            @Override
            public void receive(Object message) {
                super.receive(message);
                if (last != null && message instanceof Message.AppendEntries request && request.term() > last.term()) {
                    actions.sent(last, describe(last));
                }
            }
        };
        Conformance.drive(servers, OPTIONS.withPatience(OPTIONS.patience(), Duration.ZERO))
                .mustConform();
    }

    /**
     * A server that syncs its term and vote at once, and its log later.
     *
     * @param unsynced the file that it never syncs, as a bug; empty if none
     */
    private static RaftServer withTwoFiles(int slowest, String unsynced) {
        return new SlowServer(slowest, false) {
            @Override
            void write(@Nullable HardState hardState, @Nullable LogChange log, Deeds effects) {
                if (hardState != null) {
                    record(hardState, null, effects).file("meta");
                    sync("meta", effects);
                }
                if (log != null) {
                    record(null, log, effects).file("wal");
                }
            }

            @Override
            void sync(Deeds effects) {
                sync("wal", effects);
            }

            private void sync(String file, Deeds effects) {
                if (!file.equals(unsynced)) {
                    effects.synced(file);
                }
            }
        };
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5})
    void acceptsFilesThatAreSyncedSeparately(int slowest) {
        ConformReport report = Conformance.drive(() -> withTwoFiles(slowest, ""), OPTIONS);
        assertFalse(report.mustConform().text().contains("undecided"), report::text);
    }

    @ParameterizedTest
    @CsvSource({"meta, DIES, 'Restart: currentTerm'", "wal, LOSES_DATA, 'Restart: log'"})
    void findsFileThatIsNeverSynced(String file, Grade grade, String failure) {
        ConformReport report = Conformance.drive(() -> withTwoFiles(0, file), OPTIONS);
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict());
        assertEquals(grade, report.grade(), report::text); // no search follows the failed smoke test
        assertTrue(report.lines().toString().contains(failure), report.lines()::toString);
        assertEquals(file.equals("wal"), report.text().contains("the file wal"), report::text);
    }

    @Test
    void findsMessagesSentBeforeDiskIsReady() {
        ConformReport report = Conformance.drive(() -> new SlowServer(5, false, true), OPTIONS);
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict());
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
        assertTrue(report.lines().toString().contains("Restart: "), report.lines()::toString);
    }
}
