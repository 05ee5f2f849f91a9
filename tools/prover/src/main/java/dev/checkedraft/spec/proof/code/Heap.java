package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.code.SymbolicMachine.Cell;
import dev.checkedraft.spec.proof.code.Value.Either;
import dev.checkedraft.spec.proof.code.Value.Lambda;
import dev.checkedraft.spec.proof.code.Value.Owned;
import dev.checkedraft.spec.proof.code.Value.ReadOnly;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.code.Value.Ref;
import dev.checkedraft.spec.proof.code.Value.SubList;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import javax.lang.model.type.TypeMirror;

/**
 * Takes deep copies of the objects that outlive a call, and checks that they form trees. A mutable object that is
 * reachable by two paths is rejected, since RaftCode.tla cannot describe aliasing.
 */
final class Heap {
    private final Function<Cell, Value> store;

    /** The field path by which each mutable object was first reached. */
    private final Map<Cell, String> paths = new HashMap<>();

    /** Creates a heap whose objects are read from {@code store}, which gives each cell's content. */
    Heap(Function<Cell, Value> store) {
        this.store = store;
    }

    /** A deep copy of a value, in which each reference is replaced by its cell's current content. */
    Value copy(Value value, String path) {
        if (value instanceof Ref ref) {
            String first = paths.computeIfAbsent(ref.cell(), cell -> path);
            if (!first.equals(path)) {
                throw new Refusal("sharing an object between " + first + " and " + path, "copy it");
            }
            return new Owned(copy(store.apply(ref.cell()), path));
        } else if (value instanceof Rec rec) {
            return rec.map((name, field) -> copy(field, path + "." + name));
        } else if (value instanceof Either either) {
            return new Either(either.condition(), copy(either.yes(), path), copy(either.no(), path));
        } else if (!isImmutable(value)) {
            throw new Refusal("storing a lambda or a list view in " + path, "copy the list");
        }
        return value;
    }

    /**
     * Whether no mutable object, list view or lambda is reachable from a value. Collection elements must pass this
     * test.
     */
    static boolean isImmutable(Value value) {
        return !value.mayBe(one -> one instanceof Rec rec
                ? !Source.fields(rec.type()).stream()
                        .allMatch(field -> isImmutable(rec.field(field.toString()), field.asType()))
                : one instanceof Ref || one instanceof SubList || one instanceof ReadOnly || one instanceof Lambda);
    }

    /**
     * Like {@link #isImmutable(Value)}, but an unknown value counts as mutable unless its type is primitive or
     * {@code String}.
     */
    static boolean isImmutable(Value value, TypeMirror type) {
        boolean isPlain =
                type.getKind().isPrimitive() || Source.simpleName(type).equals("String");
        return isImmutable(value) && (isPlain || !value.mayBeUnknown());
    }
}
