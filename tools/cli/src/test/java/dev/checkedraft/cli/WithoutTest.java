package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks {@code raft validate --without}: the server d, which joined later, is ignored and not counted in quorums. */
class WithoutTest {
    private static final String JOINS = """
        {'format':'checked-raft-trace','version':2,'servers':['a','b','c','d'],'observes':['currentTerm','votedFor','role','commitIndex','matchIndex']}
        {'event':'StartElection','node':'a','state':{'currentTerm':1,'votedFor':'a','role':'Candidate'}}
        {'event':'HandleRequestVote','node':'b','msg':{'from':'a'},'sent':{'voteGranted':true},'state':{'currentTerm':1,'votedFor':'a'}}
        {'event':'HandleRequestVoteResponse','node':'a','msg':{'from':'b'},'state':{'role':'Leader'}}
        {'event':'Propose','node':'a','value':'x','state':{'log':{'length':1}}}
        {'event':'SendAppendEntries','node':'a','msg':{'to':'d','prevLogIndex':0,'entries':{'length':1},'leaderCommit':0}}
        {'event':'HandleAppendEntries','node':'d','msg':{'from':'a'},'sent':{'success':true,'matchIndex':1},'state':{'currentTerm':1}}
        {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'d'},'state':{'matchIndex':{'d':1}}}
        {'event':'SendAppendEntries','node':'a','msg':{'to':'c','prevLogIndex':0,'entries':{'length':1},'leaderCommit':0}}
        {'event':'HandleAppendEntries','node':'c','msg':{'from':'a'},'sent':{'success':true,'matchIndex':1},'state':{'currentTerm':1}}
        {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'c'},'state':{'commitIndex':1,'matchIndex':{'c':1}}}
        """.replace('\'', '"');

    @TempDir
    Path dir;

    private String trace;

    @BeforeEach
    void write() throws IOException {
        trace = Files.writeString(dir.resolve("joins.ndjson"), JOINS).toString();
    }

    @Test
    void countsQuorumsAmongOtherServers() {
        CommandRun all = CommandRun.raft("validate", trace);
        assertEquals(1, all.exit());
        assertTrue(all.out().contains("role: spec Candidate, trace Leader"), all::out);
        CommandRun others = CommandRun.raft("validate", "--without", "d", trace);
        assertEquals(0, others.exit(), others::out);
        assertTrue(others.out().contains("accepted, 7 events"), others::out);
    }

    @Test
    void rejectsUnknownServerAndFollow() {
        CommandRun unknown = CommandRun.raft("validate", "--without", "e", trace);
        assertEquals(2, unknown.exit());
        assertTrue(
                unknown.err().contains("joins.ndjson:1:1: cannot exclude unknown server e: this trace has a, b, c, d"));
        assertEquals(
                2,
                CommandRun.raft("validate", "--without", "d", "--follow", trace).exit());
    }
}
