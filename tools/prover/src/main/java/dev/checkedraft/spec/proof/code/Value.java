package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.smt.Term;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.lang.model.element.TypeElement;

/** A symbolic Java value, built from SMT terms over the call's input. */
@SuppressWarnings("ClassInitializationDeadlock") // only the thread that generates obligations uses values
sealed interface Value {
    Value NULL = Special.NULL;
    Value NEVER = Special.NEVER;
    Value UNKNOWN = Special.UNKNOWN;
    Seq EMPTY = new Seq(Arithmetic.ZERO, k -> NEVER);

    /** The symbolic values that contain no term. */
    enum Special implements Value {
        NULL,
        /** The absence of a value, on a path that is never taken or in a variable that is not assigned yet. */
        NEVER,
        /**
         * An arbitrary value of its type. An unknown number or boolean may differ at each use. An unknown reference may
         * be passed around, but not dereferenced.
         */
        UNKNOWN,
        /** A {@link System.Logger}. */
        LOGGER
    }

    /**
     * A number, boolean, enum constant or string. The term's sort tells whether a string is a server name, a client's
     * value or a one-word literal.
     */
    record Prim(Term term) implements Value {}

    /** A record or, in a cell, the fields of an object. */
    record Rec(TypeElement type, Map<String, Value> fields) implements Value {
        Value field(String name) {
            Value field = fields.get(name);
            if (field == null) {
                throw new Refusal(type.getSimpleName() + "." + name, "use a field of the object itself");
            }
            return field;
        }

        Rec map(BiFunction<String, Value, Value> change) {
            Map<String, Value> changed = new LinkedHashMap<>();
            fields.forEach((name, field) -> changed.put(name, change.apply(name, field)));
            return new Rec(type, changed);
        }
    }

    /**
     * A record that corresponds to a single spec value, its {@code key}, as a {@code Voters} does to a configuration.
     * Its fields are computed from the key on demand.
     */
    record Keyed(TypeElement type, Term key, Function<Term, Value> content) implements Value {}

    /** An immutable list or, in a cell, the elements of an {@code ArrayList} or array. Positions start at 1. */
    record Seq(Term size, Function<Term, Value> element) implements Value {
        Value at(Term position) {
            return element.apply(position);
        }
    }

    /** The content of a set of servers, as a membership predicate. */
    record Members(Function<Term, Term> has) implements Value {
        Members with(Function<Term, Term> added) {
            return new Members(server -> Term.or(added.apply(server), has.apply(server)));
        }
    }

    /** The content of a map whose keys are servers. {@code get} returns {@link #NULL} for an absent key. */
    record Table(Function<Term, Value> get) implements Value {}

    /** A reference to a mutable object. Two references are aliases if they have the same cell. */
    record Ref(SymbolicMachine.Cell cell) implements Value {}

    /**
     * A {@code subList} view of an {@code ArrayList}. It is valid until the list is next written, and only in the loop
     * iteration that created it.
     */
    record SubList(Ref list, Term from, Term to, int writes, Iteration iteration) implements Value {}

    /** An unmodifiable view of a list, from {@code Collections.unmodifiableList}. */
    record ReadOnly(Ref list) implements Value {}

    /** The copied content of a mutable object, which replaces a {@link Ref} in a {@link Heap#copy}. */
    record Owned(Value content) implements Value {}

    /** The result of {@code getClass()}. */
    record ClassOf(TypeElement type) implements Value {}

    record Lambda(Function<List<Value>, Value> body) implements Value {}

    /**
     * A choice between two values that cannot be merged, such as null and a record: {@code yes} if the condition holds,
     * and otherwise {@code no}.
     */
    record Either(Term condition, Value yes, Value no) implements Value {}

    /**
     * The formula that this value satisfies {@code shape}, which is tested on each alternative of an {@link Either}.
     */
    default Term is(Predicate<Value> shape) {
        return this instanceof Either either
                ? Term.ite(either.condition, either.yes.is(shape), either.no.is(shape))
                : Term.bool(shape.test(this));
    }

    /** Whether any alternative of this value satisfies {@code shape}. */
    default boolean mayBe(Predicate<Value> shape) {
        return this instanceof Either either ? either.yes.mayBe(shape) || either.no.mayBe(shape) : shape.test(this);
    }

    default boolean mayBeUnknown() {
        return mayBe(UNKNOWN::equals);
    }

    /** The formula that this reference is null. */
    default Term isNull() {
        if (mayBeUnknown()) {
            throw new Refusal(
                    "a use of a computed string, or of an object that RaftCode.tla does not describe,",
                    "use it only in exception and log messages, or describe the field in Node");
        }
        return is(NULL::equals);
    }
}
