package dev.checkedraft.spec.proof.code;

import com.sun.source.tree.StatementTree;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Cell;
import dev.checkedraft.spec.proof.code.Value.Either;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.code.Value.Ref;
import java.util.HashMap;
import java.util.Map;

/** A statement that is being executed, with its stack frame. */
record Site(Frame frame, StatementTree statement) {
    String place() {
        return frame.executor.source.place(statement);
    }

    /** The key under which the plan can give an invariant for this statement; "" if the statement is not a loop. */
    String loopName() {
        return frame.executor.source.loopName(statement);
    }

    /** Report names for the cells that this statement can reach, such as {@code count} or {@code this.outbox}. */
    Map<Cell, String> names(Map<Cell, Value> store) {
        Map<Cell, String> names = new HashMap<>();
        frame.locals.forEach((variable, cell) -> name(new Ref(cell), variable.toString(), store, names));
        name(frame.self, "this", store, names);
        return names;
    }

    private static void name(Value value, String path, Map<Cell, Value> store, Map<Cell, String> names) {
        if (value instanceof Ref ref && !names.containsKey(ref.cell())) {
            names.put(ref.cell(), path);
            name(store.getOrDefault(ref.cell(), Value.NEVER), path, store, names);
        } else if (value instanceof Rec rec) {
            rec.fields().forEach((field, content) -> name(content, path + "." + field, store, names));
        } else if (value instanceof Either either) {
            name(either.yes(), path, store, names);
            name(either.no(), path, store, names);
        }
    }
}
