package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.code.SymbolicMachine.Cell;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Exit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.lang.model.element.Element;

/** The stack frame of one method, constructor or lambda call: its local variables and its jump targets. */
final class Frame {
    final Executor executor;
    final Map<Element, Cell> locals = new LinkedHashMap<>();
    final Exit returns;

    /** The targets of {@code break}, {@code continue} and {@code yield}, with the innermost on top. */
    final Deque<Exit> breaks = new ArrayDeque<>();

    final Deque<Exit> continues = new ArrayDeque<>();
    final Deque<Exit> yields = new ArrayDeque<>();

    Value self;
    boolean isConstructor;

    /** Collects the cell of every declared variable, so that the cells can be removed from the store after the call. */
    private final List<Cell> cells;

    Frame(Executor executor, Value self, Exit returns, List<Cell> cells) {
        this.executor = executor;
        this.self = self;
        this.returns = returns;
        this.cells = cells;
    }

    void declare(Element variable, Value value) {
        executor.subset.checkType(variable.asType());
        Cell cell = executor.machine.allocate(value);
        cells.add(cell);
        locals.put(variable, cell);
    }

    /**
     * Runs code with a new innermost jump target on {@code targets}, located at the end of the code. Returns the value
     * that the jumps to that target carry.
     */
    Value within(Deque<Exit> targets, Consumer<Exit> code) {
        return executor.machine.scope(exit -> {
            targets.push(exit);
            try {
                code.accept(exit);
            } finally {
                targets.pop();
            }
        });
    }
}
