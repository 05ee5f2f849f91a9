package dev.checkedraft.host.replica;

import dev.checkedraft.host.replica.MemoryBudget.Use;
import dev.checkedraft.server.Output;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/** The queue of committed commands that are not yet applied. */
final class Backlog {
    record Committed(long index, String entry) {}

    private final MemoryBudget budget;
    private final Deque<Committed> entries = new ArrayDeque<>();

    /** The applied index that the state machine will have once the queue is empty. */
    private long lastIndex = 0;

    Backlog(MemoryBudget budget) {
        this.budget = budget;
    }

    void add(Output output) {
        while (output.restore() != null && !isEmpty()) {
            take();
        }
        output.commands().forEach(command -> {
            String entry = new String(command.bytes(), StandardCharsets.UTF_8);
            entries.addLast(new Committed(command.index(), entry));
            budget.add(Use.BACKLOG, MemoryBudget.sizeOf(entry));
        });
        lastIndex = output.appliedIndex();
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** The last index before the next queued command. The state machine can skip to it without executing anything. */
    long indexBeforeNextCommand() {
        return entries.isEmpty() ? lastIndex : entries.getFirst().index - 1;
    }

    Committed take() {
        Committed first = entries.removeFirst();
        budget.release(Use.BACKLOG, MemoryBudget.sizeOf(first.entry));
        return first;
    }
}
