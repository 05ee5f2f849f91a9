package dev.checkedraft.lean.core;

import dev.checkedraft.spec.proof.lean.core.CoreClaim;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Differential test of the trusted parts of the core's Lean proof: the translator, the JDK model and the cluster model. */
@Tag("lean") // needs Lean
class AgainstJvmTest {
    private static final int RUNS = 40;
    private static final int EVENTS = 1500;

    /** The calls that must return, and the other situations that the runs must reach. */
    private static final List<String> REQUIRED = List.of(
            "tick",
            "startElection",
            "sendHeartbeats",
            "propose",
            "append",
            "receive",
            "changeVoters",
            "compact",
            "snapshotFor",
            "sendEntries",
            "sendSnapshot",
            "stepDown",
            "addServer",
            "invalid input",
            "other exception",
            "undone call",
            "restart from a snapshot",
            "installed snapshot",
            "truncated entry",
            "applied entry");

    @Test
    void randomRunsHaveTheSameOutputsStatesAndDisks() throws IOException, InterruptedException {
        LeanReplay replay = new LeanReplay();
        for (int seed = 0; seed < RUNS; seed++) {
            replay.add(seed, RandomRun.record(seed, EVENTS, replay::count));
        }
        replay.assertReached(REQUIRED, 10);
        replay.assertAgrees(new CoreClaim(), "Trusted.Core.Cluster", LeanReplay.resource("Replay.lean"));
    }
}
