package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.proof.smt.UntranslatableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A proof module cannot exclude a behaviour of its spec. Each test edits a small true theorem into a false one. */
class FalseTheoremsTest {
    private static final String SPEC = "Count.tla";
    private static final String PROOF = "CountInduction.tla";
    private static final String PLAN = "proof/CountInduction.json";

    @TempDir
    private Path folder;

    @BeforeEach
    void writeTrueTheorem() throws IOException {
        Files.createDirectory(folder.resolve("proof"));
        module("Count", """
                EXTENDS Naturals, FiniteSets
                CONSTANTS Server, OnAppend
                ASSUME IsFiniteSet(Server) /\\ Server # {}
                VARIABLES x, y
                Init == x = 0 /\\ y = 0
                Step == x' = x /\\ y' = y + 1
                Next == \\E k \\in 1..2 : Step
                Spec == Init /\\ [][Next]_<<x, y>>
                Claim == x = 0
                THEOREM Spec => []Claim""");
        module("CountInduction", """
                EXTENDS Count
                VARIABLE h
                TypeOK == x \\in Nat /\\ y \\in Nat /\\ h \\in Nat
                First == h = 0
                History == h' = h
                ProofInit == Init /\\ First
                ProofNext == Next /\\ History""");
        plan("Count", """
                "init": "ProofInit", "next": "ProofNext", "actions": "Next", "kinds": ["TypeOK"],
                "claims": [{"name": "TypeOK", "sort": "invariant", "uses": ["TypeOK"]},
                           {"name": "Claim", "sort": "invariant", "uses": ["TypeOK", "Claim"]}]""");
    }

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
            x' = x + 1;         h' = h /\\ x > 0;                   also demands x > 0
            x' = x + 1;         h' = h /\\ x' = x;                  also demands x' = x
            x' = x + 1;         h' = h' + 1;                        depend on each other
            x' = x + 1;         IF h' = 0 THEN h' = 1 ELSE h' = 0;  not supported
            x' = x + 1;         CASE x > 0 -> h' = h;               CASE
            x' = x + 1;         \\E n \\in 1..x : h' = n;           also demands
            """)
    void aHistoryExcludesNoStep(String step, String history, String reason) throws Exception {
        edit(SPEC, "x' = x", step);
        edit(PROOF, "h' = h", history);
        assertRejected("Count", reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            x \\in 0..1;                       h = 0 /\\ x = 0;        the proof assigns x
            TRUE;                              h = 0 /\\ x = 0;        the proof assigns x
            x = (IF OnAppend THEN 0 ELSE 1);   h = 0 /\\ OnAppend;     also demands OnAppend
            x = (IF OnAppend THEN 0 ELSE 1);   CASE OnAppend -> h = 0; CASE
            """)
    void aHistoryExcludesNoInitialState(String init, String history, String reason) throws Exception {
        edit(SPEC, "Init == x = 0", "Init == " + init);
        edit(PROOF, "h = 0", history);
        assertRejected("Count", reason);
    }

    @Test
    void aProofAddsNoAssumption() throws Exception {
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

    /** Writes a copy of the spec, Other, whose proof inherits the claim through an instance. */
    private void instance(String of) throws IOException {
        Files.copy(folder.resolve(SPEC), folder.resolve("Other.tla"));
        edit("Other.tla", "MODULE Count", "MODULE Other");
        module("OtherInduction", "EXTENDS Other\nB == INSTANCE " + of + "\nTypeOK == x \\in Nat /\\ y \\in Nat");
        plan("Other", """
                "inherits": [{"plan": "CountInduction", "as": "B!"}], "init": "Init", "next": "Next", "kinds": ["TypeOK"],
                "refinements": [{"name": "Refines", "init": "B!ProofInit", "next": "B!ProofNext",
                                 "steps": [{"action": "", "is": "Step", "because": "it is the same", "witnesses": {"k": "1"}}]}],
                "claims": [{"name": "TypeOK", "sort": "invariant", "uses": ["TypeOK"]},
                           {"name": "Claim", "sort": "consequence", "uses": ["B!Claim"]}]""");
    }

    private void assertRejected(String spec, String reason) throws InterruptedException {
        String outcome = outcome(spec);
        assertTrue(outcome.contains(reason), outcome);
    }

    private String outcome(String spec) throws InterruptedException {
        try {
            Set<String> lost = Proving.lost(
                    Proving.prove(Proof.read(folder, spec + "Induction").obligations()));
            return lost.isEmpty() ? "proved" : "open: " + lost;
        } catch (IOException | UntranslatableException e) {
            return "rejected: " + e.getMessage();
        }
    }

    private void module(String name, String text) throws IOException {
        Files.writeString(folder.resolve(name + ".tla"), "---- MODULE " + name + " ----\n" + text + "\n====\n");
    }

    private void plan(String spec, String keys) throws IOException {
        String module = spec + "Induction";
        Files.writeString(
                folder.resolve("proof/" + module + ".json"), "{\"module\": \"" + module + "\", " + keys + "}");
    }

    private void edit(String file, String before, String after) throws IOException {
        String text = Files.readString(folder.resolve(file));
        assertTrue(text.contains(before), before);
        Files.writeString(folder.resolve(file), text.replace(before, after));
    }
}
