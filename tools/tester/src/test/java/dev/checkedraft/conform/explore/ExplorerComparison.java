package dev.checkedraft.conform.explore;

import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Runs {@link Explorer} and {@link PlainExplorer} on the same core. Its signatures have only types of the JDK, so that
 * tests can call it with another version of the core.
 */
public final class ExplorerComparison {
    private static final int MAX_STATES = 200_000;

    /** Accepts every step. */
    static final StepCheck NO_CHECK = (before, value, message, after, ready) -> null;

    private ExplorerComparison() {}

    /**
     * Explores with both, until one of them finds a step that the spec does not allow.
     *
     * @param bounds the numbers of nodes, terms, entries and restarts
     * @return the violations found by the plain explorer and by the other, null if there is none; the number of states
     *     of the plain explorer; the numbers of the servers' states and of steps of one server, as found by the other;
     *     and how many of these states and steps only one of them found
     */
    public static List<Object> compare(List<Integer> bounds) {
        Bounds within = new Bounds(bounds.get(0), bounds.get(1), bounds.get(2), bounds.get(3));
        Recorder plainSteps = new Recorder(new SpecStepCheck(within));
        PlainExplorer plain = new PlainExplorer(within, plainSteps);
        if (!plain.run(MAX_STATES)) {
            throw new IllegalArgumentException("too large for a naive exploration: " + bounds);
        }
        Recorder explorerSteps = new Recorder(new SpecStepCheck(within));
        Explorer explorer = new Explorer(within, false, explorerSteps);
        Map<Integer, NodeState[]> explored = new HashMap<>();
        explorer.listen((at, node, state, inputs) ->
                explored.computeIfAbsent(at, number -> new NodeState[within.nodes()])[node] =
                        explorer.local.states.get(state));
        Exploration found = explorer.run(Long.MAX_VALUE, (s, t) -> {});
        Set<List<NodeState>> servers = new HashSet<>();
        explored.values().forEach(states -> servers.add(Arrays.asList(states)));
        return Arrays.asList(
                plain.violation(),
                found.violation(),
                plain.states(),
                servers.size(),
                explorerSteps.steps.size(),
                missing(plain.servers(), servers) + missing(servers, plain.servers()),
                missing(plainSteps.steps, explorerSteps.steps) + missing(explorerSteps.steps, plainSteps.steps));
    }

    /** The violation that the explorer finds for two servers if it does not compare their steps with the spec. */
    public static @Nullable String violationWithoutSpec() {
        return new Explorer(new Bounds(2, 2, 2, 1), true, NO_CHECK)
                .run(Long.MAX_VALUE, (s, t) -> {})
                .violation();
    }

    private static long missing(Set<?> of, Set<?> in) {
        return of.stream().filter(it -> !in.contains(it)).count();
    }

    /** Records all steps that are checked against the spec. */
    private static final class Recorder implements StepCheck {
        private final StepCheck check;
        private final Set<List<Object>> steps = new HashSet<>();

        Recorder(StepCheck check) {
            this.check = check;
        }

        @Override
        public @Nullable String mismatch(
                RaftNode before, @Nullable String value, @Nullable Message message, RaftNode after, Ready ready) {
            // Only one of the explorers counts a restart without loss as a step.
            if (ready.action() != null
                    && !(message == null && NodeState.of(before).equals(NodeState.of(after)))) {
                steps.add(List.of(NodeState.of(before), Objects.requireNonNullElse(message, ready.action())));
            }
            return check.mismatch(before, value, message, after, ready);
        }
    }
}
