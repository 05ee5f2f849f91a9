package dev.checkedraft.existing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.checkedraft.drive.RunContext;
import dev.checkedraft.drive.RunFindings;
import dev.checkedraft.drive.SpecChecker;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.words.CaseFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that a report blames the adapter only if the trace is consistent with an adapter mistake. */
class AdapterHintsTest {
    private static final String ASKS = """
        {'format':'checked-raft-trace','version':2,'servers':['a','b','c'],'observes':['currentTerm','votedFor','role','log']}
        {'event':'StartElection','node':'a','state':{'currentTerm':1,'votedFor':'a','role':'Candidate'}}
        """;

    private static final String REQUEST =
            "'msg':{'type':'RequestVote','term':1,'from':'a','to':'b','lastLogIndex':0,'lastLogTerm':0}";

    private static final String LEADS = ASKS + """
        {'event':'HandleRequestVote','node':'b',%s,'sent':{'term':1,'voteGranted':true},'state':{'currentTerm':1,'votedFor':'a'}}
        {'event':'HandleRequestVoteResponse','node':'a','msg':{'from':'b'},'state':{'role':'Leader','log':{'length':1}}}
        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':0,'entries':{'length':1},'leaderCommit':0}}
        {'event':'HandleAppendEntries','node':'b','msg':{'from':'a'},'sent':{'success':true,'matchIndex':1},'state':{'log':{'length':1}}}
        """.formatted(REQUEST);

    /** The text of the first finding, and whether it blames the port. */
    private static void assertReport(String title, boolean blamesPort, String trace) throws IOException {
        RunFindings findings = new RunFindings(Acceptance.NOTHING, failure -> true);
        RunContext context = new RunContext(findings);
        SpecChecker checker = new SpecChecker(SpecChecker.Spec.ANY_RAFT, context);
        byte[] bytes = trace.replace('\'', '"').getBytes(UTF_8);
        try (TraceReader reader = TraceReader.open(new ByteArrayInputStream(bytes), "t", TraceLimits.DEFAULT)) {
            checker.start(reader.header());
            checker.setAdvisor((divergence, why) -> AdapterHints.advise(checker, divergence, why, List.of()));
            for (TraceEvent event = reader.next(); event != null; event = reader.next()) {
                checker.accept(event);
            }
        }
        Failure first = findings.all().get(0);
        String report = first.text() + "\n" + String.join("\n", first.details());
        assertFalse(report.contains("no such message"), report);
        CaseFile.ofTester("port-mistakes")
                .assertCase(
                        title,
                        trace,
                        first.text()
                                + first.details().stream()
                                        .filter(line ->
                                                line.startsWith("likely") || line.contains("check your adapter"))
                                        .map(line -> "\n" + line)
                                        .collect(Collectors.joining()));
        assertEquals(blamesPort, report.contains("check your adapter"), report);
    }

    @Test
    void oldTermInImmediateResponseIsTheRaftsFault() throws IOException {
        assertReport("an immediate response has the old term", false, ASKS + """
            {'event':'HandleRequestVote','node':'b',%s,'sent':{'term':0,'voteGranted':true},'state':{'currentTerm':1,'votedFor':'a'}}
            """.formatted(REQUEST));
    }

    @Test
    void responseWithoutTermIsBlamedOnItsSender() throws IOException {
        assertReport("a response has no term", false, LEADS + """
            {'event':'HandleAppendEntriesResponse','node':'a','msg':{'term':0,'from':'b','success':false,'matchIndex':0}}
            """);
    }

    @Test
    void lateVoteMayBeThePortsFaultOnlyIfRequestIsUnanswered() throws IOException {
        String votes = "{'event':'Ignore','node':'b','state':{'currentTerm':1,'votedFor':'a'}}";
        assertReport("a vote without a request", false, ASKS + votes);
        assertReport(
                "a late vote for an unanswered request",
                true,
                ASKS + "{'event':'Ignore','node':'b'," + REQUEST + "}\n" + votes);
    }

    @Test
    void entriesThatAreRemovedAtStartAreTheRaftsFault() throws IOException {
        assertReport("entries are removed at a start", false, LEADS + """
            {'event':'Restart','node':'b'}
            {'event':'Ignore','node':'b','state':{'log':{'length':0}}}
            """);
    }

    @Test
    void leaderMayHaveEntriesInMemory() throws IOException {
        assertReport("a leader sends entries that it has not reported", true, LEADS + """
            {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':1,'prevLogTerm':1,'entries':[{'term':1,'value':'x'}],'leaderCommit':0}}
            """);
    }
}
