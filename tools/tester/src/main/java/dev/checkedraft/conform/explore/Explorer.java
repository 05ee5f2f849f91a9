package dev.checkedraft.conform.explore;

import dev.checkedraft.conform.explore.LocalSteps.LocalStep;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.core.Voters;
import dev.checkedraft.schedule.Setup;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.util.SetOfLong;

/**
 * Explores every schedule of the Java core within bounds, breadth first. At any time, an election timeout can elapse, a
 * server can restart, and any message can arrive that {@code spec/Raft.tla} allows a correct server to have sent
 * before, any number of times or never ({@link ReceivableMessages}). Every state is checked against the safety
 * properties and every step against the spec, so the first violation found has the shortest schedule.
 *
 * <p>A cluster state is an int array. For n servers, positions 0 to n - 1 hold the IDs of their {@link NodeState}s,
 * position n the ID of the {@link GlobalHistory}, and position n + 1 the number of restarts so far. The rest are the
 * sorted IDs of {@link HistoryFact}s. IDs come from an {@link Interner}, and input codes from {@link LocalSteps}.
 */
public final class Explorer {
    private static final int INITIAL_SLOTS = 1 << 16;

    /** Receives the inputs enabled for a server, with the ID of the cluster state in which they are enabled. */
    interface InputListener {
        void onInputs(int clusterState, int node, int nodeState, int[] inputs);
    }

    /** A step of the cluster: an input of the server with this index. */
    record Step(int node, int input) {}

    private record Violation(String what, Step step) {}

    private static final int PROGRESS_INTERVAL = 1 << 14;

    private final Bounds bounds;
    private final Setup setup;
    private final int[] initial;
    private final int nodes;
    private final int historySlot;
    private final int restartSlot;
    final int firstFactSlot;
    private final List<Renaming> renamings;
    final LocalSteps local;
    final ReceivableMessages network;
    private final Interner<GlobalHistory> histories;
    private final PairTable<Integer> historySteps = new PairTable<>();
    /** The 64-bit hashes of the visited states. The probability that two of n states share one is below n*n / 3.7e19. */
    private final SetOfLong seen = new SetOfLong(INITIAL_SLOTS);
    /** The cluster states already checked for safety, without their network facts, which safety does not depend on. */
    private final SetOfLong checked = new SetOfLong(INITIAL_SLOTS);

    private final ArrayDeque<int[]> queue = new ArrayDeque<>();
    private InputListener inputListener = (clusterState, node, nodeState, inputs) -> {};
    /** The ID of the cluster state being expanded. States are numbered in the order of their discovery. */
    private int explored = 0;

    private long transitions = 0;
    private int[] parents = new int[1 << 16];

    /** The step that first reached each cluster state: the node in the upper 32 bits, its input in the lower. */
    private long[] incomingSteps = new long[1 << 16];

    /** Prepares an exploration with symmetry reduction over server names. */
    public Explorer(Bounds bounds) {
        this(bounds, true, new SpecStepCheck(bounds));
    }

    /** @param symmetry whether to treat states as equal if they differ only in the servers' names */
    Explorer(Bounds bounds, boolean symmetry, StepCheck check) {
        this.bounds = bounds;
        this.nodes = bounds.nodes();
        this.historySlot = nodes;
        this.restartSlot = nodes + 1;
        this.firstFactSlot = nodes + 2;
        this.setup = bounds.setup();
        Voters voters = setup.firstVoters();
        List<Renaming> all = Renaming.all(bounds.servers()).stream()
                .filter(names -> names.rename(voters).equals(voters))
                .toList();
        this.renamings = symmetry ? all : all.subList(0, 1);
        this.local = new LocalSteps(bounds, renamings, check);
        this.network = new ReceivableMessages(local, renamings);
        this.histories = new Interner<>(renamings, Renaming::rename);
        this.initial = new int[firstFactSlot];
        for (int node = 0; node < nodes; node++) {
            initial[node] = local.initial(node);
        }
        initial[historySlot] = histories.intern(GlobalHistory.EMPTY);
    }

    /** Sets the listener for all steps that a server can take. Some are reported more than once. */
    void listen(InputListener listener) {
        inputListener = listener;
    }

    /**
     * Explores until all states are visited, a violation is found, or a limit is reached.
     *
     * @param maxStates the number of states after which to give up
     * @param progress receives the numbers of states and transitions from time to time
     */
    public Exploration run(long maxStates, BiConsumer<Long, Long> progress) {
        long start = System.nanoTime();
        int depth = 0;
        seen.put(fingerprint(initial));
        queue.add(initial());
        int depthEnd = 1;
        while (!queue.isEmpty() && seen.size() <= maxStates) {
            if (explored == depthEnd) {
                depth++;
                depthEnd = seen.size();
            }
            Violation violation = stepsFrom(queue.remove());
            if (violation != null) {
                return result(false, depth + 1, start, violation.what(), schedule(explored, violation.step()));
            }
            explored++;
            if (explored % PROGRESS_INTERVAL == 0) {
                progress.accept((long) seen.size(), transitions);
            }
        }
        return result(queue.isEmpty(), depth, start, null, List.of());
    }

    private Exploration result(
            boolean exhausted, int depth, long start, @Nullable String violation, List<String> schedule) {
        double seconds = (System.nanoTime() - start) / 1e9;
        int localStates = local.states.size();
        int localSteps = local.checkedSteps();
        return new Exploration(
                exhausted, seen.size(), transitions, depth, localStates, localSteps, seconds, violation, schedule);
    }

    /** Takes every step from a state; returns the first violation, or null. */
    private @Nullable Violation stepsFrom(int[] state) {
        for (int node = 0; node < nodes; node++) {
            for (int position = restartSlot; position < state.length; position++) {
                for (int input : inputsAt(state, node, position)) {
                    LocalStep step = local.step(state[node], input);
                    String violated = step.failure();
                    if (violated == null && step.next() >= 0) {
                        transitions++;
                        violated = step.next() == state[node] ? null : visit(state, node, input, step.next());
                    }
                    if (violated != null) {
                        return new Violation(violated, new Step(node, input));
                    }
                }
            }
        }
        return null;
    }

    /** Visits the state after a server's step; returns the name of the property that it violates, or null. */
    private @Nullable String visit(int[] state, int node, int input, int nodeAfter) {
        try {
            int[] next = successor(state, node, input, nodeAfter);
            if (next[historySlot] < 0) {
                return "ElectionSafety";
            }
            if (!isNew(seen, next)) {
                return null;
            }
            recordVisit(seen.size() - 1, node, input);
            queue.add(next);
            return isNew(checked, Arrays.copyOf(next, firstFactSlot)) ? violatedOnPathTo(seen.size() - 1) : null;
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            return LocalSteps.describeCheckError(e);
        }
    }

    private @Nullable String violatedOnPathTo(int state) {
        int[] current = initial();
        List<NodeState> run = new ArrayList<>();
        for (Step step : path(state)) {
            current[step.node] = local.step(current[step.node], step.input).next();
            run.add(local.states.get(current[step.node]));
        }
        return SafetyCheck.ofRun(setup, run);
    }

    int[] initial() {
        return initial.clone();
    }

    /**
     * The inputs to try on a server for one position of the state array. At a fact's position, they are the fact's messages that
     * change the server's state. At the restart count's position, they are the timeouts, proposals and restarts. Also notifies
     * the listener, and counts the messages that leave the state unchanged as transitions.
     */
    private int[] inputsAt(int[] state, int node, int position) {
        if (position > restartSlot) {
            ReceivableMessages.Reactions reactions = network.reactions(state[node], state[position]);
            transitions += reactions.selfLoops.length;
            if (!reactions.isReported) {
                reactions.isReported = true;
                inputListener.onInputs(explored, node, state[node], reactions.inputs);
                inputListener.onInputs(explored, node, state[node], reactions.selfLoops);
            }
            return reactions.inputs;
        }
        boolean leads = local.states.get(state[node]).isLeader();
        int[] inputs = {leads ? LocalSteps.PROPOSE : LocalSteps.START_ELECTION};
        if (leads && bounds.voters() > 0) {
            // A membership change is also a proposal, so no other proposals are needed.
            inputs = local.membershipInputs(state[node]);
        }
        if (state[restartSlot] < bounds.maxRestarts()) {
            inputs = Arrays.copyOf(inputs, inputs.length + 1);
            inputs[inputs.length - 1] = LocalSteps.RESTART;
        }
        inputListener.onInputs(explored, node, state[node], inputs);
        return inputs;
    }

    /** The cluster state after a step that changes a server. Its history ID is -1 if a term now has two leaders. */
    int[] successor(int[] state, int node, int input, int nodeAfter) {
        int before = state[node];
        state[node] = nodeAfter;
        int[] facts = network.factsAfter(state, firstFactSlot, nodes, node);
        int[] next = Arrays.copyOf(state, firstFactSlot + facts.length);
        state[node] = before;
        System.arraycopy(facts, 0, next, firstFactSlot, facts.length);
        next[historySlot] = historySteps.computeIfAbsent(state[historySlot], nodeAfter, this::historyAfter);
        if (input == LocalSteps.RESTART) {
            next[restartSlot]++;
        }
        return next;
    }

    private int historyAfter(int history, int nodeState) {
        GlobalHistory after = histories.get(history).after(local.states.get(nodeState));
        return after == null ? -1 : histories.intern(after);
    }

    /**
     * A hash that is equal for states that differ only in the servers' names. For each renaming, it sums the hashes of the
     * state's parts, so that their order does not matter. The result is the minimum over all renamings.
     */
    private long fingerprint(int[] state) {
        long minimum = Long.MAX_VALUE;
        for (int k = 0; k < renamings.size(); k++) {
            long sum = SplitMix64.mix(histories.fingerprint(state[historySlot], k))
                    + SplitMix64.mix(~(long) state[restartSlot]);
            for (int node = 0; node < nodes; node++) {
                sum += local.states.fingerprint(state[node], k);
            }
            for (int m = firstFactSlot; m < state.length; m++) {
                sum += 3 * network.facts.fingerprint(state[m], k);
            }
            minimum = Math.min(minimum, SplitMix64.mix(sum));
        }
        return minimum;
    }

    // Counterexamples -------------------------------------------------------------------------------------------------

    private void recordVisit(int number, int node, int input) {
        if (number >= parents.length) {
            parents = Arrays.copyOf(parents, 2 * parents.length);
            incomingSteps = Arrays.copyOf(incomingSteps, 2 * incomingSteps.length);
        }
        parents[number] = explored;
        incomingSteps[number] = ((long) node << 32) | input;
    }

    /** The steps from the initial state to a state. */
    ArrayDeque<Step> path(int state) {
        ArrayDeque<Step> path = new ArrayDeque<>();
        for (int current = state; current != 0; current = parents[current]) {
            path.addFirst(new Step((int) (incomingSteps[current] >>> 32), (int) incomingSteps[current]));
        }
        return path;
    }

    /** Describes the steps from the initial state to a state, followed by one more. */
    private List<String> schedule(int state, Step last) {
        int[] current = initial();
        Set<Message> sent = new HashSet<>();
        List<String> lines = new ArrayList<>();
        for (Step step : path(state)) {
            lines.add(describe(step, sent));
            sent.addAll(local.sent(current[step.node], step.input));
            current[step.node] = local.step(current[step.node], step.input).next();
        }
        lines.add(describe(last, sent));
        return lines;
    }

    private String describe(Step step, Set<Message> sent) {
        String text = local.describe(setup.names().get(step.node), step.input);
        Message message = local.message(step.input);
        return message == null || sent.contains(message)
                ? text
                : text + ", which " + message.from()
                        + " did not send in this schedule, but could have sent according to Raft.tla";
    }

    /** Adds a state's hash to a set, and returns whether the set lacked it. */
    private boolean isNew(SetOfLong hashes, int[] state) {
        return !hashes.put(fingerprint(state));
    }
}
