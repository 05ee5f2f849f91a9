package dev.checkedraft.spec.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.InductionFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("prover") // each test searches for proofs
class FormulaProofTest {
    private static final SpecFiles SPEC = SpecFiles.in(Path.of(""));

    private static FormulaProof prove(String text) throws IOException, InterruptedException {
        Formulas formulas = Formulas.parse(SPEC, text, "mine.tla", false);
        return FormulaProof.withoutSimpleFacts(formulas, formulas.names());
    }

    @Test
    void formulasRelyOnEachOtherInAnyOrder() throws IOException, InterruptedException {
        FormulaProof proof = prove("""
                Own == \\A i \\in Server : matchIndex[i][i] = 0
                Others == \\A m \\in messages : m.from # m.to
                """);
        assertTrue(proof.isProved("Own") && proof.isProved("Others"));
        assertTrue(proof.uses("Own").contains("Others"), () -> proof.uses("Own").toString());
    }

    @Test
    void committedEntriesAreOnAMajority() throws IOException, InterruptedException {
        Formulas formulas = Formulas.parse(SPEC, """
                Same == \\A i \\in Server : \\A k \\in 1..commitIndex[i] :
                            IsMajority({j \\in Server : k <= Len(log[j]) /\\ log[j][k] = log[i][k]})
                Long == \\A i \\in Server : commitIndex[i] > 0 => IsMajority({j \\in Server : Len(log[j]) >= commitIndex[i]})
                Known == \\A i \\in Server : commitIndex[i] > 0 => IsMajority({j \\in Server : commitIndex[j] >= commitIndex[i]})
                """, "mine.tla", false);
        FormulaProof proof = FormulaProof.of(formulas, formulas.names());
        assertEquals(
                List.of("Same", "Long"),
                formulas.names().stream().filter(proof::isProved).toList());
        assertTrue(
                proof.uses("Same").contains("CommittedOnMajority"),
                () -> proof.uses("Same").toString());
    }

    /** Each of these follows from the one before it, or from all together, but none holds. */
    @Test
    void nothingIsProvedFromAFormulaWithoutProof() throws IOException, InterruptedException {
        FormulaProof proof = prove("""
                Silent == messages = {}
                Unanswered == \\A m \\in messages : m.type = "RequestVote"
                Never == FALSE
                Nobody == \\A i \\in Server : role[i] = Follower
                Sure == \\A i \\in Server : commitIndex[i] <= Len(log[i])
                """);
        for (String name : List.of("Silent", "Unanswered", "Never", "Nobody")) {
            assertFalse(proof.isProved(name), name);
        }
        assertTrue(proof.isProved("Sure"));
    }

    /** To the solver, an entry beyond the end of a log is some entry; in TLA+ it may be anything. */
    @Test
    void formulaWithoutValueIsNotProved() throws IOException, InterruptedException {
        FormulaProof proof = prove("\\A i \\in Server : log[i][1].term >= log[i][1].term + 0");
        assertFalse(proof.isProved("Formula"));
        assertEquals("DEFINED", proof.failed("Formula").claim());
    }

    @Test
    void unsupportedFormulaHasItsLineAndLeavesTheOthers() throws IOException, InterruptedException {
        FormulaProof proof = prove("Fine == TypeOK\nCounted == Cardinality(messages) >= 0");
        assertTrue(proof.isProved("Fine"));
        assertNull(proof.unsupported("Fine"));
        assertTrue(String.valueOf(proof.unsupported("Counted")).endsWith("mine.tla:2"), proof.unsupported("Counted"));
    }

    @Test
    void counterexampleShowsWhatTheInductionLacks() throws IOException, InterruptedException {
        InductionFailure failure = prove("\\A i \\in Server : matchIndex[i][i] = 0")
                .counterexample("Formula")
                .counterexample();
        assertNotNull(failure);
        String step = String.valueOf(failure.step());
        assertTrue(step.matches("HandleAppendEntriesResponse.*from \\|-> (s\\d), to \\|-> \\1.*"), step);
        assertEquals("matchIndex[i][i] = 0", failure.failure().text());
    }

    @Test
    void allSimpleFactsAreProved() throws IOException, InterruptedException {
        for (boolean isOfMembers : List.of(false, true)) {
            String text = Files.readString(SPEC.find("RaftFacts.tla"));
            Formulas formulas = Formulas.parse(SPEC, text, "RaftFacts.tla", isOfMembers);
            FormulaProof proof = FormulaProof.withoutSimpleFacts(formulas, formulas.names());
            formulas.names().forEach(name -> assertTrue(proof.isProved(name), name));
        }
    }
}
