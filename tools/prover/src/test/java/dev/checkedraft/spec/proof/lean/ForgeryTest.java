package dev.checkedraft.spec.proof.lean;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.proof.lean.LeanProject.Result;
import dev.checkedraft.spec.proof.lean.LeanProject.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a tiny spec: a false theorem gets a false claim, and no forged module proves it. */
@Tag("lean") // needs Lean
class ForgeryTest {
    /** Shared, so that Lean compiles only what a test changes. */
    @TempDir
    private static Path folder;

    @TempDir
    private Path directory;

    @Test
    void aModuleThatIsImportedByItsPathIsNotLeansOwn() throws Exception {
        LeanProject project = project(
                "THEOREM Spec => []FALSE",
                "import Printed.Spec\nimport Init.«%s»\ntheorem proof : Tla.Claim := bad.elim"
                        .formatted(folder.resolve("Unchecked")));
        project.write(
                "Unchecked.lean", "set_option debug.skipKernelTC true in\ntheorem bad : False := by decide +kernel");
        assertSucceeded(project.run("lean", "-o", "Unchecked.olean", "Unchecked.lean"));
        assertRejected(project, "is no plain name of a module");
    }

    /** Lean notices a second {@code Tla.Claim} only by the names that a module lists. */
    @Test
    void aModuleCannotDeclareOtherNamesThanItLists() throws Exception {
        LeanProject project = project("THEOREM Spec => []FALSE", """
                import Lean.Environment
                import Proof.Copy
                open Lean
                #eval show IO Unit from do
                  let file := ".lake/build/lib/lean/Proof/Copy.olean"
                  let (data, _) ← readModuleData file
                  saveModuleData file `Other { data with constNames := data.constNames.map (`other ++ ·), entries := #[] }
                """);
        project.write("Proof/Copy.lean", "def Tla.Claim : Prop := True\ntheorem proof : Tla.Claim := trivial");
        assertRejected(project, "declares other names than it lists");
    }

    /** If the fields for the first two THEOREMs hid the definitions, the third would compare two proofs, and be true. */
    @Test
    void aFieldOfTheClaimHidesNoDefinition() throws Exception {
        assertRefuted("""
                THEOREM1 == 1
                THEOREM2 == 2
                THEOREM Spec => TRUE
                THEOREM Spec => TRUE
                THEOREM Spec => [](THEOREM1 = THEOREM2)
                """, """
                  obtain ⟨_, β, _, spec, _⟩ := claim.«Raft!THEOREM1 has a witness»
                  exact absurd (claim.«RaftMembershipProperties!THEOREM3 holds» β trivial spec 0) (by decide)
                """);
    }

    @Test
    void aCommitAtTheStartIsNoWitness() throws Exception {
        assertRefuted("""
                THEOREM Idle == commitIndex = [i \\in Server |-> 1] /\\ [][UNCHANGED commitIndex]_commitIndex => TRUE
                """, """
                  obtain ⟨_, β, _, spec, _, _, _, _, start, _⟩ := claim.«RaftMembershipProperties!Idle has a witness»
                  simp [spec.1] at start
                """);
    }

    /** A spec whose only step commits, with these lines in its last module, and this proof. */
    private LeanProject project(String lines, String proof) throws IOException, InterruptedException {
        module("Raft", """
                EXTENDS Naturals, FiniteSets
                CONSTANT Server
                ASSUME IsFiniteSet(Server) /\\ Server # {}
                VARIABLE commitIndex
                Spec == commitIndex = [i \\in Server |-> 0] /\\ [][commitIndex' = [i \\in Server |-> 1]]_commitIndex
                THEOREM Spec => TRUE
                """);
        module("RaftProperties", "EXTENDS Raft\nTHEOREM Spec => TRUE");
        module("RaftMembership", "EXTENDS Raft\nTHEOREM Spec => TRUE");
        module(SpecClaim.RAFT.root, "EXTENDS RaftProperties, RaftMembership\n" + lines);
        Files.createDirectories(directory.resolve("lean/Proof"));
        Files.write(
                directory.resolve("lean/types.txt"),
                List.of(
                        "LogEntry a : Int",
                        "Commitment b : Int",
                        "Message c : Int",
                        "variable commitIndex : ServerId → Int"));
        Files.writeString(directory.resolve("lean/Proof.lean"), proof);
        return new EditedSpec(directory).project(folder);
    }

    private void module(String name, String body) throws IOException {
        Files.writeString(directory.resolve(name + ".tla"), "---- MODULE %s ----\n%s\n====\n".formatted(name, body));
    }

    private void assertRefuted(String lines, String tactics) throws IOException, InterruptedException {
        String proof = "import Printed.Spec\nexample (claim : Tla.Claim) : False := by\n" + tactics;
        assertSucceeded(project(lines, proof).run("lake", "build", "Proof"));
    }

    private static void assertSucceeded(LeanProject.Run run) {
        assertTrue(run.succeeded(), run.output());
    }

    private static void assertRejected(LeanProject project, String reason) throws IOException, InterruptedException {
        Verdict verdict = project.check(step -> {});
        assertEquals(Result.REJECTED, verdict.result(), verdict.output());
        assertTrue(verdict.output().contains(reason), verdict.output());
    }
}
