package dev.checkedraft.conform.explore;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.InvalidInputException;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import dev.checkedraft.core.Voters;
import dev.checkedraft.safety.HangDetector;
import dev.checkedraft.safety.InvalidInputs;
import dev.checkedraft.schedule.DeepCopies;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.spec.substitute.NotEvaluated;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The memoized transition function of a single server. Its states and inputs are ints. The core is deterministic, so
 * the result for each pair of state and input is computed once. That result holds in every cluster state, because a
 * spec action touches only one server's variables and messages.
 *
 * <p>Each step is repeated under every {@link Renaming} of the servers and with higher terms, and must have the same
 * result. So the core's symmetry in servers and terms is tested, not assumed. The spec is known to be symmetric, so
 * only the original step is checked against it.
 */
final class LocalSteps {
    // The input codes: these three, then the membership changes, then the messages.
    static final int START_ELECTION = 0;
    static final int PROPOSE = 1;
    static final int RESTART = 2;

    /** The input code of a membership change is this offset plus a nonzero voter mask, with bit k for the server at index k. */
    private static final int VOTER_MASK_OFFSET = RESTART;

    /** The input code of a message is this offset plus the message's ID. All codes of membership changes are below it. */
    static final int FIRST_MESSAGE = VOTER_MASK_OFFSET + (1 << Bounds.MAX_NODES);

    static final String VALUE = "v";

    /** The offsets by which terms are shifted: 0, and those that move term 1 to the maximum byte, short and int. */
    private static final int[] TERM_SHIFTS = {0, Byte.MAX_VALUE - 1, Short.MAX_VALUE - 1, Integer.MAX_VALUE - 1};

    /**
     * A server's step for an input.
     *
     * @param next the ID of its next state; -1 if that state is out of bounds, or the step is wrong
     * @param failure what is wrong with the step; null if it is correct
     */
    record LocalStep(int next, @Nullable String failure) {}

    private record StateAndInput(int state, int input) {}

    /** The outcome of executing the core. If it threw, {@code after} is null and {@code error} says why. */
    private record CoreStep(@Nullable RaftNode after, Ready ready, String error) {}

    private static final Ready RESTARTED = new Ready(Action.RESTART, null, null, List.of(), 1, List.of());
    private static final Ready NO_OUTPUT = new Ready(null, null, null, List.of(), 1, List.of());

    private final Bounds bounds;
    private final List<Renaming> renamings;
    private final StepCheck check;
    final Interner<NodeState> states;
    final Interner<Message> messages;

    /** For each state ID, a server in that state for each of the {@link #TERM_SHIFTS}. */
    private final List<List<RaftNode>> nodes = new ArrayList<>();

    private final Map<Integer, int[]> membershipInputsByState = new HashMap<>();
    private final PairTable<LocalStep> cache = new PairTable<>();
    private int checkedSteps = 0;

    LocalSteps(Bounds bounds, List<Renaming> renamings, StepCheck check) {
        this.bounds = bounds;
        this.renamings = renamings;
        this.check = check;
        this.states = new Interner<>(renamings, Renaming::rename);
        this.messages = new Interner<>(renamings, Renaming::rename);
    }

    /** The number of distinct steps taken, up to renaming of servers and shifts of terms. */
    int checkedSteps() {
        return checkedSteps;
    }

    /**
     * The ID of the initial state of the server at this index. Its term-shifted copies start in higher terms, with empty logs.
     */
    int initial(int node) {
        Setup setup = bounds.setup();
        return internState(IntStream.of(TERM_SHIFTS)
                .mapToObj(shift -> RaftNode.restart(
                        setup.config(node + 1), setup.from(shift, 0).durableState()))
                .toList());
    }

    /** The input code for delivering a message. */
    int input(Message message) {
        return FIRST_MESSAGE + messages.intern(message);
    }

    /** The message that arrives in an input; null if there is none. */
    @Nullable
    Message message(int input) {
        return input < FIRST_MESSAGE ? null : messages.get(input - FIRST_MESSAGE);
    }

    /** The input codes of the single-voter changes that a leader in this state accepts. Rejecting a change is never an error. */
    int[] membershipInputs(int state) {
        return membershipInputsByState.computeIfAbsent(
                state,
                key -> IntStream.range(VOTER_MASK_OFFSET + 1, VOTER_MASK_OFFSET + (1 << bounds.nodes()))
                        .filter(input -> isAccepted(nodes.get(key).get(0), input))
                        .toArray());
    }

    private boolean isAccepted(RaftNode leader, int input) {
        Voters current = leader.voters();
        Voters target = Voters.of(voters(input));
        try {
            return !current.equals(target)
                    && current.next(voters(input)).equals(target)
                    && Reconfiguration.changeVoters(leader.copy(), target).action() != null;
        } catch (InvalidInputException e) {
            return false;
        }
    }

    /** The voters that an input requests. */
    private List<String> voters(int input) {
        List<String> servers = bounds.servers();
        return servers.stream()
                .filter(server -> ((input - VOTER_MASK_OFFSET) & (1 << servers.indexOf(server))) != 0)
                .toList();
    }

    private int renameInput(int input, Renaming names) {
        if (input <= RESTART) {
            return input;
        }
        int mask = 0;
        for (String voter : voters(input)) {
            mask |= 1 << bounds.servers().indexOf(names.rename(voter));
        }
        return VOTER_MASK_OFFSET + mask;
    }

    private int internState(List<RaftNode> shifted) {
        int number = states.intern(NodeState.of(shifted.get(0)));
        if (number == nodes.size()) {
            nodes.add(shifted);
        }
        return number;
    }

    LocalStep step(int state, int input) {
        return cache.computeIfAbsent(state, input, this::computeWithHangDetection);
    }

    private LocalStep computeWithHangDetection(int state, int input) {
        HangDetector.begin(() -> describe(states.get(state).id(), input) + " in state " + states.get(state));
        try {
            return computeForAllRenamings(state, input);
        } finally {
            HangDetector.end();
        }
    }

    String describe(String server, int input) {
        return switch (input) {
            case START_ELECTION -> server + " StartElection";
            case PROPOSE -> server + " Propose";
            case RESTART -> server + " Restart";
            default ->
                input < FIRST_MESSAGE
                        ? server + " ChangeVoters to " + voters(input)
                        : server + " handles " + message(input);
        };
    }

    /** Computes and caches a step under all renamings. If the results differ, the step is recorded as a failure under each. */
    private LocalStep computeForAllRenamings(int state, int input) {
        checkedSteps++;
        NodeState before = states.get(state);
        Message message = message(input);
        CoreStep coreStep = executeCore(nodes.get(state).get(0), input, message);
        String failure = findFailure(nodes.get(state).get(0), input, coreStep);
        Map<StateAndInput, LocalStep> steps = new LinkedHashMap<>();
        for (Renaming names : renamings) {
            StateAndInput renamed = new StateAndInput(
                    states.intern(names.rename(before)),
                    message == null ? renameInput(input, names) : input(names.rename(message)));
            if (!steps.containsKey(renamed)) {
                LocalStep step = computeRenamed(renamed.state, renamed.input, coreStep, names, failure);
                failure = step.failure();
                steps.put(renamed, step);
            }
        }
        String finalFailure = failure;
        if (finalFailure != null) {
            steps.replaceAll((key, step) -> new LocalStep(-1, finalFailure));
        }
        steps.forEach((key, step) -> cache.put(key.state, key.input, step));
        return steps.values().iterator().next(); // the identity comes first
    }

    /** Executes a renamed step with each term shift. Only names and terms may differ from the original's result. */
    private LocalStep computeRenamed(
            int state, int input, CoreStep original, Renaming names, @Nullable String failure) {
        Message message = message(input);
        List<RaftNode> after = new ArrayList<>();
        for (int k = 0; k < TERM_SHIFTS.length; k++) {
            int shift = TERM_SHIFTS[k];
            Renaming onlyTerms = renamings.get(0).shifted(shift);
            CoreStep other =
                    executeCore(nodes.get(state).get(k), input, message == null ? null : onlyTerms.rename(message));
            if (failure == null && !isEquivalent(original, other, names.shifted(shift))) {
                String change = shift == 0
                        ? "renamed from " + names.servers() + " to " + names.renamed()
                        : "shifted to terms higher by " + shift;
                return new LocalStep(-1, "the behavior changes if the servers are " + change);
            }
            RaftNode next = other.after();
            if (next == null) {
                return new LocalStep(-1, failure);
            }
            after.add(next);
        }
        boolean hasNext = failure == null && !isOutOfBounds(after.get(0));
        return new LocalStep(hasNext ? internState(after) : -1, failure);
    }

    /** The messages that a server sends in a valid step, and the heartbeats that it can send after it. */
    List<Message> sent(int state, int input) {
        CoreStep coreStep = executeCore(nodes.get(state).get(0), input, message(input));
        List<Message> sent = new ArrayList<>(coreStep.ready().messages());
        if (coreStep.after() != null) {
            sent.addAll(coreStep.after().sendHeartbeats().messages());
        }
        return sent;
    }

    private static boolean isEquivalent(CoreStep one, CoreStep other, Renaming names) {
        RaftNode after = one.after();
        RaftNode otherAfter = other.after();
        if (after == null || otherAfter == null) {
            return after == otherAfter;
        }
        Set<Message> sent = new HashSet<>();
        one.ready().messages().forEach(message -> sent.add(names.rename(message)));
        return names.rename(NodeState.of(after)).equals(NodeState.of(otherAfter))
                && sent.equals(new HashSet<>(other.ready().messages()));
    }

    private boolean isOutOfBounds(RaftNode node) {
        return node.currentTerm() > bounds.maxTerm()
                || node.log().size() > bounds.maxLog()
                || (bounds.voters() > 0 && countChanges(node.log()) > Bounds.MAX_CHANGES);
    }

    private static long countChanges(List<Entry> log) {
        return log.stream().filter(entry -> entry.voters() != null).count();
    }

    private CoreStep executeCore(RaftNode before, int input, @Nullable Message message) {
        RaftNode after = before.copy();
        try {
            if (message != null) {
                return new CoreStep(after, after.step(DeepCopies.of(message)), "");
            }
            return switch (input) {
                case START_ELECTION -> new CoreStep(after, after.startElection(), "");
                case PROPOSE -> new CoreStep(after, after.propose(VALUE), "");
                case RESTART ->
                    new CoreStep(
                            RaftNode.restart(before.config(), DeepCopies.of(before.durableState())), RESTARTED, "");
                default -> new CoreStep(after, Reconfiguration.changeVoters(after, Voters.of(voters(input))), "");
            };
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            return new CoreStep(null, NO_OUTPUT, e.toString());
        } catch (OutOfMemoryError e) {
            if (HangDetector.tookAllMemory()) {
                return new CoreStep(null, NO_OUTPUT, e.toString());
            }
            throw e;
        }
    }

    /** Describes what is wrong with a step; null if it is correct, or exceeds the bounds. */
    private @Nullable String findFailure(RaftNode before, int input, CoreStep coreStep) {
        RaftNode after = coreStep.after();
        if (after == null) {
            // The core must handle every input from a correct cluster, without failing or refusing it.
            return "the core fails: " + coreStep.error();
        }
        try {
            return isOutOfBounds(after) ? null : checkSpecAndSafety(before, input, after, coreStep.ready());
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            return describeCheckError(e);
        }
    }

    /** Describes an exception in a check as a failure of the core, whose invalid state or output caused it. */
    static String describeCheckError(Throwable failure) {
        if (failure instanceof NotEvaluated notEvaluated) {
            throw notEvaluated; // the spec could not be evaluated, which is not the core's fault
        }
        return "the core's state or output is invalid, and its check failed: " + failure;
    }

    private @Nullable String checkSpecAndSafety(RaftNode before, int input, RaftNode after, Ready ready) {
        String failure = check.mismatch(before, input == PROPOSE ? VALUE : null, message(input), after, ready);
        if (failure == null) {
            failure = SafetyCheck.ofStep(before, after, ready);
        }
        if (failure == null && !states.has(NodeState.of(after))) {
            failure = check.missingAction(after);
            return failure == null ? checkNewState(after) : failure;
        }
        return failure;
    }

    /** Checks the actions that leave a new state unchanged: heartbeats and rejections of invalid inputs. */
    private @Nullable String checkNewState(RaftNode node) {
        try {
            String failure = node.isLeader()
                    ? check.mismatch(node, null, null, node, node.copy().sendHeartbeats())
                    : null;
            return failure == null ? checkRejections(node) : failure;
        } catch (NotEvaluated e) {
            throw e;
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            return "the core fails: " + e;
        }
    }

    /**
     * Checks that a node rejects invalid inputs without effect: it must then behave like an untouched copy until a timer fires.
     */
    private static @Nullable String checkRejections(RaftNode node) {
        RaftNode tested = node.copy();
        tested.tick(); // so that a reset of its clock would show
        RaftNode control = tested.copy();
        String accepted = InvalidInputs.accepted(tested);
        if (accepted != null) {
            return node.id() + " accepts " + accepted;
        }
        for (int tick = 0; tick < node.config().maxElectionTimeout(); tick++) {
            Ready ready = tested.tick();
            if (!ready.equals(control.tick()) || !NodeState.of(tested).equals(NodeState.of(control))) {
                return "an input that " + node.id() + " rejects changes its behavior at tick " + (tick + 1);
            }
            if (!ready.messages().isEmpty()) {
                break;
            }
        }
        return null;
    }
}
