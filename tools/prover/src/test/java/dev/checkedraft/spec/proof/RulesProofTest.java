package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Mutants;
import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules about messages are proved safe, and kept by AnyRaft. Weaker rules lose the first proof, stricter ones the second. */
class RulesProofTest {
    private static final String SAFE = "RaftMessagesInduction";
    private static final String KEPT = "AnyRaftMessagesInduction";

    private static final SpecFiles SPEC = SpecCopy.ORIGINAL;

    @TempDir
    private Path directory;

    @Test
    void theRulesAreSafe() throws Exception {
        Proving.check(Proving.all(SAFE));
    }

    @Test
    @Tag("proof") // raft verify proves the same, but does not fail for an obligation near its limit
    void anyRaftKeepsTheRules() throws Exception {
        Proving.check(Proving.all(KEPT));
    }

    @ParameterizedTest
    @CsvSource({
        "two-votes, OneVote",
        "one-vote-elects, LeaderVotes",
        "two-logs, OneRequest",
        "vote-unchecked, UpToDate",
        "acknowledgement-unchecked, UpToDate",
        "own-leader-excuses, NoneIsFirst",
        "any-term-counts, NoneIsFirst",
        "leader-drops-held-entry, LeadersKeep",
        "applies-beyond-chosen, StateMachineSafety"
    })
    @Tag("prover") // a spec read anew for each
    void aWeakerRuleIsNotProvedSafe(String mutant, String claim) throws Exception {
        List<Obligation> obligations =
                Proof.read(mutated("messages-" + mutant), SAFE).obligations(claim::equals);
        assertEquals(Set.of(claim), Proving.lost(Proving.prove(obligations)));
    }

    /** The first four mutants make a rule stricter. The others let AnyRaft break a rule. */
    @ParameterizedTest
    @CsvSource({
        "messages-late-votes-count, UpToDateAsObserved, ''",
        "messages-no-leader-excuses, KeepsUpToDate, ''",
        "messages-own-vote-ignored, InVoters, ''",
        "messages-leader-acknowledges-nothing, InAcks, ''",
        "any-vote-for-less, SentUpToDate, HandleRequestVote",
        "any-extra-unchecked, GivesUpLacking, RemoveExtra",
        "any-restart-loses-flushed, ReplacingIsObserved, Restart"
    })
    @Tag("prover") // a spec read anew for each
    void aBrokenRuleIsNotProvedKept(String mutant, String claim, String action) throws Exception {
        assertTrue(Proving.leavesOpen(mutated(mutant), KEPT, claim, action));
    }

    private Path mutated(String id) throws Exception {
        return Mutants.ofAllManifests(SPEC).find(id).apply(SPEC, directory).root();
    }
}
