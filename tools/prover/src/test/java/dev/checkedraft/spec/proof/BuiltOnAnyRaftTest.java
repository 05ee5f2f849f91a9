package dev.checkedraft.spec.proof;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.checkedraft.spec.manifest.Mutant;
import dev.checkedraft.spec.manifest.Mutants;
import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of members and reads are proved on the strength of AnyRaft's proof, and are not where a condition is missing. */
class BuiltOnAnyRaftTest {
    private static final String READS = "ReadsInduction";
    private static final String MEMBERS = "RaftMembershipInduction";

    private static final SpecFiles SPEC = SpecCopy.ORIGINAL;

    /** Mutants that use what the prover does not know, so that it proves nothing of them. TLC finds them. */
    private static final Set<String> REFUSED = Set.of(
            "members-joint-left-early", "members-joint-as-one", "members-old-majority", "members-truncated-stays");

    /** For each other mutant, a claim that it loses and the action in which it does; "" for a claim about one state. */
    private static final Map<String, List<String>> LOST = Map.ofEntries(
            entry("reads-before-own-commit", List.of("ReadsInv", "StartRead")),
            entry("reads-confirmed-by-anyone", List.of("ReadsInv", "ConfirmRead")),
            entry("reads-unconfirmed", List.of("ReadsAreCurrent", "")),
            entry("reads-keep-overtaken-index", List.of("ReadsInv", "KeepRead")),
            entry("reads-follower-does-not-wait", List.of("AnswersAreCurrent", "")),
            entry("reads-follower-gets-earlier-index", List.of("ReadsInv", "StartRead")),
            entry("lease-outlives-transfer", List.of("LeaseInv", "Transfer")),
            entry("lease-outlives-promise", List.of("LeaseInv", "EndPromise")),
            entry("lease-votes-again", List.of("LeaseInv", "StartElection")),
            entry("lease-before-own-commit", List.of("HasEarlier", "")),
            entry("members-change-before-commit", List.of("RefinesAnyRaft", "ChangeVoters")),
            entry("members-second-change", List.of("RefinesAnyRaft", "ChangeVoters")),
            entry("members-no-overlap", List.of("RefinesAnyRaft", "ChangeVoters")),
            entry("members-candidate-counts-itself", List.of("RefinesAnyRaft", "StartElection")),
            entry("members-any-vote-counts", List.of("RefinesAnyRaft", "HandleRequestVoteResponse")),
            entry("members-leader-counts-itself", List.of("RefinesAnyRaft", "Propose")),
            entry("members-stands-behind", List.of("RefinesAnyRaft", "StartElection")),
            entry("members-joint-change-before-commit", List.of("RefinesAnyRaft", "ChangeVoters")));

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {READS, MEMBERS})
    @Tag("proof") // raft verify proves the same, but does not fail for an obligation near its limit
    void allIsProved(String plan) throws Exception {
        Proving.check(Proving.all(plan));
    }

    /** What is said of reads follows from the invariant, for which it needs all that AnyRaft's proof shows. */
    @Test
    @Tag("prover") // raft verify proves the same
    void readsAreCurrent() throws Exception {
        Proving.check(Proof.read(SPEC.root(), READS).obligations(claim -> claim.endsWith("AreCurrent")));
    }

    @Test
    @Tag("prover") // raft verify proves the same
    void aChangeOfMembersIsOneOfAnyRaft() throws Exception {
        Proving.check(Proof.read(SPEC.root(), MEMBERS)
                .obligations("RefinesAnyRaft"::equals, Set.of("Init", "ChangeVoters")::contains));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Tag("prover") // a spec read anew for each
    void aMutantLosesAClaim(String plan, String manifest, String id) throws Exception {
        Path root = Mutants.of(SPEC, manifest).find(id).apply(SPEC, directory).root();
        if (REFUSED.contains(id)) {
            assertThrows(
                    UntranslatableException.class, () -> Proof.read(root, plan).obligations());
            return;
        }
        List<String> lost = LOST.get(id);
        assertNotNull(lost, () -> "add the claim that " + id + " loses to LOST");
        assertTrue(Proving.leavesOpen(root, plan, lost.get(0), lost.get(1)));
    }

    private static List<Arguments> mutants() throws IOException {
        List<Arguments> mutants = new ArrayList<>();
        for (Mutant mutant : Mutants.of(SPEC, "reads.json").all()) {
            mutants.add(arguments(READS, "reads.json", mutant.id()));
        }
        for (Mutant mutant : Mutants.of(SPEC, "members.json").all()) {
            mutants.add(arguments(MEMBERS, "members.json", mutant.id()));
        }
        return mutants;
    }
}
