package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code raft prove --spec} on variants that the written proof does not cover. */
@Tag("prover") // each test searches for a proof
class VariantRepairTest {
    private static final String REPAIRED = "The proof was repaired";

    private Path spec;

    @BeforeEach
    void copySpec() throws IOException {
        spec = SpecFiles.extract().root();
    }

    private void edit(String text, String replacement) throws IOException {
        EditedSpecs.edit(spec.resolve("Raft.tla"), text, replacement);
    }

    private void writeLemmas(String definitions) throws IOException {
        SpecFiles.writeModule(spec, "Lemmas", "EXTENDS RaftInduction\n" + definitions + "\n");
    }

    /** A leader tells a follower to commit up to this index, without naming an entry. */
    private void addHeartbeat(String commit) throws IOException {
        edit("Receive(m) ==", """
                SendHeartbeat(i, j) ==
                    /\\ role[i] = Leader /\\ j # i
                    /\\ UNCHANGED serverVars
                    /\\ Send({[type |-> "Heartbeat", term |-> currentTerm[i], from |-> i, to |-> j, commit |-> %s]})

                HandleHeartbeat(i, m) ==
                    /\\ m.term = currentTerm[i] /\\ role[i] = Follower
                    /\\ commitIndex' = [commitIndex EXCEPT ![i] = Max(@, Min(m.commit, Len(log[i])))]
                    /\\ UNCHANGED <<durableVars, role, candidateVars, leaderVars>>
                    /\\ Send({})

                Receive(m) ==""".formatted(commit));
        String last = "HandleAppendEntriesResponse(m.to, m)\n";
        edit(last, last + "      [] m.type = \"Heartbeat\" -> HandleHeartbeat(m.to, m)\n");
        edit("\nNext ==\n", "\nNext ==\n    \\/ \\E i, j \\in Server : SendHeartbeat(i, j)\n");
        edit(
                "WellTypedMessages ==",
                "WellTypedMessages == [type : {\"Heartbeat\"}, term : Nat, from : Server, to : Server, commit : Nat] \\cup");
    }

    /** A server has a number that starts at 0 and changes in this way. If it is {@code bad}, the server commits its whole log. */
    private void addNumber(String next, int bad) throws IOException {
        edit("VARIABLE messages", "VARIABLES messages, number");
        edit("<<matchIndex>>", "<<matchIndex, number>>");
        edit("![i] = NoMatch]", "![i] = NoMatch] /\\ UNCHANGED number");
        edit("![i] = match]", "![i] = match] /\\ UNCHANGED number");
        edit("TypeOK ==\n", "TypeOK ==\n    /\\ number \\in [Server -> Nat]\n");
        edit("Init ==\n", "Init ==\n    /\\ number = [i \\in Server |-> 0]\n");
        edit("\nNext ==\n", """

                Tick(i) ==
                    /\\ number' = [number EXCEPT ![i] = %s]
                    /\\ commitIndex' = [commitIndex EXCEPT ![i] = IF number[i] = %d THEN Len(log[i]) ELSE @]
                    /\\ UNCHANGED <<durableVars, role, candidateVars, matchIndex>>
                    /\\ Send({})

                Next ==
                    \\/ \\E i \\in Server : Tick(i)
                """.formatted(next, bad));
    }

    private static String run(int exit, String expected, String... arguments) {
        CommandRun run = raft(arguments);
        String report = run.out() + run.err();
        assertEquals(exit, run.exit(), report);
        assertTrue(report.contains(expected), report);
        return report;
    }

    private String prove(int exit, String expected, String... options) {
        return run(
                exit,
                expected,
                Stream.concat(Stream.of("prove", "--spec=" + spec), Stream.of(options))
                        .toArray(String[]::new));
    }

    @Test
    void aNewMessageGetsItsLemmaAndTheKeptProofNeedsNoSearch(@TempDir Path folder) throws IOException {
        addHeartbeat("Min(matchIndex[i][j], commitIndex[i])");
        Path kept = folder.resolve("kept");
        String report = prove(0, REPAIRED, "--keep=" + kept);
        assertTrue(report.matches("(?s).*added: [^\n]*\"Heartbeat\".*for fixed voters only.*"), report);
        Path shipped = SpecFiles.extract().root();
        for (String file : new String[] {"RaftInduction.tla", "proof/RaftInduction.json"}) {
            assertEquals(-1, Files.mismatch(shipped.resolve(file), spec.resolve(file)), file);
        }
        prove(2, "is never overwritten", "--keep=" + kept);
        spec = kept;
        assertFalse(prove(0, "for fixed voters only").contains(REPAIRED));
    }

    @Test
    void anUnsafeVariantIsRefutedBeforeAnyRepair() throws IOException {
        addHeartbeat("commitIndex[i]");
        assertFalse(prove(1, "StateMachineSafety is violated").contains("repairing"));
    }

    @Test
    void aFormulaIsProvedFromTheRepairedProof() throws IOException {
        addHeartbeat("Min(matchIndex[i][j], commitIndex[i])");
        run(0, "proved for any number", "invariant", "--spec=" + spec, "\\A m \\in messages : m.from # m.to");
    }

    @Test
    void theReportListsExactlyTheAssumptionsThatTheRepairNeeds() throws IOException {
        edit("ASSUME NilIsNoServer", """
                CONSTANT Quorum
                ASSUME Quorum \\in 1..Cardinality(Server)
                ASSUME Meets == 2 * Quorum > Cardinality(Server)
                ASSUME Needless == Quorum < 9
                ASSUME NilIsNoServer""");
        edit("2 * Cardinality(servers) > Cardinality(Server)", "Cardinality(servers) >= Quorum");
        prove(0, "assumptions: ServersAreFinite, Quorum \\in 1..Cardinality(Server), Meets, NilIsNoServer\n");
    }

    @Test
    void aLemmaOfTheUserIsProvedAndAFalseOneIsNotUsed() throws IOException {
        addNumber("IF @ = 0 THEN 2 ELSE @ - 2", 1);
        writeLemmas("""
                Even == \\A i \\in Server : number[i] \\in {0, 2}
                Zero == \\A i \\in Server : number[i] = 0""");
        String report = prove(0, "added: Even == ");
        assertTrue(report.contains("not used: Zero"), report);
    }

    /** No walk counts that far, so only the prover can reject the lemma. */
    @Test
    void aFalseLemmaThatNoWalkRefutesProvesNothing() throws IOException {
        addNumber("@ + 1", 1_000_000);
        writeLemmas("Small == \\A i \\in Server : number[i] < 1000000");
        assertFalse(prove(1, "Safety is undecided").contains(REPAIRED));
    }

    @Test
    void aTheoremAmongTheLemmasIsRejected() throws IOException {
        addNumber("IF @ = 0 THEN 2 ELSE @ - 2", 1);
        writeLemmas("Zero == \\A i \\in Server : number[i] = 0\nTHEOREM ProofSpec => []Zero");
        prove(2, "Lemmas.tla:4");
    }

    /** With fewer acknowledgements than a majority, CommitCert holds only if Chosen is redefined. */
    @Test
    void theDefinitionsOfATheoremAreNotAdapted() throws IOException {
        edit("ASSUME NilIsNoServer", """
                CONSTANT Acks
                ASSUME Acks \\in 1..Cardinality(Server)
                ASSUME NilIsNoServer""");
        edit("IsMajority(servers) ==", """
                IsAckQuorum(servers) == Cardinality(servers) >= Acks
                IsMajority(servers) == servers = Server
                IsHalf(servers) ==""");
        edit("IsMajority(Holders(index))", "IsAckQuorum(Holders(index))");
        EditedSpecs.edit(spec.resolve("RaftProperties.tla"), "IsMajority(", "IsAckQuorum(");
        addTheorem("RaftInduction", "THEOREM ProofSpec => []CommitCert");
        assertFalse(prove(1, "CommitCert").contains("adapted: "));
    }

    @Test
    void aClaimIsProvedEvenIfItHasTheNameOfTheRefinement() throws IOException {
        spec = EditedSpecs.withStepDown();
        addTheorem(
                "RaftInduction",
                "RefinesAnyRaft == \\A i \\in Server : currentTerm[i] < 5\nTHEOREM ProofSpec => []RefinesAnyRaft");
        Path plan = spec.resolve("proof/RaftInduction.json");
        Files.writeString(
                plan,
                Files.readString(plan)
                        .replaceFirst(
                                "(?s)\"refinements\".*?(\"claims\": \\[)",
                                "$1{\"name\": \"RefinesAnyRaft\", \"sort\": \"invariant\"},"));
        prove(1, "RefinesAnyRaft");
    }

    @ParameterizedTest
    @CsvSource({"RaftRefinement, 2", "RaftMembershipProperties, 2"})
    void anEditOfAModuleThatNeedsTheRefinementIsNotSkipped(String module, int exit) throws IOException {
        spec = EditedSpecs.withStepDown();
        addTheorem(module, "Never == \\A i \\in Server : currentTerm[i] < 0\nTHEOREM Spec => []Never");
        prove(exit, "refinement");
    }

    private void addTheorem(String module, String text) throws IOException {
        Path file = spec.resolve(module + ".tla");
        Files.writeString(
                file, Files.readString(file).replaceFirst("(?m)^====", Matcher.quoteReplacement(text + "\n====")));
    }
}
