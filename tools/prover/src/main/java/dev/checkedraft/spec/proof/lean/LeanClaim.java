package dev.checkedraft.spec.proof.lean;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A claim that {@code raft prove --lean} checks. It generates its Lean statement, and names the module that must prove
 * the statement.
 */
public interface LeanClaim {
    /**
     * A claim, in Lean.
     *
     * @param printed the generated files by path, such as "Printed/Spec.lean"
     * @param module the trusted or generated module that defines the claim
     * @param claim the full name of the proposition
     * @param lines what is claimed, for the user
     */
    record Statement(Map<String, String> printed, String module, String claim, List<String> lines) {}

    /** The claim's name for {@code raft prove --lean --module}. */
    String name();

    /** A short description of the claim, for reports. */
    String meaning();

    /** The untrusted module in which the theorem {@code proof} has the claim as its type. */
    String proofModule();

    /** The folders of the other proofs from which {@link #proofModule} imports lemmas. */
    default List<String> importedProofs() {
        return List.of("Proof");
    }

    /**
     * Generates the statement.
     *
     * @param proofs the folder with the untrusted Lean files
     * @throws IllegalArgumentException if the input is not supported; the message says where and why
     */
    Statement state(Path spec, Path proofs) throws IOException;

    /** Why the claim cannot be checked on this machine; null if it can. */
    default @Nullable String whyUnchecked() {
        return null;
    }
}
