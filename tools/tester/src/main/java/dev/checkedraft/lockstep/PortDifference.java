package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.scenario.TestCase;
import dev.checkedraft.port.Failure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A test case in which a port's answer differs from the Java server's.
 *
 * @param testCase the case, truncated after the differing input, or after the batch of inputs in which the port failed
 * @param answer the port's answer to that input; empty if the port failed
 * @param failure the reason for a missing answer; otherwise null
 */
public record PortDifference(TestCase testCase, String answer, ServerPort.@Nullable Failed failure) {
    /** The most input bytes to send before reading the answers. They fit the pipe buffer of every operating system. */
    private static final int BATCH_BYTES = 4_000;

    private static final int DETERMINISM_REPLAYS = 5;

    /** Runs a test case on a port. Returns the first difference; null if there is none. */
    public static @Nullable PortDifference find(ServerPort port, TestCase testCase) {
        PortDifference batched = find(port, testCase, BATCH_BYTES);
        if (batched == null || !batched.hasDied()) {
            return batched;
        }
        // The port died, and all answers of that batch were lost. Retry without batching to find the fatal input.
        PortDifference unbatched = find(port, batched.testCase, /* batchBytes= */ 0);
        return unbatched == null ? batched : unbatched;
    }

    private static @Nullable PortDifference find(ServerPort port, TestCase testCase, int batchBytes) {
        int from = 0;
        while (from < testCase.size()) {
            int to = endOfBatch(testCase.inputs(), from, batchBytes);
            List<String> answers;
            try {
                answers = port.askAll(testCase.inputs().subList(from, to));
            } catch (ServerPort.Failed e) {
                return new PortDifference(testCase.prefix(to), "", e);
            }
            for (int k = from; k < to; k++) {
                String answer = answers.get(k - from);
                String expected = testCase.answers().get(k);
                if (!answer.equals(expected) && !Line.withoutComment(answer).equals(expected)) {
                    return new PortDifference(testCase.prefix(k + 1), answer, null);
                }
            }
            from = to;
        }
        return null;
    }

    private static int endOfBatch(List<String> inputs, int from, int batchBytes) {
        int to = from + 1;
        int bytes = inputs.get(from).length() + 1;
        while (to < inputs.size() && bytes + inputs.get(to).length() < batchBytes) {
            bytes += inputs.get(to).length() + 1;
            to++;
        }
        return to;
    }

    private boolean hasDied() {
        return failure != null && failure.kind() == Failure.Kind.DIED;
    }

    /** Whether the port hung or wrote an invalid line. Such a case is not shrunk, since each attempt could time out. */
    public boolean breaksProtocol() {
        return failure != null && !hasDied();
    }

    /**
     * Shrinks the case while the port still fails in the same way on the same kind of input.
     *
     * @param features the features that the shorter test case may use
     * @param shouldStop tells when to give up and return the shortest case so far
     */
    public PortDifference shrink(ServerPort port, Set<Feature> features, BooleanSupplier shouldStop) {
        List<PortDifference> shortest = new ArrayList<>(List.of(this));
        if (!breaksProtocol()) {
            InputShrinker.shrink(testCase.inputs(), shouldStop, candidate -> {
                PortDifference other = find(port, TestCase.validPrefix(candidate, features));
                if (other == null || !isSameFailure(other)) {
                    return null;
                }
                shortest.set(0, other);
                return other.testCase.inputs();
            });
        }
        return shortest.get(0);
    }

    /** Whether replays of this case in fresh processes of the port give different results. */
    public boolean isNondeterministic(ServerPort port) {
        Set<String> outcomes = new HashSet<>();
        for (int k = 0; k < DETERMINISM_REPLAYS && outcomes.size() < 2 && !breaksProtocol(); k++) {
            try (ServerPort fresh = port.newInstance()) {
                PortDifference replayed = find(fresh, testCase);
                if (replayed == null) {
                    outcomes.add("agrees");
                } else if (!replayed.breaksProtocol()) { // A timeout may only mean that the machine is busy.
                    outcomes.add(replayed.testCase.size() + " " + Line.withoutComment(replayed.answer));
                }
            }
        }
        return outcomes.size() > 1;
    }

    private boolean isSameFailure(PortDifference other) {
        return !other.breaksProtocol()
                && hasDied() == other.hasDied()
                && lastCallName().equals(other.lastCallName());
    }

    private String lastCallName() {
        return Line.of(testCase.inputs().getLast()).head();
    }
}
