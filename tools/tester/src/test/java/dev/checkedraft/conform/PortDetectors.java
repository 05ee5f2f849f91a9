package dev.checkedraft.conform;

import dev.checkedraft.port.JavaPort;
import dev.checkedraft.port.PortLines;
import dev.checkedraft.port.ProtocolException;
import java.io.IOException;
import java.util.Set;

/** Tests the Java core as a port, within this JVM, to find injected bugs. */
public final class PortDetectors {
    private PortDetectors() {}

    /** Does what {@code raft conform} does, without processes. Returns the number of the first run that fails, or 0. */
    public static int firstFailingRun(int runs) throws InterruptedException {
        try (TestCluster cluster = PortingKit.cluster(PortingKit.inProcess(), Set.of())) {
            for (int run = 1; run <= runs; run++) {
                if (PortingKit.randomRun(cluster, run, run == 1).failure() != null) {
                    return run;
                }
            }
        }
        return 0;
    }

    /** The number of vectors that fail, by the rules of {@code ports/python/run_vectors.py}. */
    public static int failingVectors() throws IOException, ProtocolException, InterruptedException {
        return Vectors.failing(PortLines.pipes(JavaPort::new), false).size();
    }
}
