package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.existing.QuirkServer.Quirk;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.StateFields;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests implementations through adapters that report no state, and describe little or nothing. */
class UndescribedTest {
    private static final ConformOptions FEW =
            ConformOptions.DEFAULT.withRuns(10, 200).withWorkers(1);
    private static final ConformOptions WITHOUT_SEARCH = FEW.withPatience(FEW.patience(), Duration.ZERO);

    enum Described {
        NOTHING,
        /** The term and the role, as the lab of MIT 6.5840 gives them. */
        ROLE,
        REQUESTS,
        MESSAGES,
        MESSAGES_AND_WRITES
    }

    /** Passes on what a server does, without most descriptions. */
    private static class Terse implements RaftServer {
        private final RaftServer server;
        private final Described described;
        private final Deeds all = new Deeds();
        private Deeds did = new Deeds();

        Terse(RaftServer server, Described described) {
            this.server = server;
            this.described = described;
        }

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
            did = effects;
            pass(() -> server.start(config, with, disk, all));
        }

        @Override
        public void tick() {
            pass(server::tick);
        }

        @Override
        public void electionTimeout() {
            pass(server::electionTimeout);
        }

        @Override
        public void receive(Object message) {
            pass(() -> server.receive(message));
        }

        @Override
        public void propose(String value) {
            pass(() -> server.propose(value));
        }

        @Override
        public StateFields state() {
            return described == Described.ROLE ? server.state().without("commitIndex") : new StateFields();
        }

        private void pass(Runnable input) {
            input.run();
            for (Deed effect : all.take()) {
                if (effect instanceof Sent sent && !keeps(sent)) {
                    did.sent(sent.message, sent.to);
                } else if (effect instanceof Written written && described != Described.MESSAGES_AND_WRITES) {
                    did.wrote(written.record);
                } else if (!(effect instanceof Deeds.Stepped)) {
                    did.add(effect);
                }
            }
        }

        private boolean keeps(Sent sent) {
            return switch (described) {
                case NOTHING, ROLE -> false;
                case REQUESTS -> sent.description != null && !sent.description.isResponse();
                case MESSAGES, MESSAGES_AND_WRITES -> true;
            };
        }
    }

    private static Supplier<RaftServer> with(Described described, Quirk... quirks) {
        return () -> new Terse(new QuirkServer(quirks), described);
    }

    @ParameterizedTest
    @EnumSource(Described.class)
    void correctServersConform(Described described) {
        Conformance.drive(with(described, Quirk.FORGETS_VOTE_AFTER_ENTRY, Quirk.VOTE_WITHOUT_TERM), FEW)
                .mustConform();
        Conformance.drive(() -> new Terse(new SlowServer(2, true), described), FEW.withRuns(5, 200))
                .mustConform();
    }

    @ParameterizedTest
    @EnumSource(Described.class)
    @Tag("planted") // many runs for each habit
    void harmlessQuirksGoUnnoticed(Described described) {
        Stream.of(Quirk.values())
                .filter(quirk -> quirk.isHarmless)
                .filter(quirk -> quirk != Quirk.ADVERTISES_NEXT_INDEX || described != Described.MESSAGES_AND_WRITES)
                .forEach(quirk -> Conformance.drive(with(described, quirk), FEW.withRuns(100, 200))
                        .mustConform());
    }

    @Test
    void requestThatContradictsTheWritesOnlyDeviates() {
        ConformReport report = Conformance.drive(with(Described.MESSAGES_AND_WRITES, Quirk.ADVERTISES_NEXT_INDEX), FEW);
        assertEquals(Grade.DEVIATES, report.grade(), report::text);
        assertTrue(report.text().endsWith("the implementation or its reported data is wrong"), report::text);
    }

    @Test
    void lossIsFoundAndReplayedWithoutAnyDescription() {
        ConformReport report = Conformance.drive(with(Described.NOTHING, Quirk.NEVER_SYNCS), FEW);
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
        assertTrue(
                report.details().toString().contains("checked: only client-visible behavior"),
                report.details()::toString);
        Schedule saved = Schedule.parse(String.valueOf(report.replayable()));
        assertEquals(
                Grade.LOSES_DATA,
                Conformance.redrive(with(Described.NOTHING, Quirk.NEVER_SYNCS), FEW, saved)
                        .grade());
    }

    @Test
    void leaderThatGivesUpOnItsPeersLosesData() {
        ConformReport report =
                Conformance.drive(with(Described.NOTHING, Quirk.DROPS_SILENT_PEERS), WITHOUT_SEARCH.withNodes(3));
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
    }

    @Test
    void passWithoutContentsSaysThatRestoresWereNotChecked() {
        ConformReport report = Conformance.drive(with(Described.NOTHING), FEW).mustConform();
        assertTrue(
                report.details().toString().contains("not checked: what snapshots and restarts restore"),
                report.details()::toString);
    }

    private static Schedule savedFailure(Described described) {
        ConformReport report = Conformance.drive(with(described, Quirk.NEVER_SYNCS), FEW);
        Schedule saved = Schedule.parse(String.valueOf(report.replayable()));
        assertEquals(Verdict.DOES_NOT_CONFORM, replay(saved, described, Quirk.NEVER_SYNCS));
        return saved;
    }

    private static Verdict replay(Schedule schedule, Described described, Quirk... quirks) {
        return Conformance.redrive(with(described, quirks), FEW, schedule).verdict();
    }

    /** The schedule after a change to the implementation: no message that it delivers is sent. A second restart is skipped too. */
    private static Schedule stale(Schedule saved) {
        return Schedule.parse(
                saved.text().replaceAll("(deliver n\\d n\\d \\w+) \\d+", "$1 99") + "restart n1\nrestart n1\n");
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "MESSAGES"})
    void savedFailurePassesOnceFixedAndCountsSkippedDecisions(Described described) {
        Schedule saved = savedFailure(described);
        assertEquals(Verdict.DOES_NOT_CONFORM, replay(saved, described, Quirk.NEVER_SYNCS));
        assertEquals(Verdict.CONFORMS, replay(saved, described));

        assertEquals(Verdict.DOES_NOT_CONFORM, replay(stale(saved), described, Quirk.NEVER_SYNCS));
        ConformReport stale =
                Conformance.redrive(with(described), FEW, stale(saved)).mustConform();
        assertTrue(
                stale.details().stream().anyMatch(line -> line.startsWith("skipped: ")),
                () -> String.join("\n", stale.lines()));
    }

    @Test
    void describedMessagesAddTheRules() {
        Schedule twoVotes = Schedule.parse("nodes 3\ntimeout n3\n" + Scripts.ELECTION + """
            tick n1
            tick n1
            deliver n1 n2 AppendEntries 2
            deliver n3 n2 RequestVote 1
            """);
        Conformance.redrive(with(Described.NOTHING, Quirk.FORGETS_VOTE), FEW, twoVotes)
                .mustConform();
        assertEquals(
                "does not conform: unsafe: step 8: n2 votes for n1 and for n3 in term 1",
                Conformance.redrive(with(Described.MESSAGES, Quirk.FORGETS_VOTE), FEW, twoVotes)
                        .text());
    }

    @Test
    void verdictSaysWhatTheNextDescriptionWouldAdd() {
        String messages = details(Described.MESSAGES);
        assertTrue(details(Described.NOTHING).contains("to check the safety rules"));
        assertTrue(messages.contains("to check the other three rules"), messages);
        String both = details(Described.MESSAGES_AND_WRITES);
        assertTrue(both.contains("not checked: individual steps"), both);
        assertFalse(both.contains("rules"), both);
    }

    private static String details(Described described) {
        return Conformance.drive(with(described), FEW.withRuns(2, 200))
                .mustConform()
                .details()
                .toString();
    }

    @Test
    void serverThatNeverCatchesUpStalls() {
        Supplier<RaftServer> servers = () -> new Terse(new QuirkServer(), Described.NOTHING) {
            private boolean isDeaf = false;

            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
                isDeaf = config.id().equals("n3");
                super.start(config, with, disk, effects);
            }

            @Override
            public void tick() {
                if (!isDeaf) {
                    super.tick();
                }
            }

            @Override
            public void receive(Object message) {
                if (!isDeaf) {
                    super.receive(message);
                }
            }
        };
        ConformReport report = Conformance.redrive(servers, FEW, Schedule.parse("nodes 3\nrecover 200\n"));
        assertEquals(Grade.STALLS, report.grade());
        assertTrue(report.text().contains("but n3 has applied nothing"), report::text);
    }

    @Test
    void whatNeedsStatesIsRefused() {
        ConformReport strict = Conformance.drive(with(Described.MESSAGES), WITHOUT_SEARCH.withStrict(true));
        assertEquals(Verdict.UNDECIDED, strict.verdict());
        assertTrue(strict.text().contains("--strict needs a state"), strict::text);
        ConformReport members = Conformance.drive(
                () -> new Terse(new QuirkServer(), Described.NOTHING) {
                    @Override
                    public List<String> abilities() {
                        return List.of("members");
                    }
                },
                WITHOUT_SEARCH);
        assertTrue(members.text().contains("the option members needs a state"), members::text);
    }
}
