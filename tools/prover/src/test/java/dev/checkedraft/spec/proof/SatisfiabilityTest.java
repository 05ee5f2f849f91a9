package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.proof.Satisfiability.Contradictory;
import dev.checkedraft.spec.proof.Satisfiability.Result;
import dev.checkedraft.spec.proof.Satisfiability.Satisfiable;
import dev.checkedraft.spec.proof.Satisfiability.Unknown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The check that some constants satisfy all ASSUMEs of a variant. */
class SatisfiabilityTest {
    @TempDir
    Path folder;

    private Result with(String module, String declarations) throws IOException {
        Path file = SpecCopy.of(SpecCopy.ORIGINAL, folder).root().resolve(module + ".tla");
        Files.writeString(
                file,
                Files.readString(file)
                        .replaceFirst("(?m)^(?=VARIABLES)", Matcher.quoteReplacement(declarations + "\n")));
        return Satisfiability.of(folder);
    }

    @Test
    void theShippedAssumptionsNeedNoSearch() throws IOException {
        assertEquals(new Satisfiable(Map.of()), Satisfiability.of(SpecCopy.ORIGINAL.root()));
    }

    @Test
    @Tag("prover") // loads the proof
    void aProofIsCheckedWithAssumptionsThatItDoesNotUse() throws IOException {
        assertEquals(
                new Satisfiable(Map.of()), Satisfiability.of(Proof.read(SpecCopy.ORIGINAL.root(), "RaftInduction")));
        Result ofFolder = with("RaftProperties", "ASSUME 1 > 2");
        assertInstanceOf(Contradictory.class, ofFolder);
        assertEquals(ofFolder, Satisfiability.of(Proof.read(folder, "RaftInduction")));
    }

    @Test
    void aContradictionNamesOnlyItsConjuncts() throws IOException {
        Result result = with("Raft", """
                CONSTANTS A, B, Name
                ASSUME A \\in 1..Cardinality(Server) /\\ B \\in Nat /\\ Name \\in STRING
                ASSUME Large == B > 1 /\\ A > Cardinality(Server)""");
        assertEquals(
                "no constants satisfy ASSUME A \\in 1..Cardinality(Server) and ASSUME A > Cardinality(Server),"
                        + " so every theorem would be vacuous",
                assertInstanceOf(Contradictory.class, result).message().replaceAll(" \\(Raft.tla:\\d+\\)", ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ASSUME FALSE",
                "ASSUME Cardinality(Server) < 1",
                "CONSTANT W ASSUME W \\in [Server -> Nat] /\\ \\A i \\in Server : W[i] < 0"
            })
    void theAssumptionsOfThePropertiesCountToo(String declarations) throws IOException {
        assertInstanceOf(Contradictory.class, with("RaftProperties", declarations));
    }

    @Test
    @Tag("prover") // loads TLC
    void anExampleSatisfiesAllAssumptions() throws IOException {
        Result result = with("Raft", """
                CONSTANTS A, Quorums
                ASSUME A \\in 1..Cardinality(Server) /\\ A + 1 > Cardinality(Server)
                ASSUME Quorums \\subseteq SUBSET Server /\\ Quorums # {} /\\ \\A p, q \\in Quorums : p \\cap q # {}""");
        Map<String, String> example =
                assertInstanceOf(Satisfiable.class, result).example();
        assertEquals("{s1, s2, s3}", example.get("Server"));
        assertEquals("3", example.get("A"));
    }

    @ParameterizedTest
    @Tag("prover") // loads TLC
    @ValueSource(
            strings = {"ASSUME Cardinality(Server) > 20", "CONSTANT A ASSUME A \\in 1..3 /\\ Cardinality(1..A) > 3"})
    void withoutValuesOrAContradictionItIsUnknown(String declarations) throws IOException {
        String message =
                assertInstanceOf(Unknown.class, with("Raft", declarations)).message();
        assertTrue(message.contains("Raft.tla:") && message.lines().count() == 1, message);
    }
}
