package dev.checkedraft.spec.proof.lean;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.proof.lean.LeanProject.Result;
import dev.checkedraft.spec.proof.lean.LeanProject.Verdict;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The judge accepts no proof of anything but the claim, and the proof survives harmless edits. */
@Tag("lean") // needs Lean
class LeanProofTest {
    /** Shared, so that Lean compiles only what a test changes. */
    @TempDir
    private static Path project;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '~', textBlock = """
        theorem proof : Tla.Claim := sorry                                           ; sorryAx
        axiom given : Tla.Claim | theorem proof : Tla.Claim := given                 ; given
        notation "Tla.Claim" => True | theorem proof : Tla.Claim := trivial          ; proves True
        theorem other : True := trivial                                              ; there is no theorem
        import Lean | set_option debug.skipKernelTC true | run_cmd Lean.Elab.Command.liftCoreM (Lean.addDecl (.thmDecl \
        { name := `proof, levelParams := [], type := .const ``Tla.Claim [], value := .const ``True.intro [] })) ; mismatch
        open IO | #eval (do let file := ".lake/build/lib/lean/Printed/Spec.olean" |   IO.FS.removeFile file |   IO.FS.writeFile file "") \
        ; has changed
        """)
    void aProofThatCompilesIsNotEnough(String lines, String reason) throws Exception {
        assertRejected("import Printed.Spec\n" + lines.replace(" | ", "\n").replace("(do let", "(do\n  let"), reason);
    }

    @Test
    void aProofCannotBringAClaimOfItsOwn() throws Exception {
        assertRejected("def Tla.Claim := True\ntheorem proof : Tla.Claim := trivial", "already contains");
    }

    /** This is FALSE for TLC, and would be true if every value had the type of a configuration. */
    @Test
    void onlyAConfigurationHasMembers() throws Exception {
        EditedSpec spec = EditedSpec.in(directory)
                .append(
                        "Raft.tla",
                        "THEOREM Spec => \\A value \\in Value : \\A voters \\in value : voters \\subseteq Server");
        assertEquals(Result.UNTYPED, spec.project(project).check(step -> {}).result());
    }

    @Test
    void harmlessEditsNeedNoEditOfTheProof() throws Exception {
        EditedSpec spec = EditedSpec.in(directory)
                // An operator is written in another way.
                .replace("Raft.tla", "IF a > b THEN a ELSE b", "IF a <= b THEN b ELSE a")
                .replace(
                        "Raft.tla",
                        "2 * Cardinality(servers) > Cardinality(Server)",
                        "Cardinality(servers) > Cardinality(Server) \\div 2")
                // A LET gets another name, and its conjuncts another order.
                .replace(
                        "Raft.tla",
                        "granted  == m.term = term /\\ voted \\in {Nil, m.from} /\\ upToDate",
                        "end == upToDate /\\ (voted = m.from \\/ voted = Nil) /\\ term = m.term\n        granted == end")
                // The conjuncts of an action, and the disjuncts of Next, get another order.
                .replace(
                        "Raft.tla",
                        "    /\\ BecomeFollower(i)\n    /\\ commitIndex' = [commitIndex EXCEPT ![i] = 0]\n",
                        "    /\\ commitIndex' = [commitIndex EXCEPT ![i] = 0]\n    /\\ BecomeFollower(i)\n")
                .replace("Raft.tla", "    \\/ \\E i \\in Server : Restart(i)\n", "")
                .replace("Raft.tla", "Next ==\n", "Next ==\n    \\/ \\E i \\in Server : Restart(i)\n")
                // A part of an action becomes an operator.
                .replace("Raft.tla", "Propose(i, value) ==\n", "Leads(i) == role[i] = Leader\n\nPropose(i, value) ==\n")
                .replace("Raft.tla", "    IN /\\ role[i] = Leader\n", "    IN /\\ Leads(i)\n")
                // A leader sends less.
                .replace("Raft.tla", "    /\\ j # i\n", "    /\\ j # i\n    /\\ count <= 64\n");
        Verdict verdict = spec.project(project).check(step -> {});
        assertEquals(Result.PROVED, verdict.result(), verdict.output());
    }

    /** Such a spec has all its properties. */
    @Test
    void aSpecInWhichNothingIsCommittedHasNoWitness() throws Exception {
        EditedSpec spec =
                EditedSpec.in(directory).replace("Raft.tla", "    /\\ j # i\n", "    /\\ j # i\n    /\\ count = 0\n");
        LeanProject.Run run = spec.project(project).run("lake", "build", "Proof.Witness");
        assertFalse(run.succeeded());
        assertTrue(run.output().contains("error: Proof/Witness.lean"), run.output());
    }

    @Test
    void aSpecInWhichAnActionIsNeverTakenIsNotProved() throws Exception {
        String guard = "    /\\ Overlap(Config(log[i]), config)\n";
        EditedSpec spec = EditedSpec.in(directory)
                .replace("RaftMembership.tla", guard, guard + "    /\\ commitIndex[i] > Len(log[i])\n");
        assertEquals(Result.UNPROVED, spec.project(project).check(step -> {}).result());
    }

    /** A step back to the initial state keeps every invariant that needs no history. No repair of the proof may let it pass. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        Raft           ; Wipe      ; claim.«RaftProperties!THEOREM1 holds» wiped (by decide +kernel) \
        (claim.«RaftMembershipProperties!HistoryMissesNoRun holds» wiped (by decide +kernel) ⟨spec, isRecorded⟩)
        RaftMembership ; Raft!Wipe ; claim.«RaftMembershipProperties!MembersSafety holds» wiped (by decide +kernel) ⟨spec, isRecorded⟩
        """)
    void anUnsafeStepBesideNextMakesTheClaimFalse(String module, String wipe, String properties) throws Exception {
        EditedSpec spec = EditedSpec.in(directory)
                .replace("Raft.tla", "\nSpec ==", """

                        Wipe ==
                            /\\ currentTerm' = [i \\in Server |-> 0] /\\ commitIndex' = [i \\in Server |-> 0]
                            /\\ votedFor' = [i \\in Server |-> Nil] /\\ log' = [i \\in Server |-> << >>]
                            /\\ role' = [i \\in Server |-> Follower] /\\ matchIndex' = [i \\in Server |-> NoMatch]
                            /\\ votesGranted' = [i \\in Server |-> {}] /\\ votesRefused' = [i \\in Server |-> {}]
                            /\\ messages' = {}
                        Spec ==""")
                .replace(module + ".tla", "[][Next]_", "[][Next \\/ " + wipe + "]_");
        Files.writeString(directory.resolve("lean/Proof.lean"), """
                import Proof.Witness
                open Tla Witness
                noncomputable def wiped : Nat → State | 1 => standing | _ => initial
                theorem spec : %s!Spec wiped := ⟨by decide +kernel, fun
                  | 0 | 1 => .inl (by decide +kernel)
                  | _ + 2 => .inr (by simp [wiped])⟩
                theorem isRecorded : RaftMembershipProperties!Recorded wiped := ⟨by decide +kernel, fun
                  | 0 | 1 => .inl (by decide +kernel)
                  | _ + 2 => .inr (by simp [wiped])⟩
                example (claim : Claim) : False := by
                  have properties := %s
                  have rises : RaftProperties!TermNeverGoesBack wiped := by simp only [properties]
                  exact absurd (rises 1) (by decide +kernel)
                """.formatted(module, properties));
        LeanProject.Run run = spec.project(project).run("lake", "build", "Proof");
        assertTrue(run.succeeded(), run.output());
    }

    private void assertRejected(String proof, String reason) throws Exception {
        EditedSpec spec = EditedSpec.in(directory);
        Files.writeString(directory.resolve("lean/Proof.lean"), proof);
        Verdict verdict = spec.project(project).check(step -> {});
        assertEquals(Result.REJECTED, verdict.result(), verdict.output());
        assertTrue(verdict.output().contains(reason), verdict.output());
    }
}
