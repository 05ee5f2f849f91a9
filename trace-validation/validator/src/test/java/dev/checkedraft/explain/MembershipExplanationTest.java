package dev.checkedraft.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.TraceValidator;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Validates traces with membership changes: safe ones are accepted, and the others diverge. Their hints are in
 * {@code words/hints.txt}.
 */
class MembershipExplanationTest {
    private static final String HEADER = """
        {'format':'checked-raft-trace','version':3,'servers':['a','b','c','d'],'voters':[['a','b','c'],['a','b','d']],'votersTakeEffect':'appended'}
        {'event':'StartElection','node':'a','state':{'currentTerm':1,'votedFor':'a','role':'Candidate'}}
        """;

    @SuppressWarnings("InlineFormatString") // too long to read inline
    private static final String VOTE = """
        {'event':'HandleRequestVote','node':'%1$s','msg':{'from':'a'},'sent':{'voteGranted':true},'state':{'currentTerm':1,'votedFor':'a'}}
        {'event':'HandleRequestVoteResponse','node':'a','msg':{'from':'%1$s'},'state':{'role':'%2$s'}}
        """;

    /** Events after which {@code a} leads in joint consensus and has committed an entry of its term. */
    private static final String LEADS = VOTE.formatted("b", "Leader") + """
        {'event':'Propose','node':'a','value':'x','state':{'log':{'length':1}}}
        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':1},'leaderCommit':0}}
        {'event':'HandleAppendEntries','node':'b','msg':{'from':'a'},'sent':{'success':true,'matchIndex':1},'state':{'log':{'length':1}}}
        {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b'},'state':{'commitIndex':1}}
        """;

    private static Verdict validate(String events, ValidatorOptions options) throws IOException {
        return validate(HEADER, events, options);
    }

    private static Verdict validate(String header, String events, ValidatorOptions options) throws IOException {
        byte[] text = (header + events).replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        try (TraceReader reader = TraceReader.open(new ByteArrayInputStream(text), "t", TraceLimits.DEFAULT)) {
            return TraceValidator.validate(reader, options);
        }
    }

    private static Explanation explain(String events) throws IOException {
        return explain(HEADER, events);
    }

    private static Explanation explain(String header, String events) throws IOException {
        Verdict verdict = validate(header, events, ValidatorOptions.DEFAULT.anyRaft());
        return Explanation.of(assertInstanceOf(Verdict.Diverged.class, verdict, verdict::toString)
                .divergence());
    }

    /** TLC numbers the variables of all evaluators in a process at once, so different specs must not interfere. */
    @Test
    void validatesTracesWithAndWithoutMembershipChangesInOneProcess() throws IOException {
        TraceValidator fixed = TraceValidator.open(TestRuns.header(3));
        List<TraceEvent> events = TestRuns.events(1, 3, 200);
        events.subList(0, 100).forEach(fixed::feed);
        Verdict changing = validate(LEADS, ValidatorOptions.DEFAULT.anyRaft());
        assertInstanceOf(Verdict.Accepted.class, changing, changing::toString);
        events.subList(100, 200).forEach(fixed::feed);
        assertInstanceOf(Verdict.Accepted.class, fixed.verdict(), () -> String.valueOf(fixed.verdict()));
    }

    @Test
    void acceptsNewVotersOnlyIfQuorumsOverlap() throws IOException {
        String change =
                "{'event':'ChangeVoters','node':'a','voters':[[%s]],'state':{'log':{'length':2},'voters':[[%s]]}}";
        Verdict verdict =
                validate(LEADS + change.formatted("'a','b','d'", "'a','b','d'"), ValidatorOptions.DEFAULT.anyRaft());
        assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);

        assertEquals(
                "ChangeVoters: not allowed",
                explain(LEADS + change.formatted("'d'", "'d'")).name());
        String other = explain(LEADS + "{'event':'Ignore','node':'a','state':{'voters':[['a','b']]}}")
                .headline();
        assertTrue(other.contains("voters: spec {a,b,c}{a,b,d}, trace {a,b}"), other);
    }

    /** An event that omits an observed field reports that it is unchanged. */
    @Test
    void namesVotersThatShouldHaveChanged() throws IOException {
        String header = HEADER.replace("'votersTakeEffect'", "'observes':['voters'],'votersTakeEffect'");
        String change = "{'event':'ChangeVoters','node':'a','voters':[['a','b','d']],'state':{'log':{'length':2}}}";
        Explanation explanation = explain(header, LEADS + change);
        assertEquals("voters: spec {a,b,d}, trace {a,b,c}{a,b,d} (not reported, so unchanged)", explanation.why());
        assertEquals("ChangeVoters: voters", explanation.name());
        assertEquals(List.of(), explanation.causes());
    }
}
