package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.result.TlaValue;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Theorems about a spec's own constants hold for all values that its ASSUMEs allow, and for no others. */
class ConstantsTest extends SmallTheorem {
    private void declare(String text) throws IOException {
        edit(SPEC, "VARIABLES", text + "\nVARIABLES");
    }

    private void claim(String formula) throws IOException {
        edit(SPEC, "Claim == x = 0", "Claim == x = 0 /\\ (" + formula + ")");
    }

    private void planAssumes(String name) throws IOException {
        edit(PLAN, "\"kinds\"", "\"assumptions\": [\"" + name.replace("\\", "\\\\") + "\"], \"kinds\"");
    }

    private List<String> statement() throws IOException {
        return Proof.read(folder, "CountInduction").statement();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            C; C \\in 1..3; C > 0; C > 1
            C; Named == C \\in Nat /\\ C > 5; C >= 0; C > 5
            C; C = 3; C > 2; C > 3
            C; C \\in BOOLEAN; C \\/ ~C; C
            C; C \\in {"a", "b"}; C # "c"; C = "a"
            C; C \\in Server; {C} \\subseteq Server; {C} = Server
            C; C \\subseteq Server; Cardinality(C) <= Cardinality(Server); C # {}
            C; C \\in SUBSET Server; C \\subseteq Server; C = Server
            C; C \\subseteq 1..3; 0 \\notin C; 1 \\in C
            C; C \\in [Server -> 1..2]; \\A i \\in DOMAIN C : C[i] > 0; \\A i, j \\in Server : C[i] = C[j]
            C; C \\in [1..2 -> Nat]; 3 \\notin DOMAIN C /\\ C[1] >= 0; C[3] = C[3]
            C; C \\in [Server -> SUBSET Server]; \\A i \\in Server : C[i] \\subseteq Server; \\A i \\in Server : i \\in C[i]
            C; C \\subseteq SUBSET Server; \\A q \\in C : q \\subseteq Server; \\A p, q \\in C : p \\cap q # {}
            C, D; C \\in 1..D /\\ D \\in 1..3; C <= 3; C = D
            x2, card; x2 \\in Nat /\\ card \\in Nat; card >= 0; card = x2
            Majority; Majority \\subseteq Server; Majority \\subseteq Server; Majority = Server
            Majority; Majority \\in 0..9; Majority < 10; 2 * Majority > Cardinality(Server)
            Initial; Initial \\in Nat; Initial >= 0; Initial = 0
            Configurations; Configurations \\subseteq Nat; \\A c \\in Configurations : c >= 0; Configurations = {}
            CommitQuorum; CommitQuorum \\in [1..2 -> Nat]; 3 \\notin DOMAIN CommitQuorum; 3 \\in DOMAIN CommitQuorum
            """)
    void theTypingConjunctIsTheOnlyHypothesis(String names, String assumption, String truth, String falsehood)
            throws Exception {
        declare("CONSTANTS " + names + "\nASSUME " + assumption);
        claim(truth);
        assertEquals("proved", outcome("Count"));
        assertTrue(statement().contains("assumed types: OnAppend \\in BOOLEAN"), statement()::toString);
        edit(SPEC, "(" + truth + ")\n", "(" + falsehood + ")\n");
        assertRejected("Count", "open: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"C", "Initial", "ElectionQuorum"})
    void onlyAUsedConstantNeedsAType(String name) throws Exception {
        declare("CONSTANT " + name + "\nASSUME " + name + " \\in STRING");
        assertEquals("proved", outcome("Count"));
        claim(name + " = " + name);
        assertRejected("Count", "add ASSUME " + name + " \\in S to Count.tla");
    }

    @ParameterizedTest
    @ValueSource(strings = {"C \\in Nat \\/ OnAppend", "OnAppend => C \\in Nat", "C \\notin Nat", "C >= 0"})
    void otherFormulasGiveNoType(String assumption) throws Exception {
        declare("CONSTANT C\nASSUME " + assumption);
        claim("C + 0 = C");
        assertRejected("Count", "the constant C without a known type");
    }

    /** A type that left out one of the set's elements would make each claim provable. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            C \\in [Server -> Nat] \\cup {<< >>}; DOMAIN C = Server
            C \\in IF OnAppend THEN [Server -> Nat] ELSE {<< >>}; OnAppend
            C \\in [Server -> Nat] \\cup {[i \\in {j \\in Server : OnAppend} |-> 0]}; DOMAIN C = Server
            C \\in [Server -> [Server -> Nat] \\cup {<< >>}]; \\A i \\in Server : DOMAIN C[i] = Server
            C \\in [Server -> Server] \\cup {[i \\in Server |-> 0]}; \\A i \\in Server : C[i] \\in Server
            C \\in [Server -> Nat] \\cup [{} -> Nat]; DOMAIN C = Server
            C \\in [IF OnAppend THEN Server ELSE {} -> Nat]; OnAppend
            C \\in [{j \\in Server : OnAppend} -> Nat]; OnAppend
            C \\in [Server \\ {j \\in Server : OnAppend} -> Nat]; DOMAIN C = Server
            C \\in [Server \\cap {j \\in Server : OnAppend} -> Nat]; DOMAIN C = Server
            C \\in Nat \\cup {<< >>}; C \\in Nat
            C \\in Nat \\cup Seq({}); C \\in Nat
            C \\in Nat \\cup [{} -> {}]; C \\in Nat
            C \\in Nat \\cup {{}}; C \\in Nat
            C \\subseteq Server \\cup {<< >>}; C \\subseteq Server
            """)
    void aTypeExcludesNoValueThatTheAssumptionAllows(String assumption, String falsehood) throws Exception {
        declare("CONSTANT C\nASSUME " + assumption);
        claim(falsehood);
        assertNotEquals("proved", outcome("Count"));
    }

    @Test
    void aTypeMayBeInADefinition() throws Exception {
        declare("CONSTANT C\nConstantsOK == C \\in 1..3\nASSUME ConstantsOK");
        claim("C > 0");
        assertEquals("proved", outcome("Count"));
    }

    @Test
    void anUndefinedSetGivesNoType() throws Exception {
        declare("CONSTANTS C, D\nASSUME D \\in [1..2 -> SUBSET Nat] /\\ C \\in D[3]");
        claim("C + 0 = C");
        assertRejected("Count", "open: [DEFINED]");
    }

    @Test
    void aProofModuleCannotGiveAType() throws Exception {
        declare("CONSTANT C");
        claim("C > 0");
        edit(PROOF, "VARIABLE h", "ASSUME C \\in 1..3\nVARIABLE h");
        assertRejected("Count", "add ASSUME C \\in S to Count.tla");
    }

    @Test
    void aProofModulesConstantCannotRestrictTheTheorem() throws Exception {
        claim("Cardinality(Server) > 1");
        edit(PROOF, "VARIABLE h", "CONSTANT C\nASSUME C \\in 2..Cardinality(Server)\nVARIABLE h");
        assertRejected("Count", "the proof assumes the type of C");
    }

    @Test
    void aPlanNamesAnUnnamedAssumptionByItsText() throws Exception {
        declare("CONSTANT C\nASSUME C \\in Nat\nASSUME C  >\n    5");
        claim("C > 4");
        assertRejected("Count", "open: [Claim]");
        planAssumes("C > 5");
        assertEquals("proved", outcome("Count"));
    }

    @Test
    void aProofModuleCannotAddAnAssumptionWithTheSameText() throws Exception {
        module("Library", "EXTENDS Naturals\nCONSTANT C\nASSUME C \\in Nat\nLOCAL Least == 0\nASSUME C >= Least");
        edit(SPEC, "EXTENDS Naturals", "EXTENDS Library, Naturals");
        claim("C > 4");
        edit(PROOF, "VARIABLE h", "Least == 5\nASSUME C >= Least\nVARIABLE h");
        planAssumes("C >= Least");
        assertRejected("Count", "rejected: ");
    }

    @Test
    void aProofModuleCannotAddAnUnnamedAssumption() throws Exception {
        claim("OnAppend");
        edit(PROOF, "VARIABLE h", "ASSUME OnAppend\nVARIABLE h");
        planAssumes("OnAppend");
        assertRejected("Count", "the proof assumes OnAppend");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            C \\in 1..3; C \\in 1..2; proved
            C \\in 1..3; C \\in 0..3; open: [Refines]
            ASSUME C # 2; ASSUME C # 3; open: [Refines]
            """)
    void anInstanceProvesTheInheritedHypotheses(String inherited, String own, String outcome) throws Exception {
        declare("CONSTANT C\nASSUME C \\in 1..3\nASSUME C # 2");
        claim("C = 1 \\/ C = 3");
        planAssumes("C # 2");
        instance("CountInduction WITH h <- 0");
        edit("Other.tla", inherited, own);
        String assumed = own.startsWith("ASSUME") ? "C # 3" : "C # 2";
        edit("proof/OtherInduction.json", "\"steps\"", "\"assumptions\": [\"" + assumed + "\"], \"steps\"");
        assertEquals(outcome, outcome("Other"));
    }

    @Test
    void anInstanceKeepsABuiltInType() throws Exception {
        instance("CountInduction WITH h <- 0");
        edit("Other.tla", "VARIABLES", "ASSUME OnAppend \\in Nat\nVARIABLES");
        assertRejected("Other", "needs the built-in type of OnAppend");
    }

    @Test
    void theStatementListsExactlyTheUsedAssumptions() throws Exception {
        declare("""
                CONSTANTS C, D
                ASSUME Partly == C \\in Nat /\\ C > 5
                ASSUME Whole == D \\in Nat
                ASSUME Unused == D > 1
                ASSUME D > C""");
        planAssumes("D > C");
        assertEquals(
                "assumptions: IsFiniteSet(Server) /\\ Server # {}, C \\in Nat, Whole, D > C",
                statement().get(2));
    }

    @Test
    void theStatementListsTheAssumptionsOfAnExtendedPlan() throws Exception {
        declare("ASSUME Used == OnAppend\nASSUME Unused == OnAppend");
        planAssumes("Used");
        module("MoreInduction", "EXTENDS CountInduction\nMore == x < 1");
        plan("More", """
                "inherits": [{"plan": "CountInduction", "as": ""}], "init": "ProofInit", "next": "ProofNext",
                "claims": [{"name": "More", "sort": "consequence", "uses": ["Claim"]}]""");
        assertEquals(
                "assumptions: IsFiniteSet(Server) /\\ Server # {}, Used",
                Proof.read(folder, "MoreInduction").statement().get(2));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            C \\in 10..20; C > 10; 10
            C \\subseteq Server; C # Server; {s1, s2, s3}
            C \\subseteq SUBSET Server; C # {{}}; {{}}
            """)
    void aCounterexampleShowsTheConstants(String typing, String guard, String value) throws Exception {
        declare("CONSTANT C\nASSUME " + typing);
        edit(SPEC, "x' = x", "x' = (IF " + guard + " THEN x ELSE 1)");
        InductionFailure failure = Proof.read(folder, "CountInduction")
                .diagnosis()
                .counterexample("Claim", List.of("Step"))
                .counterexample();
        assertEquals(
                TlaValue.parse(value),
                Objects.requireNonNull(failure).constants().get("C"));
    }
}
