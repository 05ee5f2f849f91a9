package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No theorem rests on a value that TLA+ leaves open, such as Odd, which the translation takes for FALSE. */
class UndefinedValuesTest extends SmallTheorem {
    @BeforeEach
    void defineOdd() throws IOException {
        edit(SPEC, "OnAppend", """
                OnAppend, NoOp, Nil, Initial
                ASSUME Nil \\notin Server /\\ Initial \\subseteq SUBSET Server
                Odd == \\E v \\in NoOp : \\E i \\in v : i \\notin Server
                Some == IF OnAppend THEN 0 ELSE IF Odd THEN 1 ELSE 2""");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            Init ==;   Init == (OnAppend \\/ Odd) /\\;            "named": []
            Step ==;   Step == Odd /\\;                           "impossible": ["Step"]
            VARIABLES; ASSUME Sane == OnAppend \\/ Odd VARIABLES; "assumptions": ["Sane"]
            """)
    void anUndefinedConditionExcludesNothing(String before, String after, String key) throws Exception {
        edit(SPEC, before, after);
        edit(PLAN, "\"kinds\"", key + ", \"kinds\"");
        assertRejected("Count", "DEFINED");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            x' = x;                x' = Some /\\ x' < 2
            x' = x;                x' = Some /\\ x' = x' % 2
            x' = x /\\ y' = y + 1; x' = y' /\\ y' = Some /\\ x' < 2
            Init == x = 0;         Init == x = 0 /\\ (CASE TRUE -> y = 0 [] OnAppend -> y < 1)
            Init == x = 0;         Init == x = Some /\\ x < 2
            x' = x;                (CASE OnAppend -> x' = x) /\\ (OnAppend \\/ Odd)
            Init == x = 0;         Init == (CASE OnAppend -> x = 0) /\\ (OnAppend \\/ Odd)
            """)
    void noGuardHidesAnUndefinedValue(String before, String after) throws Exception {
        edit(SPEC, before, after);
        edit(PLAN, "\"kinds\"", "\"definedAfter\": [\"Claim'\"], \"kinds\"");
        assertRejected("Count", "open: [DEFINED]");
    }

    @Test
    void aGuardMayTestADefinedValue() throws Exception {
        edit(SPEC, "x' = x", "x' = (IF OnAppend THEN 0 ELSE 2) /\\ x' < 2");
        assertEquals("proved", outcome("Count"));
    }

    @Test
    void theActionsOfAnInheritedInstanceAreChecked() throws Exception {
        instance("CountInduction WITH h <- 0");
        edit(PROOF, "VARIABLE h", "VARIABLE h\nUnused == x' = IF Odd THEN 1 ELSE x");
        edit("OtherInduction.tla", "B ==", "\\*");
        edit("Other.tla", "Step == x' = x", "B == INSTANCE CountInduction WITH h <- 0\nStep == B!Unused");
        assertRejected("Other", "open: [DEFINED]");
    }

    @Test
    void soAreItsSubstitutions() throws Exception {
        instance("CountInduction WITH h <- IF Odd THEN 1 ELSE 0");
        assertRejected("Other", "open: [DEFINED]");
    }

    @Test
    void anInitialConditionHasAValueThoughNoStepFollows() throws Exception {
        edit(SPEC, "Step ==", "Step == x < x /\\");
        edit(SPEC, "THEOREM Spec =>", "Never == x' < x'\nLie == ~Odd /\\ [][x' = x]_x\nTHEOREM Spec => Lie /\\");
        edit(PLAN, "\"claims\": [", """
                "impossible": ["Step"], "definedAfter": ["Never"],
                "claims": [{"name": "Never", "sort": "step"}, {"name": "Lie", "sort": "step"},""");
        assertRejected("Count", "open: [DEFINED]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(CASE OnAppend -> NoOp [] OTHER -> {Server})",
                "(IF OnAppend THEN NoOp ELSE SUBSET Server)",
                "(IF TRUE THEN [f |-> NoOp] ELSE [f |-> {Server}]).f",
                "(IF OnAppend THEN [f |-> NoOp] ELSE [f |-> {Server}]).f",
                "[[n \\in Nat |-> NoOp] EXCEPT ![0] = {Server}][1]",
                "Initial = {Server} => [c \\in {Initial} |-> IF OnAppend THEN c ELSE NoOp][{Server}]"
            })
    void noValueIsTakenForASet(String value) throws Exception {
        edit(SPEC, "Claim == x = 0", "Claim == " + value + " \\subseteq SUBSET Server");
        assertRejected("Count", "DEFINED");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CASE b -> c [] OTHER -> {Server}",
                "IF b THEN c ELSE SUBSET Server",
                "(IF b THEN [f |-> c] ELSE [f |-> {Server}]).f",
                "[[a \\in BOOLEAN |-> c] EXCEPT ![FALSE] = {Server}][b]"
            })
    void aConditionalMayMixAConfigurationWithASet(String value) throws Exception {
        edit(SPEC, "Claim == x = 0", "Mixed(b, c) == " + value + """

                Claim == NoOp = Initial => <<Mixed(OnAppend, NoOp), 0>> \\in (SUBSET SUBSET Server) \\X Nat""");
        claimIsConsequence("\"named\": [\"Mixed\"]");
        assertEquals("proved", outcome("Count"));
        edit(SPEC, "NoOp = Initial =>", "");
        assertRejected("Count", "open: [Claim");
    }

    /** Lemma is defined only if Claim holds. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            invariant;   Lemma; invariant;   Claim;  "defined": ["Lemma"]
            invariant;   Lemma; invariant;   Claim;  "defined": ["Lemma"], "total": ["Op"]
            invariant;   Lemma; consequence; Lemma;  "defined": ["Claim"]
            consequence; Early; invariant;   Lemma'; "defined": ["Claim"]
            """)
    void aStateClaimDoesNotShowItselfDefined(
            String lemmaSort, String lemmaUses, String claimSort, String claimUses, String keys) throws Exception {
        edit(PROOF, "First ==", "Early == Claim\nOp(n) == x = 0 \\/ Odd\nLemma == Op(0)\nFirst ==");
        plan("Count", """
                "init": "ProofInit", "next": "ProofNext", "actions": "Next", "kinds": ["TypeOK"], %s,
                "claims": [{"name": "TypeOK", "sort": "invariant", "uses": ["TypeOK"]},
                           {"name": "Early", "sort": "invariant", "uses": ["Early"]},
                           {"name": "Lemma", "sort": "%s", "uses": ["%s"]},
                           {"name": "Claim", "sort": "%s", "uses": ["%s"]}]""".formatted(keys, lemmaSort, lemmaUses, claimSort, claimUses));
        assertRejected("Count", "open: [DEFINED]");
        edit(PLAN, "\"defined\": [", "\"defined\": [\"Early\", ");
        assertEquals("proved", outcome("Count"));
    }

    @Test
    void anOpenValueDependsOnAllItsArguments() throws Exception {
        edit(SPEC, "Claim == x = 0", """
                In(b) == <<NoOp, 0>> \\in (SUBSET SUBSET (IF b THEN Server ELSE Server \\cup {Nil})) \\X Nat
                Claim == In(FALSE) => In(TRUE)""");
        claimIsConsequence("\"named\": [\"In\"]");
        assertRejected("Count", "in one set or comparison");
    }

    @Test
    void noOperatorVouchesForAChoice() throws Exception {
        edit(SPEC, "Claim == x = 0", """
                chosen(a) == TRUE
                None == CHOOSE i \\in Server : FALSE
                Claim == chosen(None) => None \\in Server""");
        claimIsConsequence("\"named\": [\"chosen\"]");
        assertRejected("Count", "DEFINED");
    }

    @Test
    void noEquationHelpsToDefineAGuard() throws Exception {
        edit(SPEC, "Step ==", "Step == Odd /\\");
        edit(PROOF, "h \\in Nat", "h \\in Server");
        edit(PROOF, "h = 0", "h = CHOOSE i \\in Server : TRUE");
        edit(PROOF, "History == h' = h", """
                Test == 1 \\in DOMAIN [n \\in {1} |-> 1 \\div (IF h' = h THEN 1 ELSE 2)]
                History == IF Test THEN h' = Nil ELSE h' = Nil""");
        edit(PLAN, "\"kinds\"", "\"impossible\": [\"Step where Test\", \"Step where not Test\"], \"kinds\"");
        assertRejected("Count", "open: [DEFINED]");
    }

    @Test
    void aTotalOperatorHidesNoConversion() throws Exception {
        edit(SPEC, "Claim == x = 0", """
                F(s) == IF TRUE THEN NoOp ELSE s
                Claim == \\A i \\in Server : F({i}) \\subseteq SUBSET Server""");
        claimIsConsequence("\"total\": [\"F\"]");
        assertRejected("Count", "in one set or comparison");
        edit(SPEC, "F({i})", "F(Initial)");
        assertRejected("Count", "DEFINED");
    }

    @Test
    void aTotalOperatorGetsOnlyArgumentsOfItsType() throws Exception {
        edit(SPEC, "Claim == x = 0", """
                Box == [f : Server]
                Op(r) == r.f = Nil => ~Odd
                Claim == (\\A b \\in Box : b = b) /\\ Op([f |-> Nil])""");
        claimIsConsequence("\"total\": [\"Op\"]");
        assertRejected("Count", "where a server is expected");
    }

    /** Unstable(c) is undefined. It translates to a contradiction, but would be TRUE if the IF had its first arm's type. */
    private void defineUnstable() throws IOException {
        edit(SPEC, "Init ==", """
                A == [p : BOOLEAN]
                Z == [q : BOOLEAN]
                InA(c, S, U) == (CHOOSE m \\in (IF c THEN S ELSE U) : FALSE) \\in A
                Unstable(c) == InA(c, A, Z) /\\ ~InA(c, Z, A)
                SimplifiesIfBound(c) == (LET z == c IN z) = c
                Init ==""");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(IF c THEN S ELSE U)",
                "(IF ~c THEN [f |-> U] ELSE [f |-> S]).f",
                "(IF c THEN [n \\in Nat |-> S] ELSE [n \\in Nat |-> U])[0]"
            })
    void simplifyingAConditionChangesNoType(String set) throws Exception {
        defineUnstable();
        edit(SPEC, "(IF c THEN S ELSE U)", set);
        edit(SPEC, "Claim == x = 0", "Claim == Unstable(TRUE)");
        claimIsConsequence("\"named\": []");
        assertRejected("Count", "open: [Claim, DEFINED]");
    }

    @Test
    void aDroppedNilStillWidensTheType() throws Exception {
        edit(SPEC, "Claim == x = 0", """
                Claim == \\A i \\in Server : (CHOOSE m \\in {IF TRUE THEN i ELSE Nil} : FALSE) \\in Server""");
        claimIsConsequence("\"named\": []");
        assertRejected("Count", "open: [Claim, DEFINED]");
    }

    @Test
    void anUndefinedChoiceInAHintIsNoContradiction() throws Exception {
        defineUnstable();
        edit(SPEC, "x' = x", "x' = x + 1");
        edit(PROOF, "First ==", """
                F(a) == IF Unstable(SimplifiesIfBound(a = 0)) THEN 1 ELSE 0
                One == CHOOSE a \\in {1} : \\A b \\in {1} : F(a) >= F(b)
                First ==""");
        claimHasHint("One");
        assertRejected("Count", "open: [Claim]");
    }

    @Test
    void anInvariantHidesNoPrime() throws Exception {
        defineUnstable();
        edit(SPEC, "x' = x", "x' = x + 1");
        edit(SPEC, "Claim ==", "Ignore(b) == TRUE\nYes(a) == Ignore(a') \\/ TRUE\nClaim ==");
        edit(SPEC, "Claim == x = 0", "Claim == x = 0 \\/ ~Unstable(Yes(1))");
        edit(PLAN, "\"kinds\"", "\"named\": [\"Yes\", \"Ignore\"], \"defined\": [\"Claim\"], \"kinds\"");
        assertRejected("Count", "a prime in a state formula");
    }

    @Test
    void aStepClaimDoesNotShowItselfDefined() throws Exception {
        edit(SPEC, "x' = x", "UNCHANGED x");
        edit(PROOF, "First ==", "Always == x' = x \\/ Odd\nFirst ==");
        edit(PLAN, "\"claims\": [", """
                "definedAfter": ["Always"], "claims": [{"name": "Always", "sort": "step"},""");
        assertRejected("Count", "open: [DEFINED]");
    }

    @Test
    void anUndefinedWitnessIsOneValue() throws Exception {
        defineUnstable();
        edit(
                SPEC,
                "Step == x' = x",
                "Step(k, i) == x' = (IF i \\notin k /\\ \\A j \\in Server : j \\in k THEN 1 ELSE x)");
        edit(SPEC, "1..2 : Step", "SUBSET Server, i \\in Server : Step(k, i)");
        assertEquals("proved", outcome("Count"));
        instance("CountInduction WITH h <- 0");
        edit("Other.tla", "ELSE x", "ELSE 1");
        edit(
                "OtherInduction.tla",
                "B ==",
                "W == {s \\in Server : Unstable(SimplifiesIfBound(s = CHOOSE t \\in Server : TRUE))}\nB ==");
        edit("proof/OtherInduction.json", "\"1\"", "\"W\"");
        assertRejected("Other", "open: [Refines]");
    }

    @Test
    void noTypeDependsOnWhatWasTranslatedEarlier() throws Exception {
        edit(SPEC, "x' = x", "x' = x + 1");
        edit(PROOF, "First ==", """
                As == [a : BOOLEAN]
                Ns == [n : BOOLEAN]
                Ms == [m : BOOLEAN]
                Pick(r, s) == CHOOSE e \\in {IF TRUE THEN r ELSE s} : FALSE
                IsN(c) == c = c /\\ c \\in Ns
                Flip == \\/ As = As /\\ IsN(Pick([a |-> TRUE], [n |-> TRUE]))
                        \\/ ~IsN(Pick([n |-> TRUE], [m |-> TRUE])) /\\ Ms = Ms
                Choice == CHOOSE b \\in BOOLEAN : Flip
                First ==""");
        claimHasHint("Choice");
        assertRejected("Count", "which no record set declares");
    }
}
