package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.scenario.Life;
import dev.checkedraft.port.Failure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A life in which a port does not answer as the Java server does.
 *
 * @param life it ends with the input whose answer differs, or with the batch in which the port has hung
 * @param answer the port's answer to that input; empty if it has failed
 * @param failure why there is no answer; null if there is one
 */
public record PortDifference(Life life, String answer, ServerPort.@Nullable Failed failure) {
    /** So many bytes of inputs are sent without waiting for an answer. Every system's pipes hold them. */
    private static final int BATCH_BYTES = 4_000;

    private static final int REPLAYS = 5;

    /** Gives a port the inputs of a life. Returns the first difference; null if there is none. */
    public static @Nullable PortDifference find(ServerPort port, Life life) {
        PortDifference found = find(port, life, BATCH_BYTES);
        if (found == null || !found.hasDied()) {
            return found;
        }
        // The answers before its death were lost with their batch.
        PortDifference exact = find(port, found.life, 0);
        return exact == null ? found : exact;
    }

    private static @Nullable PortDifference find(ServerPort port, Life life, int batchBytes) {
        int from = 0;
        while (from < life.size()) {
            int to = endOfBatch(life.inputs(), from, batchBytes);
            List<String> answers;
            try {
                answers = port.askAll(life.inputs().subList(from, to));
            } catch (ServerPort.Failed e) {
                return new PortDifference(life.first(to), "", e);
            }
            for (int k = from; k < to; k++) {
                String answer = answers.get(k - from);
                String expected = life.answers().get(k);
                if (!answer.equals(expected) && !Line.withoutComment(answer).equals(expected)) {
                    return new PortDifference(life.first(k + 1), answer, null);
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

    /** Whether the port has hung or written garbage. Each attempt to shorten that could take a whole deadline. */
    public boolean breaksProtocol() {
        return failure != null && !hasDied();
    }

    /**
     * Removes inputs, first many at once, for as long as the port fails in the same way at the same kind of input.
     *
     * @param features those that the shorter life may need
     * @param isOver whether to return the shortest one so far
     */
    public PortDifference shortened(ServerPort port, Set<Feature> features, BooleanSupplier isOver) {
        List<PortDifference> found = new ArrayList<>(List.of(this));
        if (!breaksProtocol()) {
            Shortening.shorten(life.inputs(), isOver, fewer -> {
                PortDifference other = find(port, Life.validPrefix(fewer, features));
                if (other == null || !isLike(other)) {
                    return null;
                }
                found.set(0, other);
                return other.life.inputs();
            });
        }
        return found.get(0);
    }

    /** Whether new processes of the port answer this life differently from one another. */
    public boolean varies(ServerPort port) {
        Set<String> outcomes = new HashSet<>();
        for (int k = 0; k < REPLAYS && outcomes.size() < 2 && !breaksProtocol(); k++) {
            try (ServerPort fresh = port.another()) {
                PortDifference again = find(fresh, life);
                if (again == null) {
                    outcomes.add("agrees");
                } else if (!again.breaksProtocol()) { // A timeout may be the machine's fault.
                    outcomes.add(again.life.size() + " " + Line.withoutComment(again.answer));
                }
            }
        }
        return outcomes.size() > 1;
    }

    private boolean isLike(PortDifference other) {
        return !other.breaksProtocol()
                && hasDied() == other.hasDied()
                && lastInput().equals(other.lastInput());
    }

    private String lastInput() {
        return Line.of(life.inputs().get(life.size() - 1)).head();
    }
}
