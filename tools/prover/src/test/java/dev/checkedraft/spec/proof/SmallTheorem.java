package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A small true theorem with its proof, for tests that edit it into a false one. */
abstract class SmallTheorem {
    static final String SPEC = "Count.tla";
    static final String PROOF = "CountInduction.tla";
    static final String PLAN = "proof/CountInduction.json";

    @TempDir
    Path folder;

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

    void claimIsConsequence(String moreKeys) throws IOException {
        edit(PLAN, "\"invariant\", \"uses\": [\"TypeOK\", \"Claim\"]", "\"consequence\"");
        edit(PLAN, "\"kinds\"", moreKeys + ", \"kinds\"");
    }

    void claimHasHint(String hint) throws IOException {
        edit(PLAN, "\"Claim\"]", """
                "Claim"], "help": [{"action": "Step", "because": "", "hints": ["%s"]}]""".formatted(hint));
    }

    /** Writes a copy of the spec, Other, whose proof inherits the claim through an instance. */
    void instance(String of) throws IOException {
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

    void assertRejected(String spec, String reason) throws InterruptedException {
        String outcome = outcome(spec);
        assertTrue(outcome.contains(reason), outcome);
    }

    String outcome(String spec) throws InterruptedException {
        try {
            Set<String> lost = Proving.lost(
                    Proving.prove(Proof.read(folder, spec + "Induction").obligations()));
            return lost.isEmpty() ? "proved" : "open: " + lost;
        } catch (IOException | UntranslatableException e) {
            return "rejected: " + e.getMessage();
        }
    }

    void module(String name, String text) throws IOException {
        Files.writeString(folder.resolve(name + ".tla"), "---- MODULE " + name + " ----\n" + text + "\n====\n");
    }

    void plan(String spec, String keys) throws IOException {
        String module = spec + "Induction";
        Files.writeString(
                folder.resolve("proof/" + module + ".json"), "{\"module\": \"" + module + "\", " + keys + "}");
    }

    void edit(String file, String before, String after) throws IOException {
        String text = Files.readString(folder.resolve(file));
        assertTrue(text.contains(before), before);
        Files.writeString(folder.resolve(file), text.replace(before, after));
    }
}
