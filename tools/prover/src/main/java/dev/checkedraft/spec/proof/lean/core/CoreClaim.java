package dev.checkedraft.spec.proof.lean.core;

import dev.checkedraft.spec.proof.code.CoreSources;
import dev.checkedraft.spec.proof.lean.LeanClaim;
import dev.checkedraft.spec.proof.lean.SpecClaim;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The claim that the Java core is safe, as {@code Trusted/Core/Claim.lean} states it. */
public final class CoreClaim implements LeanClaim {
    /** The methods that the claim and its model of a cluster call. */
    private static final List<String> ENTRY_POINTS = List.of(
            "Voters_new",
            "DurableState_new",
            "Ready_mustPersist",
            "RaftNode_restart",
            "RaftNode_tick",
            "RaftNode_startElection",
            "RaftNode_sendHeartbeats",
            "RaftNode_propose",
            "RaftNode_append",
            "RaftNode_step",
            "Reconfiguration_changeVoters",
            "Compaction_compact",
            "Compaction_snapshotFor",
            "Compaction_install",
            "ServerCalls_appendEntries",
            "ServerCalls_snapshot",
            "ServerCalls_stepDown",
            "ServerCalls_addServer");

    static final String PRINTED = "Printed/Core.lean";

    @Override
    public String name() {
        return "RaftCode";
    }

    @Override
    public String meaning() {
        return "the Java core is safe";
    }

    @Override
    public String proofModule() {
        return "CoreProof";
    }

    @Override
    public @Nullable String whyUnchecked() {
        return CoreSources.hasJavac() ? null : CoreSources.NO_JAVAC;
    }

    /** Translates the core that is packaged with this program. The claim does not depend on the specs. */
    @Override
    public Statement state(Path spec, Path proofs) throws IOException {
        Translation core = translate(CoreSources.extractCore());
        new Checksums(core, Checksums.Scope.CORE).verify();
        return new Statement(
                Map.of(PRINTED, core.text(), "Printed/Types.lean", SpecClaim.RAFT.printTypes(proofs)),
                "Trusted.Core.Claim",
                "Java.Claim",
                List.of(
                        "Trusted/Core/Claim.lean: for " + core.definitions().size()
                                + " translated methods of the built-in Java core",
                        "  no two entries that are applied at one index differ",
                        "  between restarts, a node delivers entries in order, once each, and skips only what a snapshot covers",
                        "  a proposal appends its value once, or is rejected and changes nothing",
                        "  no call overflows",
                        "  assumes: callers follow the contract of Ready, and each call begins within Trusted/Core/Bounds.lean",
                        "  not covered: snapshot data, reads, liveness, Guard, Journal and RaftServer"));
    }

    static Translation translate(Path... folders) throws IOException {
        Translation translation = new Translation(JavaSources.read(folders));
        ENTRY_POINTS.forEach(translation::add);
        return translation;
    }
}
