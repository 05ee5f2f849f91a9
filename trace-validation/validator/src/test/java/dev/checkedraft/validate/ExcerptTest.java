package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.explain.Explanation;
import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks excerpts of correct runs, as logs from production are: they begin at any event, and their indexes are high. */
class ExcerptTest {
    private static final int RUNS = Integer.getInteger("raft.excerpts", 60);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acceptsExcerptsAndChecksTheirSafety(boolean merged) {
        Evidence all = Evidence.NONE;
        Map<String, Integer> refused = new LinkedHashMap<>();
        for (int seed = 1; seed <= RUNS; seed++) {
            Excerpt excerpt = new Excerpt(seed);
            Verdict verdict = merged ? excerpt.mergedVerdict() : excerpt.verdict();
            if (!(verdict instanceof Verdict.Accepted)) {
                String why = verdict instanceof Verdict.Diverged diverged
                        ? Explanation.of(diverged.divergence()).headline()
                        : verdict instanceof Verdict.Unsafe unsafe ? unsafe.headline() : verdict.toString();
                refused.merge("seed " + seed + ": " + excerpt + ": " + why, 1, Integer::sum);
            }
            all = all.plus(verdict.evidence());
        }
        assertEquals(Map.of(), refused, () -> String.join("\n", refused.keySet()));
        // Without sends, several messages may explain an event, and safety cannot be checked from there on.
        assertTrue(all.safe() > 0.9 * all.events(), "safety checked after " + all.safe() + " of " + all.events());
        System.out.println("safety checked after " + all.safe() + " of " + all.events() + " events");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acceptsNoReplacedCommittedEntry(boolean merged) {
        assertNoneAccepted(Excerpt::withReplacedCommit, merged);
    }

    @Test
    void acceptsNoStaleRead() {
        assertNoneAccepted(Excerpt::withStaleRead, false);
    }

    private static void assertNoneAccepted(IntFunction<@Nullable Excerpt> runs, boolean merged) {
        List<String> accepted = new ArrayList<>();
        Map<String, Integer> verdicts = new TreeMap<>();
        for (int seed = 1; seed <= RUNS; seed++) {
            Excerpt excerpt = runs.apply(seed);
            if (excerpt != null) {
                Verdict verdict = merged ? excerpt.mergedVerdict() : excerpt.verdict();
                verdicts.merge(verdict.getClass().getSimpleName(), 1, Integer::sum);
                if (verdict instanceof Verdict.Accepted) {
                    accepted.add("seed " + seed + ": " + excerpt);
                }
            }
        }
        assertEquals(List.of(), accepted, () -> String.join("\n", accepted));
        assertFalse(verdicts.isEmpty());
        System.out.println("with the fault: " + verdicts);
    }

    /** Server a has committed EXTRA entries that b and c lack, and b leads the next term. */
    private static final String LOST = """
        {'event':'StartElection','node':'b','state':{'currentTerm':9,'votedFor':'b','role':'Candidate','commitIndex':N,'log':{'length':N,'lastTerm':LAST}}}
        {'event':'HandleRequestVote','node':'c','msg':{'from':'b','term':9},'sent':{'voteGranted':true},'state':{'currentTerm':9,'votedFor':'b','role':'Follower','commitIndex':N,'log':{'length':N,'lastTerm':LAST}}}
        {'event':'HandleRequestVoteResponse','node':'b','msg':{'from':'c','term':9,'voteGranted':true},'state':{'currentTerm':9,'votedFor':'b','role':'Leader','commitIndex':N,'log':{'length':N+1,'lastTerm':9}}}
        {'event':'SendAppendEntries','node':'b','msg':{'to':'c','prevLogIndex':N,'prevLogTerm':LAST,'entries':{'length':1,'lastTerm':9},'leaderCommit':N}}
        {'event':'HandleAppendEntries','node':'c','msg':{'from':'b','prevLogIndex':N,'entries':{'length':1,'lastTerm':9}},'sent':{'success':true,'matchIndex':N+1},'state':{'currentTerm':9,'votedFor':'b','role':'Follower','commitIndex':N,'log':{'length':N+1,'lastTerm':9}}}
        {'event':'HandleAppendEntriesResponse','node':'b','msg':{'from':'c','success':true,'matchIndex':N+1},'state':{'currentTerm':9,'votedFor':'b','role':'Leader','commitIndex':N+1,'log':{'length':N+1,'lastTerm':9}}}
        {'event':'LeaseRead','node':'a','value':'r1'}
        """;

    private static Verdict lost(long length, long extra, int lastTerm, String fields) throws IOException {
        String header = "{'format':'checked-raft-trace','version':2,'servers':['a','b','c']," + fields + "'initial':{"
                + "'a':{'currentTerm':8,'votedFor':'a','role':'Leader','commitIndex':" + (length + extra)
                + ",'log':{'length':" + (length + extra) + ",'lastTerm':8}},"
                + "'b':{'currentTerm':8,'commitIndex':N,'log':{'length':N,'lastTerm':LAST}},"
                + "'c':{'currentTerm':8,'commitIndex':N,'log':{'length':N,'lastTerm':LAST}}}}";
        return AnyRaftTest.validate(filled(header, length, lastTerm), filled(LOST, length, lastTerm), false);
    }

    private static String filled(String text, long length, int lastTerm) {
        return text.replace("N+1", Long.toString(length + 1))
                .replace(":N", ":" + length)
                .replace("LAST", Integer.toString(lastTerm));
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 300, 6_000, 1_000_000, 137_000_000, 1_000_000_000})
    void findsLostCommitsAndStaleReadsInLogsOfAnyLength(long length) throws IOException {
        for (String fields : List.of(
                "",
                "'observes':['currentTerm','role'],",
                "'observes':['currentTerm','votedFor','role','commitIndex','log'],",
                "'late':['commitIndex'],",
                "'omits':['SendAppendEntries'],")) {
            for (int lastTerm = 7; lastTerm <= 8; lastTerm++) {
                for (int extra : new int[] {1, 2, 40}) {
                    Verdict.Unsafe unsafe =
                            assertInstanceOf(Verdict.Unsafe.class, lost(length, extra, lastTerm, fields), fields);
                    assertEquals("LeaderCompleteness", unsafe.property(), unsafe.what());
                }
                if (lastTerm == 8) {
                    // Without a lost entry, only the read is wrong.
                    Verdict.Unsafe unsafe =
                            assertInstanceOf(Verdict.Unsafe.class, lost(length, 0, lastTerm, fields), fields);
                    assertEquals("LeasesAreCurrent", unsafe.property(), unsafe.what());
                }
            }
        }
    }

    /** Server a led term 1 and sent two entries, of which it has since lost the second. */
    @Test
    void acceptsEarlierMessageWithEntriesThatItsSenderNoLongerHas() throws IOException {
        String header = "{'format':'checked-raft-trace','version':2,'servers':['a','b','c'],'initial':{"
                + "'a':{'currentTerm':2,'log':{'length':1,'lastTerm':1}},'b':{'currentTerm':1}}}";
        String events = """
            {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':1,'prevLogIndex':0,'entries':{'length':2}},'sent':{'success':true,'matchIndex':2},'state':{'log':{'length':2,'lastTerm':1}}}
            """;
        assertInstanceOf(Verdict.Accepted.class, AnyRaftTest.validate(header, events, false));
    }

    /** A new server gets a snapshot of a log that would not fit into memory. */
    @Test
    void acceptsSnapshotOfVeryLongLog() throws IOException {
        String header = "{'format':'checked-raft-trace','version':2,'servers':['a','b','c'],'initial':{"
                + "'a':{'currentTerm':8,'votedFor':'a','role':'Leader','commitIndex':N,'log':{'length':N,'lastTerm':8}},"
                + "'b':{'currentTerm':8,'commitIndex':N,'log':{'length':N,'lastTerm':8}},'c':{'currentTerm':8}}}";
        String events = """
            {'event':'SendAppendEntries','node':'a','msg':{'to':'c','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':N,'lastTerm':8},'leaderCommit':N}}
            {'event':'HandleAppendEntries','node':'c','msg':{'from':'a','prevLogIndex':0,'entries':{'length':N,'lastTerm':8}},'sent':{'success':true,'matchIndex':N},'state':{'commitIndex':N,'log':{'length':N,'lastTerm':8}}}
            {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'c','success':true,'matchIndex':N},'state':{'commitIndex':N}}
            """;
        Verdict verdict = AnyRaftTest.validate(filled(header, 900_000_000, 8), filled(events, 900_000_000, 8), false);
        assertEquals(
                3, assertInstanceOf(Verdict.Accepted.class, verdict).evidence().safe());
    }
}
