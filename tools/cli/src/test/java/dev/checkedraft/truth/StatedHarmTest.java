package dev.checkedraft.truth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cli.CommandRun;
import dev.checkedraft.explain.Finding;
import dev.checkedraft.explain.Judge;
import dev.checkedraft.explain.TraceAssertions;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.report.CompleteTraces;
import dev.checkedraft.report.LiveValidation;
import dev.checkedraft.report.TraceReport;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.trace.PartFinder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The smallest inputs in which one fact shows harm, although other fields are missing. {@link TruthTest} varies them. */
class StatedHarmTest {
    private static CompleteTraces files(Acceptance acceptance, boolean isStrictAndGoesOn) {
        ValidatorOptions options = isStrictAndGoesOn ? ValidatorOptions.DEFAULT : ValidatorOptions.DEFAULT.anyRaft();
        return new CompleteTraces(new Judge(options, acceptance, isStrictAndGoesOn), Set.of(), new PartFinder());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        role-read-late                     | 1 | LeaderRule
        commit-index-read-late             | 1 | CommitRule
        commit-index-without-the-log       | 3 | but c has committed index 1 of term 2
        two-votes-in-states                | 1 | VoteRule
        two-votes-in-term-0                | 1 | VoteRule
        two-leaders-of-term-0              | 1 | LeaderRule
        two-values-arrive                  | 1 | LogRule
        vote-after-the-initial-vote        | 1 | VoteRule
        value-differs-from-the-initial-log | 1 | LogRule
        commit-of-an-initial-entry         | 3 | but b has committed index 1 of term 2
        leader-beside-the-initial-leader   | 1 | LeaderRule
        leader-beside-the-initial-leader-and-a-read | 1 | LeaderRule
        sender-beside-the-initial-leader   | 1 | LeaderRule
        no-op-and-value                    | 3 | witnesses
        two-senders-of-heartbeats          | 3 | b acts as both follower and leader
        heartbeat-of-a-rival-that-votes    | 3 | n2 acts as both follower and leader
        entry-that-the-initial-leader-lacks | 3 | no event shows a sending this
        leader-votes-for-another           | 3 | a is leader of term 1
        vote-for-itself-and-another        | 3 | a votes for itself and for b
        acknowledgements-to-two-leaders    | 3 | b receives an acknowledgement in term 4, whose leader is a
        vote-replaced-in-a-lost-line       | 3 | c votes for a and for b
        vote-in-a-term-read-late           | 0 | accepted
        value-for-an-unnamed-receiver      | 3 | went to a witness
        witnesses-that-are-a-quorum        | 2 | too many "witnesses"
        read-at-two-leaders                | 0 | of 1 reads
        entry-on-its-way-after-a-crash     | 1 | UpToDateRule
        late-send-of-replaced-entries      | 1 | UpToDateRule
        send-before-write-without-roles    | 1 | UpToDateRule
        stale-read-at-an-initial-candidate | 1 | ReadsAreCurrent
        all-restart-without-committed-entries | 1 | so that a quorum lacks it
        one-restarts-without-committed-entries | 3 | may have acknowledged before
        leader-lacks-an-initial-commit     | 1 | a is leader of term 2 without that entry
        log-shrinks-below-its-commit-index | 1 | has committed 2 entries
        role-one-step-too-long             | 3 | list role under "late"
        current-read-without-confirmation  | 0 | list ConfirmRead under "omits"
        stale-read-after-a-deviation       | 1 | StaleRead
        stale-read-with-late-commit-index  | 1 | the log of a ends at index 1
        read-by-a-deposed-leader-unreported | 3 | may be stale
        candidate-asks-with-two-logs       | 1 | :9: unsafe: c requests votes
        initial-leader-with-an-empty-log   | 1 | b is leader of term 2 without that entry
        followers-restart-without-committed-entries | 1 | so that a quorum lacks it
        loss-beside-a-server-that-began-empty | 1 | so that a quorum lacks it
        initial-commit-without-a-quorum    | 3 | a quorum of the reported logs lacks that entry
        initial-conflict-before-a-gap      | 1 | MatchIndexIsTrue
        second-answer-to-a-read            | 3 | does not show when the reads arrived
        answer-after-a-restart             | 3 | does not show when the reads arrived
        commits-alone                      | 1 | no quorum of 2
        commits-alone-and-skips-a-term     | 3 | anything that depends on missing or duplicated lines
        role-one-step-too-long-without-msg | 3 | incomplete
        stale-read-after-a-commit-in-a-message | 1 | 3 entries were committed
        quorum-of-voters-loses-committed-entries | 1 | so that a quorum lacks it
        loss-without-observed-logs         | 1 | so that a quorum lacks it
        loser-beside-the-initial-leader    | 0 | accepted
        commit-after-a-follower-cuts-its-log | 3 | but no quorum has acknowledged it
        initial-leader-behind-its-follower | 1 | a is leader of term 2 without that entry
        read-by-a-deposed-leader-without-commits | 3 | may be stale
        loss-after-a-change-of-voters      | 3 | membership may have changed
        read-of-uncommitted-entries        | 3 | the log of a lacks entries up to its "index"
        read-of-uncommitted-entries-after-a-deviation | 3 | a deposed leader's log may differ from
        """)
    void hasExitCodeAndReason(String name, int exit, String reason) {
        TraceReport report = files(new Acceptance(Set.of(), Grade.UNSAFE), false)
                .run(List.of("../tools/cli/src/test/resources/stated/" + name + ".ndjson"));
        assertEquals(exit, report.exit(), report.explanation());
        assertTrue(report.explanation().contains(reason), report.explanation());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        second-votes-of-two-causes            | HandleRequestVote: votedFor, sent.voteGranted
        second-votes-in-one-term              | HandleRequestVote: votedFor, sent.voteGranted
        second-vote-beside-another-divergence | HandleRequestVote: role
        """)
    void knownDivergenceDoesNotAcceptASecondVoteAfterARestart(String name, String divergence) {
        Set<String> known = Set.of(divergence, "Restart: votedFor");
        TraceReport report = files(new Acceptance(known, Grade.DEVIATES), true)
                .run(List.of("../tools/cli/src/test/resources/stated/" + name + ".ndjson"));
        assertEquals(2, report.found().stream().filter(Finding::isKnown).count(), report.explanation());
        assertEquals(2, report.found().size(), report.explanation());
        assertEquals(1, report.exit(), report.explanation());
    }

    @Test
    void knownRuleDoesNotAcceptALogThatWasNotCheckedInFull() {
        TraceReport report = files(new Acceptance(Set.of("VoteRule"), Grade.DEVIATES), true)
                .run(List.of("../tools/cli/src/test/resources/stated/two-votes-in-an-incomplete-log.ndjson"));
        assertEquals(3, report.exit(), report.explanation());
    }

    @Test
    void stateOutsideTheSpecEndsTheReplayWithAReason() {
        Judge judge = new Judge(ValidatorOptions.DEFAULT.anyRaft(), Acceptance.NOTHING, true);
        TraceReport report = new CompleteTraces(judge, Set.of(), new PartFinder())
                .run(List.of("../tools/cli/src/test/resources/stated/commit-index-beyond-an-unreported-log.ndjson"));
        assertEquals(1, report.exit(), report.explanation());
        assertTrue(report.explanation().contains("an index beyond its log"), report.explanation());
    }

    @Test
    void serversThatAreLeftOutMayHaveTheCommittedEntries() {
        Judge judge = new Judge(ValidatorOptions.DEFAULT.anyRaft(), Acceptance.NOTHING, false);
        TraceReport report = new CompleteTraces(judge, Set.of("a", "e"), new PartFinder())
                .run(List.of(
                        "../tools/cli/src/test/resources/stated/two-of-five-restart-without-committed-entries.ndjson"));
        assertEquals(0, report.exit(), report.explanation());
    }

    @Test
    void lineThatIsCutShortDoesNotHideALossInAPipe() throws IOException {
        Path trace = Path.of("../tools/cli/src/test/resources/stated/all-restart-without-committed-entries.ndjson");
        CommandRun piped =
                CommandRun.withInput(Files.readString(trace) + "{\"event\":", "validate", "--fail-on=unsafe", "-");
        assertEquals(1, piped.exit(), piped::toString);
    }

    @Test
    void lineThatIsCutShortDoesNotHideADivergence(@TempDir Path dir) throws IOException {
        String trace = Files.writeString(dir.resolve("cut.ndjson"), """
            {"format":"checked-raft-trace","version":1,"servers":["a","b","c"],"observes":[]}
            {"event":"StartElection","node":"a","state":{"currentTerm":1}}
            {"event":"StartElection","node":"a","state":{"currentTerm":7}}
            {"event":"Sta""").toString();
        CommandRun run = CommandRun.raft("validate", "--go-on", trace);
        assertEquals(1, run.exit(), run::toString);
        assertTrue(run.out().contains("found: StartElection: currentTerm"), run.out());
        assertTrue(run.out().contains("the last line is truncated"), run.out());

        run = CommandRun.raft("validate", "--known", "StartElection: currentTerm", trace);
        assertEquals(2, run.exit(), run::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader-beside-the-initial-leader-and-a-read", "read-of-uncommitted-entries"})
    void doubtfulReadLetsNoSignOfHarmPassAnAssertion(String name) {
        Path trace = Path.of("../tools/cli/src/test/resources/stated", name + ".ndjson");
        assertThrows(AssertionError.class, () -> TraceAssertions.assertConforms(trace));
    }

    @Test
    void initialCommitThatNoQuorumHoldsIsNotChecked() {
        CommandRun run = CommandRun.withInput("""
            {"format":"checked-raft-trace","version":2,"servers":["a","b","c"],\
            "initial":{"a":{"currentTerm":1,"commitIndex":1,"log":{"length":1,"lastTerm":1}}}}
            {"event":"StartElection","node":"a","state":{"currentTerm":2}}
            """, "validate", "-");
        assertEquals(0, run.exit(), run::toString);
        assertTrue(run.out().contains("not checked: the commit of index 1"), run.out());
    }

    @Test
    void undecidedTailSaysThatFailOnNeedsTheWholeRun(@TempDir Path dir) throws IOException {
        String log = Files.writeString(dir.resolve("tail.ndjson"), """
            {"format":"checked-raft-messages","version":1,"servers":["a","b","c"],"complete":"tail"}
            {"type":"RequestVote","term":1,"from":"a","to":"b","lastLogIndex":0,"lastLogTerm":0}
            """).toString();
        CommandRun run = CommandRun.raft("validate", "--fail-on=unsafe", log);
        assertEquals(3, run.exit(), run::toString);
        assertTrue(run.out().contains("\"complete\":\"run\""), run.out());
    }

    /** The file may still grow, so only the conflict ends the validation. */
    @ParameterizedTest
    @ValueSource(strings = {"sender-beside-the-initial-leader", "followers-restart-without-committed-entries"})
    void followedTraceEndsAtAConflictWithItsInitialStates(String name) throws InterruptedException {
        List<TraceReport> reports = new ArrayList<>();
        List<String> files = List.of("../tools/cli/src/test/resources/stated/" + name + ".ndjson");
        LiveValidation.of(files, false, true, new Judge(ValidatorOptions.DEFAULT.anyRaft(), Acceptance.NOTHING, false))
                .run(reports::add);
        assertEquals(List.of("unsafe"), reports.stream().map(TraceReport::grade).toList());
    }
}
