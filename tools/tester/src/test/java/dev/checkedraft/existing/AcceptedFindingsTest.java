package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.drive.RunAborted;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.StateFields;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Checks that accepting a finding hides no worse one, and lets no test pass that has ended early. */
class AcceptedFindingsTest {
    private static final ConformOptions FEW =
            ConformOptions.DEFAULT.withRuns(4, 100).withWorkers(1);

    private static ConformReport replay(Supplier<RaftServer> servers, ConformOptions options, String steps) {
        return Conformance.redrive(servers, options, Schedule.parse("nodes 3\n" + ELECTION + steps));
    }

    /** Applies each proposal at once at index 1. */
    private static RaftServer appliesAtIndexOne() {
        return new ScriptedServer() {
            @Override
            public void propose(String value) {
                did.applied(1, value);
            }
        };
    }

    @Test
    void nameOfAHarmlessFindingAcceptsNoLoss() {
        ConformOptions options = FEW.withKnown(Set.of("applied"));
        replay(AcceptedFindingsTest::appliesAtIndexOne, options, "propose n1 x\npropose n1 x\n")
                .mustConform();
        ConformReport report = replay(AcceptedFindingsTest::appliesAtIndexOne, options, "propose n1 x\npropose n1 y\n");
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
        assertEquals("DifferentValues", report.findings().get(0).name());
    }

    @Test
    void runGoesOnAfterAKnownLoss() {
        ConformReport report = replay(
                AcceptedFindingsTest::appliesAtIndexOne,
                FEW.withKnown(Set.of("applied", "DifferentValues")),
                "propose n1 x\npropose n1 y\npropose n1 z\n");
        assertEquals(6, report.mustConform().schedule().size());
    }

    private static RaftServer hangsAtAProposal() {
        return new SlowServer(0, true) {
            @Override
            public void propose(String value) {
                throw new RunAborted(Failure.Kind.LATE, "did not answer");
            }
        };
    }

    @Test
    void acceptedHangDoesNotEndTheTest() {
        ConformReport report = Conformance.drive(AcceptedFindingsTest::hangsAtAProposal, FEW.withFailOn(Grade.UNSAFE));
        assertEquals(FEW.runs(), report.totals().runs(), report::text);
    }

    @Test
    void replayThatAnAcceptedFindingEndsEarlyIsUndecided() {
        for (ConformOptions options : List.of(FEW.withFailOn(Grade.UNSAFE), FEW.withKnown(Set.of("late")))) {
            replay(AcceptedFindingsTest::hangsAtAProposal, options, "propose n1 x\n")
                    .mustConform();
            ConformReport report =
                    replay(AcceptedFindingsTest::hangsAtAProposal, options, "propose n1 x\ntimeout n2\n");
            assertEquals(Verdict.UNDECIDED, report.verdict(), report::text);
            assertTrue(report.text().endsWith("after 4 of 5 decisions"), report::text);
        }
    }

    @Test
    void stepsOfARecoveryDoNotCountAsTheRestOfTheSchedule() {
        ConformReport report = replay(
                AcceptedFindingsTest::hangsAtAProposal, FEW.withFailOn(Grade.UNSAFE), "recover 200\ntimeout n2\n");
        assertTrue(report.text().endsWith("after 4 of 5 decisions"), report::text);
    }

    @Test
    void lossAfterAComposedMessageMustBeAcceptedByItsName() {
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            public List<String> abilities() {
                return List.of("slices");
            }

            @Override
            public void propose(String value) {
                did.applied(1, value);
            }
        };
        Schedule schedule =
                Schedule.parse("nodes 3\nwith slices\n" + ELECTION + "send n1 n2 0 0 0\npropose n1 x\npropose n1 y\n");
        ConformOptions options = FEW.withFailOn(Grade.UNSAFE);
        assertEquals(
                Verdict.UNDECIDED,
                Conformance.redrive(servers, options, schedule).verdict());
        Conformance.redrive(servers, options.withKnown(Set.of("DifferentValuesAfterSend")), schedule)
                .mustConform();
    }

    @Test
    void ruleThatIsAcceptedAfterAComposedMessageHidesNoOtherRule() {
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            public List<String> abilities() {
                return List.of("slices");
            }
        };
        // n2 votes twice, so that n3 leads as well.
        Schedule schedule = Schedule.parse("nodes 3\nwith slices\ntimeout n3\n" + ELECTION
                + "send n1 n2 0 0 0\ndeliver n3 n2 RequestVote 1\ndeliver n2 n3 RequestVoteResponse 1\n");
        ConformOptions options = FEW.withFailOn(Grade.UNSAFE).withKnown(Set.of("VoteRuleAfterSend"));
        ConformReport report = Conformance.redrive(servers, options, schedule);
        assertEquals(Verdict.UNDECIDED, report.verdict(), report::text);
        Conformance.redrive(servers, options.withKnown(Set.of("VoteRuleAfterSend", "LeaderRuleAfterSend")), schedule)
                .mustConform();
    }

    @Test
    void reportSaysWhereAFindingHasEndedTheCheckOfSteps() {
        Supplier<RaftServer> servers = () -> new ScriptedServer() {
            @Override
            public void propose(String value) {
                did.wrote(value).log(5, List.of(new Entry(1, value)));
            }
        };
        ConformReport report = replay(servers, FEW.withKnown(Set.of("misbehaved")), "propose n1 x\n");
        assertTrue(report.mustConform().details().toString().contains("individual steps"), report.details()::toString);
    }

    @Test
    void runInWhichTheTesterThrowsIsUndecided() {
        assertTesterFails(() -> failsTheTester(true), FEW.withFailOn(Grade.UNSAFE));
        assertTesterFails(() -> failsTheTester(true), FEW.withKnown(Set.of("undecided")));
    }

    /** Only the smoke test's servers trigger the failure. */
    @Test
    void soIsATestInWhoseCheckOfTheAdapterItThrows() {
        AtomicInteger starts = new AtomicInteger();
        assertTesterFails(
                () -> failsTheTester(starts.incrementAndGet() > 4),
                FEW.withNodes(3).withRuns(1, 1));
    }

    @Test
    void soIsATestInWhoseSearchItThrows() {
        AtomicInteger starts = new AtomicInteger();
        // These stall, which is accepted but starts the violation search.
        Supplier<RaftServer> servers = () -> starts.incrementAndGet() > 30
                ? failsTheTester(true)
                : new SlowServer(0, true) {
                    @Override
                    public void propose(String value) {}

                    @Override
                    public StateFields state() {
                        return new StateFields();
                    }
                };
        assertTesterFails(servers, FEW.withNodes(3).withRuns(1, 100).withFailOn(Grade.UNSAFE));
    }

    private static void assertTesterFails(Supplier<RaftServer> servers, ConformOptions options) {
        ConformReport report = Conformance.drive(servers, options);
        assertEquals(Verdict.UNDECIDED, report.verdict(), report::text);
        assertTrue(report.text().contains("internal tester error"), report::text);
    }

    /** The tester compares messages outside of the calls whose exceptions count as those of a server. */
    private static RaftServer failsTheTester(boolean fails) {
        return new SlowServer(0, true) {
            private boolean hasProposed = false;

            @Override
            public void propose(String value) {
                hasProposed = fails;
                super.propose(value);
            }

            @Override
            public StateFields state() {
                return new StateFields();
            }

            @Override
            Object pack(Message message) {
                return !hasProposed
                        ? message
                        : new Object() {
                            @Override
                            public int hashCode() {
                                throw new IllegalArgumentException("planted");
                            }

                            @Override
                            public boolean equals(Object other) {
                                throw new IllegalArgumentException("planted");
                            }
                        };
            }
        };
    }
}
