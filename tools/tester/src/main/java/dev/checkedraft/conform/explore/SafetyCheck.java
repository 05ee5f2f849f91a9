package dev.checkedraft.conform.explore;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.safety.Observation;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyChecker;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Checks the explorer's steps and runs with the simulator's {@link SafetyChecker}. */
final class SafetyCheck {
    /** The properties that need no other server's state. */
    private static final Set<Property> LOCAL_PROPERTIES = Set.of(
            Property.LEADER_APPEND_ONLY,
            Property.TERM_NEVER_GOES_BACK,
            Property.ONE_VOTE_A_TERM,
            Property.COMMIT_INDEX_NEVER_GOES_BACK,
            Property.MATCH_INDEX_NEVER_GOES_BACK,
            Property.PERSISTED);

    private SafetyCheck() {}

    /** The name of a property that a server's step violates; null if none. */
    static @Nullable String ofStep(RaftNode before, RaftNode after, Ready ready) {
        int node = NodeIds.number(before.id());
        int nodes = before.config().servers().size();
        HardState hardState = before.durableState().hardState();
        List<Entry> committed = before.log().subList(0, (int) before.commitIndex());
        // Summarizes everything before the step as one step, so that the checker has a state to compare with.
        Ready history = new Ready(null, hardState, new LogChange(1, before.log()), List.of(), 1, committed);
        boolean restart = ready.action() == Action.RESTART;
        Observation thisStep =
                restart ? Observation.restarted(node, nodes, after) : Observation.handled(node, nodes, after, ready);
        List<Observation> steps = List.of(Observation.handled(node, nodes, before, history), thisStep);
        String violated = firstViolation(new SafetyChecker(nodes, LOCAL_PROPERTIES, NodeIds::name), steps);
        boolean persisted = restart || isPersisted(before.durableState(), ready, after.durableState());
        return violated != null || persisted ? violated : Property.PERSISTED.label();
    }

    /** Whether a step persists exactly what it changed. {@link SafetyChecker} compares only the last entry. */
    private static boolean isPersisted(DurableState before, Ready ready, DurableState after) {
        List<Entry> log = new ArrayList<>(before.log());
        LogChange change = ready.log();
        if (change != null) {
            log.subList((int) change.from() - 1, log.size()).clear();
            log.addAll(change.entries());
        }
        return Objects.requireNonNullElse(ready.hardState(), before.hardState()).equals(after.hardState())
                && log.equals(after.log());
    }

    /** The name of a property that a run violates; null if none. The run lists the server state after each step. */
    static @Nullable String ofRun(Setup setup, List<NodeState> run) {
        return firstViolation(
                new SafetyChecker(setup),
                run.stream().map(state -> observe(state, setup.names())).toList());
    }

    /**
     * Converts a state for the checker, marked as a restart so that its commit index may decrease. {@link #ofStep} checks that
     * only real restarts lower the commit index.
     */
    private static Observation observe(NodeState state, List<String> servers) {
        return new Observation(
                NodeIds.number(state.id()),
                true,
                state.currentTerm(),
                state.votedFor(),
                state.isLeader(),
                state.commitIndex(),
                state.isLeader() ? servers.stream().map(state::matchOf).toList() : List.of(),
                new LogChange(1, state.log()),
                null);
    }

    private static @Nullable String firstViolation(SafetyChecker checker, List<Observation> steps) {
        try {
            steps.forEach(step -> checker.check(0, step));
            return null;
        } catch (SafetyViolation e) {
            return e.property().label();
        }
    }
}
