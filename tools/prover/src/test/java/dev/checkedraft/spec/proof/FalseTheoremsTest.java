package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import util.ToolIO;

/** A proof module cannot exclude a behaviour of its spec. Each test edits a small true theorem into a false one. */
class FalseTheoremsTest extends SmallTheorem {
    @Test
    void theTrueTheoremIsProvedAndInherited() throws Exception {
        assertEquals("proved", outcome("Count"));
        instance("CountInduction WITH h <- 0");
        assertEquals("proved", outcome("Other"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            x' \\in {x, x + 1}; UNCHANGED <<x, h>>;                 the proof assigns x
            TRUE;               UNCHANGED <<x, h>>;                 the proof assigns x
            x' >= x;            h' = h /\\ x' = 0;                  the proof assigns x
            x' = x + 1;         h' = h /\\ x > 0;                   also requires x > 0
            x' = x + 1;         h' = h /\\ x' = x;                  also requires x' = x
            x' = x + 1;         h' = h' + 1;                        depend on each other
            x' = x + 1;         IF h' = 0 THEN h' = 1 ELSE h' = 0;  not supported
            x' = x + 1;         CASE x > 0 -> h' = h;               CASE
            x' = x + 1;         \\E n \\in 1..x : h' = n;           also requires
            """)
    void aHistoryExcludesNoStep(String step, String history, String reason) throws Exception {
        edit(SPEC, "x' = x", step);
        edit(PROOF, "h' = h", history);
        assertRejected("Count", reason);
        addHistoryByPlan();
        assertRejected("Count", reason);
        edit(PLAN, "ProofNext", "Next");
        assertRejected("Count", reason);
    }

    /** Otherwise, an instance or an extension could replace the history, and keep the claims about it. */
    @Test
    void noOtherStepsInheritFromAPlanThatAddsHistories() throws Exception {
        addHistoryByPlan();
        assertEquals("proved", outcome("Count"));
        instance("CountInduction WITH h <- y");
        assertRejected("Other", "cannot inherit from CountInduction");
        edit("proof/OtherInduction.json", "B!", "");
        assertRejected("Other", "cannot inherit from CountInduction");
    }

    @Test
    void aHistorysArgumentStaysInItsInstance() throws Exception {
        edit(SPEC, "x' = x", "x >= 0 /\\ x' = x + 1");
        module("Library", "EXTENDS Count\nVARIABLE h\nX(a) == h' = h\nAct == X(Next)");
        edit(PROOF, "History == h' = h", "History == I!Act\nXHistory(a) == a");
        edit(PROOF, "VARIABLE h", "VARIABLE h\nI == INSTANCE Library WITH x <- 0 - 1, y <- 0");
        edit(PLAN, "\"Next\"", "\"History\", \"history\": \"XHistory\", \"impossible\": [\"X\"]");
        assertRejected("Count", "it also requires");
    }

    private void addHistoryByPlan() throws IOException {
        edit(PROOF, "Next /\\ History", "Next");
        edit(PLAN, "\"kinds\"", "\"history\": \"History\", \"kinds\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            x \\in 0..1;                       h = 0 /\\ x = 0;        the proof assigns x
            TRUE;                              h = 0 /\\ x = 0;        the proof assigns x
            x = (IF OnAppend THEN 0 ELSE 1);   h = 0 /\\ OnAppend;     also requires OnAppend
            x = (IF OnAppend THEN 0 ELSE 1);   CASE OnAppend -> h = 0; CASE
            """)
    void aHistoryExcludesNoInitialState(String init, String history, String reason) throws Exception {
        edit(SPEC, "Init == x = 0", "Init == " + init);
        edit(PROOF, "h = 0", history);
        assertRejected("Count", reason);
    }

    @Test
    void aProofAddsNoAssumption() throws Exception {
        assertAddedAssumptionIsRejected();
    }

    private void assertAddedAssumptionIsRejected() throws Exception {
        edit(SPEC, "x' = x", "x' = (IF OnAppend THEN x ELSE 1)");
        edit(PROOF, "VARIABLE h", "VARIABLE h\nASSUME Convenient == OnAppend");
        edit(PLAN, "\"kinds\"", "\"assumptions\": [\"Convenient\"], \"kinds\"");
        assertRejected("Count", "the proof assumes Convenient");
    }

    @Test
    void theSpecItselfStatesTheBuiltInAssumptions() throws Exception {
        edit(SPEC, " /\\ Server # {}", "");
        edit(SPEC, "Claim == x = 0", "Claim == \\E i \\in Server : x = 0");
        edit(PROOF, "VARIABLE h", "VARIABLE h\nASSUME Server # {}");
        assertRejected("Count", "needs ASSUME Server # {}");
    }

    @Test
    void aProofRedefinesNoLocalName() throws Exception {
        edit(SPEC, "Claim == x = 0", "LOCAL Claim == y = 0");
        edit(PROOF, "VARIABLE h", "VARIABLE h\nClaim == x = 0");
        assertRejected("Count", "Claim is also defined at");
    }

    @Test
    void aPlanIsAboutTheSpecOfItsName() throws Exception {
        module("Other", "THEOREM FALSE");
        Files.copy(folder.resolve(PLAN), folder.resolve("proof/OtherInduction.json"));
        assertRejected("Other", "does not extend Other");
    }

    @Test
    void anExtensionHasAnArmForEachInheritedStep() throws Exception {
        module(
                "Other",
                "EXTENDS CountInduction\nLow == y <= 1\nTHEOREM ProofInit /\\ [][ProofNext]_<<x, y, h>> => []Low");
        module("OtherInduction", """
                EXTENDS Other
                VARIABLE g
                MoreOK == g \\in Nat
                MoreFirst == g = 0
                More == CASE y = 0 -> g' = g
                MoreInit == ProofInit /\\ MoreFirst
                MoreNext == ProofNext /\\ More""");
        plan("Other", """
                "inherits": [{"plan": "CountInduction", "as": ""}], "init": "MoreInit", "next": "MoreNext", "kinds": ["MoreOK"],
                "claims": [{"name": "MoreOK", "sort": "invariant", "uses": ["MoreOK"]}, {"name": "Low", "sort": "invariant"}]""");
        assertRejected("Other", "CASE");
    }

    @Test
    void claimsAreInheritedOnlyFromTheProvedModule() throws Exception {
        module("Forged", """
                EXTENDS Naturals
                VARIABLES x, y
                ProofInit == x = 0
                Step == y' = y + 1
                ProofNext == Step
                Claim == x = 0""");
        instance("Forged");
        edit("Other.tla", "x' = x", "x' = 1");
        assertRejected("Other", "is not an INSTANCE of CountInduction");
    }

    @Test
    void anInstanceKeepsTheBuiltInAssumptions() throws Exception {
        instance("CountInduction WITH h <- 0, Server <- {i \\in Server : OnAppend}");
        edit(SPEC, "Claim == x = 0", "Claim == \\E i \\in Server : x = 0");
        edit("Other.tla", "Claim == x = 0", "Claim == x = 0 /\\ OnAppend");
        assertRejected("Other", "replaces the constant Server");
    }

    @Test
    void aTypeWithoutNilExcludesNoStep() throws Exception {
        edit(SPEC, "x' = x", "x' = y");
        edit(PROOF, "VARIABLE h", "CONSTANT Nil\nASSUME Nil \\notin Server\nVARIABLE h");
        edit(PROOF, "h \\in Nat", "h \\in Server");
        edit(PROOF, "h = 0", "h = CHOOSE i \\in Server : TRUE");
        edit(PROOF, "h' = h", "h' = IF y = 0 THEN h ELSE Nil");
        assertRejected("Count", "TYPES");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            "name": "Claim";  "name": "CONSISTENT";                                    is reserved
            "CountInduction"; "proof/Count";                                           expected a module name
            "name": "Claim";  "name": "Claim", "witnesses": {"n": "0 Forged == TRUE"}; expected one expression
            "claims": [;      "claims": [{"name": "Expression0", "sort": "invariant", "witnesses": {"n": "TRUE"}},; no operator
            """)
    void aPlanDefinesNothing(String before, String after, String reason) throws Exception {
        edit(PLAN, before, after);
        assertRejected("Count", reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"isConfiguration", "Message"})
    void noVariableIsASymbolOfTheTranslation(String name) throws Exception {
        edit(PROOF, "VARIABLE h", "VARIABLES h, " + name);
        edit(PROOF, "h \\in Nat", "h \\in Nat /\\ " + name + " \\in Nat");
        assertRejected("Count", "a variable cannot be named " + name);
    }

    @Test
    void anAssumptionIsNotKnownByItsText() throws Exception {
        edit(SPEC, "VARIABLES", "LOCAL Convenient == TRUE\nASSUME Convenient\nVARIABLES");
        assertAddedAssumptionIsRejected();
    }

    @Test
    void aPlanWithOnlyImpossibleStepsMustStillExtendItsBase() throws Exception {
        instance("CountInduction WITH h <- 0");
        plan("Other", """
                "inherits": [{"plan": "CountInduction", "as": ""}], "init": "Init", "next": "Next", "impossible": [""]""");
        assertRejected("Other", "does not extend CountInduction");
    }

    @Test
    void anInstanceWithinTheProvedModuleInheritsNothing() throws Exception {
        module("Forged", "VARIABLE x\nProofNext == x' = 1");
        edit(PROOF, "VARIABLE h", "VARIABLE h\nB == INSTANCE Forged");
        instance("CountInduction");
        Files.delete(folder.resolve("Other.tla"));
        module(
                "OtherInduction",
                "CONSTANTS Server, OnAppend\nVARIABLES x, y, h\nINSTANCE CountInduction\nASSUME IsFiniteSet(Server) /\\ Server # {}");
        assertRejected("Other", "has no name");
    }

    @Test
    void aRefinementDoesNotMistakeALetForADefinition() throws Exception {
        instance("CountInduction");
        edit("Other.tla", "x' = x", "x' = 1");
        edit(SPEC, "x' = x /\\ ", "");
        edit(SPEC, ": Step", ": LET History == x' = x IN Step /\\ History");
        edit("OtherInduction.tla", "B ==", "VARIABLE h\nB ==");
        edit(
                "OtherInduction.tla",
                "TypeOK ==",
                "MoreInit == Init /\\ B!First\nMoreNext == Next /\\ B!History\nTypeOK == h \\in Nat /\\");
        edit("proof/OtherInduction.json", "\"Init\", \"next\": \"Next\"", "\"MoreInit\", \"next\": \"MoreNext\"");
        assertRejected("Other", "open: [Refines]");
    }

    @Test
    void aWitnessStaysOutOfArguments() throws Exception {
        edit(SPEC, "Claim == x = 0", "Not(b) == ~b\nClaim == Not(\\E n \\in Nat : n < y)");
        claimIsConsequence("\"named\": [\"Not\"]");
        edit(PLAN, "\"consequence\"", "\"consequence\", \"witnesses\": {\"n\": \"y\"}");
        assertRejected("Count", "open: [Claim]");
    }

    @Test
    void aNamedOperatorKeepsTheParameterOfItsInstance() throws Exception {
        module("Library", "CONSTANT c\nIsZero == c = 0\nP == IsZero");
        edit(
                SPEC,
                "Claim == x = 0",
                "I(a) == INSTANCE Library WITH c <- a\nClaim == \\A a \\in {0}, b \\in {y} : I(a)!P => I(b)!P");
        claimIsConsequence("\"named\": [\"IsZero\"], \"closed\": [\"IsZero\"]");
        assertRejected("Count", "an INSTANCE with parameters");
    }

    @ParameterizedTest
    @CsvSource({"x = 0 /\\ \"é\" # \"è\"", "(* § *) /\\ x = 0"})
    void noMeaningDependsOnTheEncoding(String claim) throws Exception {
        edit(SPEC, "VARIABLES x, y", "VARIABLES x, y (* § *)");
        assertEquals("proved", outcome("Count"));
        edit(SPEC, "Claim == x = 0", "Claim == " + claim);
        assertRejected("Count", "Count.tla:10: expected only printable ASCII");
        edit(SPEC, "---- MODULE", "(* ---- MODULE");
        assertRejected("Count", "Count.tla:1: expected the module's header");
    }

    /** SANY also searches its working directory. */
    @Test
    void aModuleOutsideTheSpecFolderIsRejected() throws Exception {
        module("Count", "EXTENDS Raft");
        module("CountInduction", "EXTENDS Count");
        String before = ToolIO.getUserDir();
        ToolIO.setUserDir(SpecCopy.ORIGINAL.root().toString());
        try {
            assertRejected("Count", "Raft.tla is not in " + folder);
        } finally {
            ToolIO.setUserDir(before);
        }
    }

    @Test
    void aPlanNamesNoFormulaWithParameters() throws Exception {
        instance("CountInduction WITH h <- 0");
        edit("OtherInduction.tla", "B ==", "B(p) ==");
        assertRejected("Other", "B!ProofNext has parameters");
        edit(PROOF, "ProofNext ==", "ProofNext(p) ==");
        assertRejected("Count", "ProofNext has parameters");
    }

    @Test
    void aVariablesDomainIsNotARecordsField() throws Exception {
        module("Library", "x == [domain : BOOLEAN]");
        edit(SPEC, "Init == x = 0", "Init == x = [m \\in [domain : BOOLEAN] |-> TRUE]");
        edit(SPEC, "x' = x", "UNCHANGED x");
        edit(SPEC, "Claim == x = 0", "Claim == \\A m \\in DOMAIN x : m.domain");
        edit(PROOF, "VARIABLE h", "VARIABLE h\nL == INSTANCE Library");
        edit(PROOF, "x \\in Nat", "x \\in [{m \\in [domain : BOOLEAN] : m.domain} -> BOOLEAN]");
        edit(SPEC, "Naturals", "Integers");
        edit(PROOF, "Nat", "Int");
        assertRejected("Count", "open: [Claim, TypeOK]");
    }

    @Test
    void noOtherInstanceSharesTheInheritedPrefix() throws Exception {
        module("Forged", "Lie == FALSE");
        module("Helper", "B == INSTANCE Forged");
        instance("CountInduction WITH h <- 0");
        edit("OtherInduction.tla", "B ==", "INSTANCE Helper\nB ==");
        assertRejected("Other", "has no name");
    }

    @Test
    void aNestedModuleRedefinesNothing() throws Exception {
        module("Helper", "---- MODULE Inner ----\nNext == FALSE\n====");
        edit(PROOF, "EXTENDS Count", "EXTENDS Count, Helper");
        assertRejected("Count", "a nested MODULE");
    }

    @Test
    void tabsDoNotShiftAnAssumptionIntoAComment() throws Exception {
        edit(SPEC, " /\\ Server # {}", "\nASSUME\n\t\t\tTRUE = TRUE \\*       Server # {}");
        assertRejected("Count", "needs ASSUME Server # {}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LET z == 0 IN [](y = z)", "Id([](y = 0))", "[](LET z == 0 IN y' > y + z)"})
    void noAlwaysIsTakenForTheInitialState(String hidden) throws Exception {
        edit(SPEC, "THEOREM Spec =>", "Id(p) == p\nLie == [][x' = x]_x /\\ " + hidden + "\nTHEOREM Spec => Lie /\\");
        edit(PLAN, "\"claims\": [", "\"claims\": [{\"name\": \"Lie\", \"sort\": \"step\"},");
        assertRejected("Count", "a temporal formula other than");
    }

    @Test
    void chooseKnowsOnlyTheStandardOrder() throws Exception {
        module("Helper", "a >= b == FALSE\nBad == CHOOSE a \\in {0} : \\A b \\in {0} : a >= b");
        edit(SPEC, "x' = x", "x' = 1");
        edit(PROOF, "VARIABLE h", "VARIABLE h\nH == INSTANCE Helper\nBad == H!Bad");
        claimHasHint("Bad");
        assertRejected("Count", "open: [Claim]");
    }

    @Test
    void aProofRedefinesNoSelectedName() throws Exception {
        edit(SPEC, "Claim == x = 0", "All == LET Claim == y = 0 IN Claim");
        edit(SPEC, "[]Claim", "[]All!:!Claim");
        edit(PROOF, "VARIABLE h", "VARIABLE h\nClaim == x = 0");
        assertRejected("Count", "a subexpression selector");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            LOCAL I == INSTANCE Library Q == I!P;        is LOCAL
            INSTANCE Library Q == P;                     has no name
            LOCAL INSTANCE Library Q == P;               use EXTENDS
            I(a) == INSTANCE Library Q == I(0)!P;        an INSTANCE with parameters
            F == LET G == x = 0 IN G Q == F!:!G;         a subexpression selector
            Q == "é" = "è";                              expected only printable ASCII
            Q == LET I == INSTANCE Library IN I!P;       an INSTANCE in a LET
            """)
    void unsupportedTextIsRejectedOnlyIfItIsUsed(String definition, String reason) throws Exception {
        module("Library", "VARIABLE x\nP == x = 0");
        edit(PROOF, "VARIABLE h", "VARIABLE h\n" + definition);
        assertEquals("proved", outcome("Count"));
        claimHasHint("Q");
        assertRejected("Count", reason);
    }

    @Test
    void twoModulesShareNoInstanceName() throws Exception {
        module("Forged", "Lie == FALSE");
        module("Helper", "B == INSTANCE Forged");
        instance("CountInduction WITH h <- 0");
        module("Heir", "EXTENDS Other\nB == INSTANCE CountInduction WITH h <- 0");
        module("OtherInduction", "EXTENDS Heir, Helper\nTypeOK == x \\in Nat /\\ y \\in Nat");
        assertRejected("Other", "rejected");
    }

    @Test
    void anEarlierInstanceOfTheSameNameForgesNoClaim() throws Exception {
        module("Forged", "VARIABLE y\nClaim == y = 0");
        instance("CountInduction WITH h <- 0");
        edit("Other.tla", "Claim == x = 0", "Claim == y = 0");
        edit("OtherInduction.tla", "B ==", "B == INSTANCE Forged\nB ==");
        assertRejected("Other", "B!Claim");
    }

    @Test
    void noWitnessDependsOnAnotherQuerysConstant() throws Exception {
        edit(SPEC, "Claim == x = 0", "Claim == \\E w \\in Nat : \\A n \\in Nat : n < w");
        edit(PROOF, "VARIABLE h", "VARIABLE h\nF(a) == LET z == a + 1 IN z\nPlain == \\A n \\in Nat : n + 1 > n");
        edit(PLAN, "{\"name\": \"Claim\",", """
                {"name": "Plain", "sort": "invariant", "help": [{"action": "Step", "because": "", "hints": ["F(n)"]}]},
                {"name": "Claim", "witnesses": {"w": "z"},""");
        assertRejected("Count", "z is not in scope");
    }

    @ParameterizedTest
    @ValueSource(strings = {"L!Nat", "L!N!Nat"})
    void noPlaceholderOfAStandardModuleIsExpanded(String naturals) throws Exception {
        module("Library", "EXTENDS Naturals\nVARIABLE x\nN == INSTANCE Naturals");
        edit(SPEC, "Claim == x = 0", "L == INSTANCE Library\nClaim == x \\notin " + naturals);
        assertRejected("Count", "not supported: " + naturals);
    }

    @Test
    void aProofRedefinesNoConjunctOfALibrary() throws Exception {
        module("Library", "Enabled == TRUE\nOk == Enabled");
        edit(SPEC, "x' = x", "x' = y");
        edit(SPEC, "Next == \\E k \\in 1..2 : Step", "L == INSTANCE Library\nNext == Step /\\ L!Ok");
        edit(PROOF, "ProofNext == Next", "Enabled == x' < 1\nProofNext == Step /\\ Enabled");
        assertRejected("Count", "does not contain Step and L!Ok");
    }

    @Test
    void noConstantPassesForAStandardOperator() throws Exception {
        edit(SPEC, ", FiniteSets", "\nCONSTANT IsFiniteSet(_)");
        assertRejected("Count", "needs ASSUME IsFiniteSet(Server)");
    }

    @Test
    void quorumSizesAreOnlyForNumbers() throws Exception {
        edit(SPEC, "OnAppend", "CommitQuorum\nASSUME 1..Cardinality(Server) \\subseteq DOMAIN CommitQuorum");
        edit(SPEC, "Claim == x = 0", "Claim == Server \\subseteq DOMAIN [CommitQuorum EXCEPT ![0] = 0]");
        assertRejected("Count", "argument is not a number");
    }

    @Test
    void noTwoRecordTypesShareASort() throws Exception {
        edit(SPEC, "Claim == x = 0", """
                Value == [ok : BOOLEAN]
                Claim == (\\A r, s, t \\in [Value : Int] : r = s \\/ s = t \\/ r = t) /\\ \\A v \\in Value : v = v""");
        edit(SPEC, "Naturals", "Integers");
        assertRejected("Count", "open: [Claim]");
    }

    @Test
    void theStatementNamesTheAssumedTypes() throws Exception {
        assertTrue(Proof.read(folder, "CountInduction").statement().contains("assumed types: OnAppend \\in BOOLEAN"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Q == TRUE \\/\\* (*\n FALSE", "a // b == a\nQ == 1 //\\* (*\n 2", "Q == \"`\"' (* \""})
    void noApparentCommentHidesTheRestOfAModule(String definition) throws Exception {
        edit(SPEC, "Claim ==", definition + "\n(* é *) Claim ==");
        assertRejected("Count", "expected only printable ASCII");
    }

    @Test
    void anUntranslatableArmHidesNoCircularAssignment() throws Exception {
        edit(SPEC, "Claim == x = 0", "Claim == y <= 1");
        edit(PROOF, "History == h' = h", """
                Id(a) == a
                Zero == IF TRUE THEN 0 ELSE [k \\in 1..1 |-> Id(1 + TRUE)]
                History == h' = IF y = 1 THEN h' + 1 + Zero ELSE 0""");
        claimHasHint("h'");
        assertRejected("Count", "is expected");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Set", "Array", "Float32"})
    void aRecordTypeMayHaveTheNameOfASolverSort(String name) throws Exception {
        edit(SPEC, "Claim == x = 0", name + " == [n : Nat]\nClaim == \\A r \\in " + name + " : r.n + x >= 0");
        assertEquals("proved", outcome("Count"));
    }

    @Test
    void circularModulesAreRejectedInOneLine() throws Exception {
        edit(SPEC, "EXTENDS", "EXTENDS CountInduction,");
        assertRejected("Count", "CountInduction.tla: Circular dependency");
        assertEquals(1, outcome("Count").lines().count());
    }

    @Test
    void aCaseOfThePlanIsABoolean() throws Exception {
        claimHasHint("y");
        edit(PLAN, "hints", "cases");
        assertRejected("Count", "case y, which is not a Boolean");
    }

    @Test
    void librariesAndTlapsProofsAreAccepted() throws Exception {
        module("Inner", "Range(f) == {f[k] : k \\in DOMAIN f}");
        module("Library", "LOCAL INSTANCE Inner\nLOCAL Step == 1\nShifted(f) == <<Range(f), Step>>");
        edit(SPEC, "EXTENDS", "EXTENDS Library,");
        edit(SPEC, "[]Claim", "[]Claim\n<1> DEFINE P == Claim\n<1>1. P => P OBVIOUS\n<1> QED OMITTED");
        assertEquals("proved", outcome("Count"));
    }

    @Test
    void anExtensionRedefinesNoLocalClaim() throws Exception {
        edit(PROOF, "VARIABLE h", "VARIABLE h\nLOCAL Lemma == TRUE");
        edit(PLAN, "\"claims\": [", "\"claims\": [{\"name\": \"Lemma\", \"sort\": \"consequence\"},");
        module("OtherInduction", """
                EXTENDS CountInduction
                Lemma == y = 0
                THEOREM ProofInit /\\ [][ProofNext]_<<x, y, h>> => []Lemma""");
        plan("Other", """
                "inherits": [{"plan": "CountInduction", "as": ""}], "init": "ProofInit", "next": "ProofNext"
                """);
        assertRejected("Other", "Lemma is also defined at");
    }

    @Test
    void aPlanWithHistoriesIsInheritedOnlyWithItsOwnSteps() throws Exception {
        addHistoryByPlan();
        module("Other", "EXTENDS Count\nLow == x <= y\nTHEOREM Spec => []Low");
        module("OtherInduction", "EXTENDS CountInduction, Other");
        plan("Other", """
                "inherits": [{"plan": "CountInduction", "as": ""}], "init": "ProofInit", "next": "ProofNext",
                "history": "History", "claims": [{"name": "Low", "sort": "invariant", "uses": ["Low"]}]""");
        assertEquals("proved", outcome("Other"));
        edit("Other.tla", "x <= y", "y <= x");
        assertRejected("Other", "open: [Low]");
        module("OtherInduction", "EXTENDS CountInduction, Other\nStepHistory == h' = y");
        assertRejected("Other", "StepHistory would change the inherited steps");
        module("OtherInduction", "EXTENDS CountInduction, Other\nVARIABLE g");
        assertRejected("Other", "must not add variables");
        edit("proof/OtherInduction.json", "\"claims\"", "\"impossible\": [\"Step\"], \"claims\"");
        assertRejected("Other", "cannot inherit from CountInduction");
    }
}
