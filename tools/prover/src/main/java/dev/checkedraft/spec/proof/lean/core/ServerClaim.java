package dev.checkedraft.spec.proof.lean.core;

import dev.checkedraft.spec.proof.code.CoreSources;
import dev.checkedraft.spec.proof.lean.LeanClaim;
import dev.checkedraft.spec.proof.lean.SpecClaim;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The claim of {@code Trusted/Server/Claim.lean}: the server's safety kernel is linearizable and durable. */
public final class ServerClaim implements LeanClaim {
    @Override
    public String name() {
        return "RaftServer";
    }

    @Override
    public String meaning() {
        return "the Java server's safety kernel is linearizable and durable";
    }

    @Override
    public String proofModule() {
        return "ServerProof";
    }

    @Override
    public List<String> importedProofs() {
        return List.of("Proof", "ClusterProof", "CoreProof");
    }

    @Override
    public @Nullable String whyUnchecked() {
        return CoreSources.hasJavac() ? null : CoreSources.NO_JAVAC;
    }

    /**
     * Translates the core and the kernel that are packaged with this program. It also prints Cluster.tla, because the
     * proof reuses lemmas about that spec. The claim does not import the spec, so editing the spec cannot weaken the
     * claim.
     */
    @Override
    public Statement state(Path spec, Path proofs) throws IOException {
        Translation java = CoreClaim.translate(CoreSources.extractCore(), CoreSources.extractKernel());
        new Checksums(java, Checksums.Scope.CORE).verify();
        Map<String, String> printed = new HashMap<>(addKernel(java));
        new Checksums(java, Checksums.Scope.KERNEL).verify();
        printed.putAll(SpecClaim.CLUSTER.state(spec, proofs).printed());
        return new Statement(
                printed,
                "Trusted.Server.Claim",
                "Java.ServerClaim",
                List.of(
                        "Trusted/Server/Claim.lean: for " + java.definitions().size()
                                + " translated methods of the built-in safety kernel and core",
                        "  reads and writes are linearizable, however timers and flow control call the kernel",
                        "  every kernel can restart from its disk, and any server that the remaining disks could elect",
                        "    has everything that a client has seen",
                        "  no snapshot that a disk names or an output restores is deleted",
                        "  assumes: callers follow the contract of Output, lease clocks stay within their drift bound,",
                        "    and the core does not overflow, which RaftCode proves for its own calls within Trusted/Core/Bounds.lean",
                        "  not covered: the API layer, the policy's allowlist, encoding, the builder, answers to membership changes",
                        "    and transfers, restored or migrated clusters, liveness and RaftHost"));
    }

    /** Adds the kernel to the core's translation, and returns the generated files by path. */
    static Map<String, String> addKernel(Translation java) {
        String calls = new PolicyCallPrinter(java, KernelInterface.translate(java)).text();
        return Map.of(CoreClaim.PRINTED, java.text(), "Printed/PolicyCall.lean", calls);
    }
}
