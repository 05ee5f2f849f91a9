package dev.checkedraft.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionRunTest {
    /** Each formula says that a deep case never occurs. */
    private static final String DEEP_CASES = """
            NoLaggardIsOverwritten == \\A i, j \\in Server :
                Len(log[i]) > 0 /\\ log'[i][1] # log[i][1] /\\ role[j] = Leader /\\ log[j][1] = log[i][1]
                    => currentTerm'[i] >= currentTerm[j]
            NoVoterChangesItsAnswer == \\A i \\in Server : votesGranted[i] \\cap votesRefused[i] = {}
            NoSplitVote == \\A i, j \\in Server :
                Cardinality(votesGranted[i]) > 1 /\\ Cardinality(votesGranted[j]) > 1 /\\ currentTerm[i] = currentTerm[j] => i = j
            """;

    @Test
    void runsReachLateMessagesLaggingServersAndUndecidedElections() throws IOException {
        Formulas formulas = Formulas.parse(SpecFiles.extract(), DEEP_CASES, "formulas", false);
        RunSearch search = new RunSearch(formulas);
        List<String> unreached = new ArrayList<>(formulas.names());
        for (int seed = 1; seed <= 2000 && !unreached.isEmpty(); seed++) {
            search.electionRun(seed, 5, unreached, null).failing().values().stream()
                    .filter(run -> run.failure().isFalse())
                    .forEach(run -> unreached.remove(run.formula()));
        }
        assertEquals(List.of(), unreached);
    }
}
