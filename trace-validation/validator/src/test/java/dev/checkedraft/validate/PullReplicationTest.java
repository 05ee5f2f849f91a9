package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.replay.Verdict;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks traces of implementations whose followers fetch entries. Each safe behavior is accepted, and a similar unsafe
 * one is rejected.
 */
class PullReplicationTest {
    private static final String HEADER = "{'format':'checked-raft-trace','version':2,'servers':['a','b','c'],"
            + "'observes':['currentTerm','votedFor','role','commitIndex','matchIndex','log'],'initial':{"
            + "'a':{'currentTerm':2,'votedFor':'a','role':'Leader','commitIndex':1,'log':{'from':1,'entries':[{'term':1,'value':'x'},{'term':2,'value':'y'}]}},"
            + "'b':{'currentTerm':2,'votedFor':'a','commitIndex':1,'log':{'from':1,'entries':[{'term':1,'value':'x'},{'term':2,'value':'y'}]}},"
            + "'c':{'currentTerm':1,'votedFor':'c','commitIndex':1,'log':{'from':1,'entries':[{'term':1,'value':'x'},{'term':1,'value':'z'},{'term':1,'value':'w'}]}}}}";

    private static final String ASKED_AT_THREE = """
        {'event':'SendAppendEntries','node':'a','msg':{'to':'c','prevLogIndex':1,'prevLogTerm':1,'entries':[{'term':2,'value':'y'}],'leaderCommit':1}}
        """;

    private static int divergesAt(String lines) throws IOException {
        Verdict verdict = AnyRaftTest.validate(HEADER, lines, false);
        return verdict instanceof Verdict.Diverged diverged
                ? (int) diverged.divergence().where().line()
                : verdict instanceof Verdict.Accepted ? 0 : -1;
    }

    /**
     * A follower may remove entries from the first conflicting one or from a later one, but no entry that the leader
     * has, too.
     */
    @ParameterizedTest
    @CsvSource({"2, 0", "3, 0", "1, 3"})
    void acceptsRemovalOfConflictsBeforeAppend(int from, int line) throws IOException {
        String removes =
                "{'event':'HandleAppendEntries','node':'c','msg':{'from':'a'},'sent':{'success':false,'matchIndex':1},"
                        + "'state':{'currentTerm':2,'votedFor':null,'log':{'from':" + from + ",'entries':[]}}}";
        assertEquals(line, divergesAt(ASKED_AT_THREE + removes));
    }

    @ParameterizedTest
    @CsvSource({"b, 2, 0", "b, 3, 3", "c, 3, 3"})
    void acceptsUnsolicitedReportOfOwnLog(String node, int index, int line) throws IOException {
        String fetches = "{'event':'HandleAppendEntries','node':'" + node
                + "','sent':{'to':'a','success':true,'matchIndex':" + index + "}}\n";
        String hears = "{'event':'Ignore','node':'c','state':{'currentTerm':2,'votedFor':null}}\n";
        assertEquals(line, divergesAt(hears + fetches));
    }

    @Test
    void acceptsNewerTermButNoOlderOne() throws IOException {
        assertEquals(0, divergesAt("{'event':'Ignore','node':'b','state':{'currentTerm':7,'votedFor':null}}"));
        assertEquals(2, divergesAt("{'event':'Ignore','node':'b','state':{'currentTerm':1}}"));
        assertEquals(2, divergesAt("{'event':'Ignore','node':'b','state':{'votedFor':null}}"));
    }

    /** A leader may report a lower matchIndex, but an old response does not lower it. */
    @Test
    void acceptsLowerMatchIndex() throws IOException {
        assertEquals(0, divergesAt("{'event':'Ignore','node':'a','state':{'matchIndex':{'b':1}}}"));
        assertEquals(2, divergesAt("{'event':'Ignore','node':'a','state':{'matchIndex':{'c':2}}}"));
    }

    /** A candidate may remain one after a crash, but not if it has followed a leader since. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void candidateMayResumeAfterCrash(boolean followed) throws IOException {
        String stands =
                "{'event':'StartElection','node':'c','state':{'currentTerm':2,'votedFor':'c','role':'Candidate'}}\n";
        String follows = ASKED_AT_THREE
                + "{'event':'HandleAppendEntries','node':'c','msg':{'from':'a'},'sent':{'success':false,'matchIndex':0},'state':{'role':'Follower'}}\n";
        String restarts = "{'event':'Restart','node':'c','state':{'role':'Candidate'}}";
        assertEquals(followed ? 5 : 0, divergesAt(stands + (followed ? follows : "") + restarts));
    }

    /** Removed entries remain on disk until the next flush, which needs no event. */
    @Test
    void crashMayRestoreRemovedEntries() throws IOException {
        String takes = ASKED_AT_THREE
                + "{'event':'HandleAppendEntries','node':'c','msg':{'from':'a'},'sent':{'success':false,'matchIndex':0},'state':{'currentTerm':2,'votedFor':null,'log':{'from':2,'entries':[{'term':2,'value':'y'}]}}}\n";
        String back = "{'event':'Restart','node':'c','state':{'commitIndex':0,'log':{'from':2,'entries':"
                + "[{'term':1,'value':'z'},{'term':1,'value':'w'}]}}}";
        assertEquals(0, divergesAt(takes + back));
        assertEquals(4, divergesAt(takes + back.replace("'w'", "'v'")));
    }
}
