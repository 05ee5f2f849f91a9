package dev.checkedraft.spec.proof.smt;

import dev.checkedraft.spec.proof.smt.Symbols.Named;
import dev.checkedraft.spec.proof.smt.Term.Apply;
import dev.checkedraft.spec.proof.smt.Term.Quantified;
import dev.checkedraft.spec.proof.smt.Term.Variable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Generates the condition under which a formula does not depend on anything that TLA+ leaves unspecified: an entry or
 * slice beyond the end of a sequence, a function applied outside its domain, a missing field of a record, or a CHOOSE
 * without candidates. A part need not be defined where an earlier part already decides the formula.
 */
public final class Definedness {
    /** The function that stands for a value that TLA+ leaves open. */
    public static final String OPEN = "new.open";

    private final Symbols symbols;
    /** For each field that not all records of the union type have, the functions that say which have it. */
    private final Map<String, List<String>> fields = new HashMap<>();
    /** The partial functions. The domain of {@code termLog}, for example, is {@code termLog.domain}. */
    private final Set<String> partial = new HashSet<>();
    /** The condition for each symbol with a definition so far, in terms of its parameters. */
    private final Map<String, Term> ofNamed = new HashMap<>();

    private final Set<String> total;
    private final Map<String, Term> ofTotal = new LinkedHashMap<>();

    /**
     * Creates a generator for formulas about these variables.
     *
     * @param variables the types of the spec's variables
     * @param total the named operators whose conditions are left to {@link #ofTotal}
     */
    public Definedness(Symbols symbols, Map<String, Kind> variables, Set<String> total) {
        this.symbols = symbols;
        this.total = total;
        variables.forEach((name, kind) -> {
            if (kind instanceof Kind.Fun function && function.partial()) {
                partial.addAll(List.of(name, name + "'"));
            }
            if (kind instanceof Kind.SetOf set && set.element() instanceof Kind.Rec union && union.isUnion()) {
                union.fields().keySet().forEach(field -> {
                    List<String> having = union.variants().stream()
                            .filter(variant -> variant.contains(field))
                            .map(Kinds::variant)
                            .toList();
                    if (having.size() < union.variants().size()) {
                        fields.put(union.name() + "." + field, having);
                    }
                });
            }
        });
    }

    /** For each total operator that was used so far, the condition that it is defined for all arguments. */
    public Map<String, Term> ofTotal() {
        return new LinkedHashMap<>(ofTotal);
    }

    /** The condition that all formulas are defined, each under the assumption that the previous ones hold. */
    public Term ofAll(List<Term> formulas) {
        return inOrder(formulas, true);
    }

    /** The condition that a term is defined. */
    public Term of(Term term) {
        if (term instanceof Quantified quantified) {
            return Term.forall(quantified.variables(), of(quantified.body()));
        }
        if (!(term instanceof Apply apply)) {
            return Term.TRUE;
        }
        return switch (apply.function()) {
            case "and" -> inOrder(apply.arguments(), true);
            case "or" -> inOrder(apply.arguments(), false);
            case "=>" -> inOrder(List.of(Term.not(apply.argument(0)), apply.argument(1)), false);
            case "ite" ->
                Term.and(
                        of(apply.argument(0)),
                        Term.implies(apply.argument(0), of(apply.argument(1))),
                        Term.implies(Term.not(apply.argument(0)), of(apply.argument(2))));
            default ->
                Term.and(Term.and(apply.arguments().stream().map(this::of).toList()), applied(apply));
        };
    }

    /** The condition that each part is defined unless an earlier one already decides the result. */
    private Term inOrder(List<Term> parts, boolean and) {
        List<Term> defined = new ArrayList<>();
        List<Term> before = new ArrayList<>();
        for (Term part : parts) {
            defined.add(Term.implies(Term.and(before), of(part)));
            before.add(and ? part : Term.not(part));
        }
        return Term.and(defined);
    }

    private Term applied(Apply apply) {
        String function = apply.function();
        if (function.startsWith(OPEN)) {
            return Term.FALSE;
        }
        Named named = symbols.named(function);
        if (named != null) {
            Term condition = ofNamed.get(function);
            if (condition == null) {
                condition = meaning(function, named);
                if (total.contains(named.base())) {
                    ofTotal.put(function, Term.forall(named.variables(), condition));
                    condition = Term.TRUE;
                }
                ofNamed.put(function, condition);
            }
            return Term.substitute(condition, named.variables(), apply.arguments());
        }
        if (function.startsWith("at.")) {
            return Term.between(Term.number(1), apply.argument(1), length(apply, "at."));
        }
        if (function.startsWith("subSeq.")) {
            return Term.implies(
                    Term.atMost(apply.argument(1), apply.argument(2)),
                    Term.and(
                            Term.atMost(Term.number(1), apply.argument(1)),
                            Term.atMost(apply.argument(2), length(apply, "subSeq."))));
        }
        if (partial.contains(function)) {
            return symbols.declared(function + ".domain", List.of(apply.argument(0)), Term.BOOL);
        }
        List<String> variants = fields.get(function);
        return variants == null
                ? Term.TRUE
                : Term.or(variants.stream()
                        .map(variant -> symbols.is(variant, apply.argument(0)))
                        .toList());
    }

    private static Term length(Apply apply, String prefix) {
        return Term.apply("len." + apply.function().substring(prefix.length()), Term.INT, apply.argument(0));
    }

    private Term meaning(String symbol, Named named) {
        Term meaning = named.meaning();
        return switch (named.base()) {
            case "CHOOSE" -> Term.and(of(meaning), symbols.choice(symbol));
            case Symbols.SEQUENCE -> {
                Apply key = (Apply) meaning;
                List<Variable> index = new ArrayList<>(key.argument(1).free());
                index.removeAll(named.variables());
                Term entry = of(key.argument(1));
                if (!index.isEmpty()) {
                    Term inside = Term.between(Term.number(1), index.get(0), key.argument(0));
                    entry = Term.forall(index, Term.implies(inside, entry));
                }
                yield Term.and(of(key.argument(0)), entry);
            }
            default -> of(meaning);
        };
    }
}
