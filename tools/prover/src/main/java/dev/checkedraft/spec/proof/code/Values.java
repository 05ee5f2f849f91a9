package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Arithmetic.ONE;
import static dev.checkedraft.spec.proof.code.Arithmetic.ZERO;
import static dev.checkedraft.spec.proof.code.Arithmetic.between;
import static dev.checkedraft.spec.proof.code.Arithmetic.equal;
import static dev.checkedraft.spec.proof.code.Value.NEVER;
import static dev.checkedraft.spec.proof.code.Value.NULL;
import static dev.checkedraft.spec.proof.code.Value.UNKNOWN;

import dev.checkedraft.spec.proof.code.Value.Either;
import dev.checkedraft.spec.proof.code.Value.Keyed;
import dev.checkedraft.spec.proof.code.Value.Members;
import dev.checkedraft.spec.proof.code.Value.Owned;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.code.Value.Ref;
import dev.checkedraft.spec.proof.code.Value.Seq;
import dev.checkedraft.spec.proof.code.Value.Table;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Symbols;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Translation;
import dev.checkedraft.spec.proof.translation.Translator;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Merges and compares symbolic values, and introduces SMT symbols for large terms. */
final class Values {
    final Translator tla;
    final Symbols symbols;

    /**
     * Whether a {@link SymbolicMachine#trial} is running. Terms are then left unnamed, so that {@link Guess} can
     * inspect their structure.
     */
    boolean isTrial;

    Values(Translator tla) {
        this.tla = tla;
        this.symbols = tla.symbols;
    }

    /**
     * Replaces a large ground term by a constant that is defined to equal it, which keeps formulas small. Other terms
     * are returned unchanged.
     */
    Term named(Term term) {
        boolean isLarge = Term.applies(term, "ite")
                || Term.applies(term, "and")
                || Term.applies(term, "or")
                || Term.hasQuantifier(term);
        return isLarge && !isTrial && term.free().isEmpty() ? tla.symbolFor("java", term) : term;
    }

    /**
     * An upper bound on a size that is a constant, or a choice between constants. Returns {@code Integer.MAX_VALUE} for
     * any other size.
     */
    int bound(Term size) {
        Symbols.Named name = size instanceof Term.Apply apply ? symbols.named(apply.function()) : null;
        if (name != null
                && name.base().equals("java")
                && name.meaning() instanceof Term.Apply choice
                && choice.is("ite")) {
            return Math.max(bound(choice.argument(1)), bound(choice.argument(2)));
        }
        BigInteger constant = Arithmetic.constant(size);
        return constant == null || constant.bitLength() > 30 ? Integer.MAX_VALUE : constant.intValue();
    }

    /**
     * Introduces a symbol that is assumed to satisfy {@code property}. For soundness, such a value must exist for all
     * values of the property's free variables.
     */
    Term defined(String name, String sort, Function<Term, Term> property) {
        Term meaning = property.apply(Term.apply("?" + name, sort));
        return symbols.named(name, List.copyOf(meaning.free()), sort, meaning, property);
    }

    /** The constant for a string literal or an enum constant. Constants with different text are distinct. */
    Prim word(String letters) {
        return new Prim(symbols.declared("\"" + letters + "\"", List.of(), Kinds.TEXT.sort()));
    }

    /** The formula that all positions from 1 to {@code last} satisfy {@code property}. */
    Term upTo(Term last, Function<Term, Term> property) {
        Term.Variable k = symbols.variable("k", Kinds.INT);
        return last.equals(ZERO)
                ? Term.TRUE
                : Term.forall(List.of(k), Term.implies(between(ONE, k, last), property.apply(k)));
    }

    Term allServers(Function<Term, Term> property) {
        Term.Variable server = symbols.variable("server", Kinds.SERVER);
        return Term.forall(List.of(server), property.apply(server));
    }

    /** The TLA+ set of servers that has this membership predicate. */
    Translation.Set set(Function<Term, Term> has) {
        return new Translation.Set(
                Kinds.SERVER, true, one -> has.apply(tla.values.term(one, Kinds.SERVER)), null, Term.TRUE);
    }

    // ------------------------------------------------------------------------------------------------------ merging

    /** Narrows a value that is known to satisfy {@code shape}, by dropping the alternatives that do not. */
    Value narrowed(Value value, Predicate<Value> shape) {
        if (!value.mayBe(shape.negate())) {
            return value;
        }
        return value instanceof Either either
                ? ite(either.condition(), narrowed(either.yes(), shape), narrowed(either.no(), shape))
                : NEVER;
    }

    /** The value that is {@code a} if a condition holds, and otherwise {@code b}. */
    @SuppressWarnings("ReferenceEquality") // a shortcut for what has not changed
    Value ite(Term c, Value a, Value b) {
        if (a == NEVER || b == NEVER) {
            return a == NEVER ? b : a;
        } else if (c.equals(Term.TRUE) || c.equals(Term.FALSE) || a == b || (a instanceof Ref && a.equals(b))) {
            return c.equals(Term.FALSE) ? b : a;
        } else if (a.mayBe(NULL::equals) || b.mayBe(NULL::equals)) {
            Predicate<Value> isNull = NULL::equals;
            Value object = ite(c, narrowed(a, isNull.negate()), narrowed(b, isNull.negate()));
            return new Either(named(Term.ite(c, a.is(isNull), b.is(isNull))), NULL, object);
        } else if (a instanceof Prim x && b instanceof Prim y && haveSameSort(x, y)) {
            return new Prim(named(Term.ite(c, x.term(), y.term())));
        } else if (a instanceof Keyed x && b instanceof Keyed y && x.type().equals(y.type())) {
            return new Keyed(x.type(), named(Term.ite(c, x.key(), y.key())), x.content());
        } else if (a instanceof Rec x && b instanceof Rec y && x.type().equals(y.type())) {
            return x.map((name, field) -> ite(c, field, y.field(name)));
        } else if (a instanceof Seq x && b instanceof Seq y) {
            return new Seq(named(Term.ite(c, x.size(), y.size())), k -> ite(c, x.at(k), y.at(k)));
        } else if (a instanceof Members x && b instanceof Members y) {
            return new Members(s -> Term.ite(c, x.has().apply(s), y.has().apply(s)));
        } else if (a instanceof Table x && b instanceof Table y) {
            return new Table(s -> ite(c, x.get().apply(s), y.get().apply(s)));
        }
        return new Either(c, a, b);
    }

    static boolean haveSameSort(Prim a, Prim b) {
        return a.term().sort().equals(b.term().sort());
    }

    // ---------------------------------------------------------------------------------------------------- comparing

    /**
     * A formula which implies that {@code actual} equals {@code expected}. An unknown expected value matches anything.
     * The formula can be stronger than equality, so it may be proved but never assumed.
     */
    Term same(Value actual, Value expected) {
        List<Term> parts = new ArrayList<>();
        same(actual, expected, "", (path, part) -> parts.add(part));
        return Term.and(parts);
    }

    /**
     * Splits the formula of {@link #same(Value, Value)} by field, and passes each part to {@code parts} with the
     * field's path.
     */
    @SuppressWarnings("ReferenceEquality") // a shortcut for what has not changed
    void same(Value a, Value expected, String path, BiConsumer<String, Term> parts) {
        if (a == expected || expected == UNKNOWN) {
            return;
        }
        if (a instanceof Either e && expected instanceof Either f && e.yes() == NULL && f.yes() == NULL) {
            parts.accept(path, Term.equal(a.is(NULL::equals), expected.is(NULL::equals)));
            same(e.no(), f.no(), path, given(Term.not(e.condition()), parts));
        } else if (a instanceof Either e) {
            same(e.yes(), expected, path, given(e.condition(), parts));
            same(e.no(), expected, path, given(Term.not(e.condition()), parts));
        } else if (expected instanceof Either e) {
            same(a, e.yes(), path, given(e.condition(), parts));
            same(a, e.no(), path, given(Term.not(e.condition()), parts));
        } else if (a instanceof Owned x && expected instanceof Owned y) {
            same(x.content(), y.content(), path, parts);
        } else if (a instanceof Rec x && expected instanceof Rec y && x.type().equals(y.type())) {
            y.fields().forEach((name, field) -> same(x.field(name), field, path + "." + name, parts));
        } else {
            parts.accept(path, sameAsWhole(a, expected));
        }
    }

    private static BiConsumer<String, Term> given(Term condition, BiConsumer<String, Term> parts) {
        return (path, part) -> parts.accept(path, Term.implies(condition, part));
    }

    private Term sameAsWhole(Value a, Value expected) {
        if (a instanceof Prim x && expected instanceof Prim y && haveSameSort(x, y)) {
            return equal(x.term(), y.term());
        } else if (a instanceof Keyed x
                && expected instanceof Keyed y
                && x.type().equals(y.type())) {
            return Term.equal(x.key(), y.key());
        } else if (a instanceof Seq x && expected instanceof Seq y) {
            return Term.and(equal(x.size(), y.size()), upTo(x.size(), k -> same(x.at(k), y.at(k))));
        } else if (a instanceof Members x && expected instanceof Members y) {
            return allServers(s -> Term.equal(x.has().apply(s), y.has().apply(s)));
        } else if (a instanceof Table x && expected instanceof Table y) {
            return allServers(s -> same(x.get().apply(s), y.get().apply(s)));
        }
        return Term.bool(a instanceof Ref && a.equals(expected));
    }
}
