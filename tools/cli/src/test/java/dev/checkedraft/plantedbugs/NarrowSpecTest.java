package dev.checkedraft.plantedbugs;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.checkedraft.replay.AlteredSpec;
import dev.checkedraft.replay.Verdict;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that a spec which allows too little is noticed. Such a spec breaks no property, and no model reports it, but
 * runs of the core diverge from it.
 */
class NarrowSpecTest {
    private static final int RUNS = 20;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "a vote is given once | voted \\in {Nil, m.from} | voted = Nil",
                "a candidate follows no leader | => role[i] # Leader | => role[i] = Follower",
                "a heartbeat commits nothing | Max(@, Min( | IF m.entries = << >> THEN @ ELSE Max(@, Min(",
                "one proposal at a time | /\\ log'         = [log | /\\ commitIndex[i] = Len(log[i]) /\\ log' = [log",
                "no refusal counts | [] counts /\\ IsMajority(refused) -> | [] FALSE ->",
                "no commit index is sent | leaderCommit <= commitIndex[i] | leaderCommit = 0",
            })
    void coreDivergesFromNarrowSpec(String what, String find, String replace) throws Exception {
        String raft = AlteredSpec.original();
        String narrow = raft.replace(find, replace);
        assertNotEquals(raft, narrow);
        AlteredSpec spec = new AlteredSpec(narrow);
        Verdict verdict = null;
        for (int run = 1; run <= RUNS && !(verdict instanceof Verdict.Diverged); run++) {
            verdict = UnsafeSpecTest.validate(Detectors.trace(run), spec);
        }
        assertInstanceOf(Verdict.Diverged.class, verdict, what);
    }
}
