package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.smt.Term;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.lang.model.element.TypeElement;

/** What a Java variable holds, in terms of the symbols that stand for the input. */
@SuppressWarnings("ClassInitializationDeadlock") // only the thread that generates obligations uses values
sealed interface Value {
    Value NULL = Special.NULL;
    Value NEVER = Special.NEVER;
    Value UNKNOWN = Special.UNKNOWN;
    Seq EMPTY = new Seq(Arithmetic.ZERO, k -> NEVER);

    /** Values without parts. */
    enum Special implements Value {
        NULL,
        /** No value, because no run gets here. */
        NEVER,
        /**
         * Any value of its type. As a number or a boolean, it may be another at each use. As a reference, it may be
         * passed around, but not used.
         */
        UNKNOWN,
        /** A {@link System.Logger}. */
        LOGGER
    }

    /**
     * A number, a boolean, an enum constant or a string. A string is the name of a server, a client's value, or a word
     * of the source; the term's sort says which.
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

    /** A record that stands for one value of the spec, its key. Its fields are looked at only when they are needed. */
    record Keyed(TypeElement type, Term key, Function<Term, Value> content) implements Value {}

    /** A list that cannot be modified or, in a cell, the elements of an ArrayList or array. The first is at 1. */
    record Seq(Term size, Function<Term, Value> element) implements Value {
        Value at(Term position) {
            return element.apply(position);
        }
    }

    /** In a cell, a set of servers. */
    record Members(Function<Term, Term> has) implements Value {
        Members with(Function<Term, Term> added) {
            return new Members(server -> Term.or(added.apply(server), has.apply(server)));
        }
    }

    /** In a cell, a map from servers; {@link #NULL} where it has no key. */
    record Table(Function<Term, Value> get) implements Value {}

    /** A reference to something that can change. Two references are aliases if they have the same cell. */
    record Ref(SymbolicMachine.Cell cell) implements Value {}

    /** A subList of an ArrayList, valid until the list is written again, and only in its own {@link SymbolicMachine#round}. */
    record SubList(Ref list, Term from, Term to, int writes, Round round) implements Value {}

    /** A view of a list, through which the list cannot be modified. */
    record ReadOnly(Ref list) implements Value {}

    /** In a {@link Heap#copy}, what a {@link Ref} referred to. */
    record Owned(Value content) implements Value {}

    /** The result of {@code getClass()}. */
    record ClassOf(TypeElement type) implements Value {}

    record Lambda(Function<List<Value>, Value> body) implements Value {}

    /** One of two values of different shapes. */
    record Either(Term condition, Value yes, Value no) implements Value {}

    /** The formula that this value has such a shape. */
    default Term is(Predicate<Value> shape) {
        return this instanceof Either either
                ? Term.ite(either.condition, either.yes.is(shape), either.no.is(shape))
                : Term.bool(shape.test(this));
    }

    /** Whether this value has such a shape for some input. */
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
