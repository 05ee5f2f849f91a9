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
import javax.lang.model.type.TypeMirror;

/** The objects that outlive a call. They must be trees: nothing that can change is shared among them. */
final class Heap {
    private final SymbolicMachine machine;

    /** For each object so far, the fields that lead to it. */
    private final Map<Cell, String> paths = new HashMap<>();

    Heap(SymbolicMachine machine) {
        this.machine = machine;
    }

    /** A value as it is now, with the contents of cells in place of references. */
    Value copy(Value value, String path) {
        if (value instanceof Ref ref) {
            String first = paths.computeIfAbsent(ref.cell(), cell -> path);
            if (!first.equals(path)) {
                throw new Refusal("sharing an object between " + first + " and " + path, "copy it");
            }
            return new Owned(copy(machine.read(ref.cell()), path));
        } else if (value instanceof Rec rec) {
            return rec.map((name, field) -> copy(field, path + "." + name));
        } else if (value instanceof Either either) {
            return new Either(either.condition(), copy(either.yes(), path), copy(either.no(), path));
        } else if (!isImmutable(value)) {
            throw new Refusal("storing a lambda or a list view in " + path, "copy the list");
        }
        return value;
    }

    /** Whether nothing that can change is reachable from a value. This is demanded of all elements of collections. */
    static boolean isImmutable(Value value) {
        return !value.mayBe(one -> one instanceof Rec rec
                ? !Source.fields(rec.type()).stream()
                        .allMatch(field -> isImmutable(rec.field(field.toString()), field.asType()))
                : one instanceof Ref || one instanceof SubList || one instanceof ReadOnly || one instanceof Lambda);
    }

    /** The same for a value of this type. An unknown one may be any object. */
    static boolean isImmutable(Value value, TypeMirror type) {
        boolean isPlain =
                type.getKind().isPrimitive() || Source.simpleName(type).equals("String");
        return isImmutable(value) && (isPlain || !value.mayBeUnknown());
    }
}
