package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The columns of a proof's table. */
class ProofTableTest extends SmallTheorem {
    @ParameterizedTest
    @CsvSource({"Next, Step", "Spec, other steps"})
    void stepsAreNotShownAsOneState(String actions, String column) throws Exception {
        module("CountInduction", "EXTENDS Count\nTypeOK == x \\in Nat /\\ y \\in Nat");
        edit(PLAN, "\"actions\": \"Next\"", "\"actions\": \"" + actions + "\"");
        edit(PLAN, "\"Proof", "\"");
        List<Obligation> obligations = Proof.read(folder, "CountInduction").obligations();
        assertEquals(
                List.of("Init", column),
                ProofTable.of(Proving.prove(obligations)).columns());
    }
}
