package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Term;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The translation of an expression to SMT-LIB: a term, or a structure of terms. */
public sealed interface Translation {
    /** A single term. */
    record Scalar(Term term, Kind kind) implements Translation {}

    /**
     * A function, or a sequence represented as one.
     *
     * @param at the value for each argument in the domain
     * @param isOpen whether {@code at} already yields an unconstrained value outside the domain, as TLA+ requires
     */
    record Mapping(Set domain, Function<Translation, Translation> at, boolean isOpen) implements Translation {
        Mapping(Set domain, Function<Translation, Translation> at) {
            this(domain, at, false);
        }

        Translation at(Translation argument) {
            return at.apply(argument);
        }
    }

    /**
     * A set, represented by its membership predicate.
     *
     * @param element the element type; null only for the empty set
     * @param finite whether the set is known to be finite
     * @param interval the bounds, if the set has the form {@code a..b}; otherwise null
     * @param isSet the condition under which the value really is a set. It is TRUE, except for a conditional with a log
     *     entry's value in one arm, since only configurations are sets
     */
    record Set(
            @Nullable Kind element,
            boolean finite,
            Function<Translation, Term> has,
            @Nullable Interval interval,
            Term isSet)
            implements Translation {
        static final Set EMPTY = new Set(null, true, value -> Term.FALSE);

        Set(@Nullable Kind element, boolean finite, Function<Translation, Term> has) {
            this(element, finite, has, null, Term.TRUE);
        }

        public Term has(Translation value) {
            return has.apply(value);
        }
    }

    /** The bounds of a set of consecutive integers. */
    record Interval(Term low, Term high) {}

    record Rec(Map<String, Translation> fields) implements Translation {
        /** Builds a record by computing a value for each of these fields, in the map's iteration order. */
        static <T> Rec of(Map<String, T> fields, BiFunction<String, T, Translation> value) {
            Map<String, Translation> values = new LinkedHashMap<>();
            fields.forEach((name, field) -> values.put(name, value.apply(name, field)));
            return new Rec(values);
        }
    }

    record Tuple(List<Translation> parts) implements Translation {}

    static Scalar bool(Term term) {
        return new Scalar(term, Kinds.BOOL);
    }

    static Scalar integer(Term term) {
        return new Scalar(term, Kinds.INT);
    }
}
