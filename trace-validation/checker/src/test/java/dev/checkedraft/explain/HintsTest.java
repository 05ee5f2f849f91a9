package dev.checkedraft.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.TraceValidator;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks the hints in explanations of traces from other implementations than this one. */
class HintsTest {
    private static final String TRACE = """
        {'format':'checked-raft-trace','version':2,'servers':['n1','n2','n3'],'observes':['currentTerm','votedFor','role','commitIndex','log']}
        {'event':'StartElection','node':'n1','state':{'currentTerm':1,'votedFor':'n1','role':'Candidate'}}
        {'event':'HandleRequestVote','node':'n3','msg':{'from':'n1','term':1},'sent':{'voteGranted':true},'state':{'currentTerm':1,'votedFor':'n1'}}
        {'event':'HandleRequestVoteResponse','node':'n1','msg':{'from':'n3'},'state':{'role':'Leader'}}
        {'event':'Propose','node':'n1','value':'v','state':{'log':{'length':1}}}
        {'event':'Propose','node':'n1','value':'w','state':{'log':{'length':2}}}
        {'event':'SendAppendEntries','node':'n1','msg':{'to':'n3','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':1},'leaderCommit':0}}
        {'event':'HandleAppendEntries','node':'n3','msg':{'from':'n1'},'sent':{'success':true,'matchIndex':1},'state':{'log':{'length':1}}}
        """;

    private static Explanation explain(String last, boolean strict) throws IOException {
        return explainTrace(TRACE + last, strict);
    }

    private static Explanation explainTrace(String trace, boolean strict) throws IOException {
        byte[] text = trace.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        try (TraceReader reader = TraceReader.open(new ByteArrayInputStream(text), "t", TraceLimits.DEFAULT)) {
            Verdict verdict = TraceValidator.validate(
                    reader, strict ? ValidatorOptions.DEFAULT : ValidatorOptions.DEFAULT.anyRaft());
            return Explanation.of(
                    assertInstanceOf(Verdict.Diverged.class, verdict).divergence());
        }
    }

    private static List<String> causes(String last) throws IOException {
        return explain(last, false).causes();
    }

    @Test
    void hintNamesServersThatHoldACommittedIndex() throws IOException {
        assertEquals(
                List.of("index 2 can be committed once 2 of 3 servers hold it; n1 knows of 1 (matchIndex: n1 itself 2,"
                        + " n2 0, n3 1)"),
                causes(
                        "{'event':'HandleAppendEntriesResponse','node':'n1','msg':{'from':'n3'},'state':{'commitIndex':2}}"));
        assertEquals(
                List.of("index 1 can be committed once 2 of 3 servers hold it; n1 knows of 1 (matchIndex: n1 itself 2,"
                        + " n2 0, n3 0)"),
                causes("{'event':'AdvanceCommitIndex','node':'n1','state':{'commitIndex':1}}"));
        assertEquals(
                List.of("index 3 is beyond the end of the leader's log, index 2"),
                causes(
                        "{'event':'HandleAppendEntriesResponse','node':'n1','msg':{'from':'n3'},'state':{'commitIndex':3}}"));
    }

    /** A crash in an election may leave the next term, but not with the vote of the term before. */
    @Test
    void restartInNextTermWithOldVoteNamesTheVote() throws IOException {
        for (String state : List.of("{'currentTerm':2,'votedFor':'n1'}", "{'currentTerm':2}")) {
            Explanation explanation = explain("{'event':'Restart','node':'n3','state':" + state + "}", false);
            assertEquals("Restart: votedFor", explanation.name());
            assertEquals(
                    List.of("n3 restarts with a vote that it did not give in term 2: a crash must not leave the term of"
                            + " one write with the vote of another"),
                    explanation.causes());
        }
    }

    @Test
    void hintSaysWhatLateMessageMayContain() throws IOException {
        assertEquals(
                List.of("n1 is in term 2, and may send a late message of term 1 only with the entries and the commit"
                        + " index that it had as the leader of that term"),
                causes("""
                    {'event':'Ignore','node':'n1','state':{'currentTerm':2,'votedFor':null,'role':'Follower'}}
                    {'event':'SendHeartbeat','node':'n1','msg':{'term':1,'to':'n3','leaderCommit':1}}
                    """));
    }

    @Test
    void hintNamesResponseOfEarlierTerm() throws IOException {
        List<String> causes = causes("""
            {'event':'StartElection','node':'n1','state':{'currentTerm':2,'role':'Candidate'}}
            {'event':'HandleRequestVote','node':'n3','msg':{'from':'n1','term':2},'sent':{'voteGranted':true},'state':{'currentTerm':2}}
            {'event':'HandleRequestVoteResponse','node':'n1','msg':{'from':'n3','term':2},'state':{'role':'Leader'}}
            {'event':'HandleAppendEntriesResponse','node':'n1','msg':{'from':'n3','term':1},'state':{'matchIndex':{'n3':1}}}
            """);
        assertTrue(
                causes.get(0).startsWith("the response is of term 1, and must not count in term 2"), causes::toString);
    }

    @Test
    void hintSaysThatNewLeaderCountsNothing() throws IOException {
        List<String> causes = causes("""
            {'event':'StartElection','node':'n1','state':{'currentTerm':2,'role':'Candidate'}}
            {'event':'HandleRequestVote','node':'n3','msg':{'from':'n1','term':2},'sent':{'voteGranted':true},'state':{'currentTerm':2}}
            {'event':'HandleRequestVoteResponse','node':'n1','msg':{'from':'n3','term':2},'state':{'role':'Leader','log':{'length':3},'matchIndex':{'n3':1}}}
            """);
        assertTrue(causes.get(0).startsWith("a new leader starts with matchIndex 0"), causes::toString);
    }

    @Test
    void hintSaysThatEntriesAfterConflictMustBeRemoved() throws IOException {
        List<String> causes = explainTrace(
                        TRACE.lines().limit(6).collect(Collectors.joining("\n", "", "\n")) + """
            {'event':'StartElection','node':'n3','state':{'currentTerm':2,'votedFor':'n3','role':'Candidate'}}
            {'event':'HandleRequestVote','node':'n2','msg':{'from':'n3'},'sent':{'voteGranted':true},'state':{'currentTerm':2,'votedFor':'n3'}}
            {'event':'HandleRequestVoteResponse','node':'n3','msg':{'from':'n2'},'state':{'role':'Leader','log':{'length':1}}}
            {'event':'SendAppendEntries','node':'n3','msg':{'to':'n1','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':1},'leaderCommit':0}}
            {'event':'HandleAppendEntries','node':'n1','msg':{'from':'n3'},'sent':{'success':true,'matchIndex':1},'state':{'currentTerm':2,'votedFor':null,'role':'Follower','log':{'length':2}}}
            """, false)
                .causes();
        assertEquals(1, causes.size(), causes::toString);
        assertTrue(causes.get(0).contains("the entries after index 1 must be removed"), causes::toString);
    }

    @Test
    void hintTellsLossOfCommittedEntryFromLowerCommitIndex() throws IOException {
        String committed = """
            {'event':'HandleAppendEntriesResponse','node':'n1','msg':{'from':'n3'},'state':{'commitIndex':1}}
            {'event':'SendAppendEntries','node':'n1','msg':{'to':'n3','prevLogIndex':1,'prevLogTerm':1,'entries':{'length':0},'leaderCommit':1}}
            {'event':'HandleAppendEntries','node':'n3','msg':{'leaderCommit':1},'state':{'commitIndex':1}}
            {'event':'HandleAppendEntries','node':'n3','msg':{'leaderCommit':0},'state':{'commitIndex':0,'log':{'length':%d}}}
            """;
        assertEquals(
                List.of(
                        "n3 removes an entry that it knows to be committed (its commitIndex is 1): this loses acknowledged writes"),
                causes(committed.formatted(0)));
        assertTrue(causes(committed.formatted(1)).get(0).contains("the leaderCommit of the message"));
    }

    @Test
    void hintSaysThatFollowerAppendsByItself() throws IOException {
        List<String> causes = causes("{'event':'Ignore','node':'n3','state':{'log':{'length':2}}}");
        assertTrue(causes.get(0).startsWith("n3 adds entries to its log although"), causes::toString);
    }

    @Test
    void completeTraceLacksNoEvent() throws IOException {
        byte[] text = (TRACE + "{'event':'HandleRequestVoteResponse','node':'n1','msg':{'from':'n2'}}")
                .replace('\'', '"')
                .getBytes(StandardCharsets.UTF_8);
        try (TraceReader reader = TraceReader.open(new ByteArrayInputStream(text), "t", TraceLimits.DEFAULT)) {
            Verdict verdict = TraceValidator.validate(reader, ValidatorOptions.DEFAULT.anyRaft());
            Divergence divergence =
                    assertInstanceOf(Verdict.Diverged.class, verdict).divergence();
            assertTrue(Explanation.of(divergence).causes().toString().contains("is missing"));
            assertFalse(
                    Explanation.ofCompleteTrace(divergence).causes().toString().contains("is missing"));
        }
    }

    @Test
    void hintSaysHowToReportCandidateThatTakesEntries() throws IOException {
        List<String> causes = causes("""
            {'event':'StartElection','node':'n2','state':{'currentTerm':1,'votedFor':'n2','role':'Candidate'}}
            {'event':'SendAppendEntries','node':'n1','msg':{'to':'n2','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':1},'leaderCommit':0}}
            {'event':'HandleAppendEntries','node':'n2','msg':{'from':'n1'},'sent':{'success':true,'matchIndex':1},'state':{'log':{'length':1}}}
            """);
        assertTrue(causes.toString().contains("report it as a Follower"), causes::toString);
    }

    @Test
    void hintSaysWhatRestartLost() throws IOException {
        String restart = "{'event':'Restart','node':'n3','state':%s}";
        assertTrue(causes(restart.formatted("{'votedFor':null}")).get(0).startsWith("n3 lost its vote in the restart"));
        assertTrue(causes(restart.formatted("{'currentTerm':0,'votedFor':null}"))
                .get(0)
                .startsWith("n3 lost its term in the restart"));
        assertEquals(List.of(), causes(restart.formatted("{'currentTerm':5}")));
    }

    @Test
    void hintNamesLeaderThatCommitsBeforeItsDiskHasTheEntry() throws IOException {
        String alone = """
            {'format':'checked-raft-trace','version':2,'servers':['n1'],'observes':['commitIndex','log','stored']}
            {'event':'StartElection','node':'n1','state':{'currentTerm':1,'role':'Leader'}}
            {'event':'Propose','node':'n1','value':'v','state':{'log':{'length':1},'stored':1,'commitIndex':1}}
            {'event':'Propose','node':'n1','value':'w','state':{'log':{'length':2},'commitIndex':2}}
            """;
        assertEquals(
                List.of("n1 counts itself among the servers that hold index 2, but its disk has the log only up to"
                        + " index 1"),
                explainTrace(alone, false).causes());
    }

    /** Another event for the same message would explain that nothing changed, but is hardly what is missing. */
    @Test
    void omittedChangeIsNotAMissingEvent() throws IOException {
        Explanation explanation = explainTrace("""
            {'format':'checked-raft-trace','version':2,'servers':['n1','n2'],'observes':['log']}
            {'event':'StartElection','node':'n1','state':{'currentTerm':1,'role':'Candidate'}}
            {'event':'HandleRequestVote','node':'n2','msg':{'from':'n1','term':1},'state':{'votedFor':'n1'}}
            {'event':'HandleRequestVoteResponse','node':'n1','msg':{'from':'n2'},'state':{'role':'Leader','log':{'length':1}}}
            {'event':'SendAppendEntries','node':'n1','msg':{'to':'n2','prevLogIndex':0,'entries':[{'term':1,'value':''}],'leaderCommit':0}}
            {'event':'HandleAppendEntries','node':'n2','msg':{'from':'n1'},'sent':{'success':true,'matchIndex':1}}
            """, false);
        assertEquals(
                "log: spec 1 entry, the last no-op@1, trace 0 entries (not reported, so unchanged)", explanation.why());
        assertEquals(List.of(), explanation.causes());
    }

    /** An event that omits an observed field reports that it is unchanged. */
    @Test
    void namesDiskThatShouldHaveTheAcknowledgedEntries() throws IOException {
        String unflushed = """
            {'format':'checked-raft-trace','version':2,'servers':['n1','n2'],'observes':['stored']}
            {'event':'StartElection','node':'n1','state':{'currentTerm':1,'role':'Candidate'}}
            {'event':'HandleRequestVote','node':'n2','msg':{'from':'n1','term':1},'state':{'votedFor':'n1'}}
            {'event':'HandleRequestVoteResponse','node':'n1','msg':{'from':'n2'},'state':{'role':'Leader'}}
            {'event':'SendAppendEntries','node':'n1','msg':{'to':'n2','prevLogIndex':0,'entries':[{'term':1,'value':''}],'leaderCommit':0}}
            {'event':'HandleAppendEntries','node':'n2','msg':{'from':'n1'},'sent':{'success':true,'matchIndex':1}}
            """;
        Explanation explanation = explainTrace(unflushed, false);
        assertEquals("stored: spec 1, trace 0 (not reported, so unchanged)", explanation.why());
        assertEquals(List.of(), explanation.causes());
    }

    @Test
    void hintNamesVotesThatALeaderLacks() throws IOException {
        String late = """
            {'event':'StartElection','node':'n1','state':{'currentTerm':2,'role':'Candidate'}}
            {'event':'HandleRequestVoteResponse','node':'n1','msg':{'from':'n3','term':1},'state':{'role':'Leader'}}
            """;
        assertEquals(List.of("n1 needs the votes of 2 of 3 servers to lead; it has those of n1"), causes(late));
        String joins = TRACE.replace("'n3']", "'n3','n4']");
        assertEquals(
                List.of("n1 needs the votes of 3 of 4 servers to lead; it has those of n1, n3. "
                        + "The header may list servers that do not vote"),
                explainTrace(joins, false).causes());
    }

    @Test
    void hintNamesRoleThatEventNeeds() throws IOException {
        String follows = " (figure 2), but n1 is a follower in term 1";
        String down = "{'event':'StepDown','node':'n1','state':{'role':'Follower'}}\n";
        assertEquals(
                List.of("only a leader appends new entries" + follows),
                causes(down + "{'event':'Propose','node':'n1','value':'x','state':{'log':{'length':3}}}"));
        assertEquals(
                List.of("only a leader sends entries and heartbeats" + follows),
                causes(down + "{'event':'SendHeartbeat','node':'n1','msg':{'to':'n3','leaderCommit':0}}"));
        assertEquals(
                List.of("n1 is the leader of term 1, and nothing in this step ends its leadership. If it steps down on"
                        + " purpose, report that in a StepDown event after this one"),
                causes("{'event':'AdvanceCommitIndex','node':'n1','state':{'role':'Follower'}}"));
    }

    @Test
    void hintAdvisesNoRestartThatWouldNotHelp() throws IOException {
        String commits =
                "{'event':'HandleAppendEntriesResponse','node':'n1','msg':{'from':'n3'},'state':{'commitIndex':1}}\n";
        assertEquals(
                List.of("n1 knew that index 1 is committed, but now reports commitIndex 0. "
                        + "Only a restart may lower it. If it keeps those entries, which is safe, report commitIndex 1 until it is"
                        + " reached again"),
                causes(commits
                        + "{'event':'Propose','node':'n1','value':'x','state':{'log':{'length':3},'commitIndex':0}}"));
    }

    @Test
    void hintNamesAcknowledgedEntriesLostInRestart() throws IOException {
        assertEquals(
                List.of("n3 acknowledged its log up to index 1, or counted itself for it as leader: "
                        + "a crash may lose only later entries"),
                causes("{'event':'Restart','node':'n3','state':{'log':{'length':0}}}"));
    }

    /** Definitions that the spec did not use would contradict the difference, so they are omitted. */
    @Test
    void explanationOmitsUnusedDefinitions() throws IOException {
        String match = "  in the spec: match = ";
        String believed = "{'event':'HandleAppendEntriesResponse','node':'n1','msg':{'from':'n3','term':1},"
                + "'state':{'matchIndex':{'n3':2}}}";
        assertTrue(explain(believed, false).text(false).contains(match));

        String again = """
            {'event':'StartElection','node':'n1','state':{'currentTerm':2,'role':'Candidate'}}
            {'event':'HandleRequestVote','node':'n3','msg':{'from':'n1','term':2},'sent':{'voteGranted':true},'state':{'currentTerm':2}}
            {'event':'HandleRequestVoteResponse','node':'n1','msg':{'from':'n3','term':2},'state':{'role':'Leader'}}
            """;
        String text = explain(again + believed, false).text(false);
        assertTrue(text.contains("matchIndex.n3: spec 0, trace 2") && !text.contains(match), text);
        assertTrue(text.contains("  rule: Only a successful response of the current term counts (5.3)."), text);
    }

    @Test
    void hintMentionsNoOpEntryOfNewLeader() throws IOException {
        assertEquals(
                List.of("the leader of Raft.tla appends a no-op entry when it is elected; "
                        + "if yours does not, validate without --strict"),
                explain("", true).causes());
    }

    @Test
    void explanationNamesConditionAndRuleOfAnyRaft() throws IOException {
        String text = explain("{'event':'SendHeartbeat','node':'n1','msg':{'to':'n3','leaderCommit':1}}", false)
                .text(false);
        assertTrue(text.contains(":8: leaderCommit <= HeartbeatCommit"), text);
        assertTrue(
                explain("{'event':'Restart','node':'n3','state':{'log':{'length':0}}}", false)
                        .headline()
                        .endsWith("n3 Restart: log: spec 1 entry, the last of term 1, trace 0 entries"),
                text);
        String commit = explain("{'event':'AdvanceCommitIndex','node':'n1','state':{'commitIndex':1}}", false)
                .text(false);
        assertTrue(commit.contains("  rule: The leader commits what it could have committed earlier.\n"), commit);
    }

    @Test
    void ruleInWordsComesBeforeAnyCondition() throws IOException {
        String text = explain("{'event':'SendHeartbeat','node':'n1','msg':{'to':'n3','leaderCommit':1}}", false)
                .text(false);
        assertTrue(text.startsWith("t:9: n1 SendHeartbeat: a leader announces only what it has committed (5.3)"), text);
        assertTrue(text.indexOf("  rule: ") < text.indexOf("[i]"), text);
    }

    @Test
    void candidateWithQuorumGetsNoAdviceOnNoOp() throws IOException {
        String stays = TRACE.lines().limit(4).collect(Collectors.joining("\n")).replace("'Leader'", "'Candidate'");
        assertEquals(
                List.of("n1 has the votes of n1, n3, and needs 2 of 3 servers, so it becomes leader (5.2)"),
                explainTrace(stays, true).causes());
    }

    @Test
    void hintSaysThatChunkOfSnapshotCommitsNothing() throws IOException {
        List<String> causes = causes("""
            {'event':'HandleAppendEntriesResponse','node':'n1','msg':{'from':'n3'},'state':{'commitIndex':1}}
            {'event':'SendAppendEntries','node':'n1','msg':{'to':'n2','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':1},'leaderCommit':1}}
            {'event':'HandleAppendEntries','node':'n2','msg':{'from':'n1'},'state':{'currentTerm':1,'commitIndex':1}}
            """);
        assertEquals(
                List.of(
                        "n2 commits index 1, but has the leader's entries only up to index 0: it has not stored those of"
                                + " this message. A snapshot, or a chunk of one, commits nothing until it is installed"),
                causes);
    }

    @Test
    void explanationNamesWrongFieldOfHeartbeat() throws IOException {
        assertTrue(explain("{'event':'SendHeartbeat','node':'n1','msg':{'to':'n3','term':7,'leaderCommit':0}}", false)
                .headline()
                .endsWith("n1 SendHeartbeat: msg.term: spec 1, trace 7"));
    }
}
