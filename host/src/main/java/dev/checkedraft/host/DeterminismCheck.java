package dev.checkedraft.host;

import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.host.table.Operation;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.host.table.Result;
import dev.checkedraft.host.table.Sessions;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Holds the rows of a {@link SimulatedHost}, and checks that each call depends only on its argument and on those rows. */
final class DeterminismCheck {
    /** The distance between command indexes. It is above 1 because a real log also has entries without a command. */
    private static final int INDEX_STRIDE = 2;

    private static final String NEW_INSTANCE = "on a new instance, as after a restart or an upgrade";

    private record State(long index, Map<String, String> rows) {}

    private record Outcome(Result result, State state) {}

    private record Call(String name, Function<ReplicatedState, Result> action, State before, Outcome outcome) {}

    private final Supplier<? extends StateMachine> machines;
    private final StateMachine longLived;
    private final Map<String, Call> lastQueries = new HashMap<>();
    private @Nullable Call lastWrite = null;
    private State state = new State(0, Map.of());

    DeterminismCheck(Supplier<? extends StateMachine> machines) {
        this.machines = machines;
        longLived = machines.get();
    }

    Result apply(String name, Operation operation, boolean isFull) {
        State before = state;
        Call call = check(name, applying(operation, isFull), lastWrite);
        lastWrite = call;
        // Nodes that disagree on whether a command grows would diverge once the table is full.
        Function<ReplicatedState, Result> whenFull = applying(operation, true);
        repeat(
                new Call(name + " on a full table", whenFull, before, execute(longLived, before, whenFull)),
                machines.get(),
                NEW_INSTANCE);
        return call.outcome.result;
    }

    private static Function<ReplicatedState, Result> applying(Operation operation, boolean isFull) {
        Proposal entry = new Proposal(null, isFull ? 0 : Long.MAX_VALUE, operation);
        return replica -> replica.apply(replica.applied() + INDEX_STRIDE, entry);
    }

    Result query(String name, String question) {
        Call call = check(name, replica -> replica.query(question), lastQueries.get(question));
        lastQueries.put(question, call);
        return call.outcome.result;
    }

    /**
     * Executes a call, and checks that a new state machine instance gives the same outcome.
     *
     * @param earlier an earlier call to repeat on its old rows, or null. This exposes a cache that a snapshot would
     *     make stale
     */
    private Call check(String name, Function<ReplicatedState, Result> action, @Nullable Call earlier) {
        Call call = new Call(name, action, state, execute(longLived, state, action));
        state = call.outcome.state;
        repeat(call, machines.get(), NEW_INSTANCE);
        if (earlier != null) {
            repeat(earlier, longLived, "on the same instance after " + name + ", as if the host had replaced its rows");
        }
        return call;
    }

    private static void repeat(Call call, StateMachine machine, String how) {
        Outcome again = execute(machine, call.before, call.action);
        if (!again.equals(call.outcome)) {
            throw new AssertionError(String.join(
                    "\n  ",
                    call.name + " gave different results on the same rows. Look for state in fields, clocks, randomness"
                            + " and differences between versions.",
                    "first: " + describe(call.outcome, again),
                    how + ": " + describe(again, call.outcome)));
        }
    }

    private static Outcome execute(StateMachine machine, State before, Function<ReplicatedState, Result> action) {
        ReplicatedState replica = new ReplicatedState(machine, new Sessions());
        replica.load(before.index, before.rows);
        Result result = action.apply(replica);
        return new Outcome(result, new State(replica.applied(), replica.rows().all()));
    }

    /** Describes an outcome: its result, and the service's rows in which it differs from the other outcome. */
    private static String describe(Outcome outcome, Outcome other) {
        Map<String, String> different = new TreeMap<>();
        outcome.state.rows.forEach((name, text) -> {
            if (name.startsWith(NodeRows.SERVICE) && !Objects.equals(text, other.state.rows.get(name))) {
                different.put(name.substring(NodeRows.SERVICE.length()), text);
            }
        });
        return describe(outcome.result) + (different.isEmpty() ? "" : ", with the rows " + different);
    }

    static String describe(Result result) {
        return (result.reason() == null ? "" : result.reason() + " ") + '"' + result.text() + '"';
    }
}
