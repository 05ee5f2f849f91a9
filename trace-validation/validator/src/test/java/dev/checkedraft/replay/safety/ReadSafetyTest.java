package dev.checkedraft.replay.safety;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.explain.Explanation;
import dev.checkedraft.explain.Judge;
import dev.checkedraft.explain.Judgement;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.safety.ReadRuns.Variant;
import dev.checkedraft.safety.recorded.RuleVerdict;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.sim.search.RunPart;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.Merger;
import dev.checkedraft.validate.TraceValidator;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that stale reads are found when they are answered, and correct reads are accepted. */
class ReadSafetyTest {
    private static Verdict verdict(ReadRuns run) {
        return verdict(TestRuns.header(3), run.events);
    }

    private static Verdict verdict(TraceHeader header, List<TraceEvent> events) {
        TraceValidator validator = TraceValidator.open(header);
        for (TraceEvent event : events) {
            if (!validator.feed(event)) {
                break;
            }
        }
        return validator.verdict();
    }

    /** The verdict on the merged traces of the servers, without an order between them. */
    private static Verdict merged(ReadRuns run) {
        TraceHeader header = TestRuns.header(3);
        Merger merger = new Merger(TraceValidator.open(header), 3);
        for (int k = 0; k < run.events.size(); k++) {
            TraceEvent event = run.events.get(k);
            merger.add(header.servers().indexOf(event.node()), event, new TraceLocation("trace", k + 2));
        }
        for (int server = 0; server < 3; server++) {
            merger.end(server);
        }
        merger.drain();
        return merger.verdict();
    }

    private static void assertAccepted(Variant variant, int runs) {
        int answers = 0;
        for (int seed = 1; seed <= runs; seed++) {
            ReadRuns run = new ReadRuns(variant, seed);
            assertEquals(-1, run.stale, "seed " + seed);
            Verdict verdict = verdict(run);
            assertInstanceOf(Verdict.Accepted.class, verdict, () -> "" + verdict);
            Verdict.Accepted merged = assertInstanceOf(Verdict.Accepted.class, merged(run), "seed " + seed);
            assertEquals(run.events.size(), merged.evidence().events());
            answers += run.answers;
        }
        assertTrue(answers > 5 * runs, answers + " answers");
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUNDS", "LEASES"})
    void acceptsCorrectReads(Variant variant) {
        assertAccepted(variant, 3);
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUNDS", "LEASES"})
    @Tag("long") // 200 runs
    void acceptsCorrectReadsInManyRuns(Variant variant) {
        assertAccepted(variant, 100);
    }

    @ParameterizedTest
    @EnumSource(names = {"BEFORE_OWN_COMMIT", "UNCONFIRMED"})
    void rejectsStaleReads(Variant variant) {
        assertRejectedAtAnswer(variant);
    }

    @ParameterizedTest
    @EnumSource(names = {"OLD_ANSWERS", "NEWER_TERMS", "BROKEN_PROMISES", "KEPT_LEASE"})
    @Tag("long") // many runs until three have a stale answer
    void rejectsRareStaleReads(Variant variant) {
        assertRejectedAtAnswer(variant);
    }

    /**
     * Checks that every run with a stale answer is rejected there, or at an earlier answer without enough
     * confirmations.
     */
    private static void assertRejectedAtAnswer(Variant variant) {
        int stale = 0;
        for (int seed = 1; stale < 3; seed++) {
            assertTrue(seed < 3000, variant + " gives no stale read");
            ReadRuns run = new ReadRuns(variant, seed);
            if (run.stale >= 0) {
                stale++;
                TraceAction answer = variant.hasLeases() ? TraceAction.LEASE_READ : TraceAction.ANSWER_READ;
                // An earlier answer may only deviate, and must not hide the stale one.
                Judgement found = new Judge(ValidatorOptions.DEFAULT, Acceptance.NOTHING, false)
                        .ofEvents("t", TestRuns.header(3), run.events);
                RuleVerdict.Violation violation = found.violations().get(0);
                assertEquals(Rule.READ, violation.rule(), "seed " + seed);
                assertTrue(violation.at().where().line() <= run.stale + 2, violation::toString);
                assertEquals(answer, refused(verdict(run)), "seed " + seed);
                if (!variant.hasLeases()) {
                    // Merged traces lack the order of events, but show the missing confirmations.
                    assertEquals(answer, refused(merged(run)), "seed " + seed);
                }
            }
        }
    }

    private static TraceAction refused(Verdict verdict) {
        return verdict instanceof Verdict.Unsafe stale
                ? stale.event().action()
                : assertInstanceOf(Verdict.Diverged.class, verdict)
                        .divergence()
                        .event()
                        .action();
    }

    private static String deviation(Verdict verdict) {
        return Explanation.of(assertInstanceOf(Verdict.Diverged.class, verdict).divergence())
                .headline();
    }

    /** Traces of the simulator contain reads. Without their confirmations, an answer is rejected. */
    @Test
    void acceptsReadsOfSimulatedServers() {
        int answers = 0;
        int refused = 0;
        for (int seed = 1; seed <= 12; seed++) {
            Plan plan = RunPart.OPTIONS.plan(seed);
            TraceHeader header = plan.setup().traceHeader(Map.of());
            List<TraceEvent> events = new ArrayList<>();
            assertNull(plan.run(events::add).failure());
            Verdict.Accepted accepted =
                    assertInstanceOf(Verdict.Accepted.class, verdict(header, events), "seed " + seed);
            long answered = accepted.evidence().byAction().getOrDefault(TraceAction.ANSWER_READ, 0L);
            answers += (int) answered;
            events.removeIf(event -> event.action() == TraceAction.CONFIRM_READ);
            refused += verdict(header, events) instanceof Verdict.Diverged ? 1 : 0;
        }
        assertTrue(answers > 12 && refused > 6, answers + " answers, " + refused + " runs refused");
    }

    /** Election quorums have three of four servers, so two servers that are still in the leader's term are enough. */
    @ParameterizedTest
    @CsvSource({"2, true", "3, false"})
    void acceptsConfirmationsOfCommitQuorum(int commit, boolean isAccepted) {
        Map<String, Map<String, Object>> initial = new LinkedHashMap<>();
        for (String server : List.of("a", "b", "c", "d")) {
            initial.put(
                    server,
                    Map.of(
                            "currentTerm",
                            2L,
                            "votedFor",
                            Optional.of("a"),
                            "role",
                            server.equals("a") ? "Leader" : "Follower",
                            "commitIndex",
                            1L,
                            "log",
                            new LogChange(1, List.of(new Entry(2, "x")))));
        }
        TraceHeader header = new TraceHeader(
                TraceHeader.ANY_RAFT,
                List.copyOf(initial.keySet()),
                Set.of(),
                Map.of(),
                Set.of(),
                new Quorums(3, commit),
                initial);
        List<TraceEvent> events = new ArrayList<>();
        events.add(new TraceEvent(TraceAction.START_READ, "a", null, null, "r", Map.of()));
        events.add(new TraceEvent(TraceAction.CONFIRM_READ, "c", null, null, "r", Map.of()));
        events.add(new TraceEvent(TraceAction.ANSWER_READ, "a", null, null, "r", Map.of()));
        assertEquals(isAccepted, verdict(header, events) instanceof Verdict.Accepted);
        events.remove(1);
        assertInstanceOf(Verdict.Diverged.class, verdict(header, events));
    }

    private static final String FIRST_TERM = """
        {'format':'checked-raft-trace','version':2,'servers':['a','b','c'],'initial':{\
        'a':{'currentTerm':1,'votedFor':'a','role':'Leader','commitIndex':1,'log':{'length':1,'lastTerm':1}},\
        'b':{'currentTerm':1,'votedFor':'a','commitIndex':1,'log':{'length':1,'lastTerm':1}},\
        'c':{'currentTerm':1,'votedFor':'a','commitIndex':1,'log':{'length':1,'lastTerm':1}}}}
        {'event':'StartRead','node':'a','value':'r'}
        """;

    private static final String CONFIRM = "{'event':'ConfirmRead','node':'c','value':'r'}\n";
    private static final String ANSWER = "{'event':'AnswerRead','node':'a','value':'r'}\n";

    /** Events by which c elects a server, whose no-op entry then has the index {@code length}. */
    private static String election(String server, int term, int length) {
        return """
            {'event':'StartElection','node':'%1$s','state':{'currentTerm':%2$d,'role':'Candidate'}}
            {'event':'HandleRequestVote','node':'c','msg':{'term':%2$d},'sent':{'voteGranted':true}}
            {'event':'HandleRequestVoteResponse','node':'%1$s','msg':{'term':%2$d},'state':{'role':'Leader','log':{'length':%3$d}}}
            """.formatted(server, term, length);
    }

    private static Verdict verdict(String trace) throws IOException {
        byte[] text = trace.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        try (TraceReader reader = TraceReader.open(new ByteArrayInputStream(text), "t", TraceLimits.DEFAULT)) {
            return TraceValidator.validate(reader, ValidatorOptions.DEFAULT.anyRaft());
        }
    }

    private static void assertTooEarly(String why, String trace) throws IOException {
        String headline = deviation(verdict(trace));
        assertTrue(headline.contains("answered too early: " + why), headline);
    }

    @Test
    void acceptsReadKeptForLaterLeadershipsWithNewConfirmations() throws IOException {
        String twice = election("a", 2, 2) + election("a", 3, 3);
        assertInstanceOf(Verdict.Accepted.class, verdict(FIRST_TERM + twice + CONFIRM + ANSWER));
        assertTooEarly("only a confirmed it in term 3", FIRST_TERM + twice + ANSWER);
    }

    @Test
    void confirmationStaysValidAfterServerRespondsAgainInLaterTerm() throws IOException {
        String later = "{'event':'StartElection','node':'c','state':{'currentTerm':2}}\n";
        assertInstanceOf(Verdict.Accepted.class, verdict(FIRST_TERM + CONFIRM + later + CONFIRM + ANSWER));
        assertTooEarly("only a confirmed it in term 1", FIRST_TERM + later + CONFIRM + ANSWER);
    }

    @Test
    void formerLeaderMayAnswerReadThatQuorumConfirmedInItsTerm() throws IOException {
        String stepsDown = "{'event':'StepDown','node':'a','state':{'role':'Follower'}}\n";
        assertInstanceOf(Verdict.Accepted.class, verdict(FIRST_TERM + stepsDown + CONFIRM + ANSWER));
        assertTooEarly("a is not the leader", FIRST_TERM + stepsDown + ANSWER);
        assertTooEarly("a is not the leader", FIRST_TERM + election("b", 2, 2) + stepsDown + CONFIRM + ANSWER);
        String early = election("a", 2, 2) + "{'event':'StartRead','node':'a','value':'s'}\n" + stepsDown;
        assertTooEarly("a is not the leader", FIRST_TERM + early + (CONFIRM + ANSWER).replace("'r'", "'s'"));
    }

    /** The read's index is that of the no-op of a, where b commits its own. */
    @Test
    void formerLeaderMayAnswerOnceAnotherHasCommittedTheIndex() throws IOException {
        String confirmed =
                election("a", 2, 2) + "{'event':'StartRead','node':'a','value':'s'}\n" + CONFIRM.replace("'r'", "'s'");
        String commits = "{'event':'StartElection','node':'b','state':{'currentTerm':2}}\n" + election("b", 3, 2) + """
            {'event':'SendAppendEntries','node':'b','msg':{'to':'a','prevLogIndex':1,'prevLogTerm':1,'entries':{'length':1},'leaderCommit':1}}
            {'event':'HandleAppendEntries','node':'a','msg':{'from':'b'},'sent':{'success':true,'matchIndex':2}}
            {'event':'HandleAppendEntriesResponse','node':'b','msg':{'from':'a'},'state':{'commitIndex':2}}
            {'event':'SendAppendEntries','node':'b','msg':{'to':'a','prevLogIndex':2,'prevLogTerm':3,'entries':{'length':0},'leaderCommit':2}}
            """;
        String learns =
                "{'event':'HandleAppendEntries','node':'a','msg':{'leaderCommit':2},'state':{'commitIndex':2}}\n";
        String answer = ANSWER.replace("'r'", "'s'");
        assertInstanceOf(Verdict.Accepted.class, verdict(FIRST_TERM + confirmed + commits + learns + answer));
        assertTooEarly("a is not the leader", FIRST_TERM + confirmed + commits + answer);
    }

    @Test
    void acceptsKeptReadThatGotItsIndexAfterItArrived() throws IOException {
        String commits = election("a", 2, 2) + """
            {'event':'StartRead','node':'a','value':'s'}
            {'event':'SendAppendEntries','node':'a','msg':{'to':'c','prevLogIndex':1,'prevLogTerm':1,'entries':{'length':1},'leaderCommit':1}}
            {'event':'HandleAppendEntries','node':'c','msg':{'from':'a'},'sent':{'success':true,'matchIndex':2},'state':{'log':{'length':2}}}
            {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'c'},'state':{'commitIndex':2}}
            """;
        assertInstanceOf(
                Verdict.Accepted.class,
                verdict(FIRST_TERM + commits + election("a", 3, 3) + (CONFIRM + ANSWER).replace("'r'", "'s'")));
    }

    /** The entry of b may have been committed before the read arrived. */
    @Test
    void rejectsReadKeptAfterEntryOfAnotherLeader() throws IOException {
        String other = election("b", 2, 2) + """
            {'event':'SendAppendEntries','node':'b','msg':{'to':'a','prevLogIndex':1,'prevLogTerm':1,'entries':{'length':1},'leaderCommit':1}}
            {'event':'HandleAppendEntries','node':'a','msg':{'from':'b'},'state':{'currentTerm':2,'log':{'length':2}}}
            """;
        assertTooEarly("a has not committed", FIRST_TERM + other + election("a", 3, 3) + CONFIRM + ANSWER);
    }

    @Test
    void rejectsKeptReadThatArrivedBeforeFirstCommit() throws IOException {
        String early = election("a", 2, 2) + "{'event':'StartRead','node':'a','value':'s'}\n" + election("a", 3, 3);
        assertTooEarly("a has not committed", FIRST_TERM + early + (CONFIRM + ANSWER).replace("'r'", "'s'"));
    }

    @Test
    void rejectsAnswerWithoutRead() {
        TraceValidator validator = TraceValidator.open(TestRuns.header(3));
        assertFalse(validator.feed(new TraceEvent(TraceAction.ANSWER_READ, "n1", null, null, "r1", Map.of())));
        assertEquals(
                "trace:2: n1 AnswerRead: ReadsAreCurrent does not hold: the read r1 has not started, or was answered before",
                deviation(validator.verdict()));
    }
}
