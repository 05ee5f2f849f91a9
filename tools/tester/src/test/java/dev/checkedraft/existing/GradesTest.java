package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static dev.checkedraft.existing.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.ConformReport.Finding;
import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.existing.QuirkServer.Quirk;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that harmless quirks are never graded unsafe, and do not hide unsafe ones. */
class GradesTest {
    private static final ConformOptions FEW =
            ConformOptions.DEFAULT.withRuns(5, 200).withWorkers(1);
    private static final ConformOptions MORE = ConformOptions.DEFAULT.withRuns(100, 200);
    private static final String FORGOTTEN_VOTE = "HandleRequestVoteResponse: votedFor";

    private static ConformReport test(ConformOptions options, Quirk... quirks) {
        return Conformance.drive(() -> new QuirkServer(quirks), options);
    }

    private static List<String> names(ConformReport report) {
        return report.findings().stream().map(Finding::name).toList();
    }

    private static void assertNotUnsafe(ConformReport report) {
        Grade grade = report.grade();
        assertFalse(grade != null && grade.isAtLeast(Grade.UNSAFE), () -> String.join("\n", report.lines()));
    }

    static Stream<Quirk> harmless() {
        return Stream.of(Quirk.values()).filter(quirk -> quirk.isHarmless);
    }

    static Stream<Quirk> harmful() {
        return Stream.of(Quirk.values()).filter(quirk -> !quirk.isHarmless);
    }

    @Test
    void serverWithoutQuirksConforms() {
        test(FEW).mustConform();
    }

    @Test
    void commitByHalfOfTheServersIsSafeButFewerAreNot() {
        Supplier<RaftServer> commitsAlone = () -> new ScriptedServer() {
            @Override
            public void propose(String value) {
                super.propose(value);
                commitIndex = log.size();
            }
        };
        String steps = ELECTION + "propose n1 x\npropose n1 y\n";
        assertEquals(Grade.DEVIATES, run("nodes 2\n" + steps, commitsAlone).grade());
        assertEquals(Grade.UNSAFE, run("nodes 3\n" + steps, commitsAlone).grade());
    }

    @Test
    void harmlessQuirksTogetherOnlyDeviate() {
        ConformReport report = test(
                FEW,
                harmless()
                        .filter(quirk ->
                                quirk != Quirk.KEEPS_VOTE_IN_NEWER_TERM && quirk != Quirk.ADVERTISES_NEXT_INDEX)
                        .toArray(Quirk[]::new));
        assertEquals(Grade.DEVIATES, report.grade(), report::text);
        assertTrue(
                report.details().toString().contains("found no safety violation or data loss"),
                report.details()::toString);
    }

    /** A candidate that wins two terms gets equal responses in both, of which the second is no retry. */
    @Test
    void votesWithoutTermConfirmEveryElection() {
        test(FEW.withRuns(1, 200).withFailOn(Grade.UNSAFE), Quirk.VOTE_WITHOUT_TERM)
                .mustConform();
    }

    @ParameterizedTest
    @MethodSource("harmless")
    @Tag("planted") // a whole search for each habit
    void harmlessQuirkIsNeverUnsafe(Quirk quirk) {
        ConformReport report = test(MORE.withFailOn(Grade.UNSAFE), quirk);
        assertNotUnsafe(report);
        report.mustConform();
    }

    @ParameterizedTest
    @MethodSource("harmful")
    @Tag("planted") // a search for each habit
    void harmfulQuirkIsReportedBeforeHarmlessOne(Quirk quirk) {
        assertLosesData(MORE, quirk);
    }

    @Test
    void lossIsReportedFirstWithItsCauseItsRuleAndItsDeviation() {
        List<String> details =
                assertLosesData(FEW.withRuns(20, 200), Quirk.COUNTS_OLD_VOTES).details();
        assertTrue(details.get(0).startsWith("cause, step "), details::toString);
        for (String title : List.of("lost", "unsafe", "deviation")) {
            assertTrue(details.stream().anyMatch(line -> line.startsWith(title + ", step ")), details::toString);
        }
    }

    /** The schedule must reproduce the data loss, but only with the unsafe quirk. */
    private static ConformReport assertLosesData(ConformOptions options, Quirk quirk) {
        ConformReport report = test(options, Quirk.LEADER_FORGETS_VOTE, quirk);
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
        // An implementation that never syncs cannot be told from an adapter that reports no syncs.
        String headline = quirk == Quirk.NEVER_SYNCS ? "check the adapter: " : "loses data: seed 1, ";
        assertTrue(report.text().startsWith("does not conform: " + headline), report::text);
        String schedule = String.valueOf(report.replayable());
        ConformReport again = run(schedule, () -> new QuirkServer(Quirk.LEADER_FORGETS_VOTE, quirk));
        assertEquals(Grade.LOSES_DATA, again.grade(), again::text);
        assertEquals(report.text().replaceFirst("seed .*? nodes?, ", ""), again.text());
        if (quirk != Quirk.READS_WITHOUT_QUORUM) {
            assertNotUnsafe(run(schedule, () -> new QuirkServer(Quirk.LEADER_FORGETS_VOTE)));
        }
        return report;
    }

    @Test
    void sameSeedGivesSameReportWithAnyNumberOfWorkers() {
        ConformOptions options = FEW.withPatience(FEW.patience(), Duration.ofMillis(300));
        assertEquals(
                test(options, Quirk.FORGETS_VOTE).lines(),
                test(options.withWorkers(3), Quirk.FORGETS_VOTE).lines());
    }

    @Test
    void knownDeviationDoesNotHideWhatFollowsFromIt() {
        String schedule = "nodes 3\ntimeout n3\n" + ELECTION + """
            tick n1
            tick n1
            deliver n1 n2 AppendEntries 2
            deliver n3 n2 RequestVote 1
            """;
        Set<String> known = Set.of("HandleHeartbeat: votedFor");
        ConformReport report = Conformance.redrive(
                () -> new QuirkServer(Quirk.FORGETS_VOTE), FEW.withKnown(known), Schedule.parse(schedule));
        assertEquals("does not conform: unsafe: step 8: n2 votes for n1 and for n3 in term 1", report.text());
        assertTrue(report.details().contains("found: HandleHeartbeat: votedFor (known)"), report.details()::toString);
    }

    @Test
    void failOnAcceptsMilderFindingsButReportsThem() {
        ConformReport report =
                test(FEW.withFailOn(Grade.UNSAFE), Quirk.LEADER_FORGETS_VOTE).mustConform();
        assertTrue(report.text().startsWith("conforms apart from accepted findings: 5 runs"), report::text);
        assertEquals(Grade.DEVIATES, report.grade());
        assertTrue(names(report).contains(FORGOTTEN_VOTE), names(report)::toString);
    }

    @Test
    void goOnGivesEachFindingItsOwnSchedule() {
        Quirk[] quirks = {Quirk.LEADER_FORGETS_VOTE, Quirk.COMMIT_IN_HEARTBEAT};
        ConformReport report = test(FEW.withKnown(Set.of()), quirks);
        assertTrue(
                names(report).containsAll(List.of(FORGOTTEN_VOTE, "SendHeartbeat: not allowed")),
                names(report)::toString);
        for (Finding finding : report.findings()) {
            ConformReport again = run(String.valueOf(finding.replayable()), () -> new QuirkServer(quirks));
            assertTrue(names(again).contains(finding.name()), again::text);
        }
    }

    @Test
    void crashCannotUndoAnAppliedValue() {
        ConformReport report = run(
                "nodes 1\ntimeout n1\npropose n1 x\ncrash n1\nrestart n1\n", () -> new QuirkServer(Quirk.NEVER_SYNCS));
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict());
        assertEquals(Grade.UNSAFE, report.grade());
        assertEquals(
                "unsafe: step 3: n1 has counted its own copy of index 2 of term 1 before it was synced, and loses it in a crash",
                report.findings().get(0).text());
        assertTrue(report.text().contains("check the adapter"), "the server has never synced");
        assertTrue(names(report).toString().contains("Restart: currentTerm"), names(report)::toString);
    }

    /** The server reports no applied no-op, so only its commit index shows the step. */
    @Test
    void crashCannotUndoACommit() {
        ConformReport report = run("nodes 1\ntimeout n1\ncrash n1\nrestart n1\n", () -> new SlowServer(0, true) {
            private Deeds did = new Deeds();

            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
                super.start(config, with, disk, effects);
                did = effects;
            }

            @Override
            public void electionTimeout() {
                super.electionTimeout();
                did.take().stream().filter(Deeds.Written.class::isInstance).forEach(did::add);
            }
        });
        assertTrue(report.text().contains("n1 Restart: currentTerm: spec 1, trace 0"), report::text);
    }

    /** The run of MCLateVote.tla: n2 votes for a log without an entry that it has acknowledged, but elects nobody. */
    @Test
    void voteInTermThatHasALeaderBreaksNoRule() {
        ConformReport report = run("""
            nodes 5
            max-entries 1
            timeout n5
            deliver n5 n3 RequestVote 1
            deliver n5 n4 RequestVote 1
            deliver n3 n5 RequestVoteResponse 1
            deliver n4 n5 RequestVoteResponse 1
            timeout n1
            timeout n1
            deliver n1 n2 RequestVote 2
            deliver n1 n3 RequestVote 2
            deliver n2 n1 RequestVoteResponse 1
            deliver n3 n1 RequestVoteResponse 1
            deliver n1 n2 AppendEntries 1
            crash n5
            restart n5
            timeout n5
            timeout n5
            deliver n5 n3 RequestVote 3
            deliver n5 n4 RequestVote 3
            deliver n3 n5 RequestVoteResponse 2
            deliver n4 n5 RequestVoteResponse 2
            deliver n5 n2 AppendEntries 2
            deliver n2 n5 AppendEntriesResponse 1
            deliver n5 n2 AppendEntries 3
            deliver n5 n2 RequestVote 3
            """, () -> new SlowServer(0, true));
        String last = report.mustConform().schedule().get(report.schedule().size() - 1);
        assertTrue(last.endsWith("sends RequestVoteResponse (term 3, voteGranted true) to n5"), last);
    }

    /** n2 waits for its disk with entries of term 1. Another thread enters term 2, and then the first one commits. */
    @Test
    void commitOfAThreadThatWasOvertakenOnlyDeviates() {
        String schedule = "nodes 3\n" + ELECTION + """
            propose n1 x
            deliver n1 n3 AppendEntries 1
            deliver n3 n1 AppendEntriesResponse 1
            propose n1 y
            deliver n1 n2 AppendEntries 2
            timeout n3
            deliver n3 n2 RequestVote 1
            tick n2
            """;
        assertEquals(Grade.DEVIATES, run(schedule, OvertakenFollower::new).grade());
    }

    private static final class OvertakenFollower extends ScriptedServer {
        private AppendEntries waiting = new AppendEntries(1, "n1", "n2", 0, 0, List.of(), 0);

        @Override
        public void receive(Object message) {
            if (id.equals("n2") && message instanceof AppendEntries request) {
                waiting = request;
                log.addAll(request.entries());
                did.wrote("entries").file("log").log(1, request.entries());
            } else if (id.equals("n2") && message instanceof RequestVote request && request.term() == 2) {
                term = 2;
                did.wrote("term").file("term").term(term, null);
                did.synced("term");
                send(new RequestVoteResponse(term, id, request.from(), false));
            } else {
                super.receive(message);
            }
        }

        @Override
        public void tick() {
            did.handles(waiting);
            did.synced("log");
            commitIndex = waiting.leaderCommit();
            did.applied(1, "x");
            send(new AppendEntriesResponse(1, id, waiting.from(), true, log.size()));
        }
    }

    @Test
    void singleServerThatNeverLeadsHasItsOwnName() {
        Schedule alone = Schedule.parse("nodes 1\nrecover 100\n");
        ConformReport report = Conformance.redrive(ScriptedServer::new, FEW, alone);
        assertEquals(List.of("StuckAlone"), names(report));
        assertEquals(Grade.STALLS, report.grade());
        Conformance.redrive(ScriptedServer::new, FEW.withKnown(Set.of("stuck")), alone)
                .mustConform();
        ConformOptions acceptsAlone = FEW.withKnown(Set.of("StuckAlone"));
        assertNotEquals(
                Verdict.CONFORMS,
                Conformance.redrive(ScriptedServer::new, acceptsAlone, Schedule.parse("nodes 3\nrecover 100\n"))
                        .verdict());
    }

    @Test
    void stallShowsTheMessagesThatRepeat() {
        ConformReport report = run("nodes 2\nrecover 300\n", () -> new SlowServer(0, true) {
            @Override
            public void receive(Object message) {
                if (!(message instanceof AppendEntries)) {
                    super.receive(message);
                }
            }
        });
        assertEquals(Grade.STALLS, report.grade(), report::text);
        assertTrue(
                report.details().stream()
                        .anyMatch(line -> line.matches("repeatedly: n. receives AppendEntries from n. .*")),
                report.details()::toString);
    }
}
