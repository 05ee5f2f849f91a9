package dev.checkedraft.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.spec.evaluation.Stepper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;

/** One server of Cluster.tla during a replay: takes its steps, and compares its state with what the real server did. */
final class SpecServer {
    private final String id;
    private final Stepper spec;
    private final Object initialVoters;
    private final Set<String> reached;

    SpecServer(String id, Stepper spec, Object initialVoters, Set<String> reached) {
        this.id = id;
        this.spec = spec;
        this.initialVoters = initialVoters;
        this.reached = reached;
    }

    void step(String action, Object... witnesses) {
        assertTrue(stepIfEnabled(action, witnesses), () -> "Next does not allow " + action + List.of(witnesses));
    }

    boolean stepIfEnabled(String action, Object... witnesses) {
        boolean isTaken = spec.step(action, witnesses);
        if (isTaken) {
            reached.add(action);
        }
        return isTaken;
    }

    void countIf(boolean occurs, Situation situation) {
        if (occurs) {
            reached.add(situation.name());
        }
    }

    long lastIndex() {
        return spec.length("log", id);
    }

    long get(String variable) {
        return (Long) spec.get(variable, id);
    }

    boolean has(String set, Object element) {
        return spec.contains(set, element);
    }

    long committedLength() {
        return spec.length("chosen");
    }

    // Steps that cannot be seen from outside --------------------------------------------------------------------------

    void saveUpTo(long index) {
        if (index > get("saved")) {
            step("Save", id, index);
        }
        apply();
    }

    void saveAll() {
        saveUpTo(lastIndex());
    }

    /** Applies as much as the spec allows. The real server may lag behind, but must not be ahead. */
    void apply() {
        long index = Math.min(get("commitIndex"), get("saved"));
        if (index > get("applied")) {
            stepIfEnabled("Apply", id, index);
        }
    }

    void passTime(long now) {
        passTime(now, get("longest"));
    }

    void passTime(long now, long promiseLength) {
        if (now != get("clock") || promiseLength != get("longest")) {
            step("PassTime", id, now - get("clock"), promiseLength);
        }
    }

    // Comparisons -----------------------------------------------------------------------------------------------------

    void expectIn(String set, Object element) {
        assertTrue(has(set, element), () -> set + " has no " + element);
    }

    void expect(String variable, Object real) {
        assertEquals(spec.get(variable, id), real, variable);
    }

    void expectDurableState(long term, String votedFor, long lastIndex) {
        expect("currentTerm", term);
        expect("votedFor", Objects.requireNonNullElse(votedFor, SpecValues.NIL));
        assertEquals(lastIndex(), lastIndex, "the last index");
    }

    void expectEntries(long from, List<Entry> entries) {
        for (int k = 0; k < entries.size(); k++) {
            assertEquals(spec.get("log", id, from + k), SpecValues.entry(entries.get(k)), "an entry");
        }
    }

    void expectApplied(long index) {
        assertTrue(index <= get("applied"), () -> "index " + index + " may not be applied yet");
    }

    void expectSnapshot(Snapshot snapshot) {
        expectApplied(snapshot.index());
        if (snapshot.index() > 0) {
            assertEquals(spec.get("chosen", snapshot.index(), "term"), snapshot.term(), "the snapshot's term");
        }
        expectVoters(snapshot.index(), SpecValues.config(snapshot.voters()));
    }

    void expectVoters(long index, Object config) {
        long at = index;
        while (at > 0 && !(spec.get("chosen", at, "value") instanceof Set)) {
            at--;
        }
        assertEquals(at == 0 ? initialVoters : spec.get("chosen", at, "value"), config, "the committed voters");
    }

    /** These are exactly the commands of the committed log between two indexes. */
    void expectCommands(long after, long upTo, List<Command> commands) {
        expectApplied(upTo);
        assertEquals(
                commands(after, upTo, index -> spec.get("chosen", index, "value")), texts(commands), "the commands");
    }

    /** The result of an answer has exactly the commands that the real server has applied after an index. */
    void expectResult(long operation, long after, List<Command> applied) {
        Map<?, ?> answer = (Map<?, ?>) spec.find("answers", SpecValues.with("id", operation));
        List<?> result = (List<?>) answer.get("result");
        LongFunction<Object> valueAt = index -> ((Map<?, ?>) result.get((int) index - 1)).get("value");
        assertEquals(commands(after, result.size(), valueAt), texts(applied), "the result");
    }

    private static List<String> commands(long after, long upTo, LongFunction<Object> valueAt) {
        List<String> commands = new ArrayList<>();
        for (long index = after + 1; index <= upTo; index++) {
            if (valueAt.apply(index) instanceof Stepper.Atom value && !value.equals(SpecValues.NO_OP)) {
                commands.add(index + ": " + value.name());
            }
        }
        return commands;
    }

    private static List<String> texts(List<Command> commands) {
        return commands.stream()
                .map(command -> command.index() + ": " + Command.valueOf(command.bytes()))
                .toList();
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(id + " with last index " + lastIndex());
        for (String variable : List.of("role", "currentTerm", "commitIndex", "saved", "applied", "isOpened", "clock")) {
            text.append(", ").append(variable).append(' ').append(spec.get(variable, id));
        }
        return text.toString();
    }
}
