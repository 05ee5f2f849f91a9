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
 * @param testCase the case, truncated after the differing input or the batch in which the port hung
 * @param answer the port's answer to that input; empty if the port failed
 * @param failure the reason for a missing answer; otherwise null
 */
public record PortDifference(TestCase testCase, String answer, ServerPort.@Nullable Failed failure) {
    /** The number of input bytes to pipeline. It fits the pipe buffer of every operating system. */
    private static final int BATCH_BYTES = 4_000;

    private static final int REPLAYS = 5;

    /** Runs a test case on a port. Returns the first difference; null if there is none. */
    public static @Nullable PortDifference find(ServerPort port, TestCase testCase) {
        PortDifference found = find(port, testCase, BATCH_BYTES);
        if (found == null || !found.hasDied()) {
            return found;
        }
        // The crash lost the whole batch's answers, so retry without batching.
        PortDifference exact = find(port, found.testCase, 0);
        return exact == null ? found : exact;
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

    /** Whether the port hung or wrote garbage. This is not shrunk, since each attempt could hit the timeout. */
    public boolean breaksProtocol() {
        return failure != null && !hasDied();
    }

    /**
     * Shrinks the case while the port still fails in the same way on the same kind of input.
     *
     * @param features those that the shorter test case may need
     * @param shouldStop whether to return the shortest one so far
     */
    public PortDifference shrink(ServerPort port, Set<Feature> features, BooleanSupplier shouldStop) {
        List<PortDifference> found = new ArrayList<>(List.of(this));
        if (!breaksProtocol()) {
            InputShrinker.shrink(testCase.inputs(), shouldStop, fewer -> {
                PortDifference other = find(port, TestCase.validPrefix(fewer, features));
                if (other == null || !isSameFailure(other)) {
                    return null;
                }
                found.set(0, other);
                return other.testCase.inputs();
            });
        }
        return found.get(0);
    }

    /** Whether fresh processes of the port disagree with each other on this case. */
    public boolean isNondeterministic(ServerPort port) {
        Set<String> outcomes = new HashSet<>();
        for (int k = 0; k < REPLAYS && outcomes.size() < 2 && !breaksProtocol(); k++) {
            try (ServerPort fresh = port.newInstance()) {
                PortDifference again = find(fresh, testCase);
                if (again == null) {
                    outcomes.add("agrees");
                } else if (!again.breaksProtocol()) { // A timeout may be the machine's fault.
                    outcomes.add(again.testCase.size() + " " + Line.withoutComment(again.answer));
                }
            }
        }
        return outcomes.size() > 1;
    }

    private boolean isSameFailure(PortDifference other) {
        return !other.breaksProtocol()
                && hasDied() == other.hasDied()
                && lastInput().equals(other.lastInput());
    }

    private String lastInput() {
        return Line.of(testCase.inputs().get(testCase.size() - 1)).head();
    }
}
