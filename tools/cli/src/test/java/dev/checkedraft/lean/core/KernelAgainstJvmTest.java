package dev.checkedraft.lean.core;

import dev.checkedraft.kernel.Body;
import dev.checkedraft.spec.proof.lean.core.ServerClaim;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Differential test of the translated safety kernel, and of the generated list of the policy's calls. */
@Tag("lean") // needs Lean
class KernelAgainstJvmTest {
    private static final int RUNS = 12;
    private static final int CALLS = 2000;

    /** What the runs must reach, besides a successful call of every method and a packet of every type. */
    private static final List<String> REQUIRED = List.of(
            "invalid input", "other exception", "overflow", "restore", "applied entry", "DONE", "REFUSED", "UNKNOWN");

    @Test
    void randomRunsHaveTheSameResultsExceptionsAndStates() throws IOException, InterruptedException {
        LeanReplay replay = new LeanReplay();
        for (int seed = 0; seed < RUNS; seed++) {
            replay.add(seed, RandomKernelRun.record(seed, CALLS, replay::count));
        }
        replay.assertReached(REQUIRED, 10);
        replay.assertReached(RecordedKernel.METHODS.keySet(), 1);
        replay.assertReached(packetTypes(), 1);
        replay.assertAgrees(
                new ServerClaim(), "Printed.PolicyCall", LeanReplay.resource("KernelReplay.lean") + entryPoint());
    }

    private static List<String> packetTypes() {
        return Stream.of(Body.class.getClasses())
                .filter(type -> type.isRecord() && Body.class.isAssignableFrom(type))
                .map(Class::getSimpleName)
                .toList();
    }

    /** It does not compile unless PolicyCall has every method that reflection finds. */
    private static String entryPoint() {
        return RecordedKernel.METHODS.keySet().stream()
                .map(name -> name.startsWith("Kernel_")
                        ? "(\"%1$s\", apiMethod (%1$s ()))".formatted(name)
                        : "(\"%1$s\", policyMethod (%1$s ()) PolicyCall.%1$s)".formatted(name))
                .collect(Collectors.joining(",\n  ", "\ndef main := replayFiles <| replay [\n  ", "]\n"));
    }
}
