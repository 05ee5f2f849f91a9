package dev.checkedraft.spec.proof.expression;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A TLA+ expression that can be rewritten and printed, which SANY's syntax tree cannot.
 *
 * @param operator SANY's name of the operator, such as {@code $FcnApply}; for a leaf, its text
 * @param bound the names that a quantifier binds, one for each of its first arguments, which are their sets
 */
public record Expr(String operator, List<Expr> arguments, List<String> bound) {
    public static final String APPLY = "$FcnApply";
    public static final String FIELD = "$RcdSelect";
    public static final String IF = "$IfThenElse";
    public static final String AND = "\\land";
    public static final String OR = "\\lor";
    public static final String NOT = "\\lnot";
    public static final String FORALL = "$BoundedForall";
    public static final String EXISTS = "$BoundedExists";

    /** A function with one changed value. The arguments are the function, the argument and the value. */
    public static final String EXCEPT = "$Except";

    /** A record or a set of records. The arguments alternate between a field's name and its value or set. */
    public static final String RECORD = "$RcdConstructor";

    public static final String RECORDS = "$SetOfRcds";

    public static final Expr TRUE = leaf("TRUE");

    /** Stands for what an {@link Expr} cannot express. It is no valid TLA+, so a proposal with it is discarded. */
    public static final Expr UNKNOWN = leaf("?");

    public static Expr leaf(String text) {
        return new Expr(text, List.of(), List.of());
    }

    public static Expr string(String text) {
        return leaf('"' + text + '"');
    }

    public static Expr of(String operator, Expr... arguments) {
        return new Expr(operator, List.of(arguments), List.of());
    }

    public static Expr and(List<Expr> parts) {
        List<Expr> all = parts.stream()
                .flatMap(part -> part.conjuncts().stream())
                .distinct()
                .toList();
        return all.isEmpty() ? TRUE : all.size() == 1 ? all.getFirst() : new Expr(AND, all, List.of());
    }

    public boolean is(String name) {
        return operator.equals(name);
    }

    public Expr argument(int index) {
        return arguments.get(index);
    }

    public Expr negated() {
        return is(NOT) ? argument(0) : of(NOT, this);
    }

    public List<Expr> conjuncts() {
        if (equals(TRUE)) {
            return List.of();
        }
        return is(AND)
                ? arguments.stream().flatMap(part -> part.conjuncts().stream()).toList()
                : List.of(this);
    }

    /** This function's value at an argument. An EXCEPT at the same argument is resolved. */
    public Expr at(Expr index) {
        return is(EXCEPT) && argument(1).equals(index) ? argument(2) : of(APPLY, this, index);
    }

    public Expr field(String name) {
        return of(FIELD, this, leaf(name));
    }

    /** The fields of a record or a set of records. */
    public Map<String, Expr> fields() {
        Map<String, Expr> fields = new LinkedHashMap<>();
        for (int k = 0; k < arguments.size(); k += 2) {
            fields.put(argument(k).operator, argument(k + 1));
        }
        return fields;
    }

    /** Whether the argument at this position is the name of a field, and so no expression. */
    private boolean isFieldName(int position) {
        return (is(FIELD) && position == 1) || ((is(RECORD) || is(RECORDS)) && position % 2 == 0);
    }

    /** This expression and all its subexpressions, outermost first. */
    public Stream<Expr> parts() {
        return Stream.concat(
                Stream.of(this),
                IntStream.range(0, arguments.size())
                        .filter(k -> !isFieldName(k))
                        .boxed()
                        .flatMap(k -> argument(k).parts()));
    }

    public boolean contains(Expr part) {
        return parts().anyMatch(part::equals);
    }

    /** Whether one of these names occurs, as a leaf or as an operator. */
    public boolean mentions(Collection<String> names) {
        return parts().anyMatch(part -> names.contains(part.operator));
    }

    /** Whether every bound name in this expression is also bound here. */
    public boolean isClosed() {
        Set<String> own = parts().flatMap(part -> part.bound.stream()).collect(Collectors.toSet());
        return parts().allMatch(part -> !ExprText.isBound(part.operator) || own.contains(part.operator));
    }

    /** Replaces the outermost subexpressions that are keys of the map. */
    public Expr replace(Map<Expr, Expr> replacements) {
        return rewrite(replacements::get);
    }

    /** Replaces the outermost subexpressions for which {@code rule} returns another, and not null. */
    public Expr rewrite(Function<Expr, @Nullable Expr> rule) {
        Expr replaced = rule.apply(this);
        if (replaced != null) {
            return replaced;
        }
        List<Expr> inner = IntStream.range(0, arguments.size())
                .mapToObj(k -> isFieldName(k) ? argument(k) : argument(k).rewrite(rule))
                .toList();
        return is(APPLY) ? inner.get(0).at(inner.get(1)) : new Expr(operator, inner, bound);
    }

    @Override
    public String toString() {
        return ExprText.of(this);
    }
}
